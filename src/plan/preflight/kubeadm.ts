/** Checks that concern kubeadm: its file layout, its minimum version of etcd, an etcd that it runs already, and restores into that. */

import { cleanLine } from '../../base/clean.ts';
import { formatList } from '../../base/format.ts';
import { groupBy } from '../../base/group.ts';
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import { formatRetry } from '../../base/suggested-command.ts';
import { parseFlagVariables } from '../../etcd/setting.ts';
import { compareVersions, KUBEADM_MINIMUM } from '../../etcd/versions.ts';
import { listConsumerKinds } from '../../profile/consumers.ts';
import { isRenewal, isRestore } from '../allowed.ts';
import type { PreflightFinding } from '../finding.ts';
import { note, stop, warn } from '../finding.ts';
import { getServiceName } from '../foreign-etcd.ts';
import { type ClusterView, type HostView, inspectChain } from '../view.ts';
import type { Check } from './check.ts';

/** Blocks the plan if the intermediate CA's certificate would overwrite that of its parent CA on a member's host. */
export const checkCaConflict: Check = ({ input: { profile }, hosts }) => {
  const { existing, source } = profile.ca;
  const view = hosts.find(({ name }) => name === existing?.host);
  const wouldOverwriteParentCa =
    source === 'existing' &&
    existing?.intermediate === true &&
    view !== undefined &&
    Object.values(view.layout.trust).includes(existing.certFile);
  if (!wouldOverwriteParentCa) return [];
  return stop('ca-in-the-way', [view.name], {
    what: t`${existing.certFile} on ${view.name} is the parent CA, but the members’ own CA needs that path.`,
    why: t`With ca.existing.intermediate: true, members trust a dedicated intermediate CA for etcd; its certificate would overwrite yours.`,
    remedy: [
      t`Move your CA’s files to this computer or to another directory on the host, and specify them in ca.existing;`,
      t`or remove ca.existing.intermediate: true from the profile.`,
    ],
  });
};

/** Explains the differences from the default layout once, before the cluster exists. */
export const checkKubeadmLayout: Check = ({ input: { profile }, hosts }) => {
  const views = hosts.filter(({ layout }) => layout.naming === 'kubeadm');
  if (views.length === 0) return [];
  const usesSystemd = views.some(({ layout }) => layout.kind === 'systemd');
  return note('kubeadm-layout', views, {
    what: t`The certificates use kubeadm’s layout in ${profile.certificates.directory}.`,
    why: [
      t`A certificate and key cannot be swapped atomically in this layout, so members are stopped one at a time to replace them.`,
      ...(usesSystemd
        ? [
            t`Keys are owned by root, as with kubeadm; etcd runs as the etcd user under systemd and reads them with the CAP_DAC_READ_SEARCH capability.`,
          ]
        : []),
    ].join(' '),
  });
};

/** kubeadm refuses an external etcd below its minimum version. A warning only, since the version of Kubernetes is unknown here. */
export const checkKubeadmMinimum: Check = ({ input, hosts }) => {
  const { profile } = input;
  const usesKubeadm = profile.topology === 'stacked' || listConsumerKinds(profile).includes('kubeadm');
  if (isRenewal(input) || !usesKubeadm) return [];
  // kubeadm's minimum etcd version in Kubernetes 1.31.0, and in the newest Kubernetes.
  const { first, latest } = KUBEADM_MINIMUM;
  // The minimum applies to an external etcd, so members that belong to a control plane are left out.
  const hostsWithOldEtcd = hosts.filter(
    ({ version, isControlPlane }) => !isControlPlane && version !== undefined && compareVersions(version, latest) < 0,
  );
  return [...groupBy(hostsWithOldEtcd, ({ version = '' }) => version)].map(([version, views]) => {
    const isNotInstalledYet = views.every(({ needsPackage }) => needsPackage);
    const isBelowEveryMinimum = compareVersions(version, first) < 0;
    return warn('kubeadm-minimum', views, {
      what: t`${isNotInstalledYet ? formatList(views, t`would get`, t`would get`) : formatList(views, t`has`, t`have`)} etcd ${version}, which ${isBelowEveryMinimum ? t`kubeadm rejects in Kubernetes 1.31 and later` : t`kubeadm rejects in Kubernetes versions after 1.31`}.`,
      why: t`For an external etcd, kubeadm requires at least ${first} in Kubernetes 1.31.0 and ${latest} in newer versions; a distribution’s revision (the "-4" in 3.5.16-4) is ignored.`,
      remedy: [
        views.some(({ runtime }) => runtime.runsImage)
          ? t`Set etcd.version (and etcd.image, if the profile has one) to ${latest} or later.`
          : t`Install etcd ${latest} or later from a release archive (etcd.install: archive) or a newer distribution release, or use a kubeadm that accepts ${version}.`,
      ],
    });
  });
};

