/** What the steps that prepare a Vault show and send. After a change: npx vitest run test/ca/vault/prepare-steps.test.ts -u */
import { expect, it } from 'vitest';
import { evaluateStep } from '../../../src/ca/vault/prepare/evaluate.ts';
import { formatPrepareStep } from '../../../src/ca/vault/prepare/format.ts';
import { planSteps } from '../../../src/ca/vault/prepare/plan.ts';
import type { ApiRequest, PrepareStep, StepData } from '../../../src/ca/vault/prepare/types.ts';
import { inspectCertificate } from '../../../src/pki/certificate.ts';
import type { CertificateInfo } from '../../../src/pki/types.ts';
import { caExtensions, makeCertificate, NOW } from '../../pki/certificates.ts';
import { profileFor } from './under-test.ts';

const plan = (settings: Parameters<typeof profileFor>[1]) =>
  planSteps(
    profileFor(
      { address: 'https://vault.home:8200' },
      { mount: 'team/pki', roles: { server: 'member', peer: 'member', client: '{host}' }, ...settings },
      { hosts: [{ name: 'pi1', address: '10.0.11.1', dnsNames: ['etcd.home'] }] },
    ),
  );
const listSteps = () => [
  ...plan({ auth: 'approle', roleId: 'id-{host}', authMount: 'of-{host}' }),
  ...plan({ auth: 'userpass', username: 'etcd' }),
];
function findStep(id: string): PrepareStep {
  const step = listSteps().find((each) => each.id === id);
  if (step === undefined) throw new Error(`No step ${id}`);
  return step;
}
const showRequest = ({ method, path, body }: ApiRequest) =>
  `${method} ${path}${body === undefined ? '' : ` ${JSON.stringify(body)}`}`;

it('each step shows the commands that equal its requests, and names the rights for them', async () => {
  const steps = [...new Map(listSteps().map((step) => [step.id, step])).values()];
  const lines = steps.flatMap((step) => [
    `=== ${step.id}`,
    ...formatPrepareStep({ step }),
    ...Object.entries(step.readRequests).map(([name, request]) => `reads ${name}: ${showRequest(request)}`),
    ...step.createRequests.map((request) => `sends ${showRequest(request)}`),
    ...step.rights.map(({ path, capabilities }) => `needs ${path}: ${capabilities.join(', ')}`),
    '',
  ]);
  await expect(lines.join('\n')).toMatchFileSnapshot('prepare-steps.txt');
});

const root = await makeCertificate({ name: 'Root', extensions: caExtensions() });
const ROOT = inspectCertificate(root.pem);
const CA = inspectCertificate((await makeCertificate({ name: 'Own', issuer: root, extensions: caExtensions(0) })).pem);
const [MOUNT, OWN, TOP] = ['mount:team/pki', 'intermediate:team/pki', 'root:team/pki-root'];
const [ROLE, POLICY] = ['role:team/pki/member', 'policy:etcd-homelab-root'];
const [USER, APPROLE] = ['user:userpass/etcd', 'approle:of-pi1/id-pi1'];
const HCL = findStep(POLICY).hcl ?? '';
const mounted = (config?: object): StepData => ({ mounts: { 'team/pki/': { type: 'pki', config } } });
/** The planned object, but for these fields. */
const stored = (id: string, fields: object = {}) => ({
  object: { ...findStep(id).createRequests[0]?.body, ...fields },
});
const [RANDOM_ID, OWN_ID] = [{ roleId: { role_id: '0d4e' } }, { roleId: { role_id: 'id-pi1' } }];
const SECRET = { secretIds: { keys: ['a'] } };

