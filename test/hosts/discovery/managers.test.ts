/**
 * What starts etcd on hosts of many kinds, as it was read. After a change: npx vitest run test/hosts/discovery/managers.test.ts -u
 */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: what shells fill in.
import { expect, it } from 'vitest';
import { stringify } from 'yaml';
import { chooseEtcd, isConflicting } from '../../../src/hosts/discovery/instances.ts';
import { discover, process, type Records, record, text, unit } from './report.ts';

const [ONE, TWO] = ['1a'.repeat(32), '2b'.repeat(32)];
const IMAGE = 'quay.io/coreos/etcd:v3.5.16';
const service = (command: string, ...lines: string[]) => `[Service]\n${lines.join('\n')}\nExecStart=${command}\n`;
const container = (id: string, about: object, ...variables: string[]) =>
  record(
    'container',
    ['podman', id],
    [{ Name: '/kv', Path: 'etcd', Args: [], Image: IMAGE, Status: 'running', ExitCode: 0, ...about }, ...variables]
      .map((each) => JSON.stringify(each))
      .join('\n'),
  );
const openrc = (name: string, state: string, script: string, pid = ''): Records => [
  record('rc', [name, state, 'yes', pid]),
  text(`/etc/init.d/${name}`, script),
];
const IDLE = { ActiveState: 'inactive', SubState: 'dead' };

