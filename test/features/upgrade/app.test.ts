import { expect, it } from 'vitest';
import { expectMenuShowsCommand, operateInApp } from '../../support/app.ts';
import { FakeCluster } from '../../support/fake-cluster.ts';

const cluster = new FakeCluster('built', { members: ['pi1'] });

it('the app says that the hosts have no later package', async () => {
  expect((await operateInApp(cluster, { kind: 'upgrade' })).summary).toContain(
    'No newer etcd package is available on the hosts.',
  );
});

it('the menu entry shows what the command shows', () => expectMenuShowsCommand(cluster, ['upgrade'], 'upgrade lab'));
