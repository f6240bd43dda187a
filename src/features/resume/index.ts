/** Finishes an unfinished operation from the app. On the command line, the operation's own command does that. */
import type { NoOptions } from '../../../components/operations.ts';
import type { Feature } from '../../runner/feature.ts';

declare module '../../../components/operations.ts' {
  interface Operations {
    resume: NoOptions;
  }
}

export const resume: Feature = {
  commands: {},
  operations: {
    resume: { start: async (io, name, _operation, run) => (await import('./run.ts')).resumeOperation(io, name, run) },
  },
};
