import { expect, it } from 'vitest';
import { expectMenu, operateInApp } from '../../support/app.ts';
import { FakeCluster } from '../../support/fake-cluster.ts';

const cluster = new FakeCluster('built');

it('the menu lists the members with their roles', () =>
  expectMenu(
    cluster,
    ['members'],
    'pi1 10.0.11.1 ● leader none https://10.0.11.1:2379',
    'To change them: etcd-wizard member',
  ));

it('the app plans a removal, and refuses a name that a profile cannot have', async () => {
  expect((await operateInApp(cluster, { kind: 'members', edit: { verb: 'remove', name: 'pi3' } })).steps).toContain(
    'pi3: remove it from the cluster',
  );
  expect(
    await operateInApp(cluster, { kind: 'members', edit: { verb: 'replace', name: 'pi3', newName: 'x y' } }),
  ).toMatchObject({
    error: 'lab with this change has a problem.',
  });
});
