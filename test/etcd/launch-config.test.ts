/** Which part of a command is etcd's, however a unit, manifest or container wraps it. */
import { expect, it } from 'vitest';
import {
  getEtcdArguments,
  normalizeMounts,
  parseVariables,
  runsEtcd,
  toHostPath,
} from '../../src/etcd/launch-config.ts';

const find = (...words: string[]) =>
  getEtcdArguments(words.map((value) => ({ value, from: 'unit' })))?.map(({ value }) => value);

it.each<[command: string[], found: string[] | undefined]>([
  [
    ['/usr/bin/etcd', '--name', 'pi1'],
    ['--name', 'pi1'],
  ],
  [['etcd'], []],
  [
    ['sh', '-c', 'exec /usr/bin/etcd --name pi1'],
    ['--name', 'pi1'],
  ],
  [
    ['/bin/bash', '-ec', "etcd --name 'pi 1'"],
    ['--name', 'pi 1'],
  ],
  [
    ['sh', '-c', "sh -c 'etcd --name pi1'"],
    ['--name', 'pi1'],
  ],
  [['env', 'ETCD_NAME=pi1', 'etcd', '--debug'], ['--debug']],
  [
    ['docker', 'run', '--rm', 'quay.io/coreos/etcd:v3.5.16', 'etcd', '--name', 'pi1'],
    ['--name', 'pi1'],
  ],
  [['docker', 'run', '--rm', 'quay.io/coreos/etcd:v3.5.16'], []],
  [['docker', 'run', '--volume', '/etcd', 'nginx'], undefined],
  [
    ['etcd', '--data-dir', '/var/lib/etcd'],
    ['--data-dir', '/var/lib/etcd'],
  ],
  [
    ['etcd', '--name', 'etcd'],
    ['--name', 'etcd'],
  ],
  [['etcd', 'gateway', 'start'], undefined],
  [['etcd', 'grpc-proxy', 'start'], undefined],
  [['python', '-c', 'etcd --name pi1'], undefined],
  [['sh', '-c'], undefined],
  [['etcdctl', 'get', 'a'], undefined],
  [['sh', '-c', 'pip install etcd3gw && python app.py'], undefined],
  [['sh', '-c', 'until nc -z etcd1 2379; do sleep 1; done; app'], undefined],
  [['sh', '-c', 'until nc -z -w 2 etcd 2379; do sleep 1; done; app'], undefined],
  [['sh', '-c', 'ping -c 1 etcd1.home.lan && app'], undefined],
  [['env', 'etcd', '--listen-peer-urls=http://pi1:2380'], ['--listen-peer-urls=http://pi1:2380']],
  [['wait-for-it', 'etcd:2379', '--', 'app'], undefined],
  [['dockerize', '-wait', 'tcp://etcd-0.etcd:2379', 'app'], undefined],
  [['sh', '-c', 'wait-for-it etcd1:2380 && etcd --debug'], ['--debug']],
  [['wait-for-it', 'etcd2:2380', '--', 'etcd', '--debug'], ['--debug']],
  [['nice', 'etcd3', '--debug'], ['--debug']],
  [['etcd3', '--debug'], ['--debug']],
  [['nice', '/usr/bin/etcd3', '--debug'], ['--debug']],
  [['env', 'etcd-3.5.16', '--debug'], ['--debug']],
  [
    ['etcd', '-name', 'etcd1'],
    ['-name', 'etcd1'],
  ],
])('of %j etcd gets %j', (command, found) => expect(find(...command)).toEqual(found));

it.each([
  [['etcd', '--name=a'], 'registry.k8s.io/etcd:3.5.16-0', true],
  [['/entrypoint.sh'], 'quay.io/coreos/etcd:v3.5.16', true],
  [['tini', '--'], 'bitnami/etcd:3.5', true],
  [['sh', '-c', 'etcdctl snapshot save /x'], 'quay.io/coreos/etcd:v3.5.16', false],
  [['/entrypoint.sh'], 'postgres:16', false],
  [['/pause'], 'registry.k8s.io/etcd:3.5.16-0', false],
])('%j in the image %s is etcd: %s', (command, image, expected) => expect(runsEtcd(command, image)).toBe(expected));

it('a variable has the line that counts, the last one', () => {
  expect(parseVariables('ETCD_NAME=a\n# b\nETCD_NAME="c"\nexport ETCD_DEBUG=1\n', '/etc/default/etcd')).toEqual([
    { name: 'ETCD_NAME', value: 'c', from: '/etc/default/etcd:3' },
    // As systemd reads it: etcd gets no such variable.
    { name: 'export ETCD_DEBUG', value: '1', from: '/etc/default/etcd:4' },
  ]);
});

it('paths of a container are found on the host by the longest mount', () => {
  const mounts = normalizeMounts([
    { containerPath: '/data/', hostPath: '/srv/etcd/' },
    { containerPath: '/data/wal', hostPath: '/mnt/ssd' },
    { containerPath: '/named', hostPath: 'volume' },
    { containerPath: '/', hostPath: '/' },
  ]);
  expect(mounts.map(({ containerPath }) => containerPath)).toEqual(['/data/wal', '/data', '/']);
  expect(toHostPath('/data/wal/0.wal', mounts)).toEqual({ path: '/mnt/ssd/0.wal', from: '/mnt/ssd' });
  expect(toHostPath('/data', mounts)).toEqual({ path: '/srv/etcd', from: '/srv/etcd' });
  expect(toHostPath('/database', mounts.slice(0, 2))).toEqual({ path: '/database' });
});
