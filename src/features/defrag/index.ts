/** Compacts and defragments the database. */

import type { NoOptions } from '../../../components/operations.ts';
import { t } from '../../base/language.ts';
import type { Feature } from '../../runner/feature.ts';
import { addDefragCommand } from './command.ts';

declare module '../../../components/operations.ts' {
  interface Operations {
    defrag: NoOptions;
  }
}

export const defrag: Feature = {
  addCommands: addDefragCommand,
  menu: [
    {
      id: 'defrag',
      position: 14,
      key: 'f',
      title: t`Free space`,
      detail: t`bring a full or swollen database back`,
      operation: { kind: 'defrag' },
      plain: ({ io }, name) => ({ run: async () => (await import('./run.ts')).runDefrag(io, name, {}) }),
    },
  ],
  operations: {
    defrag: { start: async (io, name, _operation, run) => (await import('./run.ts')).defragSaved(io, name, run) },
  },
};
