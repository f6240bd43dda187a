import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { FakeCluster } from '../support/fake-cluster.ts';

const cluster = new FakeCluster('serving');

it('a plan that is stopped leaves its error in the log file, and one document with --json', async () => {
  for (const host of Object.values(cluster.hosts)) host.refusesLogins = true;
  const words = ['plan', './lab.yaml', '--accept-new-host-keys', '--json', '--log-file', 'plan.log'];
  const { code, stdout } = await cluster.run(words);
  expect(code).toBe(1);
  expect(JSON.parse(stdout)).not.toHaveProperty('error');
  const lines = (await readFile(join(cluster.path, 'plan.log'), 'utf8')).trimEnd().split('\n');
  expect(lines.slice(-2).map((line) => JSON.parse(line))).toMatchObject([
    { event: { type: 'plan' } },
    { error: { code: 'preflight' } },
  ]);
});
