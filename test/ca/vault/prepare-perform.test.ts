/** The requests that read and carry out the steps which prepare a Vault. */
import { describe, expect, it } from 'vitest';
import { type InspectedStep, inspectSteps } from '../../../src/ca/vault/prepare/inspect.ts';
import { performTask, requireTaskRights, type Task } from '../../../src/ca/vault/prepare/perform.ts';
import { planSteps } from '../../../src/ca/vault/prepare/plan.ts';
import type { ApiRequest } from '../../../src/ca/vault/prepare/types.ts';
import { inspectCertificate } from '../../../src/pki/certificate.ts';
import { DAY, NOW } from '../../pki/certificates.ts';
import { servePreparedVault } from '../../support/fake-vault.ts';
import { CA, type Replies, type Reply } from '../../support/vault-replies.ts';
import { profileFor } from './under-test.ts';

const vault = servePreparedVault();
const plan = (settings: Parameters<typeof profileFor>[1]) =>
  planSteps(
    profileFor({ address: 'https://vault.home' }, { roles: { server: 'r', peer: 'r', client: 'r' }, ...settings }),
  );
const APPROLES = plan({ auth: 'approle', roleId: 'etcd' });
const USERS = plan({ auth: 'userpass', username: 'etcd' });
const [APPROLE, USER] = ['auth/approle/role/etcd', 'auth/userpass/users/etcd'];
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
  ...{ work, secret: SECRET },
  inspected: inspect(kind, steps),
});
const answerAll = (reply: Reply, ...paths: string[]): Replies => Object.fromEntries(paths.map((path) => [path, reply]));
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
  const PKI = { type: 'pki', config: { max_lease_ttl: 10 ** 9 } };

  it('reads nothing below missing mounts, and no auth methods for tokens', async () => {
    const steps = plan({ auth: 'token' });
    const states = await listStates({ 'sys/mounts': { data: { 'other/': PKI } } }, steps);
    expect(states).toEqual(steps.map(({ id }) => `${id} missing`));
    expect(listReads()).toEqual(['GET sys/mounts', 'GET sys/policies/acl/etcd-homelab']);
  });

  it.each([400, 404, 500])('takes the status %d for a missing CA', async (status) => {
    const states = await listStates({
      'sys/mounts': { data: { 'pki/': PKI, 'pki-root/': PKI } },
      'sys/auth': { data: { 'approle/': { type: 'approle' } } },
      'pki-root/cert/ca': { data: { certificate: CA.pem } },
      'pki/cert/ca': { status, data: { certificate: CA.pem } },
      [`${APPROLE}/secret-id`]: { status: status === 400 ? 400 : 404 },
    });
    expect(states).toEqual([
      ...['mount:pki-root done', 'root:pki-root stop', 'mount:pki done', 'intermediate:pki missing'],
      ...['role:pki/r missing', 'policy:etcd-homelab missing', 'auth:approle done', 'approle:approle/etcd missing'],
    ]);
    expect(listReads().slice(-3)).toEqual([`GET ${APPROLE}`, `GET ${APPROLE}/role-id`, `LIST ${APPROLE}/secret-id`]);
  });

  it('leaves the root out if etcd’s CA exists', async () => {
    const replies = { 'sys/mounts': { data: { 'pki/': PKI } }, 'pki/cert/ca': { data: { certificate: CA.pem } } };
    expect((await listStates(replies)).slice(0, 3)).toEqual([
      'mount:pki done',
      'intermediate:pki done',
      'role:pki/r missing',
    ]);
  });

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

it.each<[string, Task, string[]]>([
  ['a new user', task('make', 'identity', USERS), [`${USER} "create", "update"`]],
  ['a change', task('change', 'role'), ['one "update"', 'two "update"']],
  ['a new password', task('renew', 'identity', USERS), [`${USER}/password "update"`]],
  [
    'a new secret id',
    task('renew', 'identity'),
    ['secret-id "list"', 'custom-secret-id "update"', 'secret-id-accessor/destroy "update"'].map(
      (each) => `${APPROLE}/${each}`,
    ),
  ],
])('the rights for %s are required beforehand', async (_, work, rights) => {
  vault.reset(grant(/./, ['read']));
  expect(await requireTaskRights(vault.openSession(), [work]).catch(listMissingRights)).toEqual(rights);
});

