/** Compares a host's files with the wanted ones and decides whether a running member has to be restarted for the changes. */

import { formatCertificate } from '../base/certificate-name.ts';
import type { FileFact } from '../base/facts.ts';
import { formatMode } from '../base/file-mode.ts';
import { formatList } from '../base/format.ts';
import { t } from '../base/language.ts';
import type { LeafSpec } from '../pki/types.ts';
import { type FolderSpec, getPairPaths, type Ownership } from '../runtimes/layout.ts';
import type { RenderedFile } from '../runtimes/types.ts';
import { isRenewal } from './allowed.ts';
import { listProgramChanges } from './archive-actions.ts';
import { listCertificateChanges } from './certificate-changes.ts';
import { checkHostCertificates, type DueLeaf, isDue } from './certificates.ts';
import { canStop, getServiceName, listConflictingFolders, mustStopFormerMember } from './foreign-etcd.ts';
import { renderMemberFiles } from './member-files.ts';
import { listExpiredKeys } from './replaced-keys.ts';
import { getPair, getPendingKeyPath, hasExternalCa } from './requests.ts';
import { changesDisksOnly, listRestartReasons } from './restart-reasons.ts';
import { planRevocationList } from './revocation.ts';
import type { Content, FileChange } from './types.ts';
import { type ClusterView, type HostView, hasFormerCa, hasTrustedCa, isRunning, missedNewCa } from './view.ts';

export interface HostFiles {
  files: FileChange[];
  /** Reasons for the changes; empty if there are none. */
  reasons: string[];
  folders?: FolderSpec[];
  /** Certificates to issue; all of a host's together if their folder is switched as a whole. */
  leaves?: LeafSpec[];
  /** How they differ from the present ones. */
  changes?: string[];
  /** The service is not enabled at boot yet. */
  enable?: boolean;
  restart?: string[];
  /** The member has to be stopped while the files are written. */
  whileStopped?: boolean;
  /** Private keys that were replaced long ago, to delete. */
  expiredKeys?: string[];
}

export function planHostFiles(cluster: ClusterView, view: HostView): HostFiles {
  const { layout, facts } = view;
  // A renewal changes nothing but certificates, whatever else differs.
  const renews = isRenewal(cluster.input) || view.isControlPlane;
  const certificates = planCertificates(cluster, view);
  if (renews && certificates.leaves.length === 0) return { files: [], reasons: [] };
  const wanted = renderMemberFiles(cluster, view);
  const texts = renews
    ? []
    : [...planRevocationList(cluster, view), ...wanted.files.flatMap((file) => compareText(view, file))];
  const isListReplaced = texts.some(({ content, change }) => content.kind === 'revocations' && change === 'replace');
  // Folders that are moved aside have to be created again.
  const aside = listConflictingFolders(view);
  const folders = (renews ? [] : layout.folders).flatMap((folder) => {
    const fact = aside.includes(folder.path) ? undefined : facts.files[folder.path];
    const reason = fact === undefined ? t`does not exist yet` : findOwnershipProblem(fact, folder);
    const mode = folder.shared ? folder.mode & (fact?.mode ?? folder.mode) : folder.mode;
    return reason === undefined ? [] : [{ folder: { ...folder, mode }, reason: `${folder.path} ${reason}` }];
  });
  // Stopping a foreign etcd also disables its service, which may have the same name as ours.
  const disabled =
    (mustStopFormerMember(view) && !view.runtime.hasAgent) ||
    view.foreign.some((process) => canStop(view, process) && getServiceName(process) === layout.serviceName);
  const enable = !renews && layout.serviceName !== undefined && (view.service?.enabled !== true || disabled);
  const files = [...certificates.files, ...texts];
  const isBare = !view.isOurs || view.former !== undefined;
  const isNew = isBare && files.length > 0 && files.every(({ path }) => facts.files[path] === undefined);
  const reasons = [
    ...certificates.reasons,
    ...texts.map(
      ({ path, change, reason }) => `${path} ${reason ?? (change === 'create' ? t`does not exist yet` : t`differs`)}`,
    ),
    ...folders.map(({ reason }) => reason),
    ...(enable ? [t`etcd is not enabled at boot`] : []),
  ];
  return {
    files,
    folders: folders.map(({ folder }) => folder),
    leaves: certificates.leaves,
    changes: certificates.changes,
    enable,
    restart: [
      ...(renews
        ? []
        : [
            ...listProgramChanges(view),
            ...listRestartReasons(view, wanted, texts, certificates.trustChanged),
            ...(hasOldTrust(cluster, view) ? [t`it has not restarted since its trusted CAs changed`] : []),
            ...(isListReplaced ? [t`connections with revoked certificates must be closed`] : []),
          ]),
      ...(renews && missedNewCa(cluster, view) ? [t`the trusted CA is read only at startup`] : []),
      ...(certificates.whileStopped ? [t`its certificates are replaced while it is stopped`] : []),
    ],
    whileStopped: certificates.whileStopped && isRunning(view),
    expiredKeys: files.some(({ change }) => change !== 'mode') ? listExpiredKeys(cluster, view) : [],
    reasons: isNew ? [t`this cluster is not set up on the host yet`] : shortenReasons(reasons),
  };
}

