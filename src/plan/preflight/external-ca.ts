/** Checks of what an external CA means for etcd: which other clients it lets in, and how long its certificates live. */

import { formatCertificate } from '../../base/certificate-name.ts';
import { formatCount, formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { ALLOWED_NAME_FLAGS } from '../../etcd/setting.ts';
import { findFlagProblem } from '../../etcd/versions.ts';
import { hasOwnAuthority } from '../../profile/authority.ts';
import type { Profile } from '../../profile/schema.ts';
import { GUARDED_PORTS, listDelayedPorts } from '../allowed-names.ts';
import { note, stop, warn } from '../finding.ts';
import { formatVaultVariables } from '../vault-environment.ts';
import type { Check } from './check.ts';

/** Certificates with a shorter life need a timer: manual renewal is forgotten too easily. */
const SHORT_LIFE_DAYS = 45;

function adviseOnDedicatedCa({ ca: { source, existing } }: Profile, called: string): string[] {
  if (source === 'vault')
    return [t`A mount of its own in Vault, for etcd alone, closes this:`, `etcd-wizard vault prepare ${called}`];
  return existing?.keyFile === undefined
    ? [t`A CA for etcd alone closes this: have one signed by it, and name that one in ca.existing.certFile.`]
    : [t`An intermediate CA for etcd alone, as all that members trust, closes this:`, 'ca.existing.intermediate: true'];
}

/** Every certificate of a shared CA gives full access to etcd: CIS Kubernetes Benchmark, 2.7. */
export const checkSharedAuthority: Check = ({ input, profileArg }) => {
  const { profile, state, authority } = input;
  const { source, dedicated, allowedNames } = profile.ca;
  if (hasOwnAuthority(profile) || dedicated) return [];
  if (allowedNames.client !== undefined && allowedNames.peer !== undefined) return [];
  const proved = state.bootstrappedAt !== undefined;
  // Reported before the cluster is created and whenever something is signed, but not if there is nothing to do.
  if (proved && authority === undefined) return [];
  return (proved ? note : warn)('shared-ca', [], {
    what: t`Every client with a certificate of ${authority?.name ?? (source === 'vault' ? t`that Vault mount` : t`that CA`)} can read and write everything in etcd.`,
    why: t`etcd accepts every certificate of the CA that it trusts, on the client port and on the peer port. A CA that also signs for others opens etcd to all of them. The CIS Kubernetes Benchmark asks for a separate CA for etcd (item 2.7).`,
    remedy: [
      ...adviseOnDedicatedCa(input.profile, profileArg),
      t`If it signs only for this etcd, set this in the profile, below ca:`,
      'dedicated: true',
      t`Or accept only certificates with a name that is reserved for etcd, on both ports, also below ca:`,
      `allowedNames: { client: clients.${profile.name}.etcd, peer: members.${profile.name}.etcd }`,
    ],
  });
};

/** Findings about the CA, and the life of its certificates. */
export const checkSigning: Check = ({ input, profileArg, state }) => {
  const { authority, profile } = input;
  const { validityDays } = profile.certificates;
  const capped = Object.values(authority?.cappedDays ?? {});
  const shortest = Math.min(validityDays, ...capped);
  const lives = [...new Set([shortest, Math.max(...capped)])].join(' to ');
  // The CA's own finding covers one that expires soon: no timer renews certificates beyond its end.
  const ends = authority?.findings.some(({ id }) => id === 'ca-ends-early') === true;
  return [
    ...(authority?.findings ?? []),
    capped.length > 0 &&
      !ends &&
      note('validity-capped', [], {
        what: t`Certificates will live ${lives} days, not ${validityDays}.`,
        why: t`${authority?.name ?? t`The CA`} signs for no longer than that.`,
      }),
    (authority !== undefined || state === 'new') &&
      shortest < SHORT_LIFE_DAYS &&
      !ends &&
      note('renew-by-timer', [], {
        what: t`Certificates that live ${formatCount(shortest, 'day')} should be renewed by a timer.`,
        why: t`From two thirds of their life on certs renew renews them; before that it does nothing.`,
        remedy: getTimerLines(profile.ca, getCronSchedule(shortest), `etcd-wizard certs renew ${profileArg} --yes`),
      }),
  ];
};

/** cron has neither the user's environment nor a terminal for prompts. */
function getTimerLines({ source, vault }: Profile['ca'], times: string, renew: string): string[] {
  if (source !== 'vault' || vault === undefined)
    return [
      t`A line for crontab -e on this machine (with --ca-passphrase-file FILE where the CA’s key has one):`,
      `${times} ${renew}`,
    ];
  return [
    t`A line for crontab -e on this machine; FILE is the whole path of the credentials that "vault prepare" wrote:`,
    `${times} ${formatVaultVariables(new URL(vault.address).origin, vault.caFile)} ${renew} --vault-credentials FILE`,
  ];
}

/** At least two runs in the last third of a certificate's life. */
const getCronSchedule = (days: number): string => (days >= 42 ? '23 4 * * 1' : days >= 6 ? '23 4 * * *' : '23 * * * *');

/**
 * etcd's TLSInfo.baseConfig checks the name in VerifyPeerCertificate on both ends. Its gateway dials its own member with
 * InsecureSkipVerify, where Go passes no verified chain. Observed with 3.4.23, 3.5.16 and 3.6.14.
 */
const GATEWAY_LOCKED_OUT = note('gateway-locked-out', [], {
  what: t`With ca.allowedNames.client etcd’s JSON gateway (POST /v3/…, as with curl) refuses every request.`,
  why: t`It dials its own member and refuses what it finds, in every version of etcd that has the flag. etcdctl, Kubernetes and this program speak gRPC and are not touched by it.`,
});

export const checkAllowedNames: Check = (cluster) => {
  const { hosts, profileArg, input } = cluster;
  const wanted = GUARDED_PORTS.filter((port) => input.profile.ca.allowedNames[port] !== undefined);
  const unknown = wanted.flatMap((port) => {
    const flag = ALLOWED_NAME_FLAGS[port];
    const without = hosts.filter(
      ({ version }) => version !== undefined && findFlagProblem(flag, version) !== undefined,
    );
    if (without.length === 0) return [];
    return stop('unknown-flag', without, {
      what: t`etcd ${without[0]?.version} cannot look for a name in certificates (ca.allowedNames.${port}).`,
      why: t`--${flag} came with etcd 3.4. Without it etcd would accept every certificate of the CA.`,
      remedy: [t`Take it out of the profile, or use a later etcd.`],
    });
  });
  const waiting = listDelayedPorts(cluster);
  return [
    ...unknown,
    wanted.includes('client') && input.state.bootstrappedAt === undefined && GATEWAY_LOCKED_OUT,
    waiting.length > 0 &&
      warn('allowed-names-later', [], {
        what: t`This run does not restrict clients ${formatList(waiting.map((port) => t`on the ${formatCertificate(port)} port`))} yet.`,
        why: t`First every certificate gets its name, or members would refuse each other. The next run turns the check on.`,
        remedy: [
          ...(waiting.includes('client')
            ? [t`Give clients elsewhere their new certificate (certs export) before that.`]
            : []),
          t`When this run is done: etcd-wizard replay ${profileArg}`,
        ],
      }),
  ];
};
