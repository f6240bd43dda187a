/**
 * Checks that members keep their identity. A replay never changes cluster name, token, data directory, peer addresses or
 * membership: etcd would start an empty cluster, or the other members would refuse it.
 */

import { formatList } from '../../base/format.ts';
import { groupBy } from '../../base/group.ts';
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import { compareMemberList, formatMemberId, listMembers } from '../../etcd/members.ts';
import { toHttps } from '../../etcd/peer-tls.ts';
import { readProcessSettings } from '../../etcd/setting.ts';
import { canServeWithoutTls } from '../adopted.ts';
import { isMove, skipsUnrelatedWork } from '../allowed.ts';
import { stop } from '../finding.ts';
import { getServiceName } from '../foreign-etcd.ts';
import type { ObservedCluster } from '../input.ts';
import { canChangePeerUrls } from '../peer-tls.ts';
import type { HostView } from '../view.ts';
import type { Check } from './check.ts';

export const formatCommand = (...words: string[]) => ['etcd-wizard', ...words].join(' ');

/**
 * Whether a known peer URL differs at most in its scheme. That is the one change of a peer URL that keeps the member's
 * identity.
 */
const becomesHttps = (knownUrls: readonly string[], peerUrl: string): boolean =>
  knownUrls.map(toHttps).includes(peerUrl);

/** Blocks the plan if the cluster lists members with http peer URLs, unless this run can switch them to https. */
export const checkPeerTls: Check = ({ input, profileArg, hosts }) => {
  const { observed, state } = input;
  const httpMembers = hosts.flatMap((view) => {
    const { name, hasStarted, member, originalSetup } = view;
    // An operation such as `member add` does not convert an adopted member, and has its own checks for it.
    if (skipsUnrelatedWork(input) && originalSetup) return [];
    const knownUrls = hasStarted ? getKnownUrls(observed, view) : [];
    return !knownUrls.includes(member.peerUrl) && becomesHttps(knownUrls, member.peerUrl) ? [{ name, knownUrls }] : [];
  });
  // The switch goes through the cluster's API, so a member has to answer.
  const isSwitchAllowed = canChangePeerUrls(input);
  if (httpMembers.length === 0 || (isSwitchAllowed && observed !== undefined)) return [];
  return stop('peers-without-tls', httpMembers, {
    what: t`${formatList(httpMembers, t`is`, t`are`)} registered in the cluster as ${formatList(httpMembers.flatMap(({ knownUrls }) => knownUrls))}, without TLS.`,
    why: isSwitchAllowed
      ? t`Peer addresses are stored in the cluster itself, and none of its members is responding.`
      : t`Peer addresses are stored in the cluster itself, and a replay never changes them.`,
    remedy: [
      isSwitchAllowed
        ? t`Bring the members back up as they were, with http in their --listen-peer-urls, then try again:`
        : t`To switch members to https one at a time, keeping all data:`,
      // A replay converts adopted members that still have their original setup. Other members need the doctor's fix.
      canServeWithoutTls(state) ? formatCommand('replay', profileArg) : formatCommand('doctor', profileArg, '--fix'),
    ],
  });
};

/** The member's peer URLs as the cluster lists them, else those in the host's configuration. */
function getKnownUrls(
  observed: ObservedCluster | undefined,
  { name, configuredVariables, member }: HostView,
): string[] {
  const listed = observed?.members.find((each) => each.name === name)?.peerUrls;
  return listed ?? (configuredVariables?.ETCD_INITIAL_ADVERTISE_PEER_URLS ?? member.peerUrl).split(',');
}

/** Detects a switch between static pods and services, which would otherwise look like a foreign etcd and lost data. */
export const checkRuntime: Check = ({ hosts, token }) => {
  const switchedHosts = hosts.filter(({ name, runtime, foreignProcesses, hasClusterFiles, getsNewData }) =>
    foreignProcesses.some((other) => {
      const settings = readProcessSettings(other);
      const isPod = getServiceName(other) === undefined;
      // The "agent" is the kubelet.
      const wantsPod = runtime.usesKubelet;
      const isMember = settings.ETCD_NAME === name && settings.ETCD_INITIAL_CLUSTER_TOKEN === token;
      return isMember && !hasClusterFiles && !getsNewData && isPod !== wantsPod;
    }),
  );
  return (
    switchedHosts.length > 0 &&
    stop('runtime-changed', switchedHosts, {
      what: switchedHosts[0]?.runtime.usesKubelet
        ? t`etcd runs as a service on ${formatList(switchedHosts)}, but the profile specifies static pods.`
        : t`etcd runs in a static pod on ${formatList(switchedHosts)}, but the profile specifies a service.`,
      why: t`A replay never changes how the members of a running cluster are started.`,
      remedy: [t`Restore the previous topology or runtime in the profile.`],
    })
  );
};

