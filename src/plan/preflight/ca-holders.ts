import { t } from '../../base/language.ts';
import type { Anchor } from '../../pki/types.ts';
import { isRepair } from '../allowed.ts';
import { stop } from '../finding.ts';
import { chainsTo } from '../leaves.ts';
import { type ClusterView, type HostView, hasFormerCa, inspectChain, inspectFile } from '../view.ts';
import type { Check } from './check.ts';
import { formatTakeOver } from './occupied.ts';

/** True for the name of a CA that etcd-wizard makes for this cluster. */
export const isOwnName = ({ input }: ClusterView, name: string | undefined): boolean =>
  name?.startsWith(`${input.profile.name} etcd `) === true;

/** Hosts with a CA of this cluster, recognized by our configuration beside it or by the name of our CAs. */
export const findCaHolders = (cluster: ClusterView, anchor: Anchor) =>
  cluster.hosts.flatMap((view) => {
    const path = view.layout.trust[anchor];
    const info = inspectFile(cluster.input, view.facts.files[path]);
    const isHolder = view.configuredCluster === cluster.input.profile.name || isOwnName(cluster, info?.commonName);
    // A CA for peers stays there when one CA has replaced both.
    const isUsed = view.current === undefined || Object.values(view.current).includes(path);
    return info && isHolder && isUsed ? [{ name: view.name, view, fingerprint: info.fingerprint }] : [];
  });

/** Hosts whose CA this cluster neither has nor had. */
export const findHostsWithUnknownCa = (cluster: ClusterView, anchor: Anchor) =>
  findCaHolders(cluster, anchor).filter(
    ({ view, fingerprint }) =>
      cluster.cas[anchor]?.every((each) => each.fingerprint !== fingerprint) === true &&
      !hasFormerCa(cluster, view, anchor) &&
      !isCaFileReplaced(cluster, view, anchor),
  );

/**
 * True if only the CA file of one host differs: most hosts have this cluster's CA, and it signed that host's certificates. Then the
 * file is damaged, and the host belongs to this cluster. Without the doctor's finding a run stops there.
 */
function isCaFileReplaced(cluster: ClusterView, view: HostView, anchor: Anchor): boolean {
  const { input, hosts, ca } = cluster;
  const known = ca[anchor];
  if (!isRepair(input) || known === undefined) return false;
  const has = ({ facts, layout }: HostView) =>
    inspectFile(input, facts.files[layout.trust[anchor]])?.fingerprint === known.fingerprint;
  const isSigned = Object.values(view.layout.certificates).some(({ cert }) => {
    const [leaf, ...sent] = inspectChain(input, view.facts.files[cert]?.content ?? '');
    return leaf !== undefined && chainsTo(leaf, known, sent);
  });
  return isSigned && hosts.filter(has).length > input.profile.hosts.length / 2;
}

/** A host that joins may have been a member before; but another machine may also have made a cluster of the same name there. */
export const checkJoiningHost: Check = (cluster) => {
  const { input, anchors, hosts } = cluster;
  const { allowed, takeOver, profile } = input;
  if (allowed.joining === undefined) return [];
  const strangers = anchors.flatMap((anchor) => findHostsWithUnknownCa(cluster, anchor)).map(({ view }) => view);
  const views = hosts
    .filter(({ name }) => allowed.joining?.includes(name) && !takeOver.includes(name))
    .filter((view) => strangers.includes(view) && !hasOwnToken(cluster, view));
  const names = views.map(({ name }) => name);
  return views.map((view) =>
    stop('ca-mismatch', [view], {
      what: t`${view.name} has files from a cluster named ${profile.name}, with a CA that this computer does not recognize.`,
      why: t`Another computer may have created a cluster with the same name on that host, or rotated this cluster’s CA.`,
      remedy: [
        t`If the files are no longer needed, confirm replacing them; everything is backed up or moved aside:`,
        formatTakeOver(cluster, names),
      ],
    }),
  );
};

/**
 * Whether its configuration has this cluster's token, whatever CA it trusts. Another machine may have made a cluster of the same name,
 * or changed the CA since.
 */
export const hasOwnToken = ({ token }: ClusterView, { current }: HostView): boolean =>
  current?.ETCD_INITIAL_CLUSTER_TOKEN === token;
