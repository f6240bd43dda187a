/** Plans and applies a saved profile. */

import { t } from '../../base/language.ts';
import type { Feature } from '../../runner/feature.ts';
import { definePlanCommand, defineReplayCommand } from './command.ts';
import { replayOperation, settingsOperation } from './operations.ts';
import { getFix } from './requested-fix.ts';

export const replay: Feature = {
  commands: { plan: definePlanCommand, replay: defineReplayCommand },
  menu: [
    {
      id: 'replay',
      position: 2,
      key: 'a',
      title: t`Apply settings`,
      detail: t`update the hosts to match; shows the plan first`,
      plain: ({ io, prompter }, name) => ({
        run: async () => (await import('./plain.ts')).replayWithPrompts(io, prompter, name),
      }),
    },
  ],
  operations: {
    replay: {
      start: async (io, name, operation, run) =>
        replayOperation.start(
          io,
          name,
          { ...(await getFix(operation)), downloadProblem: operation.downloadProblem },
          run,
        ),
    },
    settings: { start: settingsOperation.start },
  },
};
