import type { Feature } from '../../runner/feature.ts';

export const resume: Feature = {
  commands: {},
  operations: {
    resume: { start: async (...args) => (await import('./run.ts')).resumeOperation(...args) },
  },
};
