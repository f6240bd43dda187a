import type { Feature } from '../../runner/feature.ts';

export const resume: Feature = {
  commands: {},
  operations: {
    resume: { start: async (io, name, _operation, run) => (await import('./run.ts')).resumeOperation(io, name, run) },
  },
};