const HOSTS: Readonly<Record<string, Records>> = {
  'units in every state': [
    ...unit('gone', service('/usr/bin/etcd'), { LoadState: 'not-found' }),
    ...unit('masked', service('/usr/bin/etcd --name=m'), { LoadState: 'masked', ...IDLE }),
    ...unit('idle', service('/usr/bin/etcd --name=i'), { ...IDLE, UnitFileState: 'disabled' }),
    ...unit('waiting', service('/usr/bin/etcd --name=w'), { ...IDLE, UnitFileState: 'enabled' }),
    ...unit('reloading', service('/usr/bin/etcd'), { ActiveState: 'reloading', InvocationID: 'c'.repeat(32) }),
    ...unit('killed', service('/usr/bin/etcd'), {
      ActiveState: 'failed',
      Result: 'signal',
      ExecMainCode: 2,
      ExecMainStatus: 9,
    }),
    ...unit('other', service('/usr/bin/nginx')),
    record('unread', ['/etc/etcd/etcd.conf']),
    record('runs', ['kubelet']),
  ],
  'limits, users and proxies of a unit': unit(
    'etcd',
    service(
      '/usr/bin/etcd --name=a',
      ...['User=first', 'User=etcd', 'DynamicUser=yes', 'AmbientCapabilities=CAP_SYS_NICE', 'LimitNOFILE=10'],
      ...['ReadOnlyDirectories=/a', 'ReadWritePaths=/b', 'ReadWritePaths=', 'ReadWritePaths=/c', 'Nice=5'],
      ...['Environment="HTTPS_PROXY=http://me:word@proxy" A=1', 'WorkingDirectory=-/srv', 'ExecStartPre=/bin/x --y'],
      ...['StandardOutput=append:/var/log/etcd.log', 'StandardError=journal'],
    ),
  ),
  'an environment file of a unit': [
    ...unit(
      'etcd',
      service('/usr/bin/etcd $ETCD_OPTIONS', 'EnvironmentFile=-/etc/default/etcd', 'Environment=ETCD_NAME=a'),
    ),
    text('/etc/default/etcd', 'ETCD_NAME=b\nETCD_OPTIONS="--data-dir /data"\n'),
  ],
  'units of containers': [
    ...unit('named', service(`/usr/bin/podman run --name=kv -w /srv -p 2379:2379 ${IMAGE} etcd --name=a`), {
      NRestarts: 1,
      ...IDLE,
    }),
    ...unit('alike', service(`/usr/bin/podman run --mount type=tmpfs ${IMAGE} --name=b`), { UnitFileState: 'enabled' }),
    ...unit('starts', service('/usr/bin/podman start -a missing')),
    ...unit('alone', service(`/usr/bin/docker run --rm -v data:/data -v /srv:/srv -u 5 ${IMAGE} --name=c`)),
    container(ONE, { Args: ['--name=a'], RestartCount: 2, Status: 'exited' }),
    container(TWO, { Name: '/other', Args: ['--name=b'] }),
  ],
  'containers with odd networks and layers': [
    container(ONE, { NetworkMode: 'bridge', PortBindings: null, Networks: null }, 'ETCD_NAME=a=b', '=x', 'none'),
    container(TWO, {
      ...{ NetworkMode: 'bridge', Networks: { a: { IPAddress: '10.1.0.2' }, b: null }, WorkingDir: '/w', User: '7' },
      PortBindings: { '2379/tcp': [{ HostPort: '1' }, { HostPort: '' }], '0/tcp': [{ HostPort: '3' }], x: [] },
      GraphDriver: { Data: { UpperDir: '/var/lib/docker/100000.100000/overlay2/a/diff', LowerDir: 'relative:/low' } },
    }),
    record('container', ['docker', ONE], '{"Path":"etcd","Image":"etc'),
  ],
  'a running container of no known kind': [process({ pid: 7, container: ONE, argv: ['--name=a'], user: 'root' })],
  'a container with a configuration file on the host': [
    container(ONE, { Args: ['--config-file=/conf/etcd.yml'], Mounts: [{ Source: '/srv/conf', Destination: '/conf' }] }),
    process({ pid: 7, container: ONE, argv: ['--config-file=/conf/etcd.yml'], user: 'root' }),
    text('/conf/etcd.yml', 'name: a\n', '7'),
  ],
  'another machine on this one': [
    process({ pid: 7, container: 'machine', argv: ['--name=a'] }),
    process({ pid: 8, argv: ['--name=b'] }),
  ],
  'services of OpenRC': [
    ...openrc('etcd', 'started', 'command=/usr/bin/etcd\ncommand_args="--name $NAME"\ndirectory=/srv\n', '7'),
    text('/etc/conf.d/etcd', 'NAME="a b"\nexport ETCD_DEBUG=true\nif x; then\n  ETCD_NAME=c\nfi\n'),
    text('/etc/rc.conf', 'rc_ulimit="-n 100"\n'),
    process({ pid: 7, argv: ['--name', 'a'] }),
    ...openrc('second', 'stopped', 'command=etcd\nsupervise_daemon_args="-e ETCD_NAME=s --env=A=1 -e =2 --env"\n'),
    ...openrc('third', 'crashed', 'command=etcd\ncommand_args_background=--name=t\nlogfile=relative\nerror_log=/e\n'),
    ...openrc('none', 'started', 'start() {\n  etcd --name=x\n}\n'),
    ...openrc('web', 'started', 'command=nginx\n'),
  ],
  'a service whose process hides its variables': [
    process({ pid: 7, argv: ['--name=a', '--name=b'], environment: null, service: 'etcd' }),
    ...unit('etcd', service('/usr/bin/etcd --name=a', 'Environment=ETCD_DEBUG=true')),
  ],
  'variables that were overridden': [
    process({ pid: 7, environment: { ETCD_NAME: 'c', ETCD_DEBUG: 'true' }, service: 'etcd' }),
    ...unit(
      'etcd',
      service('/usr/bin/etcd', 'Environment=ETCD_NAME=a', 'Environment=ETCD_NAME=c', 'Environment=ETCD_NAME=d'),
    ),
  ],
  'two static pods': ['a', 'b'].flatMap((name) => {
    const path = `/etc/kubernetes/manifests/${name}.yaml`;
    const containers = [
      { name: 'etcd', command: ['etcd', `--name=${name}`], env: [{ name: 'ETCD_DEBUG', value: 'true' }] },
    ];
    return [
      record('manifest', [path]),
      text(path, JSON.stringify({ metadata: {}, spec: { containers } })),
      ...process({
        pid: name === 'b' ? 7 : 8,
        container: name === 'b' ? ONE : TWO,
        argv: [`--name=${name}`],
        user: 'root',
      }),
    ];
  }),
};

it('what starts etcd on each host is as in the file', async () => {
  const texts = Object.entries(HOSTS).map(([title, records]) => {
    const { member, others } = chooseEtcd(discover(...records), { name: 'a' });
    const instances = [...(member ? [member] : []), ...others].map((each) => ({
      ...{ label: each.label, pid: each.process?.pid, container: each.container, file: each.locate('file') },
      settings: each.effective.settings
        .filter(({ kind }) => kind !== 'default')
        .map(({ flag, value, from }) => `${flag}=${value} (${from})`),
      conflicts: member && each !== member ? isConflicting(member, each) : undefined,
    }));
    return `=== ${title}\n${stringify({ instances }, { aliasDuplicateObjects: false, lineWidth: 0 })}`;
  });
  await expect(texts.join('\n')).toMatchFileSnapshot('managers.txt');
});