describe('performTask', () => {
  const LOGIN = { token_policies: ['etcd-homelab'], token_ttl: '20m', token_max_ttl: '1h' };
  const REGISTER = [`POST ${APPROLE}/custom-secret-id`, { secret_id: SECRET }] as const;
  const LIST = [`LIST ${APPROLE}/secret-id`, {}] as const;
  const destroy = (id: string) => [`POST ${APPROLE}/secret-id-accessor/destroy`, { secret_id_accessor: id }] as const;
  const TASKS: [string, Task, (readonly [string, object])[], refused: string, Replies?][] = [
    [
      'an auth method',
      task('make', 'auth'),
      [['POST sys/auth/approle', { type: 'approle' }]],
      'enable logins by approle at approle',
    ],
    [
      'a user',
      task('make', 'identity', USERS),
      [[`POST ${USER}`, { ...LOGIN, password: SECRET }]],
      'make the user etcd for pi1, pi2 and root',
    ],
    [
      'an AppRole',
      task('make', 'identity'),
      [
        [`POST ${APPROLE}`, { ...LOGIN, bind_secret_id: true, secret_id_num_uses: 0, secret_id_ttl: 0 }],
        [`POST ${APPROLE}/role-id`, { role_id: 'etcd' }],
        REGISTER,
      ],
      'set a secret id',
    ],
    [
      'a change',
      task('change', 'policy'),
      CHANGES.map(({ path }) => [`POST ${path}`, { path }]),
      'make the policy etcd-homelab',
    ],
    [
      'a new password',
      task('renew', 'identity', USERS),
      [[`POST ${USER}/password`, { password: SECRET }]],
      'give etcd a new secret',
    ],
    [
      'a first secret id',
      task('renew', 'identity'),
      [LIST, REGISTER],
      'set a secret id',
      { [`${APPROLE}/secret-id`]: NONE },
    ],
    [
      'a new secret id, before the old ones are removed',
      task('renew', 'identity'),
      [LIST, REGISTER, destroy('a'), destroy('b')],
      'give etcd a new secret',
      { [`${APPROLE}/secret-id`]: { data: { keys: ['a', 'b'] } } },
    ],
  ];

  it.each(TASKS)('sends the requests for %s, and none after a refusal', async (_, work, requests, refused, replies) => {
    const paths = requests.map(([request]) => request.slice(5));
    const perform = (more: Replies = {}) => {
      vault.requests.length = 0;
      vault.reset({ ...answerAll({}, ...paths), ...replies, ...more });
      return performTask(vault.openSession(), work, [], NOW).catch(({ message }: Error) => message);
    };
    expect([await perform(), vault.requests]).toEqual([undefined, requests]);
    let last: unknown;
    for (const path of new Set(paths)) {
      last = await perform({ [path]: DENIED });
      expect([typeof last, vault.requests]).toEqual(['string', requests.slice(0, paths.indexOf(path) + 1)]);
    }
    expect(last).toBe(`Your token may not ${refused}.`);
  });
});

describe('etcd’s own CA', () => {
  const [SIGN, SET] = ['pki-root/root/sign-intermediate', 'pki/intermediate/set-signed'];
  const PURPOSE = 'create etcd’s own CA in pki, signed by the one in pki-root';
  const common_name = 'homelab etcd CA';
  const keys = (...names: string[]) => ({
    data: { key_info: { ...names.map((key_name) => ({ key_name })), odd: null } },
  });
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

  const fresh = ['internal', { key_type: 'ec', key_bits: 256, key_name: 'etcd-homelab' }, 'NEW'] as const;
  it.each<[string, Reply, string, object, string]>([
    ['a new key in an empty mount', NONE, ...fresh],
    ['a new key where keys cannot be listed', { status: 405 }, ...fresh],
    ['a new key beside others', keys('web'), ...fresh],
    ['the key of an interrupted run', keys('web', 'etcd-homelab'), 'existing', { key_ref: 'etcd-homelab' }, 'AGAIN'],
  ])('gets %s', async (_, listed, kind, key, csr) => {
    expect(await create({ 'pki/keys': listed })).toEqual([
      ['LIST pki/keys', {}],
      [`POST pki/intermediate/generate/${kind}`, { common_name, ...key }],
      [`POST ${SIGN}`, { common_name, csr, ttl: '87600h', max_path_length: 0, format: 'pem' }],
      [`POST ${SET}`, { certificate: 'OWN' }],
    ]);
  });

  it.each([
    [10, '239h'],
    [5000, '87600h'],
  ])('below a root that ends in %d days is valid for %s', async (days, ttl) => {
    const ca = { ...inspectCertificate(CA.pem), notAfter: NOW + days * DAY };
    expect((await create({}, [inspect('mount'), { ...inspect('root'), ca }]))[2]?.[1].ttl).toBe(ttl);
  });

  it.each([
    [{ ca_chain: [' OWN', 'MIDDLE\n', 'ROOT'], issuing_ca: 'MIDDLE' }, 'OWN\nMIDDLE\nROOT'],
    [{ ca_chain: ['MIDDLE'], issuing_ca: 'OTHER' }, 'OWN\nMIDDLE'],
    [{ ca_chain: ['OWN'], issuing_ca: 'ROOT' }, 'OWN\nROOT'],
  ])('is stored with the CAs above it from %j', async (data, certificate) => {
    expect((await create({ [SIGN]: { data: { certificate: 'OWN\n', ...data } } }))[3]?.[1]).toEqual({ certificate });
  });

  it.each([
    [{ [SIGN]: {} }, `Vault returned no certificate when asked to ${PURPOSE}.`],
    [{ [SET]: DENIED }, `Your token may not ${PURPOSE}.`],
  ])('fails after the answers %j', async (replies, message) => {
    await expect(create(replies)).rejects.toThrow(message);
  });
});
