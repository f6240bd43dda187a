/** The catalogue's commands for what starts etcd on a host. */
import { describe, expect, it } from 'vitest';
import { CATALOGUE } from '../../../src/doctor/catalogue.ts';
import { getStepText } from '../../../src/doctor/causes/types.ts';
import type { MemberEvidence } from '../../../src/doctor/evidence.ts';
import { explainText } from '../../../src/doctor/explain-text.ts';
import { describeService } from '../../../src/doctor/fix/service.ts';

type Place = Pick<MemberEvidence, 'manager' | 'container'>;

const PLACES: Readonly<Record<string, { place: Place; restart: string; log: string }>> = {
  'a unit of systemd': {
    place: { manager: { kind: 'systemd', name: 'etcd3@main' } },
    restart: 'sudo systemctl restart etcd3@main',
    log: 'journalctl -u etcd3@main -n 50 --no-pager',
  },
  'a service of OpenRC': {
    place: { manager: { kind: 'openrc', name: 'etcd', logFile: '/var/log/etcd/etcd.log' } },
    restart: 'sudo rc-service etcd restart',
    log: 'sudo tail -n 50 /var/log/etcd/etcd.log',
  },
  RKE2: {
    place: { manager: { kind: 'k3s', name: 'rke2-server' } },
    restart: 'sudo systemctl restart rke2-server',
    log: 'journalctl -u rke2-server -n 50 --no-pager',
  },
  'a container of another account': {
    place: { manager: { kind: 'container', name: '3f2a' }, container: { name: 'etcd1', tool: 'podman', owner: 'pat' } },
    restart: 'sudo -iu pat podman restart etcd1',
    log: 'sudo -iu pat podman logs --tail 50 etcd1',
  },
  'a static pod': {
    place: { manager: { kind: 'static-pod', name: 'kube-system_etcd-cp1' }, container: { name: 'etcd', id: 'd74d' } },
    restart: 'sudo crictl stop d74d',
    log: 'sudo crictl logs --tail 50 d74d',
  },
};

describe('commands of a service', () => {
  it.each(Object.entries(PLACES))('are those of %s', (_, { place, restart, log }) => {
    const service = describeService(place);
    expect([service.restart, service.log()]).toEqual([restart, log]);
  });

  it('leave out a name that no service can have', () => {
    const name = "etcd'; touch /tmp/x {file}";
    expect(describeService({ manager: { kind: 'systemd', name } }).status).toBe('systemctl status etcd');
    expect(describeService({ manager: { kind: 'container', name } }).stop).toBe('sudo docker stop CONTAINER');
  });

  it('exist for OpenRC wherever they exist for systemd, but for what only systemd has', () => {
    const [systemd, openrc] = (['systemd', 'openrc'] as const).map((kind) => describeService({ manager: { kind } }));
    const commands = CATALOGUE.causes.flatMap(({ commands = [] }) => commands.map(getStepText));
    const missing = commands.flatMap((command) => {
      if (typeof command === 'string' || systemd === undefined || openrc === undefined) return [];
      return command(openrc) === '' ? [command(systemd)] : [];
    });
    const ofSystemd = /daemon-reload|unmask|reset-failed|systemd-analyze|\{pid\}|^(?:sudo )?journalctl (?!-u etcd )|^$/;
    expect(missing.filter((command) => !ofSystemd.test(command))).toEqual([]);
    expect(missing.length).toBeLessThan(12);
  });
});

it('a pasted log of OpenRC gets its commands, also in what to gather next', () => {
  const { unknown } = explainText(
    'pi1:~# rc-service etcd status\n * status: crashed\nerror: the frobnicator failed',
  ).diagnosis;
  expect(unknown.gather.join()).toContain('/etc/init.d/etcd');
  expect(unknown.gather.join()).not.toContain('systemctl');
});