const FOUND: Readonly<Record<string, [id: string, StepData, CertificateInfo?]>> = {
  'only mounts with similar names': [MOUNT, { mounts: { 'team/pk/': {}, 'team/pki2/': {} } }],
  'a mount above the path': [MOUNT, { mounts: { 'other/': {}, 'team/': {} } }],
  'a mount below the path': [MOUNT, { mounts: { 'team/pki/old/': {} } }],
  'another engine': [MOUNT, { mounts: { 'team/pki/': { type: 'kv' } } }],
  'a mount without settings': [MOUNT, mounted()],
  'a mount without a maximum': [MOUNT, mounted({})],
  'a mount for two hours': [MOUNT, mounted({ max_lease_ttl: 7200 })],
  'a mount for a second less than needed': [MOUNT, mounted({ max_lease_ttl: 87_600 * 3600 - 1 })],
  'another auth method': ['auth:userpass', { auths: { 'userpass/': { type: 'ldap' } } }],
  'an empty list of issuers': [OWN, { issuers: { keys: [] } }],
  'no default issuer': [OWN, { issuers: { keys: ['a'] } }],
  'an intermediate': [OWN, {}, CA],
  'a root without a common name in its place': [OWN, {}, { ...ROOT, commonName: undefined, subject: 'O=Home' }],
  'no CA as the issuer': [OWN, {}, { ...CA, isCa: false }],
  'a CA that ends now': [OWN, {}, { ...CA, notAfter: NOW }],
  'a root': [TOP, {}, ROOT],
  'a root with path length 0': [TOP, {}, CA],
  'the policy in an older field, between empty lines': [POLICY, { object: { rules: `\n${HCL}\n` } }],
  'a policy for another role': [POLICY, { object: { policy: `${HCL.replace('sign/root', 'sign/web')}\n\n` } }],
  'a role that allows more, of a server that lacks a setting': [
    ROLE,
    stored(ROLE, { key_type: 'any', key_bits: 0, max_ttl: 0, allow_glob_domains: undefined }),
  ],
  'a role for any key that differs otherwise': [
    ROLE,
    stored(ROLE, { key_type: 'any', allowed_domains: 'web, db', allow_localhost: undefined, max_ttl: 1, ou: ['a'] }),
  ],
  'a role for other keys and no names': [ROLE, stored(ROLE, { key_type: 'rsa', key_bits: 2048, allowed_domains: [] })],
  'a user with durations in other units': [USER, stored(USER, { token_ttl: '1200', token_max_ttl: '60m' })],
  'a user with longer tokens': [USER, stored(USER, { token_ttl: 7200, token_max_ttl: '' })],
  'an AppRole in use with another role id': [APPROLE, { ...stored(APPROLE), ...RANDOM_ID, ...SECRET }],
  'an AppRole in use with other settings': [
    APPROLE,
    { ...stored(APPROLE, { secret_id_ttl: 9 }), ...OWN_ID, ...SECRET },
  ],
  'an unused AppRole with other settings': [APPROLE, stored(APPROLE, { bind_secret_id: null })],
  'an AppRole whose secret ids are gone': [APPROLE, { ...stored(APPROLE), ...OWN_ID, secretIds: { keys: [] } }],
};

it('what exists already is shown with the commands and requests that change it', async () => {
  const lines = Object.entries(FOUND).flatMap(([title, [id, found, ca]]) => {
    const step = findStep(id);
    const state = evaluateStep(step, found, ca, NOW);
    const shown = state.state === 'missing' ? [] : formatPrepareStep({ step, state });
    return [
      `=== ${title}: ${state.state}`,
      ...shown,
      ...state.requests.map((each) => `sends ${showRequest(each)}`),
      '',
    ];
  });
  await expect(lines.join('\n')).toMatchFileSnapshot('prepare-states.txt');
});

it('shows both policies whole where only the order of their lines differs', () => {
  const differences = [{ field: 'policy', has: 'a\nb', wanted: 'b\na' }];
  const lines = formatPrepareStep({
    step: listSteps()[0] as PrepareStep,
    state: { state: 'different', differences, commands: [], requests: [] },
  });
  expect(lines.filter((line) => /^ {4}[-+] /.test(line))).toEqual(['    - a', '    - b', '    + b', '    + a']);
});
