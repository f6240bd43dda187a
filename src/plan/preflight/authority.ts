/**
 * Checks that this machine, the hosts and the profile mean the same CA. A new one is created only if neither this machine nor any
 * host has one.
 */

import { posix } from 'node:path';
import { formatList, pluralize } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import { toRootCommands } from '../../hosts/service-commands.ts';
import { getValidity } from '../../pki/expiry.ts';
import type { Anchor, CertificateInfo } from '../../pki/types.ts';
import { hasOwnAuthority } from '../../profile/authority.ts';
import type { Profile } from '../../profile/schema.ts';
import { checkClientCertificates, checkHostCertificates, isDue } from '../certificates.ts';
import { type Findings, type PreflightFinding, stop, warn } from '../finding.ts';
import { canSign } from '../rotation.ts';
import { type ClusterView, type HostView, tryInspect } from '../view.ts';
import { findCaHolders, findHostsWithUnknownCa, hasOwnToken, isOwnName } from './ca-holders.ts';
import type { Check } from './check.ts';
import { formatCommand } from './identity.ts';

/** Names several CAs with the same problem in one sentence. */
const formatCas = ([only, ...more]: readonly Anchor[]): string =>
  more.length > 0 ? t`CAs` : only === 'peer' ? t`peers’ CA` : t`CA`;

/** Saves a snapshot with the host's own client certificate. */
const getSnapshotCommands = ({ member, facts, layout: { trust, certificates } }: HostView): string[] =>
  toRootCommands(facts, [
    `env ETCDCTL_API=3 etcdctl --endpoints ${member.clientUrl} --cacert ${trust.client} --cert ${certificates.client.cert} --key ${certificates.client.key} snapshot save /root/etcd.db`,
  ]);

/** True if the cluster's CA does not match the profile's source: external, below an existing CA, or self-signed. */
function hasOtherSource(cluster: ClusterView, anchor: Anchor): boolean {
  const { profile, state } = cluster.input;
  // The old CA still signs.
  if (state.rotation?.phase === 'trust') return false;
  if (!hasOwnAuthority(profile)) return state.ca[anchor]?.hasKey === true;
  const known = cluster.ca[anchor];
  if (known === undefined) return false;
  if (!isOwnName(cluster, known.commonName) && state.ca[anchor]?.hasKey === false) return true;
  if (profile.ca.source === 'existing') return known.selfSigned;
  // One that was adopted with its key may be below another.
  return isOwnName(cluster, known.commonName) && known.selfSigned === false;
}

/** Blocking findings that a new CA resolves. Another machine may still have the trusted CA, which only the user can know. */
const REMOVED_BY_NEW_CA: Readonly<Record<string, { loss?: 'lost'; needsUser?: true }>> = {
  'ca-expired': {},
  'ca-replaced': { needsUser: true },
  'ca-mismatch': { loss: 'lost', needsUser: true },
};

/**
 * @param hasUser a user reads the plan before it is applied
 * @param members how many there are: a CA that some of them trust is not lost
 * @returns how the CA is to be replaced; undefined if that does not help
 */
export function findCaReplacement(
  findings: readonly PreflightFinding[],
  { hasUser, members }: { hasUser: boolean; members: number },
): { loss?: 'lost' } | undefined {
  const stops = findings
    .filter(({ severity }) => severity === 'stop')
    .map(({ id, hosts }) => (id === 'ca-mismatch' && hosts.length < members ? undefined : REMOVED_BY_NEW_CA[id]));
  if (stops.length === 0 || stops.some((each) => each === undefined || (each.needsUser && !hasUser))) return undefined;
  return { loss: stops.find((each) => each?.loss)?.loss };
}

/** A CA without its key is still trusted, so a run stops only if a certificate has to be signed now. */
const needsSignature = (cluster: ClusterView): boolean =>
  [...cluster.hosts.flatMap((view) => checkHostCertificates(cluster, view)), ...checkClientCertificates(cluster)].some(
    isDue,
  );

/** The profile was read back from hosts that etcd-wizard had set up. */
const isRecovered = ({ input: { state, profile }, hosts }: ClusterView): boolean =>
  state.adopted !== undefined && hosts.some(({ configuredCluster }) => configuredCluster === profile.name);

/** Reads the profile back again, now with copies of the keys. */
function getRecoverCommands({ input: { profile }, profileArg }: ClusterView, keyless: readonly Anchor[]): string[] {
  const [{ address, ssh } = { address: 'HOST', ssh: undefined }] = profile.hosts;
  const login = [ssh?.user, ssh?.host ?? address].filter((part) => part !== undefined).join('@');
  const keys = keyless.map((anchor) => `--ca-key ${anchor === 'peer' ? 'PEER-CA-KEY' : 'CA-KEY'}`);
  return [
    `etcd-wizard profile delete ${profileArg}`,
    `etcd-wizard profile recover ${quote(login)} --name ${profile.name} ${keys.join(' ')}`,
  ];
}

const formatRotation = ({ profileArg }: ClusterView): string => `etcd-wizard certs rotate-ca ${profileArg}`;

