/** Reads back how hosts get their certificates from Vault, from the files by which they renew them. Pure. */
import querystring from 'node:querystring';
import { KEYS } from '../../ca/vault/host-renewal.ts';
import { parseEnvironmentFile } from '../../etcd/environment-file.ts';
import type { KeyAlgorithm, ProfileFile } from '../../profile/schema.ts';

export interface RenewalFiles {
  settings: string;
  pairs: string;
  /** Of Vault's own certificate; absent: the host's CAs. */
  caPem?: string | undefined;
  /** Of the host's AppRole; empty for a user. */
  roleId: string;
}

/** Stands for that CA on this machine, until the profile has a name. */
export const VAULT_CA_HERE = 'vault-ca.pem';

const DAY_S = 86_400;

/** @returns undefined if the host has no such files, or others */
function readRenewal({ settings, pairs, roleId }: RenewalFiles) {
  const { host, base = '', namespace = '', login = '', validity } = parseEnvironmentFile(settings);
  const [, authMount, username = ''] = /^auth\/(.+?)\/login(?:\/(.+))?$/.exec(querystring.unescape(login)) ?? [];
  const signed = pairs.split('\n').map((line) => line.split('|'));
  const [mount, server] = splitSignPath(signed, 'server');
  const [[, peer], [, client]] = [splitSignPath(signed, 'peer'), splitSignPath(signed, 'client')];
  const algorithm = Object.entries(KEYS).find(([, options]) => options === signed[0]?.[3])?.[0] as KeyAlgorithm;
  const validityDays = Number(validity) / DAY_S;
  const isComplete = host && authMount && (username || roleId) && algorithm && Number.isInteger(validityDays);
  if (!(isComplete && mount && server && peer && client)) return undefined;
  const templates = { authMount, username, roleId, mount, server, peer, client };
  return { address: `https://${host}${base}`, namespace, templates, algorithm, validityDays };
}

const splitSignPath = (pairs: readonly (readonly string[])[], name: string): string[] =>
  pairs.find(([file]) => file === name)?.[1]?.split('/sign/') ?? [];

/** @param hosts by member; those that do not renew their certificates are left out */
export function readVaultSettings(
  hosts: readonly { name: string; renewal?: RenewalFiles | undefined }[],
): (Pick<ProfileFile, 'ca' | 'certificates'> & { vaultCa: string | undefined }) | undefined {
  const found = hosts.flatMap(({ name, renewal }) => {
    const read = renewal && readRenewal(renewal);
    return read ? [{ name, ...read, caPem: renewal.caPem }] : [];
  });
  const [first] = found;
  if (first === undefined) return undefined;
  /** With `{host}` where the hosts differ. Of a single host it is the last mention, because the cluster may have the same name. */
  const read = (field: keyof typeof first.templates): string => {
    const value = first.templates[field];
    const parts = value.split(first.name);
    if (found.length === 1 && parts.length > 1) return `${parts.slice(0, -1).join(first.name)}{host}${parts.at(-1)}`;
    return found.every(({ templates }) => templates[field] === value) ? value : parts.join('{host}');
  };
  const auth = first.templates.username === '' ? 'approle' : 'userpass';
  return {
    ca: {
      source: 'vault',
      vault: {
        address: first.address,
        ...(first.caPem !== undefined && { caFile: VAULT_CA_HERE }),
        ...(first.namespace !== '' && { namespace: first.namespace }),
        auth,
        ...(read('authMount') !== auth && { authMount: read('authMount') }),
        ...(auth === 'approle' ? { roleId: read('roleId') } : { username: read('username') }),
        mount: read('mount'),
        roles: { server: read('server'), peer: read('peer'), client: read('client') },
        renewOnHosts: true,
      },
    },
    vaultCa: first.caPem,
    certificates: { keyAlgorithm: first.algorithm, validityDays: first.validityDays },
  };
}
