/** The reporter of `npm test` in a run of vitest whose tests fail in each way. */
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { run } from '../setup/process.ts';

it('the reporter records passed and skipped tests, and the reason of each failed test, hook and file', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'etcd-wizard-reporter-'));
  const tests = {
    'tests.test.mjs': `test('passes', () => {}); test.skip('skipped', () => {}); test('fails', () => { throw new Error('of the test'); });`,
    'hook.test.mjs': `describe('group', () => { beforeAll(() => { throw new Error('of the hook'); }); test('unreached', () => {}); });`,
    'broken.test.mjs': `throw new Error('of the file');`,
  };
  for (const [name, content] of Object.entries(tests)) await writeFile(join(folder, name), content);
  const report = join(folder, 'report.json');
  const project = join(import.meta.dirname, '../..');
  const reporter = join(project, 'scripts/test/reporter.mjs');
  const { code } = await run(
    process.execPath,
    [
      join(project, 'node_modules/vitest/vitest.mjs'),
      'run',
      '--maxWorkers=1',
      '--globals',
      `--root=${folder}`,
      `--reporter=${reporter}`,
    ],
    { env: { ...process.env, ETCD_WIZARD_TEST_REPORT: report } },
  );
  const { failures, ...rest } = JSON.parse(await readFile(report, 'utf8'));
  await rm(folder, { recursive: true });
  expect(code).toBe(1);
  expect(rest).toEqual({
    passed: 1,
    skipped: expect.arrayContaining([{ file: 'tests.test.mjs', count: 1, example: 'skipped' }]),
    secondsByFile: expect.objectContaining({ 'tests.test.mjs': expect.any(Number) }),
    secondsByLongTest: expect.any(Object),
  });
  expect(failures.toSorted()).toEqual([
    'broken.test.mjs: the file\n    of the file',
    'hook.test.mjs: group\n    of the hook',
    'tests.test.mjs: fails\n    of the test',
  ]);
});
