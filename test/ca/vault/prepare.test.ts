import { describe, expect, it } from 'vitest';
import { evaluateStep } from '../../../src/ca/vault/prepare/evaluate.ts';
import { formatPrepareStep } from '../../../src/ca/vault/prepare/format.ts';
import { listLogins } from '../../../src/ca/vault/prepare/login-steps.ts';
import { planSteps } from '../../../src/ca/vault/prepare/plan.ts';
import type { PrepareStep } from '../../../src/ca/vault/prepare/types.ts';
import { parseProfile } from '../../../src/profile/parse.ts';
import type { Profile } from '../../../src/profile/schema.ts';

const VAULT = {
  address: 'https://vault.home:8200',
  mount: 'pki',
  auth: 'userpass',
  username: 'etcd-{host}',
  roles: { server: '{host}', peer: '{host}', client: '{host}' },
};

function profileOf(vault: Record<string, unknown> = {}, rest: Record<string, unknown> = {}): Profile {
  const parsed = parseProfile({
    schemaVersion: 1,
    name: 'homelab',
    hosts: [
      { name: 'pi1', address: '10.0.11.1', dnsNames: ['etcd.az1.home'] },
      { name: 'pi2', address: '10.0.21.1', dnsNames: ['etcd.az2.home'] },
    ],
    ca: { source: 'vault', vault: { ...VAULT, ...vault } },
    ...rest,
  });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return parsed.profile;
}

const ids = (profile: Profile, rootMount?: string): string[] => planSteps(profile, rootMount).map(({ id }) => id);

function stepOf<K extends PrepareStep['kind']>(
  profile: Profile,
  id: string,
  kind: K,
): Extract<PrepareStep, { kind: K }> {
  const step = planSteps(profile).find((each) => each.id === id);
  if (step?.kind !== kind) throw new Error(`${id} is ${step?.kind}`);
  return step as Extract<PrepareStep, { kind: K }>;
}

describe('planSteps', () => {
  it.each([
    [{ mount: 'k8s_pki_intermediate_ca' }, undefined, 'mount:k8s_pki_root_ca'],
    [{ mount: 'team/pki/' }, undefined, 'mount:team/pki-root'],
    [{}, 'company', 'mount:company'],
  ])('places the root CA for %j and --root-mount %s in %s', (vault, rootMount, first) => {
    expect(ids(profileOf(vault), rootMount)[0]).toBe(first);
  });

  it('allows roles by purpose the names of all hosts', () => {
    const profile = profileOf({ roles: { server: 'etcd-server', peer: 'etcd-peer', client: 'etcd-client' } });
    expect(stepOf(profile, 'role:pki/etcd-server', 'role').wanted).toMatchObject({
      allowed_domains: ['pi1', 'etcd.az1.home', 'pi2', 'etcd.az2.home'],
      server_flag: true,
    });
    expect(stepOf(profile, 'role:pki/etcd-peer', 'role').wanted).toMatchObject({ allow_localhost: false });
    const client = stepOf(profile, 'role:pki/etcd-client', 'role').wanted;
    expect(client).toMatchObject({ server_flag: false });
    expect(client.allowed_domains).toEqual(expect.arrayContaining(['pi1', 'pi2', 'root']));
  });

  it.each([
    ['ecdsa-p384', { key_type: 'ec', key_bits: 384 }],
    ['rsa-3072', { key_type: 'rsa', key_bits: 3072 }],
  ])('uses %s keys (%j) in CA and roles', (keyAlgorithm, key) => {
    const profile = profileOf({}, { certificates: { keyAlgorithm } });
    expect(stepOf(profile, 'role:pki/pi1', 'role').wanted).toMatchObject(key);
    for (const id of ['root:pki-root', 'intermediate:pki'])
      expect(planSteps(profile).find((step) => step.id === id)?.createRequests[0]?.body).toMatchObject(key);
  });

  it.each([
    [
      'a wildcard among the names',
      { certificates: { extraSans: ['*.etcd.home'] } },
      'role:pki/pi1',
      { allow_wildcard_certificates: true },
    ],
    [
      'a client name that is no host name',
      { certificates: { clients: [{ commonName: 'backup_job' }] } },
      'role:pki/backup_job',
      { enforce_hostnames: false },
    ],
  ])('allows %s', (_what, rest, id, wanted) => {
    expect(stepOf(profileOf({}, rest), id, 'role').wanted).toMatchObject(wanted);
  });

  it('gives etcd’s CA path length 0 and twice the validity of certificates', () => {
    const profile = profileOf({}, { certificates: { validityDays: 3650 } });
    const { createRequests, days } = stepOf(profile, 'intermediate:pki', 'intermediate');
    expect(days).toBe(7300);
    expect(createRequests[1]?.body).toMatchObject({ max_path_length: 0, ttl: `${7300 * 24}h` });
    expect(stepOf(profile, 'mount:pki', 'mount').maxLeaseSeconds).toBe(7300 * 86_400);
  });
});

