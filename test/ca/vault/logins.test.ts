/** Runs in which several hosts log in, or one logs in several times. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { listIdentities } from '../../../src/ca/vault/identity.ts';
import { Logins } from '../../../src/ca/vault/logins.ts';
import { getVaultSettings } from '../../../src/ca/vault/prepare/parts.ts';
import { inspectCertificate } from '../../../src/pki/certificate.ts';
import { createFolder } from '../../create-folder.ts';
import { caExtensions, DAY, leafSpec, makeCertificate, NOW } from '../../pki/certificates.ts';
import { servePreparedVault } from '../../support/fake-vault.ts';
import { CA, type Replies, type Reply, ROLE, signBy } from '../../support/vault-replies.ts';
import { type OpenOptions, openSource, profileFor } from './under-test.ts';

const vault = servePreparedVault();
const home = createFolder();
type Settings = Parameters<typeof profileFor>[1];
const USERPASS = { auth: 'userpass', username: 'etcd-{host}' } as const;
const SECRET = 'Quitte-7-Kiesel';
const [LOGIN1, LOGIN2] = ['auth/userpass/login/etcd-pi1', 'auth/userpass/login/etcd-pi2'];
const token = (client_token: string): Reply => ({ more: { auth: { client_token } } });
const WRONG: Reply = { errors: ['invalid username or password'] };
const SECOND: Replies = { [LOGIN2]: token('s.of-pi2'), 'pki/roles/pi2': { data: ROLE }, 'pki/sign/pi2': signBy() };
const PI1 = leafSpec({ validityDays: 30 });
const PI2 = leafSpec({ id: 'pi2/server', host: 'pi2', commonName: 'pi2', dnsNames: ['pi2.home'], validityDays: 30 });
const listSeen = (part: string) => vault.seen.filter((request) => request.includes(part)).sort();

function identify(settings: Settings, subjects: string[], byVariable: Record<string, string> = {}) {
  return listIdentities(getVaultSettings(profileFor(vault, settings)), subjects, byVariable);
}

describe('Logins', () => {
  function create(
    answer: () => Promise<string | undefined> = async () => SECRET,
    settings: Settings = USERPASS,
    namespace?: string,
  ) {
    const asked: string[] = [];
    const secret = ({ id, retry }: { id: string; retry: boolean }) => {
      asked.push(`${id}${retry ? 'again' : ''}`.trim());
      return answer();
    };
    const logins = new Logins(vault.connect(namespace), {
      profile: 'homelab',
      origin: 'VAULT',
      given: undefined,
      environment: { HOME: home },
      interaction: { secret },
    });
    const [first, second = first] = identify(settings, ['pi1', 'pi2']);
    if (first === undefined || second === undefined) throw new Error('No identity');
    return { logins, asked, first, second };
  }
  const ID = 'vault:homelab:VAULT:userpass userpass etcd-pi1';

  it('gives up after three refusals, and starts anew when asked again', async () => {
    vault.reset({ [LOGIN1]: [WRONG, WRONG, WRONG, token('s.of-pi1')] });
    const { logins, asked, first } = create();
    await expect(logins.open(first)).rejects.toMatchObject({
      message: 'Vault rejected etcd-pi1 (userpass): incorrect username or password.',
      why: 'Vault reports: invalid username or password.',
      next: [
        'Check that the user exists, or set a new password:',
        'vault write auth/userpass/users/etcd-pi1 password=-',
      ],
    });
    expect(await logins.getSecret(first)).toBe(SECRET);
    expect(asked).toEqual([ID, `${ID} again`, `${ID} again`, ID]);
  });

  it('revokes its tokens before it has closed, and logs in no more', async () => {
    const { logins, first } = create();
    await logins.open(first);
    await logins.close();
    expect(vault.seen).toEqual([`POST ${LOGIN1}: 200`, 'POST auth/token/revoke-self by s.of-pi1: 204']);
    await expect(logins.open(first)).rejects.toMatchObject({ code: 'interrupted' });
  });

  it('checks a token of the user, and does not revoke it', async () => {
    const { logins, asked, first } = create(async () => 's.of-pi1', { auth: 'token' });
    expect((await logins.open(first)).label).toBe('The token');
    await logins.close();
    expect([asked, vault.seen]).toEqual([
      ['vault:homelab:VAULT:token'],
      ['GET auth/token/lookup-self by s.of-pi1: 200'],
    ]);
  });

  it('shows no second prompt after an unanswered one', async () => {
    const { logins, asked, first, second } = create(async () => undefined);
    const results = await Promise.allSettled([logins.open(first), logins.open(second)]);
    const reason = {
      code: 'no-terminal',
      message: 'Password for Vault is required, but none was entered.',
    };
    expect(results).toMatchObject([{ reason }, { reason }]);
    expect(asked).toEqual([ID]);
  });
});

describe('a source for two hosts', () => {
  async function open(replies: Replies = {}, settings: Settings = {}, options: OpenOptions = {}) {
    vault.reset({ ...SECOND, ...replies });
    const profile = profileFor(vault, { ...USERPASS, ...settings });
    const opened = await openSource(profile, { secrets: { ' for ': SECRET }, now: () => NOW, ...options });
    onTestFinished(opened.close);
    const inspect = async (due = [PI1, PI2]) => {
      const facts = await opened.source.inspect(due);
      return { ...facts, found: facts.findings.slice(1).map(({ id, hosts }) => `${id} ${hosts}`.trim()) };
    };
    return { ...opened, inspect, issue: async (due = [PI1, PI2]) => (await opened.source.open()).issue(due) };
  }

  it('reads and signs each role with the login of its host', async () => {
    const { inspect, issue, targets } = await open();
    expect((await inspect()).findings).toMatchObject([
      { id: 'vault-plain-http', what: `The connection to Vault at ${vault.address} does not use TLS.` },
    ]);
    await issue();
    expect(targets).toEqual([{ address: vault.address, what: 'the passwords for etcd-pi1 and etcd-pi2' }]);
    expect(listSeen('pki/')).toEqual([
      'GET pki/issuer/default/json: 200',
      ...['GET pki/roles/pi1 by s.of-pi1: 200', 'GET pki/roles/pi2 by s.of-pi2: 200'],
      ...['POST pki/sign/pi1 by s.of-pi1: 200', 'POST pki/sign/pi2 by s.of-pi2: 200'],
    ]);
  });

  const other = makeCertificate({ name: 'Other CA', extensions: caExtensions(), notAfter: NOW + 3650 * DAY });
  const issuers = (second: string): Replies => ({
    'pi1/issuer/default/json': { data: { certificate: CA.pem } },
    'pi2/issuer/default/json': { data: { certificate: second } },
    'pi1/roles/pi1': { data: ROLE },
    'pi2/roles/pi2': { data: ROLE },
  });

  it.each([[[]], [[PI1, PI2]]])('refuses mounts with different CAs at each inspection (%#)', async (due) => {
    const { inspect } = await open(issuers((await other).pem), { mount: '{host}' });
    await inspect(due);
    expect((await inspect(due)).findings.slice(1)).toMatchObject([
      { what: 'The roles sign with different CAs: "Home CA" (mount pi1) and "Other CA" (mount pi2).' },
    ]);
  });

  it('checks certificates against the inspected CA, unless members trust another one', async () => {
    const ca = await other;
    const { inspect, issue, state } = await open({
      'pki/roles/pi1': { data: { ...ROLE, issuer_ref: 'own' } },
      'pki/issuer/own/json': { data: { certificate: ca.pem } },
      'pki/sign/pi2': signBy({ ca }),
    });
    await inspect([PI1]);
    expect(inspectCertificate((await issue([PI2]))[0]?.certificatePem ?? '').issuer).toBe('CN=Other CA');
    await state.saveCa('client', { certificatePem: CA.pem });
    await expect(issue([PI2])).rejects.toMatchObject({ kind: 'wrong-certificate', host: 'pi2' });
  });

  it('revokes its tokens after an interruption too', async () => {
    const controller = new AbortController();
    const { inspect, source } = await open({}, {}, { signal: controller.signal });
    await inspect();
    controller.abort();
    await source.close();
    expect(listSeen('revoke-self')).toHaveLength(2);
  });

  it('logs in nowhere if the address is declined', async () => {
    await expect((await open({}, {}, { mayBeSent: false })).inspect()).rejects.toMatchObject({ kind: 'not-confirmed' });
    expect(vault.seen).toEqual(['GET sys/health: 200']);
  });
});

it.each<[string, Settings, Record<string, string>, string[]]>([
  ['one token', { auth: 'token' }, {}, ['The token: a,b,c']],
  [
    'a token of its own for one host',
    { auth: 'token' },
    { ETCD_WIZARD_VAULT_B_TOKEN: 'x', ETCD_WIZARD_VAULT_TOKEN: 'y' },
    ['The token: a,c', 'The token for b: b'],
  ],
  [
    'one user with two passwords',
    { auth: 'userpass', username: 'etcd' },
    { ETCD_WIZARD_VAULT_A_PASSWORD: 'x' },
    ['etcd (userpass): a', 'etcd (userpass): b,c'],
  ],
  [
    'one name in a mount for each host',
    { auth: 'userpass', username: 'etcd', authMount: '{host}' },
    {},
    ['etcd (userpass): a', 'etcd (userpass): b', 'etcd (userpass): c'],
  ],
])('hosts share a login only if all of it is the same: %s', (_, settings, byVariable, expected) => {
  expect(identify(settings, ['a', 'b', 'c'], byVariable).map(({ label, subjects }) => `${label}: ${subjects}`)).toEqual(
    expected,
  );
});
