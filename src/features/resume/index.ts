import type { Feature } from '../../runner/feature.ts';

/** Lets the app finish an interrupted operation. It has no command: in a shell, the user repeats the original one. */
export const resume: Feature = {
  commands: {},
  operations: {
    resume: { start: async (...args) => (await import('./run.ts')).resumeOperation(...args) },
  },
};
