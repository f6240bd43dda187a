/** Members that differ from those of the how-tos. */
import { expect, it } from 'vitest';
import { buildProfile } from '../../../src/features/adopt/build-profile.ts';
import { type FoundMember, readRunningMember } from '../../../src/features/adopt/running-member.ts';
import { process, type Records, record, reportOf, text, unit } from '../../hosts/discovery/report.ts';

const read = (...records: Records) => readRunningMember(reportOf(...records), 'pi1');
const service = (name: string, pid: number, argv: string[] = [], version?: string): Records => [
  process({ pid, service: name, argv, version }),
  unit(name, '[Service]\nExecStart=/usr/bin/etcd\n', { MainPID: pid }),
];

it('names each etcd of a host that runs several, and ignores one that is stopped', () => {
  expect(() => read(...service('etcd', 7), ...service('events', 8))).toThrow(
    /^Several etcds run on pi1: .*etcd\.service.* and .*events\.service/,
  );
  const stopped = unit('etcd-old', '[Service]\nExecStart=/usr/bin/etcd\n', {
    ActiveState: 'inactive',
    SubState: 'dead',
  });
  expect(read(...service('etcd', 7), stopped).service).toBe('etcd');
});

it('reads lists of URLs with blanks and a comma at the end', () => {
  const argv = ['--advertise-client-urls=http://a:1, http://b:1,', '--listen-client-urls=http://a:1'];
  expect(read(...service('etcd', 7, argv)).clientUrls).toEqual(['http://a:1', 'http://b:1']);
});

it('names the folders of a static pod that are not as kubeadm has them', () => {
  const manifest = '/etc/kubernetes/manifests/etcd.yaml';
  const argv = ['--data-dir=/data'];
  const container = { command: ['etcd', ...argv], image: 'etcd', volumeMounts: [{ mountPath: '/data', name: 'data' }] };
  const spec = { containers: [container], volumes: [{ hostPath: { path: '/srv/etcd' }, name: 'data' }] };
  const pod = JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'etcd' }, spec });
  expect(() =>
    read(process({ pid: 7, container: 'f00', argv }), record('manifest', [manifest]), text(manifest, pod)),
  ).toThrow(
    'pi1: its data lies in /srv/etcd, but /data in the container. Both have to be the same. pi1: it has no certificates in /etc/kubernetes/pki/etcd, as kubeadm has them.',
  );
});

const member = (number: number, argv: string[], version?: string): FoundMember => ({
  running: read(...service('etcd', 7, argv, version)),
  address: `10.0.0.${number}`,
  ssh: {},
  listed: {
    id: '1',
    name: `pi${number}`,
    peerUrls: [`http://10.0.0.${number}:2380`],
    clientUrls: [],
    isLearner: false,
  },
});

it('takes the token of the first member, and reports only the flags that differ', () => {
  const flags = (value: string) => [
    `--initial-cluster-token=t${value}`,
    `--snapshot-count=${value}`,
    '--log-level=warn',
  ];
  const { file, dropped } = buildProfile([member(1, flags('5')), member(2, flags('6'))]);
  expect([file.etcd?.token, file.etcd?.extraArgs]).toEqual(['t5', { 'log-level': 'warn' }]);
  expect(dropped).toEqual([
    '--snapshot-count differs between the members; a profile has one value for all, so it is left out.',
  ]);
});

it('leaves out a flag that the version of a member does not have', () => {
  const listFlags = (version: string) =>
    buildProfile([member(1, ['--feature-gates=A=true'], version)]).file.etcd?.extraArgs;
  expect([listFlags('3.5.16'), listFlags('3.6.1')]).toEqual([undefined, { 'feature-gates': 'A=true' }]);
});
