import { expect, it } from 'vitest';
import { expectMenu, operateInApp } from '../../support/app.ts';
import { FakeCluster } from '../../support/fake-cluster.ts';

const cluster = new FakeCluster('built', { members: ['pi1'] });

it('the app takes nothing down unless the name is typed', async () => {
  expect(await operateInApp(cluster, { kind: 'uninstall' })).toMatchObject({ outcome: 'declined', steps: [] });
});

it('the menu asks for the name first', async () => {
  await expectMenu(cluster, ['uninstall', ''], 'lab will be uninstalled from pi1. The plan is shown next.');
  expect(cluster.lastChanges).toBe('');
});

it('after npm start, the result has commands that can be typed', async () => {
  const env = { npm_lifecycle_event: 'start', npm_package_name: 'etcd-wizard' };
  const { stdout } = await cluster.run('uninstall lab --confirm lab --yes'.split(' '), { env });
  expect(stdout).toContain('  npm start --silent -- replay lab\n');
  expect(stdout).not.toMatch(/ etcd-wizard \w+ lab/);
});