/** An etcd with certificates in this folder was set up by kubeadm (or by `kubeadm init phase etcd local`). */
const KUBEADM_PKI = '/etc/kubernetes/pki/etcd/';

/** The flags of an etcd that uses kubeadm's certificates and is not a member of this cluster. */
function findKubeadmMember({ input }: ClusterView, view: HostView): Record<string, string> | undefined {
  // The certificates alone do not show whether it is our member, because the profile may name the same CA. So skip
  // every host that is known already: adopted, a control plane node, configured or given a certificate by the wizard.
  if (
    view.originalSetup !== undefined ||
    view.isControlPlane ||
    (view.isReturningHost && isRestore(input)) ||
    view.configuredCluster !== undefined ||
    input.state.issued[`${view.name}/server`] !== undefined
  )
    return undefined;
  // kubeadm runs etcd as a static pod, which has no service of its own.
  return view.facts.etcdProcesses
    .filter((each) => getServiceName(each) === undefined)
    .map(({ argv }) => parseFlagVariables(argv))
    .find((flags) => flags.ETCD_CERT_FILE?.startsWith(KUBEADM_PKI));
}

/** The findings that the finding "kubeadm-etcd" makes redundant. */
const COVERED_FINDINGS = [
  'foreign-etcd',
  'left-over-data',
  'kubernetes-files',
  'kubeadm-layout',
  'kubeadm-minimum',
  'files-replaced',
  'port-in-use',
  'trust-changed',
];

/** Whether a finding is redundant because "kubeadm-etcd" is reported for all of its hosts. */
export const isCoveredByKubeadm = ({ id, hosts }: PreflightFinding, findings: readonly PreflightFinding[]): boolean => {
  const kubeadmHosts = findings.find((each) => each.id === 'kubeadm-etcd')?.hosts ?? [];
  return COVERED_FINDINGS.includes(id) && hosts.length > 0 && hosts.every((host) => kubeadmHosts.includes(host));
};

/**
 * Blocks the plan at an etcd that kubeadm runs, even with --take-over: it holds the whole state of a Kubernetes
 * cluster.
 */
export const checkKubeadmEtcd: Check = (cluster) => {
  const { input, profileArg, hosts } = cluster;
  const kubeadmMembers = hosts.flatMap((view) => {
    const flags = findKubeadmMember(cluster, view);
    return flags === undefined ? [] : [{ name: view.name, flags }];
  });
  if (kubeadmMembers.length === 0) return [];
  const endpoints = kubeadmMembers.flatMap(({ flags }) =>
    cleanLine(flags.ETCD_ADVERTISE_CLIENT_URLS ?? '').split(',', 1),
  );
  const files = ['ca.crt', 'healthcheck-client.crt', 'healthcheck-client.key'];
  const canListCertificates = hosts.some(({ layout }) => layout.naming === 'kubeadm');
  return stop('kubeadm-etcd', kubeadmMembers, {
    what: t`A kubeadm-style etcd is already running on ${formatList(kubeadmMembers)}: a static pod with certificates in ${KUBEADM_PKI.slice(0, -1)}.`,
    why: t`It holds the entire state of a Kubernetes cluster. Nothing is installed over it, and none of its files are touched.`,
    remedy: [
      ...(canListCertificates ? [t`To list its certificates:`, `etcd-wizard certs list ${profileArg}`] : []),
      t`To check its health, copy ${formatList(files)} from ${KUBEADM_PKI.slice(0, -1)} on ${kubeadmMembers[0]?.name} to this computer, then run:`,
      `etcd-wizard health --endpoints ${quote(endpoints.filter(Boolean).join(','))} --cacert ca.crt --cert healthcheck-client.crt --key healthcheck-client.key`,
      ...(input.profile.topology === 'stacked'
        ? [t`For a new cluster, choose hosts without Kubernetes: etcd must be set up before kubeadm.`]
        : [t`For a separate cluster, choose other hosts.`]),
    ],
  });
};