const getCaField = ({ ca }: Profile): string => (ca.source === 'vault' ? 'ca.vault.mount' : 'ca.existing.certFile');

/** XDG's default; the user may have changed it. */
const getStateFolder = ({ name }: Profile): string => `~/.local/state/etcd-wizard/${name}`;

function adviseOnRestore({ input: { profile } }: ClusterView): string[] {
  if (!hasOwnAuthority(profile)) return [t`Put the CA that the cluster trusts back (${getCaField(profile)}).`];
  const folder = getStateFolder(profile);
  return [
    t`Copy ${folder} from the machine that made the cluster, then run the same command again:`,
    `mkdir -p ${posix.dirname(folder)} && scp -rp THAT-MACHINE:${folder.slice(2)} ${posix.dirname(folder)}/`,
  ];
}

/** Each CA gets one finding at most. A check returns undefined to pass on to the next one. */
export const checkAuthority: Check = (cluster) =>
  checkAllCas(cluster) ??
  cluster.anchors.map((anchor) => {
    const known = cluster.ca[anchor];
    if (known === undefined) return checkMissingCa(cluster, anchor);
    return checkFingerprint(cluster, anchor, known) ?? checkHostCas(cluster, anchor) ?? checkCaKey(cluster, anchor);
  });

/** Problems that concern the CAs of both ports together. */
function checkAllCas(cluster: ClusterView): Findings {
  const { input, anchors, ca, profileArg } = cluster;
  const { profile, state } = input;
  const { source, existing } = profile.ca;
  const own = hasOwnAuthority(profile);
  if (
    own &&
    state.adopted &&
    !isRecovered(cluster) &&
    !state.rotation &&
    anchors.some((anchor) => state.ca[anchor]?.hasKey === false)
  )
    return stop('ca-key-missing', [], {
      what: t`The key of a CA that ${profile.name} trusts was not found when it was adopted.`,
      why: t`Without it no certificate can be issued.`,
      remedy: [
        t`If you have it, adopt the cluster again with it:`,
        `etcd-wizard profile delete ${profileArg}`,
        `etcd-wizard adopt HOST --name ${profile.name} --ca-key FILE`,
        t`If it is lost, change to a new CA:`,
        formatRotation(cluster),
      ],
    });
  if (anchors.some((anchor) => hasOtherSource(cluster, anchor)))
    return stop('ca-source-changed', [], {
      what: t`The CA of ${profile.name} did not come from where the profile says (ca.source: ${source}${existing?.intermediate ? ', ca.existing.intermediate: true' : ''}).`,
      why: t`Changing a CA needs a time in which both are trusted; a replay does not do that.`,
      remedy: [
        t`Put the old settings below ca back into the profile, or change to the new CA on purpose:`,
        formatRotation(cluster),
      ],
    });
  const expired = anchors.filter((anchor) => ca[anchor] && getValidity(ca[anchor], input.now) === 'expired');
  if (own && !state.rotation && expired.length > 0)
    return stop('ca-expired', [], {
      what: t`The ${formatCas(expired)} of ${profile.name} ${pluralize(expired.length, t`has`, t`have`)} expired.`,
      why: t`Members and clients refuse each other, and would refuse new certificates, too.`,
      remedy: [
        t`Make a new CA. The data stays, and every client in other hands needs new files:`,
        formatRotation(cluster),
      ],
    });
  return undefined;
}

/** This machine has no readable certificate of the CA. */
function checkMissingCa(cluster: ClusterView, anchor: Anchor): Findings {
  const { profile, state } = cluster.input;
  const { fingerprint } = profile.ca;
  if (state.ca[anchor])
    return stop('ca-damaged', [], {
      what: t`The certificate of ${profile.name}’s ${formatCas([anchor])} on this machine cannot be read.`,
      why: t`Without it neither members nor certificates can be judged.`,
      remedy: [t`Put it back into ${getStateFolder(profile)}. It is no secret and lies on every host, too.`],
    });
  if (!hasOwnAuthority(profile)) return [];
  const holders = findCaHolders(cluster, anchor);
  const elsewhere = cluster.anchors.filter((each) => !state.ca[each] && findCaHolders(cluster, each).length > 0);
  if (holders.length > 0)
    return (
      anchor === elsewhere[0] &&
      stop('ca-elsewhere', holders, {
        what: t`${formatList(holders, t`carries`, t`carry`)} ${profile.name}’s ${formatCas(elsewhere)}, which this machine does not have.`,
        why: t`The cluster was made from another machine. A second CA would lock the members out from each other.`,
        remedy: [
          ...adviseOnRestore(cluster),
          t`Where no machine has it any more, save the data on a host and make a new CA; the cluster pauses meanwhile:`,
          ...holders.slice(0, 1).flatMap(({ view }) => getSnapshotCommands(view)),
          `${formatRotation(cluster)} --lost`,
        ],
      })
    );
  return (
    anchor === 'client' &&
    fingerprint !== undefined &&
    stop('ca-missing', [], {
      what: t`The profile names a CA (${fingerprint}) that this machine does not have.`,
      why: t`It was made when the profile was applied first.`,
      remedy: [...adviseOnRestore(cluster), t`For a new cluster take ca.fingerprint out of the profile.`],
    })
  );
}

