/** Chooses the member among all etcd processes and units of a host, and collects its settings. */
import { describe, expect, it } from 'vitest';
import { buildMemberEvidence } from '../../../src/doctor/gather/member-evidence.ts';
import { chooseEtcd } from '../../../src/hosts/discovery/instances.ts';
import { discover, process, type Records, record, text, unit } from './report.ts';

const service = (command: string) => `[Service]\nExecStart=/usr/bin/etcd ${command}\n`;

describe('chooseEtcd', () => {
  const two = discover(
    process({
      pid: 1,
      argv: ['--name=a', '--advertise-client-urls=https://10.0.0.1:2379', '--listen-client-urls=https://10.0.0.1:2379'],
    }),
    process({
      pid: 2,
      argv: ['--name=b', '--advertise-client-urls=https://10.0.0.1:2479', '--listen-client-urls=https://10.0.0.1:2479'],
    }),
  );
  it.each([
    ['the process with the name of the member', { name: 'b' }, 2],
    ['the process that advertises the client URL', { name: '10.0.0.1:2479', clientUrl: 'https://10.0.0.1:2479/' }, 2],
    [
      'the process that listens on the port of the client URL',
      { name: 'etcd.az1.home', clientUrl: 'https://etcd.az1.home:2479' },
      2,
    ],
    ['the first process if nothing matches', { name: 'x' }, 1],
  ])('chooses %s', (_, wanted, pid) => {
    const { member, others } = chooseEtcd(two, wanted);
    expect(member?.process?.pid).toBe(pid);
    expect(others).toHaveLength(1);
  });

  it.each([
    ['the client URL', { name: 'h:2579', clientUrl: 'https://10.0.0.1:2579' }, undefined, 2],
    ['the name or the client URL', { name: 'c', clientUrl: 'https://10.0.0.1:2579' }, undefined, 2],
  ])('chooses no process if none matches %s', (_, wanted, pid, count) => {
    const { member, others } = chooseEtcd(two, wanted);
    expect(member?.process?.pid).toBe(pid);
    expect(others).toHaveLength(count);
  });

  it('chooses the only process behind a forwarded port, unless its name differs', () => {
    const one = discover(process({ pid: 1, argv: ['--name=a', '--listen-client-urls=https://10.0.0.1:2379'] }));
    const clientUrl = 'https://10.0.0.1:12379';
    expect(chooseEtcd(one, { name: '10.0.0.1:12379', clientUrl }).member?.process?.pid).toBe(1);
    expect(chooseEtcd(one, { name: 'b', clientUrl })).toMatchObject({ others: [{ process: { pid: 1 } }] });
    expect(chooseEtcd(one, { name: 'b', clientUrl }).member).toBeUndefined();
  });

  it('reports etcd’s gateway and gRPC proxy as proxies, not as members', () => {
    const all = discover(
      process({ pid: 1, argv: ['--name=a'] }),
      process({ pid: 2, argv: ['gateway', 'start', '--listen-addr=10.0.0.9:2379', '--endpoints', 'a:2379,b:2379'] }),
      process({ pid: 3, argv: ['grpc-proxy', 'start'] }),
      unit('gate', service('gateway start --endpoints=a:2379')),
    );
    expect([...chooseEtcd(all, { name: 'a' }).others]).toEqual([]);
    expect(all.proxies).toEqual([
      { pid: 2, words: 'etcd gateway', listen: '10.0.0.9:2379', endpoints: 'a:2379,b:2379' },
      { pid: 3, words: 'etcd grpc-proxy', listen: '127.0.0.1:23790', endpoints: '127.0.0.1:2379' },
    ]);
  });

  it('prefers a failed unit of that name to a running process of another name', () => {
    const all = discover(
      process({ pid: 7, argv: ['--name=stray'], user: 'root' }),
      unit('etcd', service('--name=a'), {
        ActiveState: 'activating',
        SubState: 'auto-restart',
        Result: 'exit-code',
        ExecMainCode: 1,
        ExecMainStatus: 1,
        NRestarts: 4,
      }),
    );
    const { member, others } = chooseEtcd(all, { name: 'a' });
    if (member === undefined) throw new Error('none');
    expect(buildMemberEvidence(member, others)).toMatchObject({
      notRunning: {
        manager: 'systemd: etcd.service',
        said: 'activating (auto-restart, exit-code)',
        exitCode: 1,
        restarts: 4,
      },
      others: [{ manager: 'by hand', pid: 7, name: 'stray' }],
    });
  });

  it('ignores a disabled unit next to the running member', () => {
    const all = discover(
      process({ pid: 7, argv: ['--name=a'], service: 'kv' }),
      unit('kv', service('--name=a'), { MainPID: 7 }),
      unit('etcd', service('--name=default'), { ActiveState: 'inactive', SubState: 'dead', UnitFileState: 'disabled' }),
    );
    const { member, others } = chooseEtcd(all, { name: 'a' });
    if (member === undefined) throw new Error('none');
    expect(buildMemberEvidence(member, others).others).toBeUndefined();
    expect(member.label).toBe('systemd: kv.service');
  });

  it('chooses the stopped unit if no etcd runs, but never a backup unit', () => {
    const stopped = discover(
      unit('etcd', service('--name=a'), { ActiveState: 'inactive', SubState: 'dead', UnitFileState: 'enabled' }),
    );
    expect(chooseEtcd(stopped, { name: 'x' }).member?.label).toBe('systemd: etcd.service');
    expect(
      chooseEtcd(discover(unit('etcd-backup', '[Service]\nExecStart=/usr/bin/etcdctl snapshot save /b\n')), {
        name: 'x',
      }).member,
    ).toBeUndefined();
  });
});