/** Blocks the plan if a member that has data would get another name or another peer address. */
export const checkIdentity: Check = ({ input, profileArg, hosts }) =>
  hosts.map((view) => {
    const { name, configuredVariables, hasStarted, member, host } = view;
    // A member that was set up by hand may have its name only in a flag, and is then assumed to have the profile's
    // name.
    const configuredName = configuredVariables?.ETCD_NAME ?? name;
    const knownUrls = getKnownUrls(input.observed, view);
    const hostOfThatName = hosts.find((each) => each !== view && each.name === configuredName)?.host;
    return (
      hasStarted && [
        hostOfThatName !== undefined &&
          stop('name-changed', [name], {
            what: t`The member on ${host.address} is named ${configuredName}, not ${name}.`,
            why: t`${configuredName} is also at ${hostOfThatName.address}, so its settings or its disk were copied.`,
            remedy: [
              t`Restore the settings of ${name}, or replace the member:`,
              formatCommand('member', 'replace', profileArg, quote(name)),
            ],
          }),
        configuredName !== name &&
          hostOfThatName === undefined &&
          stop('name-changed', [name], {
            what: t`The member on ${host.address} is named ${configuredName}, not ${name}.`,
            why: t`The other members know it by that name, which is also stored in its data.`,
            remedy: [
              t`Restore name: ${configuredName} in the profile, or replace the member:`,
              formatCommand(
                'member',
                'replace',
                profileArg,
                quote(configuredName),
                '--address',
                host.address,
                '--name',
                name,
              ),
            ],
          }),
        !knownUrls.includes(member.peerUrl) &&
          !becomesHttps(knownUrls, member.peerUrl) &&
          !isMove(input) &&
          !input.allowed.isMidMove &&
          stop('peer-address-changed', [name], {
            what: t`${name} is registered in the cluster as ${formatList(knownUrls)}, but the profile specifies ${member.peerUrl}.`,
            why: t`Peer addresses are stored in the cluster itself; changing only a configuration file has no effect.`,
            remedy: [
              t`If the profile is correct, update the address in the cluster too; all data is kept:`,
              formatCommand('member', 'update', profileArg),
              t`Otherwise, restore the old address (addressing, address, dnsNames or peerPort) in the profile.`,
            ],
          }),
      ]
    );
  });

/** Blocks a change of the cluster token. A member with data ignores it, so the profile would no longer be true. */
export const checkToken: Check = ({ hosts, token }) => {
  // A restore changes the token, but not kubeadm's manifest.
  const started = hosts.filter(({ hasStarted, isControlPlane }) => hasStarted && !isControlPlane);
  return [
    ...groupBy(started, ({ configuredVariables }) => configuredVariables?.ETCD_INITIAL_CLUSTER_TOKEN ?? token),
  ].map(
    ([configuredToken, members]) =>
      configuredToken !== token &&
      stop('token-changed', members, {
        what: t`${formatList(members, t`belongs`, t`belong`)} to a cluster with the token ${configuredToken}, not ${token}.`,
        why: t`The token is part of the cluster’s identity and is set permanently when the members first start. Another cluster with the same name may have been created from another computer.`,
        remedy: [
          t`Set etcd.token back to ${configuredToken} in the profile, or continue from the computer that created this cluster.`,
        ],
      }),
  );
};

/**
 * Blocks a change between one CA and separate client and peer CAs. Members with a separate peer CA refuse members
 * without one, so this cannot change host by host.
 */
export const checkTrust: Check = ({ input: { profile, state }, profileArg, hosts }) => {
  // A CA rotation is the way to make this change, so the hosts may differ from the profile until it has finished.
  if (state.rotation) return [];
  const wantsOneCa = profile.ca.peers === 'same';
  const mismatchedHosts = hosts.filter(({ hasStarted, configuredVariables, originalSetup }) => {
    // An adopted member with its original setup may have one CA in two files; `adopt` has compared them.
    if (originalSetup) return false;
    const [client, peer] = [configuredVariables?.ETCD_TRUSTED_CA_FILE, configuredVariables?.ETCD_PEER_TRUSTED_CA_FILE];
    const hasOneCa = client === peer;
    return hasStarted && client !== undefined && peer !== undefined && hasOneCa !== wantsOneCa;
  });
  if (mismatchedHosts.length === 0) return [];
  return stop('trust-changed', mismatchedHosts, {
    what: t`${formatList(mismatchedHosts, t`has`, t`have`)} ${wantsOneCa ? t`a separate CA for peers` : t`one CA for clients and peers`}, but the profile specifies ca.peers: ${wantsOneCa ? 'same' : 'separate'}.`,
    why: t`If hosts were changed one at a time, members would reject each other until the last one was done: this requires a period in which both CAs are trusted, and a replay does not do that.`,
    remedy: [
      t`Restore ca.peers: ${wantsOneCa ? 'separate' : 'same'} in the profile, or explicitly rotate to new CAs:`,
      formatCommand('certs', 'rotate-ca', profileArg),
    ],
  });
};

