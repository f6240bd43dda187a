import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';
import { cataloguesForVite } from './scripts/languages.mjs';
import { scriptsForVite } from './scripts/shell-scripts.mjs';
import { startLongestFirst } from './scripts/test/sequencer.mjs';

const LONG = [
  'test/install.',
  'every-field.system',
  'copies/scripts.system',
  'doctor/faults-',
  'scripts/executables',
  'generated-changes',
  'handoff/connect',
  'commands/try',
  'doctor/client.',
  'scripts/watch.',
  'doctor/endpoints',
  'lost-log',
  'pane.system',
  'npm-start',
  'two-computers',
  'scripts/build',
  'doctor/clients/',
  'doctor/cases/',
  'peer-tls',
  'prometheus',
  'features/runs',
];

const system = 'test/**/*.system.test.{ts,tsx}';

export default defineConfig({
  plugins: [cataloguesForVite, scriptsForVite],
  test: {
    sequence: { sequencer: startLongestFirst(LONG) },
    projects: [
      {
        plugins: [cataloguesForVite, scriptsForVite],
        // React's development build takes twice as long to draw a frame, and the bundle has the other one.
        oxc: { jsx: { runtime: 'automatic', development: false } },
        test: {
          name: 'quick',
          include: ['test/**/*.test.{ts,tsx}'],
          exclude: ['test/lab/**', system],
          setupFiles: ['test/setup/guard.ts'],
          maxWorkers: availableParallelism(),
          // Loading the modules anew for every file takes longer than the tests.
          isolate: false,
          // Ink draws otherwise in CI. The command turns that off before it loads Ink (src/terminal/prepare.ts).
          env: { NODE_ENV: 'production', CI: 'false', CONTINUOUS_INTEGRATION: 'false' },
          testTimeout: 30_000,
          sequence: { groupOrder: 0 },
        },
      },
      {
        extends: true,
        test: {
          name: 'system',
          include: [system],
          exclude: ['test/lab/**'],
          setupFiles: ['test/setup/guard.ts'],
          globalSetup: ['test/setup/global.ts'],
          // They wait for other programs most of the time.
          maxWorkers: 3,
          testTimeout: 30_000,
          hookTimeout: 60_000,
          sequence: { groupOrder: 1 },
        },
      },
    ],
  },
});
