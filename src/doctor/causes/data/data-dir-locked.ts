/** Cause: two etcd processes use the same data directory. */

import { formatList } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { anyOf } from '../../any-of.ts';
import { etcdIsRunning } from '../../checks/contradictions.ts';
import { forEachMember } from '../../checks/helpers.ts';
import { type Cause, DOWNTIME_EFFECTS } from '../types.ts';

/** Two members on one host with the same data directory: the first one has the lock. */
const detectSharedDataDir = forEachMember((member, { members }) => {
  const { name, host, dataDir, sample } = member;
  const other = members.find(
    (each) => each !== member && host !== undefined && each.host === host && each.dataDir?.path === dataDir?.path,
  );
  if (dataDir === undefined || other === undefined || sample?.healthy !== false) return undefined;
  return t`${name} and ${other.name} both use the data directory ${dataDir.path}.`;
});

const detectTwoProcesses = forEachMember(({ name, facts, dataDir, container }) => {
  const processes = (facts?.etcdProcesses ?? []).filter((each) => each.dataDir === dataDir?.path);
  // Other processes on this host may run in containers, where the same path is another folder.
  if (dataDir === undefined || container !== undefined || processes.length < 2) return undefined;
  const processNames = processes.map(({ pid, service }) => `${pid}${service === undefined ? '' : ` (${service})`}`);
  return t`On ${name}, processes ${formatList(processNames)} both use the data directory ${dataDir.path}.`;
});

export const dataDirLocked: Cause = {
  id: 'data-dir-locked',
  family: 'data',
  title: t`Another etcd is using the same data directory`,
  explanation: t`Another process has the database file open: a second etcd with the same --data-dir, or an old one that has not stopped yet. etcd waits without reporting an error, and its port stays closed.`,
  patterns: [
    {
      match: anyOf([
        'db file is flocked by another process',
        'another etcd process is using',
        'another etcd process is running with the same data dir',
        /(?:fileutil|etcdmain): file already locked/,
        'another process has locked a portion of the file',
        /resource temporarily unavailable.{0,60}(?:wal|db|lock)/,
      ]),
      certainty: 'proved',
    },
  ],
  checks: [detectSharedDataDir, detectTwoProcesses],
  ruledOutByLaterOutput: [etcdIsRunning],
  leadsTo: DOWNTIME_EFFECTS,
  instructions: t`Find the other process and stop it, or give each its own directory.`,
  commands: ['pgrep -a etcd', 'sudo fuser -v /var/lib/etcd/member/snap/db'],
};