/** @param text ETCD_INITIAL_CLUSTER; a member with several URLs has an entry for each */
function parseInitialMembers(text: string): { name: string; peerUrls: string[] }[] {
  const urls = new Map<string, string[]>();
  for (const entry of text.split(',')) {
    const [name = '', peerUrl = ''] = entry.split('=');
    urls.set(name, [...(urls.get(name) ?? []), peerUrl]);
  }
  return [...urls].map(([name, peerUrls]) => ({ name, peerUrls }));
}

export const NO_MEMBER_LIST = 'members-unknown';

/**
 * Compares the profile's hosts with the cluster's member list. If no member answers, the `initial-cluster` of a started
 * member is used instead. That setting may be outdated, so in that case every host that has this cluster's data or was
 * skipped counts as a member, and no member counts as surplus.
 */
export const checkMembership: Check = ({ input, profileArg, hosts }) => {
  const { profile, observed, allowed, skipped = [] } = input;
  const configuration = hosts.find(
    ({ hasStarted, configuredVariables }) => hasStarted && configuredVariables?.ETCD_INITIAL_CLUSTER,
  )?.configuredVariables;
  const listedMembers =
    observed?.members ??
    (configuration?.ETCD_INITIAL_CLUSTER && parseInitialMembers(configuration.ETCD_INITIAL_CLUSTER));
  if (!listedMembers) return [];
  // A renamed member has a finding of its own, and is neither missing nor surplus.
  const expected = listMembers(profile).map(({ name: host, peerUrl }) => {
    const configuredName = hosts.find(({ name, hasStarted }) => name === host && hasStarted)?.configuredVariables
      ?.ETCD_NAME;
    return { host, name: configuredName ?? host, peerUrl };
  });
  const difference = compareMemberList(listedMembers, expected);
  const startedOrSkipped = [
    ...hosts.flatMap(({ name, hasStarted }) => (hasStarted ? name : [])),
    ...skipped.flatMap((each) => each.hosts),
  ];
  const isAssumedMember = (host: string) => !observed && startedOrSkipped.includes(host);
  const missing = difference.missing.flatMap(({ host }) =>
    allowed.joining?.includes(host) || isAssumedMember(host) ? [] : host,
  );
  const surplusMembers = (observed ? compareMemberList(observed.members, expected).surplus : []).filter(
    ({ name }) => !allowed.absentMembers?.includes(name) && !allowed.joiningOrLeaving?.includes(name),
  );
  const surplus = surplusMembers.map(({ name, peerUrls }) => name || formatList(peerUrls));
  const why = t`A replay never changes cluster membership; members are added or removed one at a time, with a quorum check before each step.`;
  return [
    missing.length > 0 &&
      stop('member-missing', missing, {
        what: t`${formatList(missing, t`is`, t`are`)} in the profile but not in the cluster.`,
        why,
        remedy: [
          ...missing.map((name) => formatCommand('member', 'add', profileArg, quote(name))),
          t`If it has left the cluster permanently, remove it from the profile too:`,
          ...missing.map((name) => formatCommand('member', 'remove', profileArg, quote(name))),
        ],
      }),
    surplus.length > 0 &&
      stop('member-surplus', surplus, {
        what: t`${formatList(surplus, t`is`, t`are`)} in the cluster but not in the profile.`,
        why,
        remedy: [
          // Only operations that do nothing but their own work, such as `member add`, get this hint.
          ...(skipsUnrelatedWork(input) ? [t`If another run just added it, run the same command again.`] : []),
          t`Add it back to the profile, or remove it from the cluster:`,
          // A member that was never started has no name yet.
          ...surplusMembers.map(({ name, id }) =>
            formatCommand('member', 'remove', profileArg, quote(name || formatMemberId(id))),
          ),
        ],
      }),
  ];
};
