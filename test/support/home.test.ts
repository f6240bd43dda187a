import { expect, it } from 'vitest';
import { EXIT } from '../../src/base/errors.ts';
import { FakeCluster } from './fake-cluster.ts';

const cluster = new FakeCluster('empty', { members: ['pi1'] });

it('interrupts and reports a stuck command, so that later tests get their working directory back', async () => {
  const folder = process.cwd();
  const stuck = new Promise<void>((resolve) => {
    cluster.hosts.pi1.answer = () => {
      resolve();
      return new Promise(() => {});
    };
  });
  const running = cluster.run(['replay', 'lab', '--accept-new-host-keys', '--yes']);
  await stuck;
  await expect(cluster.assertNoCommandRuns()).rejects.toThrow(/replay lab.*connected pi1/s);
  expect(process.cwd()).toBe(folder);
  expect(await running).toMatchObject({ code: EXIT.interrupted });
  await expect(cluster.assertNoCommandRuns()).resolves.toBeUndefined();
});
