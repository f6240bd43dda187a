/** A cluster's everyday operations on hosts that resemble Ubuntu 26.04. */
import { expect, it, onTestFinished } from 'vitest';
import { DEFAULT_ETCD, findEtcd } from '../setup/etcd.ts';
import { release } from '../setup/release.ts';
import { expectAllWell } from './all-well.ts';
import { USERS } from './image.ts';
import { Lab } from './lab.ts';
import { serveReleases } from './mirror.ts';
import { askEtcd } from './while-writing.ts';

it.skipIf((await findEtcd(DEFAULT_ETCD)) === undefined)(
  'builds, renews, backs up and repairs a cluster with sudo-rs and uutils',
  async () => {
    const lab = await Lab.start({ etcd: 'ubuntu' });
    onTestFinished(() => lab.stop());
    const host = lab.host(0);
    expect(await host.sh('sudo --version 2>&1')).toContain('sudo-rs');
    expect(await host.sh('stat --version')).toContain('uutils');
    expect(await lab.controller.ssh(host, 'pi', 'sudo -n true')).toMatchObject({ code: 1 });

    const env = { ...(await serveReleases(lab, DEFAULT_ETCD)), ETCD_WIZARD_SUDO_PASSWORD: USERS.pi.password };
    const run = async (...args: string[]) => {
      const result = await lab.run([...args, '--yes'], { env });
      expect(result, result.stdout + result.stderr).toMatchObject({ code: 0 });
    };
    const { version } = await release(DEFAULT_ETCD);
    await run('profile', 'import', await lab.controller.profile({ etcd: { install: 'archive', version } }));
    await run('replay', 'homelab');
    await run('certs', 'export', 'homelab', '--client', 'root', '--out', 'root');
    expect(await askEtcd(lab, 'put', 'greeting', 'hello')).toBe('OK\n');
    await expectAllWell(lab, 'homelab', env);

    await run('certs', 'renew', 'homelab', '--all');

    await run('snapshot', 'schedule', 'homelab', '--every', '1d');
    const listSnapshots = () => host.sh("find /var -name 'homelab-pi1-*.db'");
    const before = await listSnapshots();
    // Makes the next snapshot due, and starts the service as its timer does.
    await host.sh(`sleep 1; sed -i 's/^saved [0-9]*/saved 1/' /etc/etcd-wizard/snapshots/last
      systemctl start etcd-wizard-snapshot`);
    expect((await listSnapshots()).split('\n')).toHaveLength(before.split('\n').length + 1);

    await host.reflash();
    await run('member', 'replace', 'homelab', host.name);
    expect(await askEtcd(lab, 'get', 'greeting', '--print-value-only')).toBe('hello\n');
    await run('health', 'homelab', '--once');
    await run('plan', 'homelab');
  },
  400_000,
);
