/** "Adopt a cluster" in the menu of `--plain`. The menu also asks saved clusters how they are: they name the port of this test's etcd. */
import { expect, it } from 'vitest';
import { createAppServices } from '../../../src/commands/app/services.ts';
import { CAUTIOUS, fakeIo } from '../../commands/app/fake-io.ts';
import { ForeignCluster } from './foreign-cluster.ts';

const cluster = new ForeignCluster();

it('asks for a host and a name, and goes back', async () => {
  const port = await cluster.serve({ '127.0.0.1': 'pi1' });
  cluster.words.set(`${port}`, 'ETCD');
  cluster.start('pi1', { port });
  const menu = (...lines: string[]) =>
    cluster.show('--plain', { isTyped: true, input: `${['adopt a cluster', ...lines, 'q'].join('\n')}\n` });
  const login = cluster.login('pi1');
  const shown = [await menu('<'), await menu(login, 'y', '<'), await menu(login, ''), await menu(login, 'second')];
  await expect(shown.join('\n')).toMatchFileSnapshot('menu.txt');
});

it('reads a cluster for the app from logins that are typed in one field, and says which host it reads', async () => {
  cluster.start('pi1', { port: await cluster.serve({ '127.0.0.1': 'pi1' }) });
  const reading: string[] = [];
  const { members, failed } = await createAppServices(fakeIo(cluster.path)).readRunningCluster(
    { hosts: ` ${cluster.login('pi1')}, `, caKey: '' },
    CAUTIOUS,
    (host) => void reading.push(host),
    new AbortController().signal,
  );
  expect([reading, failed]).toEqual([['127.0.0.1'], []]);
  expect(members).toMatchObject([{ name: 'pi1', address: '127.0.0.1', service: 'etcd', dataDir: '/var/lib/etcd' }]);
});
