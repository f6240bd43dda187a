/** Cause: the data directory was deleted while etcd was running. The data is lost at the next restart. */

import { t } from '../../../base/language.ts';
import { forEachMember } from '../../checks/helpers.ts';
import { type Cause, ifOthersHealthy, onlyIf } from '../types.ts';

/**
 * Finds a healthy member without a write-ahead log on disk. Deleted files exist as long as a process has them open, so
 * etcd still serves, but cannot restart.
 */
const detectDeletedData = forEachMember(({ name, process, sample, dataDir, container }) => {
  if (process === undefined || sample?.healthy !== true || container !== undefined) return undefined;
  if (dataDir === undefined || dataDir.hasWal) return undefined;
  const lost = dataDir.exists ? t`no longer has its log` : t`no longer exists`;
  return {
    text: t`etcd on ${name} is still responding, but ${dataDir.path} ${lost}: it was deleted or moved while etcd was running.`,
    values: { path: dataDir.path, pid: String(process.pid) },
  };
});

export const dataDeleted: Cause = {
  id: 'data-deleted',
  family: 'data',
  title: t`The data directory was deleted while etcd was running`,
  explanation: t`A running etcd keeps its files open and continues to serve after they are deleted. The next restart or power outage loses all data.`,
  checks: [detectDeletedData],
  rankAfterEvent: { 'host-remade': 7, 'disk-lost': 6 },
  leadsTo: ['already-bootstrapped', 'database-damaged', 'disk-error'],
  instructions: [
    t`Do not restart etcd or take a snapshot: etcd would look for the deleted file and exit. First copy the database from the file that the process still has open, under /proc.`,
    ifOthersHealthy(t`Then remove this member and add it again: it copies the data from the other members.`),
    onlyIf(
      'alone',
      t`Restore the copy into a new data directory with the member’s own --name, --initial-cluster and --initial-advertise-peer-urls. On etcd 3.4, use "etcdctl snapshot restore".`,
    ),
  ],
  commands: [
    `sudo sh -c 'for f in /proc/$1/fd/*; do case $(readlink "$f") in */snap/db*) kill -STOP $1; cp "$f" etcd-rescue.db; kill -CONT $1;; esac; done' sh {pid}`,
    onlyIf('alone', 'etcdutl snapshot restore etcd-rescue.db --skip-hash-check --data-dir /var/lib/etcd.restored'),
  ],
  approach: t`Do not restart etcd. Recover the database from the running process first.`,
};
