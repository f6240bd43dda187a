/**
 * All that is read of etcd on hosts of several kinds. After a change: npx vitest run test/hosts/discovery/hosts.test.ts -u
 */
import { expect, it } from 'vitest';
import { stringify } from 'yaml';
import { listQuestions } from '../../../src/doctor/gather/host-questions.ts';
import { buildMemberEvidence } from '../../../src/doctor/gather/member-evidence.ts';
import { chooseEtcd, isConflicting, type MemberTarget } from '../../../src/hosts/discovery/instances.ts';
import { discover, process, type Records, record, text, unit } from './report.ts';

const ID = 'ab'.repeat(32);
const IMAGE = 'quay.io/coreos/etcd:v3.5.16';
const POD = '/etc/kubernetes/manifests/etcd.yaml';
const MANIFEST = `metadata: {name: etcd-a}
spec:
  hostNetwork: true
  containers:
  - name: etcd
    image: registry.k8s.io/etcd:3.5.16-0
    command: [etcd, --name=a, --listen-client-urls=https://10.0.0.1:2379, --cert-file=/pki/a.crt]
    volumeMounts: [{mountPath: /pki, name: certs}]
  volumes: [{name: certs, hostPath: {path: /etc/kubernetes/pki/etcd}}]
`;
const container = (about: object): Records[number] =>
  record(
    'container',
    ['docker', ID],
    JSON.stringify({
      ...{ Name: '/kv', Path: '/usr/local/bin/etcd', Args: ['--name', 'a'], RestartCount: 2, Image: IMAGE },
      ...{ User: '1001', WorkingDir: '/srv', Mounts: [], Status: 'running', ExitCode: 0, OOMKilled: false },
      ...{ Error: '', Pid: 7, NetworkMode: 'kv-net', UsernsMode: 'keep-id', GraphDriver: null },
      Networks: { 'kv-net': { IPAddress: '172.18.0.2', GlobalIPv6Address: 'fd01::2' } },
      PortBindings: {
        '2379/tcp': [{ HostIp: '10.0.0.1', HostPort: '12379' }],
        '2380/tcp': [{ HostIp: '', HostPort: '' }],
      },
      ...about,
    }),
  );
const failed = { ActiveState: 'failed', SubState: 'failed', Result: 'exit-code', ExecMainCode: 1, ExecMainStatus: 2 };
const service = (...lines: string[]): string => ['[Service]', ...lines, ''].join('\n');

const HOSTS: Readonly<Record<string, [Records, Partial<MemberTarget>?]>> = {
  'a service whose unit was changed since its start': [
    [
      process({
        pid: 7,
        argv: ['--name=a', '--quota-backend-bytes=1', '--config-file=/etc/etcd.yml'],
        environment: { ETCD_NAME: 'b', ETCD_DEBUG: 'true', HOME: '/root' },
        service: 'kv',
      }),
      unit(
        'kv',
        service(
          'User=etcd',
          'Environment=ETCD_DEBUG=false ETCD_DEBUG=true',
          'ExecStart=/usr/bin/etcd --name=a --quota-backend-bytes=2 --config-file=/etc/etcd.yml',
        ),
        { MainPID: 7, NRestarts: 3, NeedDaemonReload: 'yes', UnitFileState: 'enabled' },
      ),
      text('/etc/etcd.yml', 'name: c\nheartbeat-interval: 200\nclient-transport-security: {cert-file: a.pem, no: 1}\n'),
    ],
  ],
  'a failed service, and the unused one of the distribution': [
    [
      unit('kv', service('User=etcd', 'LimitNOFILE=100', 'ExecStart=/usr/bin/etcd --name a'), failed),
      unit('etcd', service('ExecStart=/usr/bin/etcd'), { ActiveState: 'inactive', SubState: 'dead' }),
    ],
  ],
  'only the unused service of the distribution, asked for a URL': [
    [unit('etcd', service('ExecStart=/usr/bin/etcd'), { ActiveState: 'inactive', SubState: 'dead' })],
    { clientUrl: 'https://10.0.0.1:2379' },
  ],
  'two started by hand, the second one by its peer URL': [
    [
      process({ pid: 7, argv: ['--name=x', '--listen-peer-urls=http://10.0.0.1:2380'], user: 'pi' }),
      process({ pid: 8, argv: ['--name=y', '--listen-peer-urls=http://10.0.0.1:2480', '--data-dir=d'], cwd: '/home' }),
    ],
    { peerUrl: 'http://10.0.0.1:2480/' },
  ],
  'a container with ports of its own, beside a service': [
    [
      container({}),
      process({ pid: 7, user: '1001', container: ID, argv: ['--name', 'a'], cwd: '/srv' }),
      process({ pid: 8, argv: ['--name=b', '--listen-client-urls=http://10.0.0.1:12379'], service: 'etcd' }),
      unit('etcd', service('ExecStart=/usr/bin/etcd --name=b'), { MainPID: 8 }),
    ],
    { clientUrl: 'http://10.0.0.1:12379' },
  ],
  'a static pod': [
    [
      record('manifest', [POD]),
      text(POD, MANIFEST),
      process({
        pid: 9,
        user: 'root',
        container: ID,
        argv: ['--name=a', '--listen-client-urls=https://10.0.0.1:2379', '--cert-file=/pki/a.crt'],
      }),
    ],
  ],
  K3s: [[record('k3s', ['9']), text('/var/lib/rancher/k3s/server/db/etcd/config', 'name: a\ndata-dir: /d\n')]],
};

it('what is read of each host is as in the file', async () => {
  const texts = Object.entries(HOSTS).map(([title, [records, wanted]]) => {
    const found = discover(...records);
    const { member, others } = chooseEtcd(found, { name: 'a', ...wanted });
    const evidence = member && buildMemberEvidence(member, others);
    const settings = evidence?.settings
      ?.filter(({ kind }) => kind !== 'default')
      .map(({ flag, value, from, onDisk }) =>
        [`${flag}=${value} (${from})`, ...(onDisk ? [`on disk ${onDisk.value} (${onDisk.from})`] : [])].join(', '),
      );
    const data = member?.locate('data');
    const asked = listQuestions({ ...(member && { etcd: member }), others, found }).map((each) =>
      each.join(' ').trim(),
    );
    const conflicts = member && others.filter((each) => isConflicting(member, each)).map(({ label }) => label);
    return `=== ${title}\n${stringify(
      member === undefined ? { others: others.length, asked } : { ...evidence, settings, data, conflicts, asked },
      { aliasDuplicateObjects: false, lineWidth: 0 },
    )}`;
  });
  await expect(texts.join('\n')).toMatchFileSnapshot('hosts.txt');
});
