/** Compares a host's files with the wanted ones and decides whether a running member has to be restarted for the changes. */

import { formatCertificate } from '../base/certificate-name.ts';
import type { FileFact } from '../base/facts.ts';
import { formatMode } from '../base/file-mode.ts';
import { formatList } from '../base/format.ts';
import { t } from '../base/language.ts';
import type { Anchor, LeafSpec } from '../pki/types.ts';
import { type FolderSpec, getPairPaths, type Ownership } from '../runtimes/layout.ts';
import type { RenderedFile } from '../runtimes/types.ts';
import { isRenewal, isRepair } from './allowed.ts';
import { listProgramChanges } from './archive-actions.ts';
import { listCertificateChanges } from './certificate-changes.ts';
import { checkHostCertificates, type DueLeaf, isDue } from './certificates.ts';
import { canStop, getServiceName, listConflictingFolders, mustStopFormerMember } from './foreign-etcd.ts';
import { lendsRights } from './leaves.ts';
import { renderMemberFiles } from './member-files.ts';
import { planFileModes, planFolderModes } from './modes.ts';
import { listExpiredKeys } from './replaced-keys.ts';
import { getPair, getPendingKeyPath, hasExternalCa } from './requests.ts';
import { changesStartCheckOnly, listRestartReasons } from './restart-reasons.ts';
import { closesConnections, planRevocationList } from './revocation.ts';
import type { Content, FileChange } from './types.ts';
import { type ClusterView, type HostView, hasFormerCa, hasTrustedCa, isRunning, missedNewCa } from './view.ts';

export interface HostFiles {
  files: FileChange[];
  /** Reasons for the changes; empty if there are none. */
  reasons: string[];
  folders?: FolderSpec[];
  /**
   * Certificates to issue. If the host's certificate folder is replaced as a whole, these are all of its certificates.
   */
  leaves?: LeafSpec[];
  /** How those certificates differ from the present ones. */
  changes?: string[];
  /** The service is not enabled at boot yet. */
  enable?: boolean;
  /** Reasons to restart a running member; empty if it needs no restart. */
  restart?: string[];
  /** The member has to be stopped while the files are written. */
  whileStopped?: boolean;
  /** Private keys that were replaced long ago, to delete. */
  expiredKeys?: string[];
}

export function planHostFiles(cluster: ClusterView, view: HostView): HostFiles {
  const { facts } = view;
  // A renewal changes nothing but certificates, whatever else differs. Neither does any run on a kubeadm control plane.
  const isCertificatesOnly = isRenewal(cluster.input) || view.isControlPlane;
  const certificates = planCertificates(cluster, view);
  if (isCertificatesOnly && certificates.leaves.length === 0) return { files: [], reasons: [] };
  const wantedFiles = renderMemberFiles(cluster, view);
  const textFiles = isCertificatesOnly
    ? []
    : [...planRevocationList(cluster, view), ...wantedFiles.files.flatMap((file) => compareText(view, file))];
  const folders = isCertificatesOnly ? [] : [...planFolders(view), ...planFolderModes(view)];
  const modeChanges = isCertificatesOnly
    ? []
    : [...planFileModes(view), ...compareListOwnership(view)].filter(({ path }) =>
        textFiles.every((file) => file.path !== path),
      );
  const enable = !isCertificatesOnly && needsEnabling(view);
  const files = [...certificates.files, ...textFiles, ...modeChanges];
  const lacksClusterSetup = !view.hasClusterFiles || view.originalSetup !== undefined;
  const isFirstSetup =
    lacksClusterSetup && files.length > 0 && files.every(({ path }) => facts.files[path] === undefined);
  const reasons = [
    ...certificates.reasons,
    ...[...textFiles, ...modeChanges].map(
      ({ path, change, reason }) => `${path} ${reason ?? (change === 'create' ? t`does not exist yet` : t`differs`)}`,
    ),
    ...folders.map(({ reason }) => reason),
    ...(enable ? [t`etcd is not enabled at boot`] : []),
  ];
  const restart: string[] = [];
  // A run that changes only certificates restarts for the trusted CAs only if the host missed a new CA, since the other
  // members reject it then.
  if (!isCertificatesOnly) {
    restart.push(
      ...listProgramChanges(view),
      ...listRestartReasons(view, wantedFiles, textFiles, certificates.trustChanged),
    );
    const isPostponed = cluster.input.postponesRevocationRestarts === true;
    // A repair may need that restart.
    if (hasOldTrust(cluster, view) && (!isPostponed || isRepair(cluster.input)))
      restart.push(t`it has not restarted since its trusted CAs or the clients’ access changed`);
    if (textFiles.some(closesConnections) && !isPostponed)
      restart.push(t`connections with revoked certificates must be closed`);
  } else if (missedNewCa(cluster, view)) restart.push(t`the trusted CA is read only at startup`);
  if (certificates.files.some(({ needsRestart }) => needsRestart))
    restart.push(t`its JSON gateway acts as an etcd user until then`);
  if (certificates.whileStopped) restart.push(t`its certificates are replaced while it is stopped`);
  return {
    files,
    folders: folders.map(({ folder }) => folder),
    leaves: certificates.leaves,
    changes: certificates.changes,
    enable,
    restart,
    whileStopped: certificates.whileStopped && isRunning(view),
    // Old keys are deleted only by a run that writes a file anyway.
    expiredKeys: files.some(({ change }) => change !== 'mode') ? listExpiredKeys(cluster, view) : [],
    reasons: isFirstSetup ? [t`this cluster is not set up on the host yet`] : shortenReasons(reasons),
  };
}

