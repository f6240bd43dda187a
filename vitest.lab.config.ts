import { defineConfig } from 'vitest/config';
import { scriptsForVite } from './scripts/shell-scripts.mjs';
import { startLongestFirst } from './scripts/test/sequencer.mjs';

/** The files of CI that take more than a minute. */
const LONG =
  `life-cycle hand-built losses start-check connect released-changes client-repair missing-disk patroni-restore doctor rescue
  layouts-containers pane-events members first-evening doctor-fix snapshot stacked endings access after-restart ca-existing`
    .split(/\s+/)
    .map((name) => `/${name}.test.ts`);

// Real hosts: each file has a lab in network namespaces of its own and mostly waits for boots and elections: two at a time.
export default defineConfig({
  plugins: [scriptsForVite],
  test: {
    include: ['test/lab/**/*.test.ts'],
    globalSetup: ['test/lab/global.ts'],
    sequence: { sequencer: startLongestFirst(LONG) },
    pool: 'forks',
    maxWorkers: 2,
    testTimeout: 180_000,
    hookTimeout: 180_000,
  },
});
