/** Setup file of every test that needs no lab: nothing it does, and no Node process it starts, may reach beyond loopback. */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, expect, vi } from 'vitest';
import { forgetKnown } from '../../src/base/secrets/known.ts';
import { RELEASE_TABLE } from '../../src/etcd/release-table.ts';
import { REPORT, TEST } from './loopback-only.mjs';

const report = join(tmpdir(), `etcd-wizard-refused-${process.pid}`);
process.env[REPORT] = report;
process.env.NODE_OPTIONS = `--import=${new URL('./loopback-only.mjs', import.meta.url)}`;
// Plans mention an outdated table of releases. Expected texts must not depend on the day on which the tests run.
RELEASE_TABLE.date = '9999-01-01';

const nameTest = () => {
  const { testPath, currentTestName } = expect.getState();
  process.env[TEST] = [testPath, currentTestName].filter(Boolean).join(': ');
};

/** The code under test may have taken the refusal for an unreachable host: the test fails all the same. */
function failOnRefusal(): void {
  if (!existsSync(report)) return;
  const refusals = readFileSync(report, 'utf8').trim();
  rmSync(report);
  throw new Error(refusals);
}

nameTest();
beforeEach(nameTest);
afterEach(failOnRefusal);
afterAll(failOnRefusal);
// Quick tests share their modules: a password of one file is an ordinary word in the next.
afterAll(forgetKnown);

// Vitest restores every spy again with each restoreAllMocks, also one that was set on a fake timer. Screens of later files would wait for ever.
const getClocks = () => [setTimeout, setInterval, setImmediate, Date, performance];
const clocks = getClocks();
// As a clean-up of beforeAll it runs after those of the file.
beforeAll(() => () => {
  vi.restoreAllMocks();
  if (getClocks().some((clock, index) => clock !== clocks[index]))
    throw new Error('This file leaves a fake clock behind.');
});
