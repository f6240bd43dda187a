/** What a new user gets: the app with its default answers, on fresh Raspberry Pi hosts whose sudo asks for a password. */

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { NEW_CLUSTER_RELEASE } from '../../src/etcd/new-cluster-release.ts';
import { DEFAULT_ETCD, findEtcd } from '../setup/etcd.ts';
import { expectPrompt, REPORT_END } from './after-command.ts';
import { expectAllWell } from './all-well.ts';
import { USERS } from './image.ts';
import { Lab } from './lab.ts';
import { serveReleases } from './mirror.ts';
import { listPrinted, plugCable } from './outside-events.ts';
import { Screen } from './screen.ts';
import { askEtcd, startClient } from './while-writing.ts';

describe.skipIf((await findEtcd(DEFAULT_ETCD)) === undefined)('the first evening', () => {
  let lab: Lab;
  let screen: Screen;
  /** For commands without a terminal, which cannot ask for the password. */
  let env: Record<string, string>;
  beforeAll(async () => {
    lab = await Lab.start({ etcd: 'raspberry-pi', changesAddresses: true });
    const mirror = await serveReleases(lab, DEFAULT_ETCD);
    env = { ...mirror, ETCD_WIZARD_SUDO_PASSWORD: USERS.pi.password };
    screen = await Screen.shell(lab.controller, { env: mirror });
  });
  afterAll(async () => {
    await screen?.close();
    await lab?.stop();
  });

  it('builds a cluster on the default etcd release', async () => {
    await screen.type(`$EW${REPORT_END}`);
    await screen.shows(/❯ New cluster/);
    await screen.press('Enter');
    await screen.shows(/Which hosts will run etcd/);
    for (const { name, address } of lab.hosts) {
      await screen.type(`${name}=pi@${address}`);
      await screen.shows(new RegExp(`${name} +pi@${address}`));
    }
    await screen.shows(/needs a password: press Enter/);
    await screen.press('Enter');
    await screen.shows(/sudo password for pi/);
    await screen.type(USERS.pi.password);
    await screen.shows(/on its own or inside Kubernetes/);
    await screen.press('Enter');
    await screen.shows(/Which CA signs the certificates/);
    await screen.press('Enter');
    await screen.shows(/homelab on pi1, pi2 and pi3[\s\S]*y apply/, 60_000);
    await screen.press('y');
    await screen.shows(/✓ \S+ is healthy: /, 120_000);
    await screen.press('Enter');
    await screen.shows(/homelab +● healthy +3 of 3 up/);
    await screen.press('q');
    await expectPrompt(screen, 0);

    const { members } = await expectAllWell(lab, 'homelab', env);
    for (const host of lab.hosts)
      expect(await host.sh('ls /var/backups/etcd-snapshots/homelab/*.db | wc -l')).toBe('1\n');
    expect(members.map(({ sample }) => sample.version)).toEqual(Array(3).fill(NEW_CLUSTER_RELEASE));
  });

  it('serves a client with the exported certificate', async () => {
    const exported = await lab.run(['certs', 'export', 'homelab', '--client', 'root', '--out', 'root'], { env });
    expect(exported, exported.stderr).toMatchObject({ code: 0 });
    expect(await askEtcd(lab, 'put', 'greeting', 'hello')).toBe('OK\n');
    expect(await askEtcd(lab, 'get', 'greeting', '--print-value-only')).toBe('hello\n');
  });

  it('moves from Wi-Fi to cable with the command that the plan prints, and loses no write', async () => {
    const listEndpoints = () => lab.hosts.map(({ address }) => `https://${address}:2379`);
    const wireless = listEndpoints();
    for (const host of lab.hosts) await plugCable(lab, host);
    const files = '--cacert /etc/etcd/ssl/ca.pem --cert /etc/etcd/ssl/client.pem --key /etc/etcd/ssl/client-key.pem';
    const expectNoLostWrite = await startClient(
      lab.host(0),
      `etcdctl --endpoints ${[...wireless, ...listEndpoints()].join(',')} ${files}`,
    );
    const [move = []] = listPrinted((await lab.run(['plan', 'homelab'], { env })).stdout);
    const moved = await lab.run([...move, '--yes'], { env });
    expect(moved, moved.stdout + moved.stderr).toMatchObject({ code: 0 });
    await expectAllWell(lab, 'homelab', env);
    await expectNoLostWrite();

    for (const host of lab.hosts) await host.sh('ip address flush dev eth0');
    expect(await askEtcd(lab, 'get', 'greeting', '--print-value-only')).toBe('hello\n');
  });
});
