/**
 * Harmless cause: the pasted --initial-cluster lists differ only as they should while members are added one at a time.
 */

import { t } from '../../../base/language.ts';
import { readInitialCluster } from '../../log/pasted-settings.ts';
import { memoizeByLog } from '../../log/whole-text.ts';
import { type Cause, DOWNTIME_EFFECTS } from '../types.ts';

/**
 * Returns the NAME=URL entries of the joining members, in the order in which they join. Empty unless each pasted list
 * is the previous one plus one member, as "etcdctl member add" prints them, and the text contains no error.
 */
const listNewcomers = memoizeByLog((lines) => {
  const lists = lines.map(readInitialCluster).filter((each) => each.length > 0);
  const sorted = lists.toSorted((a, b) => a.length - b.length);
  const growsByOne = sorted.every((list, index) => {
    const before = sorted[index - 1] ?? [];
    return index === 0 || (list.length === before.length + 1 && before.every((each) => list.includes(each)));
  });
  if (!growsByOne || lines.some(({ error }) => error !== '')) return [];
  // Because of the slice, `sorted[index]` is the previous list.
  return sorted.slice(1).flatMap((list, index) => list.filter((each) => !sorted[index]?.includes(each)));
});

export const membersToJoin: Cause = {
  id: 'members-to-join',
  family: 'membership',
  title: t`Members are about to join, and their lists are correct: each adds one member to the previous list`,
  explanation: t`A joining member gets the cluster ID from the running members, so its --initial-cluster can differ from theirs. It lists the existing members plus the new one.`,
  patterns: [
    {
      match: /(?:--initial-cluster-state[= ]|\bETCD_INITIAL_CLUSTER_STATE=)["']?existing/,
      blames: 'unknown',
      // Matches only the settings of the member that joins next, which is the last entry of its own list.
      when: (line, _match, lines) => {
        const last = readInitialCluster(line).at(-1);
        return last !== undefined && last === listNewcomers(lines)[0];
      },
      values: (_match, line) => {
        const [name = '', url = ''] = readInitialCluster(line).at(-1)?.split('=') ?? [];
        return { name, url };
      },
    },
  ],
  rankAfterEvent: { 'member-added': 2 },
  leadsTo: DOWNTIME_EFFECTS,
  isHarmless: true,
  instructions: [
    t`Next: on a running member, add {name} with "etcdctl member add" and the peer URL {url}. Then start {name} with its list and an empty data directory.`,
    t`Wait until it is healthy before you add another member. The running members and their data are not affected.`,
  ],
};