/** The diff shows all changes. */
const shortenReasons = (reasons: string[]): string[] =>
  reasons.length > 6 ? [...reasons.slice(0, 5), t`${reasons.length - 5} more`] : reasons;

/** An interrupted run may have replaced the trusted CAs, or the revoked certificates, without the restart that belongs to it. */
export const hasOldTrust = ({ input }: ClusterView, { name }: HostView): boolean =>
  input.state.unreadTrust?.includes(name) === true;

function compareText({ facts, layout }: HostView, { path, text, owned }: RenderedFile): FileChange[] {
  const fact = facts.files[path];
  const content: Content = { kind: 'text', text };
  if (fact === undefined) return [{ path, content, ...owned, change: 'create' }];
  if (fact.content !== text) {
    const change = { path, content, ...owned, change: 'replace' as const, before: fact.content };
    return [changesDisksOnly(change) ? { ...change, reason: t`does not wait for the data disk yet` } : change];
  }
  // An interrupted run may have left another manifest waiting: it must not replace the right one.
  const waiting = path === layout.confFile && layout.waitingFile !== undefined && facts.files[layout.waitingFile];
  if (waiting && waiting.content !== text)
    return [
      { path, content, ...owned, change: 'replace', before: text, reason: t`another version is waiting to be started` },
    ];
  return compareMode(fact, path, content, owned);
}

function compareMode(fact: FileFact, path: string, content: Content, owned: Ownership): FileChange[] {
  const reason = findOwnershipProblem(fact, owned);
  return reason === undefined ? [] : [{ path, content, ...owned, change: 'mode', reason }];
}

/**
 * If one changed file is in a folder that is switched by a rename, all its certificates, keys and trust files are written. Else
 * each pair is replaced separately, the key first: after a power cut between the two the key's checksum reveals it.
 */
