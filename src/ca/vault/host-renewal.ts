/**
 * Renders the files with which a host renews its own certificates at Vault (`renewOnHosts`): the script, its settings,
 * and the timer that starts it. hosts/scripts/renewal.ts describes their format. Pure.
 */

import { posix } from 'node:path';
import type { InitSystem } from '../../base/facts.ts';
import { quote } from '../../base/quote.ts';
import type { HostTimerFiles } from '../../etcd/host-timers.ts';
import { RENEWAL } from '../../etcd/host-timers.ts';
import { renderHeader } from '../../etcd/render.ts';
import { RENEWAL_SCRIPT } from '../../hosts/scripts/renewal.ts';
import { renderStarter } from '../../plan/host-timers.ts';
import { listLeafSpecs } from '../../plan/leaves.ts';
import type { KeyAlgorithm, Profile } from '../../profile/schema.ts';
import { getLayout } from '../../runtimes/index.ts';
import { getPairPaths } from '../../runtimes/layout.ts';
import { assignRole, getSignPath } from './assignments.ts';
import { getAuthMount, type VaultProfile } from './identity.ts';
import { buildPath, fillHost } from './path.ts';

/** Options of `openssl genpkey`. */
export const KEYS: Record<KeyAlgorithm, string> = {
  'ecdsa-p256': 'EC -pkeyopt ec_paramgen_curve:P-256',
  'ecdsa-p384': 'EC -pkeyopt ec_paramgen_curve:P-384',
  'rsa-2048': 'RSA -pkeyopt rsa_keygen_bits:2048',
  'rsa-3072': 'RSA -pkeyopt rsa_keygen_bits:3072',
  'rsa-4096': 'RSA -pkeyopt rsa_keygen_bits:4096',
};

export interface HostRenewalInput {
  profile: Profile;
  vault: VaultProfile;
  host: string;
  init: InitSystem;
  /** Key types that Vault's roles require, by certificate id. */
  keyAlgorithms?: Readonly<Record<string, KeyAlgorithm>>;
  /** The CA of Vault's own TLS certificate. If it is absent, the host's system CAs are used. */
  caPem?: string;
  /** Alpine needs other paths for cron jobs. */
  isAlpine: boolean;
}

export function renderHostRenewal(input: HostRenewalInput): HostTimerFiles {
  const { profile, vault, host, init, keyAlgorithms, caPem, isAlpine } = input;
  const layout = getLayout(profile, { name: host, init });
  const url = new URL(vault.address);
  const vaultHost = url.hostname.replace(/^\[|\]$/g, '');
  const isIpAddress = /^[\d.]+$|:/.test(vaultHost);
  const inRenewalFolder = (name: string) => posix.join(RENEWAL.folder, name);
  // Shell variables for the script. `connect` and `verify` are arguments of `openssl s_client`; `validity` is in
  // seconds.
  const settings = {
    host: url.host,
    connect: `${url.hostname}:${url.port || '443'}`,
    verify: [
      isIpAddress ? `-verify_ip ${vaultHost}` : `-verify_hostname ${vaultHost} -servername ${vaultHost}`,
      ...(caPem === undefined ? [] : [`-CAfile ${inRenewalFolder('vault-ca.pem')}`]),
    ].join(' '),
    base: url.pathname.replace(/\/+$/, ''),
    namespace: vault.namespace ?? '',
    login:
      vault.auth === 'approle'
        ? buildPath('auth', getAuthMount(vault, host), 'login')
        : buildPath('auth', getAuthMount(vault, host), 'login', fillHost(vault.username ?? '', host)),
    folder: layout.certificateRoot,
    validity: String(profile.certificates.validityDays * 86_400),
  };
  // One line for each certificate and key of this host: file name, Vault's sign path, the trusted CA file, key options,
  // and the names.
  const pairLines = listLeafSpecs(profile, keyAlgorithms)
    .filter((leaf) => leaf.host === host)
    .map((leaf) =>
      [
        posix.basename(getPairPaths(layout, leaf).cert, '.pem'),
        buildPath(getSignPath(assignRole(vault, leaf))),
        layout.trust[leaf.anchor],
        KEYS[leaf.keyAlgorithm],
        leaf.commonName,
        leaf.dnsNames.join(','),
        leaf.ipAddresses.join(','),
      ].join('|'),
    );
  const header = renderHeader(profile.name);
  const createFile = (path: string, text: string, mode = 0o600) => ({ path, text, mode });
  // The systemd timer or cron job that starts the script.
  const starter = renderStarter(RENEWAL, {
    header,
    init,
    isAlpine,
    script: inRenewalFolder('renew.sh'),
    description: 'Renew the etcd certificates of this host',
    timerDescription: 'Renew the etcd certificates of this host in time',
    delayReason: 'The hosts of a cluster do not change theirs in the same moment.',
    limits: {
      writes: [layout.certificateRoot],
      // The files keep their owner.
      capabilities: ['CAP_CHOWN', 'CAP_DAC_OVERRIDE', 'CAP_FOWNER'],
      more: [
        'RestrictNamespaces=yes',
        // New keys stay there until they are verified. Unlike /tmp, it is always in memory.
        `RuntimeDirectory=${RENEWAL.unit}`,
        'RuntimeDirectoryMode=0700',
        `Environment=WORK=/run/${RENEWAL.unit}/new`,
      ],
    },
  });
  return {
    files: [
      createFile(
        inRenewalFolder('settings'),
        `${[header, ...Object.entries(settings).map(([key, value]) => `${key}=${quote(value)}`)].join('\n')}\n`,
      ),
      createFile(inRenewalFolder('pairs'), `${pairLines.join('\n')}\n`),
      ...(caPem === undefined ? [] : [createFile(inRenewalFolder('vault-ca.pem'), caPem)]),
      createFile(inRenewalFolder('renew.sh'), RENEWAL_SCRIPT, 0o700),
      ...starter.files,
    ],
    start: starter.start,
  };
}
