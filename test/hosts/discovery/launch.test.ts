/** Details of units, service scripts, containers and pods: their states, their syntax, and the lines that values come from. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: what shells fill in.
import { describe, expect, it } from 'vitest';
import { selectDirectives } from '../../../src/hosts/discovery/directives.ts';
import { parseServiceScript } from '../../../src/hosts/discovery/openrc.ts';
import { parseContainerCommand } from '../../../src/hosts/discovery/run-command.ts';
import { parseManifest } from '../../../src/hosts/discovery/static-pod.ts';
import { listServiceSettings } from '../../../src/hosts/discovery/systemd.ts';
import { discover, record, text, unit } from './report.ts';

const IMAGE = 'quay.io/coreos/etcd:v3.5.16';
const IDLE = { ActiveState: 'inactive', SubState: 'dead' };
const service = (name: string, command: string, state = {}) => unit(name, `[Service]\nExecStart=${command}`, state);
const container = (about: object) =>
  record('container', ['docker', '1a'], JSON.stringify({ Name: 'kv', Path: 'etcd', Args: [], Image: IMAGE, ...about }));

describe('a unit', () => {
  it('has its names filled in', () => {
    const [manager] = discover(service('etcd@a', 'etcd %n %N %p %i %I')).managers;
    expect(manager?.launch.command.map(({ value }) => value).join(' ')).toBe('etcd etcd@a.service etcd@a etcd a a');
  });

  it('may be indented, and have blanks around "=" and before a continued line', () => {
    const texts = [{ path: 'u', text: ' [Service] \n  # User=no\n User = one  \\ \n  two\nX=1\n=2' }];
    expect(listServiceSettings(texts)).toEqual([
      { key: 'User', value: 'one two', from: 'u:3' },
      { key: 'X', value: '1', from: 'u:5' },
    ]);
  });

  it('has an invocation only while it is active', () => {
    const InvocationID = 'c'.repeat(32);
    const { managers } = discover(
      service('a', 'etcd', { InvocationID }),
      service('b', 'etcd', { InvocationID, ...IDLE }),
    );
    expect(managers.map(({ invocation }) => invocation)).toEqual([InvocationID, undefined]);
  });

  it('keeps the last of single values, and the entries of a list since it was emptied', () => {
    const lines =
      'User=a ReadWritePaths=/a Group=g ReadWritePaths= ReadWritePaths=/b User=b ReadWritePaths=/c Environment=all_proxy=x Environment=';
    const settings = lines.split(' ').map((line) => {
      const [key = '', ...value] = line.split('=');
      return { key, value: value.join('='), from: '' };
    });
    expect(selectDirectives(settings).map(({ key, value }) => `${key}=${value}`)).toEqual([
      ...['Group=g', 'ReadWritePaths=/b', 'User=b', 'ReadWritePaths=/c', 'Environment=all_proxy'],
    ]);
  });
});

describe('a service of OpenRC', () => {
  it('has each value with its line', () => {
    const script = [
      ...['command=etcd', ': ${OPTIONS:=--a --b}', 'command_args="$OPTIONS $SVCNAME $name"', 'directory=/srv'],
      ...['command_user=etcd:adm', 'supervise_daemon_args="-e A=1 -e =2 -e none"'],
    ].join('\n');
    const launch = parseServiceScript({ name: 'kv', texts: [{ path: 's', text: script }] });
    expect(launch).toMatchObject({
      user: 'etcd',
      workingDirectory: '/srv',
      environment: [{ name: 'A', value: '1', from: 's:6' }],
    });
    expect(launch?.command.map(({ value, from }) => `${from} ${value}`).join()).toBe(
      's:1 etcd,s:3 --a,s:3 --b,s:3 kv,s:3 kv',
    );
  });

  it.each([
    ['started', '7', { isIdle: false, isActive: true, mainPid: 7 }],
    ['stopped', '', { isIdle: true, isActive: false, mainPid: undefined }],
  ])('that is %s is listed, unlike those of other programs', (state, pid, expected) => {
    const { managers } = discover(
      ...['kv', 'web', 'empty'].map((name) => record('rc', [name, state, 'yes', pid])),
      ...[text('/etc/init.d/kv', 'command=$PROGRAM'), text('/etc/conf.d/kv', 'PROGRAM=etcd')],
      text('/etc/init.d/web', 'command=nginx'),
    );
    expect(managers).toMatchObject([{ label: 'OpenRC: kv', ...expected }]);
  });
});

describe('a container', () => {
  it.each([
    ['exited', 0, true],
    ['exited', 1, false],
    ['created', 0, false],
    ['restarting', 0, false],
    ['running', 0, false],
  ])('that is %s with the status %d is idle: %s', (Status, ExitCode, isIdle) => {
    expect(discover(container({ Status, ExitCode, Pid: 7 })).managers).toMatchObject([{ isIdle, mainPid: 7 }]);
  });

  it.each([
    [IDLE, 'exited', true],
    [IDLE, 'running', false],
    [{}, 'exited', false],
  ])('of a unit with %j that is %s is idle: %s', (state, Status, isIdle) => {
    const { managers } = discover(service('unit', 'docker start kv', state), container({ Status }));
    expect(managers).toMatchObject([{ unit: 'unit', isIdle }]);
  });

  it('without a given name belongs to the unit that has its arguments and names no other container', () => {
    const { managers } = discover(
      service('named', `docker run --name=other ${IMAGE} --name=a`),
      service('different', `docker run ${IMAGE} --name=b`),
      service('same', `docker run ${IMAGE} --name=a`),
      container({ Args: ['--name=a'] }),
    );
    expect(managers.map(({ kind, name, unit: owner }) => `${kind} ${owner ?? name}`)).toEqual([
      ...['systemd named', 'systemd different', 'container same'],
    ]);
  });

  it.each([
    ['docker run -e B -w /srv', { workingDirectory: '/srv', environment: [{ name: 'B', value: 'b' }] }],
    ['nice nohup docker run', { workingDirectory: '/' }],
    ['logger says that docker run', undefined],
  ])('is started by "%s" with %j', (line, expected) => {
    const words = `${line} ${IMAGE}`.split(' ').map((value) => ({ value, from: '' }));
    const launch = parseContainerCommand(
      words,
      ['B', 'C'].map((name) => ({ name, value: name.toLowerCase(), from: '' })),
    );
    expect({ launch }).toMatchObject({ launch: expected });
  });

  it('sees a file of the host where none was read inside it', () => {
    const { findText } = discover(text('/a', 'of another', '8'), text('/a', 'of the host'));
    expect([7, 8].map((pid) => findText('/a', pid)?.text)).toEqual(['of the host', 'of another']);
  });
});

describe('a static pod', () => {
  const HEAD = `spec:\n  containers:\n  - image: ${IMAGE}\n`;

  it('has the program of its image unless it names a command, and only variables with a name', () => {
    expect(parseManifest('p', `${HEAD}    env:\n    - value: none\n    - {name: A, value: a}\n`)).toMatchObject({
      command: [{ value: 'etcd', from: 'p:3' }],
      environment: [{ name: 'A', value: 'a', from: 'p:6' }],
    });
    expect(parseManifest('p', `${HEAD}    command: [/start]\n`)?.command).toEqual([{ value: '/start', from: 'p:4' }]);
  });

  it.each(['    args: [--a\n', '    name: &a x\n    args: [*a]\n'])('is not read with %j', (rest) => {
    expect(parseManifest('p', HEAD + rest)).toBeUndefined();
  });

  it.each([
    ['CONTAINER_RUNNING 0 0', true],
    ['CONTAINER_EXITED 1 0', false],
  ])('with %s is active: %s', (state, isActive) => {
    const { managers } = discover(record('manifest', ['/p']), text('/p', HEAD), record('pod', ['', state]));
    expect(managers).toMatchObject([{ isActive }]);
  });
});
