/** The commands that let a client's account read its files. */

import { groupBy } from '../../base/group.ts';
import { quoteAll } from '../../base/quote.ts';
import { unique } from '../../base/unique.ts';
import type { ClientFileEvidence, ClientTest } from './evidence.ts';
import { isBlockedAtFolder, type Remedy } from './failure.ts';

/** Paths that need the same command share it. */
export function grantAccess(
  { account, sudo }: ClientTest,
  files: readonly ClientFileEvidence[],
): Pick<Remedy, 'commands' | 'opened'> {
  const grants = files.flatMap((file) => {
    const { blockedAt } = file;
    if (blockedAt === undefined) return [];
    const commands = chooseCommands(account, file, blockedAt.owner);
    return commands.map((words) => ({ command: quoteAll(words), path: blockedAt.path }));
  });
  const listPaths = (group: typeof grants) => unique(group.map(({ path }) => path));
  const commands = [...groupBy(grants, ({ command }) => command)].map(
    ([command, group]) => `${sudo}${command} ${quoteAll(listPaths(group))}`,
  );
  return { commands, opened: listPaths(grants) };
}

/** Changes the group only where that takes access from no other service, and gives a key to no other. */
function chooseCommands({ name, ids }: ClientTest['account'], file: ClientFileEvidence, owner: string): string[][] {
  const right = isBlockedAtFolder(file) ? 'x' : 'r';
  const isPublic = right === 'r' && file.key === undefined;
  // A group that is not named after this account may get other members later.
  const isOwnGroup = ids?.group === name && !ids.isGroupShared;
  const suitsGroup = ids?.group && (isPublic || isOwnGroup);
  if (owner.endsWith(':root') && suitsGroup)
    return [
      ['chgrp', ids.group],
      ['chmod', `g+${right}`],
    ];
  if (owner.startsWith('root:') && right === 'r') return [['chown', name]];
  return [['setfacl', '-m', `u:${name}:${right}`]];
}
