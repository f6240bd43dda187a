/** What is reported of a login, of the state of a Vault, and of a refusal to sign. */
import { describe, expect, it } from 'vitest';
import { evaluateVaultHealth, readHealth } from '../../../src/ca/vault/health.ts';
import type { VaultIdentity } from '../../../src/ca/vault/identity.ts';
import { inspectLogin } from '../../../src/ca/vault/inspect.ts';
import { signLeaf } from '../../../src/ca/vault/sign.ts';
import { parseCertificates } from '../../../src/pki/certificate.ts';
import { leafSpec, NOW } from '../../pki/certificates.ts';
import { servePreparedVault } from '../../support/fake-vault.ts';
import { CA, type Replies, type Reply, ROLE, signBy } from '../../support/vault-replies.ts';

const vault = servePreparedVault();
const DENIED: Reply = { status: 403, errors: ['1 error occurred:\n\t* permission denied\n\n'] };
const LOOKUP = 'auth/token/lookup-self';

describe('inspectLogin', () => {
  async function inspect(replies: Replies, auth: VaultIdentity['auth'] = 'userpass') {
    vault.reset({ 'pki/roles/more': { data: ROLE }, ...replies });
    const assignments = ['pi1', 'pi1', 'more'].map((role) => ({
      leaf: leafSpec(),
      subject: 'pi1',
      mount: 'pki',
      role,
    }));
    const identity = { key: '', auth, mount: 'home', subjects: ['pi1'], label: '' };
    const [login, ...roles] = await inspectLogin(identity, vault.openSession('team'), assignments, new Map(), NOW);
    return { checks: login?.checks, findings: login?.findings, roles };
  }

  it.each<[Reply, string]>([
    [DENIED, 'Your token is logged in.'],
    [{ data: { policies: ['a', 7], ttl: 0, num_uses: 0 } }, 'Your token is logged in (policy a).'],
    [
      { data: { policies: ['a'], identity_policies: ['b'], display_name: 'me', ttl: 1200, num_uses: 6 } },
      'Your token is logged in as me (policies a and b); its token is valid for 20 min.',
    ],
  ])('describes the token %j', async (reply, check) => {
    expect(await inspect({ [LOOKUP]: reply })).toMatchObject({ checks: [check], findings: [] });
  });

  it.each([
    ['userpass', 'auth/home/users/USER'],
    ['approle', 'auth/home/role/ROLE'],
  ] as const)('refuses a token by %s with one use less than needed', async (auth, path) => {
    expect((await inspect({ [LOOKUP]: { data: { num_uses: 5 } } }, auth)).findings).toMatchObject([
      {
        what: 'Your token has a token for 5 more requests; 6 are needed.',
        remedy: ['Allow more, or remove the limit (0):', `vault write -namespace=team ${path} token_num_uses=0`],
      },
    ]);
  });

  const ONE_FORBIDDEN = {
    'sys/capabilities-self': {
      data: { 'pki/sign/pi1': ['root'], 'pki/sign/more': ['read'], 'pki/roles/more': ['list'] },
    },
  };
  it.each([
    [{}, 'Its policies are default and pi1; none of them allows that.'],
    [{ [LOOKUP]: DENIED }, 'None of its policies allows that.'],
    [{ 'pki/issuer/default/json': { data: {} } }, 'Its policies are default and pi1; none of them allows that.'],
  ])('names only the paths that are forbidden, after %j', async (replies, why) => {
    const { findings, roles } = await inspect({ ...ONE_FORBIDDEN, ...replies });
    expect(findings).toMatchObject([{ hosts: ['pi1'], what: 'Your token may not sign at pki/sign/more.', why }]);
    expect(roles[1]).toEqual({
      checks: ['The role pki/roles/more is not readable: refusals appear only when it signs.'],
    });
  });

  it('reports a missing mount instead of a missing right', async () => {
    await expect(inspect({ ...ONE_FORBIDDEN, 'pki/issuer/default/json': DENIED })).rejects.toMatchObject({
      kind: 'mount',
    });
  });

  it.each([400, 403, 404])('goes on if rights and mount are hidden with the status %d', async (status) => {
    const { findings, roles } = await inspect({
      'sys/capabilities-self': { status, data: { 'pki/sign/pi1': ['deny'] } },
      'sys/internal/ui/mounts/pki': { status },
      'pki/roles/more': { data: { ...ROLE, max_ttl: 0 } },
    });
    expect([findings, roles.map(({ cappedDays }) => cappedDays)]).toEqual([
      [],
      [{ 'pi1/server': 90 }, { 'pi1/server': 32 }],
    ]);
  });
});