/** Compares the CA that members trust with the one that the profile names, and the one that would sign. */
function checkFingerprint(cluster: ClusterView, anchor: Anchor, known: CertificateInfo): Findings {
  const { input } = cluster;
  const { profile, state } = input;
  const { source, fingerprint } = profile.ca;
  const isKnown = cluster.cas[anchor]?.some((each) => each.fingerprint === fingerprint);
  if (anchor === 'client' && fingerprint !== undefined && !isKnown && !state.rotation?.atOnce)
    return stop('ca-fingerprint', [], {
      what: t`${state.ca[anchor] ? t`The CA on this machine` : (input.authority?.name ?? t`The CA`)} is not the one that the profile names.`,
      why: t`It is ${known.fingerprint}; the profile says ${fingerprint}.`,
      remedy: [
        ...adviseOnRestore(cluster),
        // A profile given by path is never rewritten.
        ...(state.ca[anchor]
          ? [t`If certs rotate-ca has made this one, put fingerprint: ${known.fingerprint} below ca into the profile.`]
          : []),
        t`To change to a new CA on purpose:`,
        formatRotation(cluster),
      ],
    });
  const offered = hasOwnAuthority(profile) ? undefined : tryInspect(input, input.authority?.anchors[anchor] ?? '');
  if (offered && offered.fingerprint !== known.fingerprint)
    return stop('ca-replaced', [], {
      what: t`${source === 'vault' ? t`${input.authority?.name} now signs with` : t`${getCaField(profile)} is now`} another CA than the one that ${profile.name} trusts.`,
      why: t`Members trust ${known.fingerprint}; there is now ${offered.fingerprint}. What it signs they would refuse.`,
      remedy: [
        source === 'vault'
          ? t`Make the old issuer the mount’s default again, or change to the new CA on purpose:`
          : t`Put the old CA back, or change to the new one on purpose:`,
        formatRotation(cluster),
      ],
    });
  return undefined;
}

function checkHostCas(cluster: ClusterView, anchor: Anchor): Findings {
  const { input, profileArg } = cluster;
  const { profile, state } = input;
  // The files of a joining host are no evidence of the cluster's CA.
  const strangers = findHostsWithUnknownCa(cluster, anchor).filter(({ name }) => name !== input.allowed.joining);
  if (strangers.length === 0) return undefined;
  if (state.rotation?.atOnce)
    return (
      state.beginsPhase === true &&
      anchor === 'client' &&
      state.rotation.cas.client?.from.certificatePem !== '' &&
      warn('ca-of-other-machine', strangers, {
        what: t`${formatList(strangers, t`trusts`, t`trust`)} a CA that this machine does not have.`,
        why: t`If another machine has it, do not make a new one: clients could then keep their certificates.`,
        remedy: adviseOnRestore(cluster),
      })
    );
  return stop('ca-mismatch', strangers, {
    what: t`${formatList(strangers, t`trusts`, t`trust`)} another ${formatCas([anchor])} than ${state.ca[anchor] ? t`the one on this machine` : (input.authority?.name ?? t`the one of the profile`)}.`,
    why: t`Two machines may each have made one under the same name, or the profile names another one. A replay does not change a CA.`,
    remedy: [
      ...adviseOnRestore(cluster),
      ...(strangers.length === profile.hosts.length
        ? [
            t`Only where no machine has the members’ CA any more, make a new one. All restart together, and every client needs new files:`,
            `${formatRotation(cluster)} --lost`,
          ]
        : [
            t`If the other hosts are right, replace the ${pluralize(strangers.length, t`member`, t`members one by one`)}; what is there is moved aside:`,
            ...strangers.map(({ name, view }) =>
              formatCommand(
                ...['member', 'replace', profileArg, quote(name)],
                ...(hasOwnToken(cluster, view) ? [] : ['--take-over', quote(name)]),
              ),
            ),
          ]),
    ],
  });
}

function checkCaKey(cluster: ClusterView, anchor: Anchor): Findings {
  const { profile, state } = cluster.input;
  if (!hasOwnAuthority(profile) || !canSign(state)) return [];
  const keyless = cluster.anchors.filter((each) => cluster.ca[each] && state.ca[each]?.hasKey === false);
  return (
    anchor === keyless[0] &&
    (needsSignature(cluster) ? stop : warn)('ca-key-missing', [], {
      what: t`The ${pluralize(keyless.length, t`key`, t`keys`)} of ${profile.name}’s ${formatCas(keyless)} ${pluralize(keyless.length, t`is`, t`are`)} not on this machine.`,
      why: t`The certificate is here, but nothing can be signed without the key.`,
      remedy: [
        ...(isRecovered(cluster)
          ? [t`If you have a copy, read the profile back again with it:`, ...getRecoverCommands(cluster, keyless)]
          : adviseOnRestore(cluster)),
        t`Where no machine has it any more, make a new CA; members and clients keep working:`,
        formatRotation(cluster),
      ],
    })
  );
}
