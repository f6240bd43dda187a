/** `handoff … --hosts`. `connect.system.test.ts` has the cases that take longer. */
import { expect, it } from 'vitest';
import { expectMenu } from '../../support/app.ts';
import { ADDRESSES } from '../../support/fake-cluster.ts';
import { variant } from '../../support/variants.ts';
import { CERTIFICATE, DROP_IN, OTHER, setUpCluster } from './connected-cluster.ts';

const { cluster, read, readCurrent, run, connect } = setUpCluster();

it('installs a certificate of its own and the settings, which a replay then maintains', async () => {
  await cluster.expectRun('handoff k3s lab --hosts pi1 --dry-run --json', 2, '"client-files:k3s:pi1"');
  expect(read('pi1', DROP_IN)).toBeUndefined();
  await connect(`pi1,${OTHER}`);
  expect([read('pi1', CERTIFICATE), read('pi4', CERTIFICATE)]).toEqual([await readCurrent(), await readCurrent()]);
  expect(read('pi2', CERTIFICATE)).toBeUndefined();
  await cluster.expectRun('plan lab --json', 0, '"actions":[]');
  cluster.hosts.pi4.files.delete(DROP_IN);
  await run('replay lab');
  expect(read('pi4', DROP_IN)).toContain(ADDRESSES.pi3);
});

variant('is the command that the printed settings lead to', async () => {
  const [, command] = /etcd-wizard (handoff k3s lab --hosts .*)/.exec(await cluster.show('handoff k3s lab')) ?? [];
  await run(`${command} --no-check`);
  const { files } = cluster.hosts.pi3;
  const modes = ['ca', 'client', 'client-key'].map((name) => files.get(`/etc/rancher/k3s/etcd/${name}.pem`)?.mode);
  expect(modes).toEqual(['0644', '0644', '0600']);
});

it('refuses invalid hosts, an unknown client and an unreachable host, and saves nothing', async () => {
  await cluster.expectRun('handoff k3s lab --hosts pi@ --yes', 64, 'pi@');
  await cluster.expectRun('handoff k3s lab --hosts pi1 --client nobody --yes', 65, 'nobody');
  cluster.hosts.pi4.refusesLogins = true;
  await cluster.expectRun(`handoff k3s lab --hosts ${OTHER} --yes --json --accept-new-host-keys`, 1, '"client-host"');
  await cluster.expectRun('plan lab --json', 0, '"actions":[]');
});

variant('offers the members in the plain menu and shows the plan', async () => {
  await expectMenu(cluster, ['5', 'connect', 'k3s', '', 'n', '<', '<'], 'pi1 pi2 pi3 connect K3s');
  expect(read('pi1', DROP_IN)).toBeUndefined();
});

it('refuses Patroni if clients need an allowed name', async () => {
  await cluster.edit(/^ca:\n/m, 'ca:\n  allowedNames: { client: clients.lab }\n');
  for (const flags of ['--hosts pi1 --yes', '--install --yes', '--no-check'])
    await cluster.expectRun(`handoff patroni lab ${flags}`, 1, 'ca.allowedNames.client');
});

it('refuses a K3s client that may not write its bootstrap key', async () => {
  const clients = '[{ commonName: root }, { commonName: k3s, access: [{ prefix: /registry/, may: write }] }]';
  await cluster.edit(/^etcd:/m, `certificates: { clients: ${clients} }\netcd:`);
  await cluster.expectRun('handoff k3s lab --hosts pi1 --yes --json', 1, '"k3s-access"');
});
