/** What the summary of a change of members says to the administrator of etcd's clients. */

import { expect, it } from 'vitest';
import { listClientAdvice } from '../../src/engine/client-settings.ts';
import type { Member } from '../../src/etcd/members.ts';
import { fakeTransport } from '../support/fake-transport.ts';

const [FIRST, SECOND, THIRD] = [1, 2, 3].map((host) => `https://10.0.11.${host}:2379`) as [string, string, string];
/** @param found files by host, each with the endpoints in it */
const advise = (
  found: Record<string, string[] | undefined>,
  now: readonly string[],
  plain = false,
  before = [FIRST, SECOND],
) =>
  listClientAdvice(
    new Map(
      Object.entries(found).map(([host, lines]) => [
        host,
        fakeTransport(host, async () => (lines ? { stdout: lines.join('\n') } : Promise.reject(new Error('gone')))),
      ]),
    ),
    before,
    now.map((clientUrl) => ({ clientUrl }) as Member),
    plain,
  );

it('has the new line for each program that still names old endpoints, and how it takes effect', async () => {
  const apiserver = '/etc/kubernetes/manifests/kube-apiserver.yaml';
  const advice = await advise(
    {
      pi1: [`${apiserver}:10.0.11.1:2379`, `${apiserver}:10.0.11.2:2379`, '/etc/patroni/config.yml:10.0.11.2:2379'],
      pi2: [`${apiserver}:10.0.11.2:2379`, '/etc/default/k3s:10.0.11.1:2379', '/etc/default/k3s:10.0.11.3:2379'],
    },
    [FIRST, THIRD],
  );
  const text = advice.join('\n');
  expect(text).toContain(`  pi1: ${apiserver}\n  pi2: ${apiserver}\n`);
  expect(text).toContain(`\n  - --etcd-servers=${FIRST},${THIRD}\n`);
  expect(text).toContain('  pi1: /etc/patroni/config.yml\n');
  expect(text).toContain('\n  hosts: 10.0.11.1:2379,10.0.11.3:2379');
  expect(text).not.toContain('K3s');
});

it('has http URLs while members serve without TLS', async () => {
  expect(await advise({}, [FIRST], true)).toContain('  http://10.0.11.1:2379');
});

it('names files with http URLs once the members serve with TLS', async () => {
  const [file, http] = ['/etc/environment', FIRST.replace('https', 'http')];
  const text = (await advise({ pi1: [`${file}:${http}`] }, [FIRST], false, [http])).join('\n');
  expect(text).toContain(`  pi1: ${file}\n`);
  expect(text).toContain(`ETCDCTL_ENDPOINTS=${FIRST}`);
});

it('is empty while the endpoints stay the same', async () => {
  expect(await advise({}, [SECOND, FIRST])).toEqual([]);
});

it('has the line and the restart for each program, and leaves out a host that cannot be asked', async () => {
  const files = [
    ...['/etc/kubernetes/manifests/kube-apiserver.yaml', '/etc/systemd/system/k3s.service.env', '/etc/default/k3s'],
    ...['/etc/rancher/rke2/config.yaml', '/etc/rancher/k3s/config.yaml', '/etc/patroni/config.yml'],
    ...['/etc/prometheus/prometheus.yml', '/etc/calico/calicoctl.cfg', '/etc/environment', '/etc/profile.d/etcd.sh'],
  ];
  const advice = await advise({ pi1: undefined, pi2: files.map((file) => `${file}:10.0.11.2:2379`) }, [FIRST, THIRD]);
  expect(advice.join('\n')).toMatchSnapshot();
});

it('names a file that has all former members after one has joined, but not one with a choice of them', async () => {
  const lines = [
    '/etc/environment:10.0.11.1:2379',
    '/etc/environment:10.0.11.2:2379',
    '/etc/default/k3s:10.0.11.1:2379',
  ];
  const advice = await advise({ pi1: lines }, [FIRST, SECOND, THIRD]);
  expect(advice.filter((line) => line.startsWith('  pi1: '))).toEqual(['  pi1: /etc/environment']);
});
