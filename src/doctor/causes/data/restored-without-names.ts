import { t } from '../../../base/language.ts';
import { quoteStatement } from '../../context/support.ts';
import { quoteLine } from '../../engine/patterns.ts';
import type { Evidence } from '../../evidence.ts';
import { type Cause, type Check, DOWN } from '../types.ts';
import { DEFAULT_ID, RESTORES } from './shared.ts';

/** A member publishes its name, and is not in its own list. */
const IS_UNKNOWN = /failed to update; member unknown|error updating attributes of unknown member/;

const findRestoreMention = ({ userContext = [] }: Evidence) => userContext.find(({ event }) => event === 'restored');

const isRestored = (evidence: Evidence): boolean =>
  findRestoreMention(evidence) !== undefined || evidence.lines.some(({ raw }) => RESTORES.test(raw));

const detectUnknownSelf: Check = (evidence) => {
  const lines = evidence.lines.filter(({ raw }) => IS_UNKNOWN.test(raw));
  const [line] = lines;
  const isDefault = lines.some(({ raw }) => raw.includes(DEFAULT_ID));
  if (line === undefined || !isRestored(evidence)) return [];
  const mention = findRestoreMention(evidence);
  return {
    text: [
      ...(isDefault
        ? [
            t`The data is of the member ${DEFAULT_ID}: that is "default" at http://localhost:2380, as a restore without flags writes it.`,
          ]
        : []),
      ...(mention ? [quoteStatement(mention)] : []),
      quoteLine(line),
    ],
    hosts: line.host === undefined ? [] : [line.host],
    lines,
    instructions: [
      t`Restore the same file once more, into a new directory, with etcdutl of the release that runs here. Give it --name, --initial-cluster and --initial-advertise-peer-urls as etcd’s settings have them.`,
      t`Then name the new directory as etcd’s data directory. Keep the file and the old directory until all is well.`,
    ],
    commands: [({ settings }) => settings, 'etcdutl version'],
  };
};

export const restoredWithoutNames: Cause = {
  id: 'restored-without-names',
  family: 'data',
  title: t`The restored data does not know this member: restore the snapshot again, with its name and address`,
  explanation: t`A restore makes a new cluster out of a snapshot, and writes its members into the data. Without flags that is one member "default" at http://localhost:2380. The etcdctl of 3.4, which many distributions have, writes them only where releases up to 3.5 look; 3.6 then finds none.`,
  checks: [detectUnknownSelf],
  suggestedBy: { restored: 1 },
  leadsTo: DOWN,
  instructions: t`Compare etcd’s own --name and --initial-advertise-peer-urls with what the restore was given.`,
  commands: [({ settings }) => settings],
  approach: t`Restore again from an intact snapshot, into a new directory, with each member’s own settings.`,
};