describe('the evidence of a member', () => {
  const only = (...records: Records) => {
    const all = discover(...records);
    const { member } = chooseEtcd(all, { name: 'a' });
    if (member === undefined) throw new Error('none');
    return {
      etcd: member,
      member: buildMemberEvidence(member, []),
      setting: (flag: string) => member.effective.settings.find((each) => each.flag === flag),
    };
  };

  it('has the user of a stopped OpenRC service, to whom a repair gives the keys', () => {
    const { member } = only(
      record('rc', ['etcd', 'crashed']),
      text('/etc/init.d/etcd', 'command=/usr/bin/etcd\ncommand_args="--name a"\ncommand_user=etcd:etcd\n'),
    );
    expect(member.notRunning).toMatchObject({ user: 'etcd' });
  });

  it('takes variables from the unit if those of the process are unreadable', () => {
    const { setting, etcd } = only(
      process({ pid: 7, environment: null, service: 'etcd' }),
      unit('etcd', '[Service]\nEnvironment=ETCD_NAME=a\nExecStart=/usr/bin/etcd\n', { MainPID: 7 }),
    );
    expect(setting('name')).toMatchObject({ value: 'a', from: '/etc/systemd/system/etcd.service:2' });
    expect(etcd.process?.isEnvironmentHidden).toBe(true);
  });

  it('omits default values if the variables are unreadable', () => {
    const { member } = only(process({ pid: 7, argv: ['--name=a'], environment: null }));
    expect(member.settings?.map(({ flag }) => flag)).toEqual(['name']);
  });

  it('ignores a value on disk that only a shell can evaluate', () => {
    const { setting } = only(
      process({ pid: 7, argv: ['--name=pi1'], service: 'etcd' }),
      unit('etcd', '[Service]\nExecStart=/bin/sh -c "exec /usr/bin/etcd --name=$$(hostname)"\n', { MainPID: 7 }),
    );
    expect(setting('name')).toMatchObject({ value: 'pi1' });
    expect(setting('name')?.onDisk).toBeUndefined();
  });

  it('uses the configuration file inside the container, not that of the host', () => {
    const { etcd, setting } = only(
      process({ pid: 7, argv: ['--config-file=/etc/etcd.yml'], container: 'f'.repeat(64), user: 'root' }),
      text('/etc/etcd.yml', 'name: inside\ncert-file: /x\n', '7'),
      text('/etc/etcd.yml', 'name: outside\n'),
    );
    expect([setting('name')?.value, etcd.container?.roots, etcd.label]).toEqual([
      'inside',
      ['/proc/7/root'],
      'a container',
    ]);
  });

  it('resolves relative paths against the working directory, if known', () => {
    const { etcd } = only(process({ pid: 7, argv: ['--data-dir=data'] }));
    expect(etcd.locate('data').path).toBe('/data');
    const { etcd: unknown } = only(process({ pid: 7, argv: ['--data-dir=data'], cwd: '' }));
    expect([unknown.locate('data').path, unknown.locate('/x/../y').path]).toEqual(['data', '/y']);
  });
});
