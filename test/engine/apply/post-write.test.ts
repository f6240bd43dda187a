/** What runs on a host after its files are written. */
import { expect, it } from 'vitest';
import { buildPostWriteScript } from '../../../src/engine/apply/post-write.ts';
import type { Layout } from '../../../src/runtimes/layout.ts';

const SYSTEMD = { kind: 'systemd', serviceName: 'etcd', unitFile: '/u/etcd.service', confFile: '/c/etcd.conf' };
const POD = {
  kind: 'static-pod',
  serviceName: 'kubelet',
  confFile: '/m/etcd.yaml',
  waitingFile: '/w/etcd.yaml',
  kubelet: { configFile: '/k/config.yaml', dropIn: '/k/20.conf' },
};
const OPENRC = { ...SYSTEMD, kind: 'openrc' };
const COMMANDS = /rc-update.*|cp -p -- \S+ [^;]+|enable \S+|daemon-reload|restart [^;]+/g;

it.each<[string, object, string, boolean, string[] | undefined]>([
  ['a new configuration', SYSTEMD, 'create /c/etcd.conf', false, undefined],
  ['a changed unit, which the restart loads', SYSTEMD, 'replace /u/etcd.service', false, undefined],
  ['a new unit', SYSTEMD, 'create /u/etcd.service', false, ['daemon-reload']],
  ['a disabled unit', SYSTEMD, 'replace /c/etcd.conf', true, ['enable etcd.service', 'daemon-reload']],
  ['a disabled OpenRC service', OPENRC, 'create /c/etcd.conf', true, ['rc-update -q add etcd default']],
  ['an enabled OpenRC service', OPENRC, 'create /u/etcd.service', false, undefined],
  ['no service', { ...SYSTEMD, serviceName: undefined }, 'create /u/etcd.service', true, undefined],
  ['a pod’s manifest', POD, 'replace /m/etcd.yaml', false, ['cp -p -- /m/etcd.yaml /backup/m/']],
  ['a pod’s certificate', POD, 'replace /c/server.pem', false, undefined],
  ['the kubelet’s settings', POD, 'replace /k/config.yaml', false, ['daemon-reload', 'restart kubelet.service']],
  ['the kubelet’s drop-in', POD, 'create /k/20.conf', false, ['daemon-reload', 'restart kubelet.service']],
  ['only the mode of that drop-in', POD, 'mode /k/20.conf', false, undefined],
])('the script has only the commands that are needed for %s', (_, layout, file, enable, expected) => {
  const [change, path] = file.split(' ');
  const files = [{ change, path, content: { kind: 'text', text: '' } }];
  const script = buildPostWriteScript(layout as Layout, { enable, files } as never, '/backup');
  expect(script?.match(COMMANDS) ?? script).toEqual(expected);
});

it('a new unit is enabled and loaded by its name and its file', () => {
  const script = buildPostWriteScript(SYSTEMD as Layout, { enable: true, files: [] } as never, '/backup');
  for (const part of [
    'system/etcd.service ]',
    '--runtime etcd.service ',
    '-- etcd.service |',
    'FragmentPath=/u/etcd.service)',
  ])
    expect(script).toContain(part);
});
