import { describe, expect, it } from 'vitest';
import { renderHostRenewal } from '../../../src/ca/vault/host-renewal.ts';
import { type RenewalFiles, readVaultSettings } from '../../../src/features/adopt/vault-settings.ts';
import { parseProfile } from '../../../src/profile/parse.ts';
import type { ProfileFile } from '../../../src/profile/schema.ts';

type Vault = NonNullable<NonNullable<ProfileFile['ca']>['vault']>;
const BASE = {
  address: 'https://vault.home:8200',
  mount: 'pki',
  roles: { server: 'etcd-{host}', peer: 'etcd-{host}', client: 'clients' },
  renewOnHosts: true,
} satisfies Partial<Vault>;

/** The files of each host, as a replay of this profile writes them. */
function renderFiles(vault: Vault, names: string[], certificates: ProfileFile['certificates']) {
  const hosts = names.map((name, index) => ({ name, address: `10.0.11.${index + 1}` }));
  const parsed = parseProfile({
    schemaVersion: 1,
    name: 'homelab',
    hosts,
    certificates,
    ca: { source: 'vault', vault },
  });
  if (!parsed.ok || parsed.profile.ca.vault === undefined) throw new Error('not a profile');
  const { profile } = parsed;
  const input = { profile, vault: parsed.profile.ca.vault, init: 'systemd', isAlpine: false } as const;
  return names.map((name): { name: string; renewal: RenewalFiles } => {
    const { files } = renderHostRenewal({ ...input, host: name, ...(vault.caFile && { caPem: 'PEM' }) });
    const read = (end: string) => files.find(({ path }) => path.endsWith(`/${end}`))?.text;
    const roleId = vault.roleId?.replace('{host}', name) ?? '';
    return {
      name,
      renewal: { settings: read('settings') ?? '', pairs: read('pairs') ?? '', caPem: read('vault-ca.pem'), roleId },
    };
  });
}

describe('the renewal by the hosts', () => {
  it.each<[string, Vault, string[]]>([
    ['by AppRole', { ...BASE, auth: 'approle', roleId: 'role-{host}' }, ['pi1', 'pi2', 'pi3']],
    [
      'by users, with a namespace, other mounts and a CA of Vault’s own',
      {
        ...BASE,
        address: 'https://vault.home:8200/behind/proxy',
        caFile: 'vault-ca.pem',
        namespace: 'home',
        auth: 'userpass',
        authMount: 'hosts/etcd',
        username: 'etcd {host}',
        mount: 'pki/{host}',
      },
      ['pi1', 'pi2'],
    ],
    [
      'of a single host',
      {
        ...BASE,
        auth: 'approle',
        roleId: 'alone-{host}',
        roles: { server: '{host}', peer: '{host}', client: '{host}' },
      },
      ['alone'],
    ],
  ])('is read back from them after the profile was lost: %s', (_, vault, names) => {
    const certificates = { keyAlgorithm: 'rsa-2048', validityDays: 90 } as const;
    expect(readVaultSettings(renderFiles(vault, names, certificates))).toEqual({
      ca: { source: 'vault', vault },
      certificates,
      vaultCa: vault.caFile && 'PEM',
    });
  });

  it('is absent where no host renews its certificates, or its files are damaged', () => {
    expect(readVaultSettings([{ name: 'pi1' }])).toBeUndefined();
    const damaged = { settings: 'host=vault.home\n', pairs: '', roleId: '' };
    expect(readVaultSettings([{ name: 'pi1', renewal: damaged }])).toBeUndefined();
  });

  it.each<[string, (files: RenewalFiles) => Partial<RenewalFiles>]>([
    ['Vault’s address', ({ settings }) => ({ settings: settings.replace(/^host=.*/m, '') })],
    ['the path of the login', ({ settings }) => ({ settings: settings.replace(/^login=.*/m, '') })],
    ['the lifetime', ({ settings }) => ({ settings: settings.replace(/^validity=.*/m, '') })],
    ['the role id', () => ({ roleId: '' })],
    ['the kind of key', ({ pairs }) => ({ pairs: pairs.replace(/^((?:[^|]*\|){3})[^|\n]*/, '$1') })],
    ['the mount', ({ pairs }) => ({ pairs: pairs.replaceAll('|pki/', '|/') })],
    ['the server’s role', ({ pairs }) => ({ pairs: pairs.replace(/^(server\|pki\/sign\/)[^|]*/m, '$1') })],
    ['the peer’s role', ({ pairs }) => ({ pairs: pairs.replace(/^peer\|/m, 'other|') })],
    ['the client’s role', ({ pairs }) => ({ pairs: pairs.replace(/^client\|/m, 'other|') })],
  ])('is absent if the files lack %s', (_, damage) => {
    const hosts = renderFiles({ ...BASE, auth: 'approle', roleId: 'role-{host}' }, ['pi1'], undefined);
    const damaged = hosts.map(({ name, renewal }) => ({ name, renewal: { ...renewal, ...damage(renewal) } }));
    expect(readVaultSettings(damaged)).toBeUndefined();
  });
});
