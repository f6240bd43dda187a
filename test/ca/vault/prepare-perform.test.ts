/** The requests that read and carry out the steps which prepare a Vault. */
import { describe, expect, it } from 'vitest';
import { type InspectedStep, inspectSteps } from '../../../src/ca/vault/prepare/inspect.ts';
import { performTask, type Task } from '../../../src/ca/vault/prepare/perform.ts';
import { planSteps } from '../../../src/ca/vault/prepare/plan.ts';
import type { ApiRequest } from '../../../src/ca/vault/prepare/types.ts';
import { NOW } from '../../pki/certificates.ts';
import { servePreparedVault } from '../../support/fake-vault.ts';
import type { Replies, Reply } from '../../support/vault-replies.ts';
import { profileFor } from './under-test.ts';

const vault = servePreparedVault();
const plan = (settings: Parameters<typeof profileFor>[1]) =>
  planSteps(
    profileFor({ address: 'https://vault.home' }, { roles: { server: 'r', peer: 'r', client: 'r' }, ...settings }),
  );
const APPROLES = plan({ auth: 'approle', roleId: 'etcd' });
const APPROLE = 'auth/approle/role/etcd';
const SECRET = 'Quitte-7-Kiesel';
const NONE: Reply = { status: 404, errors: [] };
const DENIED: Reply = { status: 403, errors: ['1 error occurred:\n\t* permission denied\n\n'] };
const CHANGES: ApiRequest[] = ['one', 'two'].map((path) => ({ method: 'POST', path, body: { path } }));

function inspect(kind: string, steps = APPROLES): InspectedStep {
  const step = steps.find((each) => each.kind === kind);
  if (step === undefined) throw new Error(`No step ${kind}`);
  return { step, state: { state: 'different', differences: [], commands: [], requests: CHANGES } };
}
const task = (work: Task['work'], kind: string, steps = APPROLES): Task => ({
  work,
  secret: SECRET,
  inspected: inspect(kind, steps),
});
/** The token may do everything, but for the paths that match. */
const grant = (lacking: RegExp, has: string[] = ['deny']): Replies => ({
  'sys/capabilities-self': ({ paths }) => ({
    data: Object.fromEntries((paths as string[]).map((path) => [path, lacking.test(path) ? has : ['root']])),
  }),
});
const listMissingRights = ({ next }: { next: string[] }) =>
  [...next.join('').matchAll(/path "(.+?)" \{ +capabilities = \[(.+?)\]/g)].map(([, path, has]) => `${path} ${has}`);

describe('inspectSteps', () => {
  const listStates = async (replies: Replies, steps = APPROLES) => {
    vault.reset({
      ...grant(/^$/),
      'sys/mounts': {},
      'sys/auth': {},
      'sys/policies/acl/etcd-homelab': NONE,
      ...replies,
    });
    return (await inspectSteps(vault.openSession(), steps, NOW)).map(({ step, state }) => `${step.id} ${state.state}`);
  };
  const listReads = () => vault.requests.slice(1).map(([request]) => request);

  it('does not take a refusal for a missing object', async () => {
    const listed = listStates({ 'sys/policies/acl/etcd-homelab': { errors: ['no'] } });
    await expect(listed).rejects.toThrow('Vault refused to read sys/policies/acl/etcd-homelab.');
  });

  it('lists the missing rights for reading and creating at once, and needs none for what is public', async () => {
    expect(await listStates(grant(/secret-id|role-id|issuers|cert\/ca/)).catch(listMissingRights)).toEqual([
      ...[`${APPROLE}/role-id "read", "update"`, `${APPROLE}/secret-id "list"`],
      `${APPROLE}/custom-secret-id "create", "update"`,
    ]);
    expect(listReads()).toEqual([]);
  });
});

describe('etcd’s own CA', () => {
  const [SIGN, SET] = ['pki-root/root/sign-intermediate', 'pki/intermediate/set-signed'];
  const PURPOSE = 'create the etcd CA in pki, signed by the CA in pki-root';
  async function create(replies: Replies, all: InspectedStep[] = []) {
    vault.reset({
      'pki/keys': NONE,
      'pki/intermediate/generate/internal': { data: { csr: 'NEW' } },
      'pki/intermediate/generate/existing': { data: { csr: 'AGAIN' } },
      [SIGN]: { data: { certificate: 'OWN\n' } },
      [SET]: {},
      ...replies,
    });
    await performTask(vault.openSession(), task('make', 'intermediate'), all, NOW);
    return vault.requests;
  }

  it.each([
    [{ [SIGN]: {} }, `Vault returned no certificate when asked to ${PURPOSE}.`],
    [{ [SET]: DENIED }, `Your token is not allowed to ${PURPOSE}.`],
  ])('fails after the answers %j', async (replies, message) => {
    await expect(create(replies)).rejects.toThrow(message);
  });
});

it.each<[string, Reply, string[]]>([
  ['accepts', {}, ['secret-id', 'custom-secret-id', 'secret-id-accessor/destroy']],
  ['refuses', DENIED, ['secret-id', 'custom-secret-id']],
])('an old secret id is destroyed only after the new one is set: Vault %s it', async (_, reply, paths) => {
  vault.reset({
    [`${APPROLE}/secret-id`]: { data: { keys: ['old'] } },
    [`${APPROLE}/custom-secret-id`]: reply,
    [`${APPROLE}/secret-id-accessor/destroy`]: {},
  });
  const [{ status }] = await Promise.allSettled([performTask(vault.openSession(), task('renew', 'identity'), [], NOW)]);
  expect(status).toBe(reply === DENIED ? 'rejected' : 'fulfilled');
  expect(vault.requests.map(([request]) => request.split(`${APPROLE}/`)[1])).toEqual(paths);
});