/** The folders that are missing, or have the wrong owner or mode. */
function planFolders(view: HostView): { folder: FolderSpec; reason: string }[] {
  // Folders that are moved aside have to be created again.
  const movedAside = listConflictingFolders(view);
  return view.layout.folders.flatMap((folder) => {
    const fact = movedAside.includes(folder.path) ? undefined : view.facts.files[folder.path];
    const reason = fact === undefined ? t`does not exist yet` : findOwnershipProblem(fact, folder);
    if (reason === undefined) return [];
    // A folder that other programs share only ever loses permissions.
    const mode = folder.shared ? folder.mode & (fact?.mode ?? folder.mode) : folder.mode;
    return { folder: { ...folder, mode }, reason: `${folder.path} ${reason}` };
  });
}

/** Whether the member's service has to be enabled at boot. */
function needsEnabling(view: HostView): boolean {
  const { serviceName } = view.layout;
  if (serviceName === undefined) return false;
  if (view.service?.enabled !== true) return true;
  // This run may stop a former member or another etcd. That also disables its service, which may have the same name as
  // the member's. A pod has no such service.
  if (mustStopFormerMember(view) && !view.runtime.usesKubelet) return true;
  return view.foreignProcesses.some((process) => canStop(view, process) && getServiceName(process) === serviceName);
}

/** A long list of reasons is cut, since `--diff` shows every change. */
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
    return [changesStartCheckOnly(change) ? { ...change, reason: t`lacks a check for the next start` } : change];
  }
  // If an interrupted run has staged a different manifest, it must be overwritten.
  const stagedManifest =
    path === layout.confFile && layout.stagedConfFile !== undefined && facts.files[layout.stagedConfFile];
  if (stagedManifest && stagedManifest.content !== text)
    return [
      { path, content, ...owned, change: 'replace', before: text, reason: t`another version is waiting to be started` },
    ];
  return compareMode(fact, path, content, owned);
}

/** Whoever owns the revocation list can take a revocation back. A change of owner or mode writes no content. */
function compareListOwnership({ facts, layout }: HostView): FileChange[] {
  const fact = facts.files[layout.revocations];
  if (fact?.kind !== 'file' || fact.unreadable || layout.kind === 'embedded') return [];
  return compareMode(fact, layout.revocations, { kind: 'text', text: '' }, layout.conf);
}

function compareMode(fact: FileFact, path: string, content: Content, owned: Ownership): FileChange[] {
  const reason = findOwnershipProblem(fact, owned);
  return reason === undefined ? [] : [{ path, content, ...owned, change: 'mode', reason }];
}

/**
 * Plans the certificates, keys and trust files. Some layouts keep them in a versioned folder, which is replaced as a
 * whole by one rename, so all its files are written if one certificate is due for issuing. Otherwise each pair is
 * replaced separately, the key first: after a power cut between the two, the key's checksum reveals the mismatch.
 */