/** Whether the host trusts only CAs that this cluster neither has nor had, as after another `kubeadm init`. */
function hasOtherCa({ input, cas, formerCas }: ClusterView, { facts, layout }: HostView): boolean {
  const known = [...(cas.client ?? []), ...formerCas].map(({ fingerprint }) => fingerprint);
  const trusted = inspectChain(input, facts.files[layout.trust.client]?.content ?? '');
  return trusted.length > 0 && trusted.every(({ fingerprint }) => !known.includes(fingerprint));
}

/** Whether the host's manifest would start the member that a restore makes from the profile. */
const fitsProfile = ({ name, member, layout, configuredVariables: flags = {} }: HostView): boolean =>
  flags.ETCD_NAME === name &&
  flags.ETCD_DATA_DIR === layout.dataDir &&
  flags.ETCD_WAL_DIR === layout.walDir &&
  flags.ETCD_INITIAL_ADVERTISE_PEER_URLS === member.peerUrl;

/**
 * Guard: a restore replaces the data of kubeadm's pod only if that pod is this cluster's. On a control plane it writes no
 * manifest, so each host needs one that starts the restored member.
 */
export const checkKubeadmRestore: Check = (cluster) => {
  const { input, hosts, profileArg, command } = cluster;
  if (!isRestore(input)) return [];
  const pods = hosts.filter(({ runtime, configuredCluster }) => runtime.usesKubelet && configuredCluster === undefined);
  const strangers = pods.filter((view) => view.isReturningHost && hasOtherCa(cluster, view));
  const [stranger] = strangers;
  if (stranger !== undefined)
    return stop('other-control-plane', strangers, {
      what: t`etcd on ${formatList(strangers)} has another CA than ${input.profile.name}, so it belongs to another cluster.`,
      why: t`Each "kubeadm init" creates a new cluster.`,
      remedy: [
        t`To replace its data anyway, adopt it under a new name, and restore into that profile with --other-cluster:`,
        `etcd-wizard adopt ${quote(`${stranger.facts.user}@${stranger.host.ssh.host ?? stranger.host.address}`)}`,
      ],
    });
  if (!hosts.some(({ isControlPlane }) => isControlPlane)) return [];
  const missing = pods.filter(({ isControlPlane, configuredVariables }) => !isControlPlane || !configuredVariables);
  const different = pods.filter((view) => !missing.includes(view) && !fitsProfile(view));
  const edit = `etcd-wizard profile edit ${profileArg}`;
  return [
    missing.length > 0 &&
      stop('kubeadm-manifest-missing', missing, {
        what: t`kubeadm’s etcd manifest is missing on ${formatList(missing)}.`,
        why: t`kubeadm writes it when a host joins the control plane.`,
        remedy: [
          t`If you have moved it, put it back at ${missing[0]?.layout.confFile}.`,
          ...(command.startsWith('etcd-wizard rescue ')
            ? [
                t`Otherwise leave the host out, and run "kubeadm join" on it afterward:`,
                formatRetry(command, { '--without': missing.map(({ name }) => name) }),
              ]
            : [t`Otherwise remove the host from the profile, and run "kubeadm join" on it after the restore:`, edit]),
        ],
      }),
    different.length > 0 &&
      stop('kubeadm-manifest-differs', different, {
        what: t`kubeadm’s etcd manifest on ${formatList(different)} has another name, peer address or data directory than the profile.`,
        why: t`A restore does not change that manifest, so etcd would not start with the restored data.`,
        remedy: [t`Correct ${different[0]?.layout.confFile} on the host, or the profile:`, edit],
      }),
  ];
};