describe('the health of a Vault', () => {
  it.each<[number, object, unknown]>([
    ...[400, 403, 404, 473].map((status): [number, object, unknown] => [status, {}, false]),
    [429, {}, true],
    [200, { standby: true }, true],
    [472, {}, 'is a disaster recovery replica and signs nothing.'],
    [474, {}, 'is a standby that does not reach its active node.'],
    [530, {}, 'was removed from its cluster.'],
    [501, {}, 'has never been initialised.'],
    [200, { initialized: false }, 'has never been initialised.'],
    [503, {}, 'is sealed.'],
    [200, { sealed: true }, 'is sealed.'],
  ])('with the status %d and %j is a standby, or an error: %s', async (status, more, expected) => {
    vault.reset({ 'sys/health': { status, more } });
    const found = await readHealth(vault.connect()).then(
      ({ standby }) => standby,
      ({ message }: Error) => message.replace(`Vault at ${vault.address} `, ''),
    );
    expect(found).toBe(expected);
  });

  it.each([
    [27_999, []],
    [28_000, ['stop']],
    [-3_600_000, []],
    [-3_600_001, ['warn']],
  ])('with a clock %d ms ahead gives the findings %j', (aheadMs, severities) => {
    const findings = evaluateVaultHealth({ version: undefined, standby: false, aheadMs }, 'VAULT', 30);
    expect(findings.map(({ severity }) => severity)).toEqual(severities);
  });
});

describe('signLeaf', () => {
  const [anchor] = parseCertificates(CA.pem);
  const sign = (reply: Replies[string], { hasFixedEnd = false, now = NOW } = {}) => {
    vault.reset({ 'pki/sign/r': reply });
    const options = { session: vault.openSession(), mount: 'pki', role: 'r', anchor, hasFixedEnd, now: () => now };
    return signLeaf(leafSpec(), options).catch((error: unknown) => error);
  };

  it.each([
    ['its validity', {}, '31536000s'],
    ['no validity of a role with a fixed end', { hasFixedEnd: true }, undefined],
    ['five minutes less than the CA has left', { now: anchor.info.notAfter - 3_600_000 }, '3300s'],
    ['a minute at least', { now: anchor.info.notAfter }, '60s'],
  ])('asks for the names of a certificate and %s', async (_, options, ttl) => {
    await sign(DENIED, options);
    expect(vault.requests[0]?.[1]).toEqual({
      ...{ common_name: 'pi1', alt_names: 'pi1.home,localhost', ip_sans: '10.0.11.1,127.0.0.1,::1', ttl },
      ...{ csr: expect.stringMatching(/^-----BEGIN CERTIFICATE REQUEST/), exclude_cn_from_sans: true, format: 'pem' },
    });
  });

  it.each<[string, Replies[string], object]>([
    ['a missing right', DENIED, { message: 'Your token may not sign pi1/server by the role r.' }],
    [
      'a failure',
      { status: 500, errors: ['disk full'] },
      { message: 'Vault failed to sign pi1/server by the role r.' },
    ],
    ['a missing issuer', { status: 500, errors: ['no default issuer currently configured'] }, { kind: 'no-issuer' }],
    ['a missing role', { status: 404, errors: ['unknown role: r'] }, { kind: 'unknown-role' }],
    [
      'other names',
      signBy({ names: ['web.home'] }),
      { next: ['Check the role’s settings:', 'vault read pki/roles/r'] },
    ],
  ])('reports %s with the host', async (_, reply, error) => {
    expect(await sign(reply)).toMatchObject({ host: 'pi1', ...error });
  });
});
