import { describe, expect, it } from 'vitest';
import { buildPostWriteScript } from '../../src/engine/apply/post-write.ts';
import { planCluster } from '../../src/plan/plan.ts';
import { getLayout } from '../../src/runtimes/index.ts';
import { factsOf, newWorld, type World } from './fixtures.ts';

function fedora(): World {
  const world = newWorld();
  const facts = factsOf(world, 'pi3');
  delete facts.etcd;
  Object.assign(facts, {
    os: { id: 'fedora', versionId: '42', name: 'Fedora Linux 42' },
    etcdUser: false,
    package: { manager: 'dnf', name: 'etcd', candidate: '3.5.16-1.fc42' },
    selinux: 'enforcing',
    firewall: 'firewalld',
  });
  return world;
}

describe('a Fedora host', () => {
  it('installs the one package "etcd" where etcd is missing', () => {
    expect(planCluster(fedora().input).actions).toContainEqual(
      expect.objectContaining({
        id: 'install-package:pi3',
        title: 'install etcd 3.5.16',
        commands: ['systemctl mask --runtime etcd.service', 'dnf install etcd'],
        manager: 'dnf',
      }),
    );
  });

  it('restores the SELinux labels of written files, and continues if that fails', () => {
    const world = fedora();
    const files = planCluster(world.input).actions.find(({ id }) => id === 'files:pi3');
    if (files?.kind !== 'files') throw new Error('no files are written');
    expect(files.relabel).toEqual([
      '/etc/etcd',
      '/var/lib/etcd/homelab',
      '/etc/etcd-wizard/start-check.sh',
      '/etc/systemd/system/etcd.service',
    ]);
    expect(files.commands[0]).toBe(`restorecon -R ${files.relabel?.join(' ')}`);
    const layout = getLayout(world.input.profile, { name: 'pi3', init: 'systemd' });
    expect(buildPostWriteScript(layout, files, '/var/backups')).toMatch(
      /^\{ restorecon -R -- '?\/etc\/etcd'? .* \|\| true; \} && \{ .*systemctl/,
    );
    expect(planCluster(newWorld().input).actions).not.toContainEqual(
      expect.objectContaining({ relabel: expect.anything() }),
    );
  });
});
