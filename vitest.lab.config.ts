import { defineConfig } from 'vitest/config';
import { scriptsForVite } from './scripts/shell-scripts.mjs';

// Real hosts: each file has a lab in network namespaces of its own and mostly waits for boots and elections: two at a time.
export default defineConfig({
  plugins: [scriptsForVite],
  test: {
    include: ['test/lab/**/*.test.ts'],
    globalSetup: ['test/lab/global.ts'],
    pool: 'forks',
    maxWorkers: 2,
    testTimeout: 180_000,
    hookTimeout: 180_000,
  },
});
