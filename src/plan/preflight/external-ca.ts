/** Checks of what an external CA means for etcd: which other clients it lets in, and how long its certificates live. */

import { formatCertificate } from '../../base/certificate-name.ts';
import { formatCount, formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { ALLOWED_NAME_FLAGS } from '../../etcd/setting.ts';
import { findFlagProblem } from '../../etcd/versions.ts';
import { SHORT_LIFE_DAYS } from '../../pki/expiry.ts';
import { hasOwnAuthority, hasParentCa } from '../../profile/authority.ts';
import { MEMBER_NAME } from '../../profile/client-access.ts';
import type { Profile } from '../../profile/schema.ts';
import { getRequiredDays } from '../../profile/validity.ts';
import {
  checkPatroniLockout,
  GUARDED_PORTS,
  listDelayedPorts,
  listEffectiveNames,
  usesPatroni,
} from '../allowed-names.ts';
import { type Findings, note, stop, warn } from '../finding.ts';
import type { PlanInput } from '../input.ts';
import { checkPeerPort } from '../peer-port.ts';
import { formatVaultVariables } from '../vault-environment.ts';
import { tryInspect } from '../view.ts';
import type { Check } from './check.ts';
import { checkOwnCaEnd, checkReturnedLifetime } from './lifetime.ts';
import { UNKNOWN_FLAG } from './software.ts';

function adviseOnDedicatedCa({ ca: { source, existing } }: Profile, profileArg: string): string[] {
  if (source === 'vault')
    return [t`To prevent this, use a dedicated Vault mount for etcd:`, `etcd-wizard vault prepare ${profileArg}`];
  return existing?.keyFile === undefined
    ? [t`To prevent this, have that CA sign a dedicated CA for etcd and specify the new one in ca.existing.certFile.`]
    : [
        t`To prevent this, have members trust only a dedicated intermediate CA for etcd:`,
        'ca.existing.intermediate: true',
      ];
}

/** Every certificate of a shared CA gives full access to etcd: CIS Kubernetes Benchmark, 2.7. */
export const checkSharedAuthority: Check = ({ input, profileArg }) => {
  const { profile, state, externalCa } = input;
  const { source, dedicated, allowedNames } = profile.ca;
  if (hasOwnAuthority(profile) || dedicated) return [];
  if (allowedNames.client !== undefined && allowedNames.peer !== undefined) return [];
  const isExistingCluster = state.bootstrappedAt !== undefined;
  // An existing cluster gets this finding only in a run that signs something.
  if (isExistingCluster && externalCa === undefined) return [];
  const allowedNamesAdvice = [
    t`Or accept only certificates with a name reserved for etcd on both ports (also under ca):`,
    `allowedNames: { client: clients.${profile.name}.etcd, peer: members.${profile.name}.etcd }`,
  ];
  return (isExistingCluster ? note : warn)('shared-ca', [], {
    what: t`Any client with a certificate from ${externalCa?.name ?? (source === 'vault' ? t`that Vault mount` : t`that CA`)} can read and write everything in etcd.`,
    why: t`etcd accepts any certificate from its trusted CA, on both the client and peer ports. If that CA also signs for other services, they all get access to etcd. The CIS Kubernetes Benchmark calls for a separate CA for etcd (item 2.7).`,
    remedy: [
      ...adviseOnDedicatedCa(input.profile, profileArg),
      t`If the CA signs only for this etcd, set this under ca in the profile:`,
      'dedicated: true',
      ...(usesPatroni(profile) ? [] : allowedNamesAdvice),
    ],
  });
};

/** Whether this run creates an intermediate CA whose key stays on this computer. */
function createsIntermediate(input: PlanInput): boolean {
  const { profile, state } = input;
  const { rotation } = state;
  if (rotation === undefined) return state.ca.client === undefined && hasParentCa(profile);
  // A rotation creates the CA in its first phase, "trust", or in its only phase if all members restart together.
  if (rotation.verified || (rotation.phase !== 'trust' && !rotation.atOnce)) return false;
  // The new CA's certificate decides, because in the first phase the run's profile still describes the old CA.
  const newCa = rotation.cas.client?.to;
  return newCa?.keyFile !== undefined && tryInspect(input, newCa.certificatePem)?.selfSigned === false;
}

/** Every setup or rotation that creates an intermediate CA explains what its key can do. */
function warnOfIntermediate(input: PlanInput): Findings {
  if (!createsIntermediate(input)) return [];
  return warn('intermediate-key', [], {
    what: t`The intermediate CA’s key is stored on this computer. What it signs is trusted wherever your root CA is.`,
    why: t`It can sign certificates for other services, too. If your CA’s key has a passphrase, this key gets one too: the same, unless you choose another.`,
  });
}

/** Reports problems of the signing CA, and certificate lifetimes that are shorter than requested or need a timer. */
export const checkSigning: Check = (cluster) => {
  const { input, profileArg, state } = cluster;
  const { externalCa, profile } = input;
  const { validityDays } = profile.certificates;
  const issuesCertificates = externalCa !== undefined || state === 'new';
  // The lifetimes to which the CA shortens certificates.
  const cappedDays = Object.values(externalCa?.cappedDays ?? {});
  const shortestDays = Math.min(validityDays, ...cappedDays);
  const dayRange = [...new Set([shortestDays, Math.max(...cappedDays)])].join(' to ');
  // If the CA itself expires soon, only that is reported: scheduled renewals cannot extend a certificate beyond it.
  const isCaEndReported = externalCa?.findings.some(({ id }) => id === 'ca-ends-early') === true;
  const ownCaExpiry = isCaEndReported ? undefined : checkOwnCaEnd(cluster);
  const caExpiresSoon = isCaEndReported || ownCaExpiry !== undefined;
  // A short lifetime is no surprise if the profile asks for it, or if the hosts renew their certificates themselves.
  const isShortLifeUnexpected = validityDays >= SHORT_LIFE_DAYS && !profile.ca.vault?.renewOnHosts;
  return [
    ...(externalCa?.findings ?? []),
    warnOfIntermediate(input),
    ownCaExpiry,
    checkReturnedLifetime(cluster),
    shortestDays < getRequiredDays(validityDays, hasOwnAuthority(profile)) &&
      !caExpiresSoon &&
      note('validity-capped', [], {
        what: t`Certificates will be valid for ${dayRange} days, not ${validityDays}.`,
        why: t`${externalCa?.name ?? t`The CA`} does not allow a longer lifetime.`,
      }),
    issuesCertificates &&
      shortestDays < SHORT_LIFE_DAYS &&
      !caExpiresSoon &&
      (isShortLifeUnexpected ? warn : note)('renew-by-timer', [], {
        what: t`Certificates valid for ${formatCount(shortestDays, 'day')} should be renewed on a schedule.`,
        why: t`After two-thirds of their lifetime, certs renew renews them; before that, it does nothing.`,
        remedy: getTimerLines(profile.ca, getCronSchedule(shortestDays), `etcd-wizard certs renew ${profileArg} --yes`),
      }),
  ];
};

/** Advice with a crontab line. It spells out credentials, since cron has no user environment and cannot prompt. */
function getTimerLines({ source, vault }: Profile['ca'], schedule: string, renew: string): string[] {
  if (source !== 'vault' || vault === undefined)
    return [
      t`Add this line with crontab -e on this computer (include --ca-passphrase-file FILE if the CA key has a passphrase):`,
      `${schedule} ${renew}`,
    ];
  return [
    t`Add this line with crontab -e on this computer; FILE is the full path to the credentials that "vault prepare" wrote:`,
    `${schedule} ${formatVaultVariables(new URL(vault.address).origin, vault.caFile)} ${renew} --vault-credentials FILE`,
  ];
}

/** A schedule with at least two runs in the last third of a lifetime of `days`: 42 days leave 14, and 6 leave 2. */
function getCronSchedule(days: number): string {
  const [weekly, daily, hourly] = ['23 4 * * 1', '23 4 * * *', '23 * * * *'];
  if (days >= 42) return weekly;
  return days >= 6 ? daily : hourly;
}

/**
 * etcd checks the allowed name as a TLS client, too (TLSInfo.baseConfig). Its JSON gateway dials its own member with
 * InsecureSkipVerify, so Go passes no verified chain, and that check fails. Observed with 3.4.23, 3.5.16 and 3.6.14.
 */
const GATEWAY_LOCKED_OUT = note('gateway-locked-out', [], {
  what: t`With ca.allowedNames.client, etcd’s JSON gateway (POST /v3/…, as used with curl) rejects every request.`,
  why: t`In every etcd version that has the flag, the gateway connects to its own member and rejects its certificate. etcdctl, Kubernetes and this program use gRPC and are not affected.`,
});

/** Checks `ca.allowedNames`: the name that etcd requires in a certificate. A port with such a name is "guarded". */
export const checkAllowedNames: Check = (cluster) => {
  const { hosts, profileArg, input } = cluster;
  const guardedPorts = GUARDED_PORTS.filter((port) => input.profile.ca.allowedNames[port] !== undefined);
  const unknownFlags = guardedPorts.flatMap((port) => {
    const flag = ALLOWED_NAME_FLAGS[port];
    const hostsWithoutFlag = hosts.filter(
      ({ version }) => version !== undefined && findFlagProblem(flag, version) !== undefined,
    );
    if (hostsWithoutFlag.length === 0) return [];
    return stop(UNKNOWN_FLAG, hostsWithoutFlag, {
      what: t`etcd ${hostsWithoutFlag[0]?.version} cannot check for a name in certificates (ca.allowedNames.${port}).`,
      why: t`--${flag} was added in etcd 3.4. Without it, etcd would accept any certificate from the CA.`,
      remedy: [t`Remove the setting from the profile, or use a newer etcd.`],
    });
  });
  // Ports whose check must wait for a later run, because not every certificate has the name yet.
  const delayedPorts = listDelayedPorts(cluster);
  const effectiveNames = listEffectiveNames(cluster);
  // Names that the members still require, although the profile no longer does.
  const droppedNames = GUARDED_PORTS.filter((port) => !guardedPorts.includes(port)).flatMap((port) =>
    effectiveNames[port].filter((name) => port !== 'peer' || name !== MEMBER_NAME),
  );
  return [
    ...unknownFlags,
    checkPatroniLockout(cluster),
    checkPeerPort(cluster),
    droppedNames.length > 0 &&
      warn('allowed-names-later', [], {
        isUnmet: true,
        what: t`The certificates keep the name ${formatList(droppedNames)} until the next run.`,
        why: t`Members require it until they have restarted.`,
        remedy: [t`After this run: etcd-wizard replay ${profileArg}`],
      }),
    guardedPorts.includes('client') && input.state.bootstrappedAt === undefined && GATEWAY_LOCKED_OUT,
    delayedPorts.length > 0 &&
      warn('allowed-names-later', [], {
        isUnmet: true,
        what: t`This run does not restrict clients ${formatList(delayedPorts.map((port) => t`on the ${formatCertificate(port)} port`))} yet.`,
        why: t`Every certificate needs the name first, or members would reject each other. The next run enables the check.`,
        remedy: [
          ...(delayedPorts.includes('client')
            ? [t`Before then, give remote clients their new certificates (certs export).`]
            : []),
          t`After this run: etcd-wizard replay ${profileArg}`,
        ],
      }),
  ];
};
