/** Private keys that were replaced on a host: where they are, and which of them a run deletes. Pure. */
import { posix } from 'node:path';
import { formatStamp } from '../base/format.ts';
import type { Layout } from '../runtimes/layout.ts';
import type { ClusterView, HostView } from './view.ts';

const KEPT_MS = 30 * 86_400_000;

/** Folders as shell patterns. Data that was moved aside is elsewhere in the backups. */
export const listReplacedFolders = (
  { backupRoot, certificateRoot, versionedFolder }: Layout,
  cluster: string,
): string[] =>
  backupRoot === undefined
    ? []
    : [
        `${backupRoot}/*${certificateRoot}`,
        // Logins that have a client certificate for etcdctl.
        `${backupRoot}/*/etc/etcd-wizard/${cluster}`,
        ...(versionedFolder ? [`${versionedFolder.path}/.versions`] : []),
      ];

/** The link to the present one of the versions. */
export const getVersionLink = ({ versionedFolder }: Layout): string | undefined =>
  versionedFolder && `${versionedFolder.path}/.current`;

/** Keys replaced more than 30 days ago, before the last verification of the cluster, and before any unfinished change. */
export function listExpiredKeys({ input: { state, now } }: ClusterView, { facts, layout }: HostView): string[] {
  const { rotation, restore, operations = [], provedAt = 0 } = state;
  const begun = [rotation?.since, restore?.begunAt, ...operations.map(({ begunAt }) => begunAt)];
  const limit = formatStamp(Math.min(provedAt, now - KEPT_MS, ...begun.filter((at) => at !== undefined)));
  const present = facts.files[getVersionLink(layout) ?? '']?.target ?? '';
  const backups = `${layout.backupRoot}/`;
  return (facts.replacedKeys ?? []).filter((path) => {
    if (path.startsWith(backups)) return readStamp(path.slice(backups.length)) < limit;
    // A version was replaced when the present one was made.
    return !path.includes(`/${present}/`) && readStamp(posix.basename(present)) < limit;
  });
}

/** Folders are named after the time of their run; those that a host renewed by itself have seconds. Others count as new. */
function readStamp(name: string): string {
  const [, seconds] = /^renewed-(\d{9,11})$/.exec(name) ?? [];
  return seconds === undefined ? (/^\d{8}T\d{6}Z/.exec(name)?.[0] ?? 'unknown') : formatStamp(Number(seconds) * 1000);
}
