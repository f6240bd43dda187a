/** Cause: a snapshot was restored without this member's name and peer URL, so the member is not in its own data. */

import { t } from '../../../base/language.ts';
import { quoteStatement } from '../../context/support.ts';
import { quoteLine } from '../../engine/patterns.ts';
import type { Evidence } from '../../evidence.ts';
import { type Cause, type Check, DOWNTIME_EFFECTS } from '../types.ts';
import { DEFAULT_MEMBER_ID, RESTORE_COMMAND } from './shared.ts';

/** What a member logs when it publishes its name, but is not in its own member list. */
const MEMBER_UNKNOWN = /failed to update; member unknown|error updating attributes of unknown member/;

const findRestoreMention = ({ userContext = [] }: Evidence) => userContext.find(({ event }) => event === 'restored');

const isRestored = (evidence: Evidence): boolean =>
  findRestoreMention(evidence) !== undefined || evidence.lines.some(({ raw }) => RESTORE_COMMAND.test(raw));

const detectUnknownSelf: Check = (evidence) => {
  const lines = evidence.lines.filter(({ raw }) => MEMBER_UNKNOWN.test(raw));
  const [line] = lines;
  const hasDefaultId = lines.some(({ raw }) => raw.includes(DEFAULT_MEMBER_ID));
  if (line === undefined || !isRestored(evidence)) return [];
  const mention = findRestoreMention(evidence);
  return {
    text: [
      ...(hasDefaultId
        ? [
            t`The data belongs to member ${DEFAULT_MEMBER_ID}: "default" at http://localhost:2380, which a restore without flags creates.`,
          ]
        : []),
      ...(mention ? [quoteStatement(mention)] : []),
      quoteLine(line),
    ],
    hosts: line.host === undefined ? [] : [line.host],
    lines,
    instructions: [
      t`Restore the same file again into a new directory, using etcdutl from the version that runs here. Pass the same --name, --initial-cluster and --initial-advertise-peer-urls as in etcd’s settings.`,
      t`Then set the new directory as etcd’s data directory. Keep the file and the old directory until everything works.`,
    ],
    commands: [({ settings }) => settings, 'etcdutl version'],
  };
};

export const restoredWithoutNames: Cause = {
  id: 'restored-without-names',
  family: 'data',
  title: t`This member is not in the restored data: restore the snapshot again with its name and address`,
  explanation: t`A restore creates a new cluster from a snapshot and writes its members into the data. Without flags, that is a single member, "default" at http://localhost:2380. etcdctl 3.4, which many distributions ship, writes members only where versions up to 3.5 read them, so 3.6 finds none.`,
  checks: [detectUnknownSelf],
  rankAfterEvent: { restored: 1 },
  leadsTo: DOWNTIME_EFFECTS,
  instructions: t`Compare etcd’s --name and --initial-advertise-peer-urls with the values passed to the restore.`,
  commands: [({ settings }) => settings],
  approach: t`Restore again from an intact snapshot, into a new directory, with each member’s own settings.`,
};