function planCertificates(cluster: ClusterView, view: HostView) {
  const { layout, facts } = view;
  const leaves = checkHostCertificates(cluster, view);
  // With an external CA, certificates are replaced one by one, so that valid ones need no new request. If only the
  // trusted CAs change, no certificate is replaced.
  const replacesAll =
    layout.versionedFolder !== undefined && !hasExternalCa(cluster.input) && leaves.some((each) => isDue(each));
  const trustFiles = cluster.anchors.map((anchor) => ({
    anchor,
    path: layout.trust[anchor],
    problem: findTrustProblem(cluster, view, anchor),
  }));
  const trustChanged = trustFiles.some(({ problem }) => problem !== undefined);
  const anyStale = trustChanged || leaves.some(isDue);
  // A stale file has to be written again. Any other file gets at most its mode and owner corrected.
  const isStale = (isItselfStale: boolean) => (replacesAll ? anyStale : isItselfStale);
  const planFile = (
    path: string,
    content: Content,
    owned: Ownership,
    stale: boolean,
    reason?: string,
  ): FileChange[] => {
    const fact = facts.files[path];
    // A certificate may have mode 644, as kubeadm writes it. Such a file gets the new mode only
    // when it is replaced.
    const keepsOldMode = owned === layout.certificateFile && layout.naming === 'kubeadm' && fact?.mode === 0o644;
    if (!stale)
      return fact === undefined
        ? []
        : compareMode(keepsOldMode ? { ...fact, mode: owned.mode } : fact, path, content, owned);
    // The old content is for the diff, so it is never included for a private key.
    const before = content.kind === 'key' || content.kind === 'pending-key' ? undefined : fact?.content;
    return [{ path, content, ...owned, change: fact === undefined ? 'create' : 'replace', before, reason }];
  };
  const files = [
    ...trustFiles.flatMap(({ anchor, path, problem }) =>
      planFile(path, { kind: 'trust', anchor }, layout.certificateFile, isStale(problem !== undefined), problem),
    ),
    ...leaves.flatMap((each) => {
      const { leaf, reasons, request } = each;
      const { cert, key } = getPairPaths(layout, leaf);
      const stale = isStale(isDue(each));
      const reason = reasons.join(', ') || t`renewed along with the other certificates`;
      // The contents: what an external CA has returned, with the key that waits on the host, or else a pair to issue.
      const pair = getPair(leaf, request, facts.files[getPendingKeyPath(layout, leaf)]);
      // The gateway keeps its connection, and with it the old certificate's name.
      const needsRestart = stale && each.existing && lendsRights(cluster.input, leaf, each.existing);
      const certificate = planFile(cert, pair.certificate, layout.certificateFile, stale, reason).map(
        (file): FileChange => ({ ...file, ...(needsRestart && { needsRestart }) }),
      );
      const privateKey = planFile(key, pair.key, layout.keyFile, stale, reason);
      return replacesAll ? [...certificate, ...privateKey] : [...privateKey, ...certificate];
    }),
  ];
  const due = leaves.filter((each) => isStale(isDue(each)));
  const reasons = anyStale
    ? [
        ...groupReasons(leaves),
        ...trustFiles.flatMap(({ path, problem }) => (problem === undefined ? [] : [`${path}: ${problem}`])),
      ]
    : files.map(({ path, reason }) => `${path} ${reason ?? 'differs'}`);
  return {
    files,
    leaves: due.map(({ leaf }) => leaf),
    changes: listCertificateChanges(due),
    reasons: [...new Set(reasons)],
    trustChanged,
    // Without a folder that is switched by a rename, the member is stopped while its files are replaced. Client
    // certificates need no stop, because the member does not use them.
    whileStopped:
      layout.versionedFolder === undefined && (trustChanged || due.some(({ leaf }) => leaf.role !== 'client')),
  };
}

/** @returns why the host's file of trusted CAs has to be written; undefined if it is right */
function findTrustProblem(cluster: ClusterView, view: HostView, anchor: Anchor): string | undefined {
  if (view.facts.files[view.layout.trust[anchor]] === undefined) return t`it does not exist yet`;
  if (hasTrustedCa(cluster, view, anchor)) return undefined;
  if (cluster.input.state.rotation) return t`the trusted CAs are changing`;
  return hasFormerCa(cluster, view, anchor) ? t`it is a previous CA of this cluster` : t`it is not this cluster’s CA`;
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
  // A shared folder may have fewer permissions than the wanted ones.
  const hasRightMode = shared ? (fact.mode & ~mode) === 0 : fact.mode === mode;
  const wantedGroup = group ?? fact.group;
  const hasRightOwner = owner === undefined || (fact.owner === owner && fact.group === wantedGroup);
  const problems: string[] = [];
  if (!hasRightMode) problems.push(t`has mode ${formatMode(fact.mode)} instead of ${formatMode(mode)}`);
  if (!hasRightOwner) problems.push(t`is owned by ${fact.owner}:${fact.group} instead of ${owner}:${wantedGroup}`);
  return problems.length === 0 ? undefined : formatList(problems);
}
