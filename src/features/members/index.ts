/** Adds, removes, replaces and readdresses members. */

import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import type { Feature } from '../../runner/feature.ts';
import { defineMemberCommands } from './command.ts';
import { membersOperation } from './operations.ts';

export const members: Feature = {
  commands: { member: defineMemberCommands },
  menu: [
    {
      id: 'members',
      position: 6,
      key: 'm',
      title: t`Members`,
      detail: t`view, add, remove or replace members`,
      plain: (tools, name) => ({ run: async () => (await import('./menu.ts')).showMembers(tools, name) }),
    },
  ],
  operations: {
    members: {
      start: (io, name, { edit: { name: member, newName, ...edit } }, run) =>
        membersOperation.start(io, name, { ...edit, member, name: newName }, run),
    },
    'start-empty': {
      start: async (io, name, _operation, run) => (await import('./start-empty.ts')).startEmpty(io, name, run),
    },
  },
  journal: {
    members: {
      describe: ({ members }) => t`The membership change has not finished: ${formatList(members)}.`,
      findingId: 'members-unfinished',
    },
    addresses: {
      describe: () => t`The member address change has not finished.`,
      findingId: 'members-unfinished',
      isFinishedByReplay: true,
      isReportedByReplay: true,
    },
  },
};
