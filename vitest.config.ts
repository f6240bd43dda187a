import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { cataloguesForVite } from './scripts/languages.mjs';
import { scriptsForVite } from './scripts/shell-scripts.mjs';

/** Files that run whole clusters one after the other: begun last they would keep one processor waiting. */
const LONG = /test\/install\.|\/faults-(\d|default)|peer-tls|commands\/try|doctor\/endpoints|prometheus|pane\.system/;

class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    return [
      ...sorted.filter(({ moduleId }) => LONG.test(moduleId)),
      ...sorted.filter(({ moduleId }) => !LONG.test(moduleId)),
    ];
  }
}

const system = 'test/**/*.system.test.{ts,tsx}';

export default defineConfig({
  plugins: [cataloguesForVite, scriptsForVite],
  test: {
    sequence: { sequencer: LongestFirst },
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