function planCertificates(cluster: ClusterView, view: HostView) {
  const { layout, facts } = view;
  const leaves = checkHostCertificates(cluster, view);
  // Certificates of an external CA are replaced one by one: valid ones need no new request. Other trusted CAs alone need no signature.
  const together =
    layout.versionedFolder !== undefined && !hasExternalCa(cluster.input) && leaves.some((each) => isDue(each));
  const anchors = cluster.anchors.map((anchor) => ({
    anchor,
    path: layout.trust[anchor],
    problem:
      facts.files[layout.trust[anchor]] === undefined
        ? t`it does not exist yet`
        : hasTrustedCa(cluster, view, anchor)
          ? undefined
          : cluster.input.state.rotation
            ? t`the trusted CAs are changing`
            : hasFormerCa(cluster, view, anchor)
              ? t`it is a previous CA of this cluster`
              : t`it is not this cluster’s CA`,
  }));
  const trustChanged = anchors.some(({ problem }) => problem !== undefined);
  const anyStale = trustChanged || leaves.some(isDue);
  const isStale = (own: boolean) => (together ? anyStale : own);
  const change = (path: string, content: Content, owned: Ownership, stale: boolean, reason?: string): FileChange[] => {
    const fact = facts.files[path];
    // kubeadm writes certificates with 644, as this program did: they get the new mode when they are replaced.
    const isKept = owned === layout.certificateFile && layout.naming === 'kubeadm' && fact?.mode === 0o644;
    if (!stale)
      return fact === undefined ? [] : compareMode(isKept ? { ...fact, mode: owned.mode } : fact, path, content, owned);
    const before = content.kind === 'key' || content.kind === 'pending-key' ? undefined : fact?.content;
    return [{ path, content, ...owned, change: fact === undefined ? 'create' : 'replace', before, reason }];
  };
  const files = [
    ...anchors.flatMap(({ anchor, path, problem }) =>
      change(path, { kind: 'trust', anchor }, layout.certificateFile, isStale(problem !== undefined), problem),
    ),
    ...leaves.flatMap((each) => {
      const { leaf, reasons, request } = each;
      const { cert, key } = getPairPaths(layout, leaf);
      const stale = isStale(isDue(each));
      const reason = reasons.join(', ') || t`renewed along with the other certificates`;
      const pair = getPair(leaf, request, facts.files[getPendingKeyPath(layout, leaf)]);
      const certificate = change(cert, pair.certificate, layout.certificateFile, stale, reason);
      const secret = change(key, pair.key, layout.keyFile, stale, reason);
      return together ? [...certificate, ...secret] : [...secret, ...certificate];
    }),
  ];
  const due = leaves.filter((each) => isStale(isDue(each)));
  const reasons = anyStale
    ? [
        ...groupReasons(leaves),
        ...anchors.flatMap(({ path, problem }) => (problem === undefined ? [] : [`${path}: ${problem}`])),
      ]
    : files.map(({ path, reason }) => `${path} ${reason ?? 'differs'}`);
  return {
    files,
    leaves: due.map(({ leaf }) => leaf),
    changes: listCertificateChanges(due),
    reasons: [...new Set(reasons)],
    trustChanged,
    // The member does not use client certificates.
    whileStopped:
      layout.versionedFolder === undefined && (trustChanged || due.some(({ leaf }) => leaf.role !== 'client')),
  };
}

/** A reason that applies to all certificates is listed once. */
function groupReasons(leaves: readonly DueLeaf[]): string[] {
  const isShared = (why: string) => leaves.length > 1 && leaves.every(({ reasons }) => reasons.includes(why));
  return leaves.flatMap(({ leaf, reasons }) =>
    reasons.map(
      (why) => `${isShared(why) ? t`all certificates` : t`${formatCertificate(leaf.role)} certificate`}: ${why}`,
    ),
  );
}

/** @returns what is wrong with mode, owner or group */
function findOwnershipProblem(
  fact: FileFact,
  { mode, owner, group, shared }: Ownership & Pick<FolderSpec, 'shared'>,
): string | undefined {
  const fits = shared ? (fact.mode & ~mode) === 0 : fact.mode === mode;
  const wrong = [
    ...(fits ? [] : [t`has mode ${formatMode(fact.mode)} instead of ${formatMode(mode)}`]),
    ...(owner === undefined || (fact.owner === owner && fact.group === (group ?? fact.group))
      ? []
      : [t`is owned by ${fact.owner}:${fact.group} instead of ${owner}:${group ?? fact.group}`]),
  ];
  return wrong.length === 0 ? undefined : formatList(wrong);
}