it('roles allow the names that etcd’s ports require', () => {
  const allowed = { client: 'clients.homelab.etcd', peer: 'members.homelab.etcd' };
  const profile = profileOf();
  const named = { ...profile, ca: { ...profile.ca, allowedNames: allowed } };
  expect(stepOf(named, 'role:pki/pi1', 'role').wanted.allowed_domains).toEqual(
    expect.arrayContaining(Object.values(allowed)),
  );
  expect(stepOf(named, 'role:pki/root', 'role').wanted.allowed_domains).toEqual(['root', allowed.client]);
});

it.each([
  ['username', { username: '{host}-' }],
  ['roleId', { auth: 'approle', username: undefined, roleId: '{host}-' }],
])('a login name that Vault would refuse is reported with its field, %s', (field, vault) => {
  expect(() => listLogins(profileOf(vault))).toThrow(
    expect.objectContaining({
      code: 'bad-input',
      message: '"pi1-" is not a valid Vault login name.',
      why: 'Use only letters, digits, "_", "." and "-", and start and end with a letter or digit.',
      next: [`Correct ca.vault.${field}, or rename pi1.`],
    }),
  );
});

describe('logins to Vault', () => {
  const shared = { server: 'etcd', peer: 'etcd', client: 'etcd' };
  it.each([
    ['a user for each host', {}, ['etcd-pi1', 'etcd-pi2', 'etcd-root'], false],
    ['one user for all', { username: 'etcd', roles: shared }, ['etcd'], true],
    [
      'role ids from the profile',
      { auth: 'approle', roleId: '{host}-etcd' },
      ['pi1-etcd', 'pi2-etcd', 'root-etcd'],
      false,
    ],
    ['default role ids', { auth: 'approle' }, ['homelab-pi1', 'homelab-pi2', 'homelab-root'], false],
    ['one role id for shared roles', { auth: 'approle', roles: shared }, ['homelab'], true],
  ])('include %s', (_what, vault, names, isShared) => {
    const identities = listLogins(profileOf(vault));
    expect(identities.map(({ name }) => name)).toEqual(names);
    expect(identities.every((each) => each.shared === isShared)).toBe(true);
  });

  it('may use the roles of all hosts when shared', () => {
    expect(listLogins(profileOf({ username: 'etcd' }))).toEqual([
      {
        name: 'etcd',
        principals: ['pi1', 'pi2', 'root'],
        policy: 'etcd-homelab',
        roles: ['pki/pi1', 'pki/pi2', 'pki/root'],
        shared: true,
      },
    ]);
  });

  it('are not created for plain tokens', () => {
    expect(ids(profileOf({ auth: 'token' })).filter((id) => /^(auth|user|approle)/.test(id))).toEqual([]);
  });
});

describe('planSteps with an invalid profile or mount', () => {
  it.each([
    ['a mount for each host', () => planSteps(profileOf({ mount: 'pki-{host}' })), /separate mount for each host/],
    ['the same mount for the root CA and etcd’s CA', () => planSteps(profileOf(), 'pki/'), /cannot share mount pki/],
    ['a mount path with ".."', () => planSteps(profileOf(), '../sys'), /is not a valid mount path/],
    [
      'a client name that is no valid role name',
      () => planSteps(profileOf({ username: 'etcd' }, { certificates: { clients: [{ commonName: 'ops:backup' }] } })),
      /"ops:backup" is not a valid Vault role name/,
    ],
    [
      'a profile without Vault',
      () => planSteps({ ...profileOf(), ca: { ...profileOf().ca, source: 'self-signed' } }),
      /does not get its certificates from Vault/,
    ],
  ])('refuses %s', (_what, plan, words) => {
    expect(plan).toThrow(words);
  });
});

const NOW = Date.UTC(2026, 10, 21);

describe('an existing object in Vault', () => {
  it('is shown with escaped control characters', () => {
    const step = stepOf(profileOf(), 'policy:etcd-homelab-pi1', 'policy');
    const state = evaluateStep(step, { object: { policy: '# \u001b[2Jmine\n' } }, undefined, NOW);
    expect(formatPrepareStep({ step, state }).join('\n')).toContain('- # \\x1b[2Jmine');
  });
});
