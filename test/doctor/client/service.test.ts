/** Which service and processes count for a client's file. The list of services is a fake; the files and their includes are real. */
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { CLIENTS } from '../../../src/doctor/client/read/clients.ts';
import { formatRestart } from '../../../src/doctor/client/restart.ts';
import type { ClientConfig } from '../../../src/doctor/client/types.ts';
import { HostScripts } from '../../../src/doctor/gather/client-check/remote-host.ts';
import { fakeTransport, loopback } from '../../support/fake-transport.ts';

const folder = mkdtempSync(join(tmpdir(), 'services-'));
afterAll(() => rmSync(folder, { recursive: true }));

function put(name: string, text = ''): string {
  const path = join(folder, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  return path;
}

const encode = (text: string) => Buffer.from(text).toString('base64');
const sendText = (path: string, text: string) => `text\t${path}\n${encode(text)}\n`;

function unit(name: string, command: string, properties: Record<string, string> = {}): string {
  const FragmentPath = put(`units/${name}.service`);
  const all = { Id: `${name}.service`, ActiveState: 'active', MainPID: '100', CanReload: 'yes', FragmentPath };
  const shown = Object.entries({ ...all, ...properties }).map(([key, value]) => `${key}=${value}\n`);
  const environment = properties.EnvironmentFiles ? `EnvironmentFile=${properties.EnvironmentFiles}\n` : '';
  const text = `[Service]\n${environment}ExecStart=${command}\n`;
  return `systemd\t\n${encode(shown.join(''))}\n${sendText(FragmentPath, text)}`;
}

const running = (command: string, { pid = 100, parent = 1, parentName = 'systemd' } = {}): string =>
  `process\t${pid}\t${parent}\t${parentName}\troot\t/\t\n${encode(command.replaceAll(' ', '\0'))}\n`;

async function find(id: string, file: string, ...records: string[]) {
  const transport = fakeTransport('db1', async (script, options) => {
    if (String(options.input).includes('list_systemd_units'))
      return { stdout: `@etcd-wizard-facts\n${records.join('')}end\t\n` };
    const { code, stdout } = await loopback('db1').exec(script, options);
    return { code, stdout: stdout.toString() };
  });
  const program = CLIENTS.find((each) => each.program.id === id)?.program;
  const config = { program, certificate: { value: '/pki/client.crt' } } as ClientConfig;
  const use = await new HostScripts(transport, new AbortController().signal).findUse(config, file);
  return { ...use, restart: formatRestart({ config, file, service: use.service }) };
}

const [MAIN, OTHER] = [put('patroni/config.yml'), put('patroni/reports.yml')];
const PATRONI = `/usr/bin/patroni ${MAIN}`;
const RESTART = 'sudo systemctl restart db.service';
const STOPPED = { ActiveState: 'inactive', MainPID: '0' };

describe('a restart', () => {
  it.each<[string, string[]]>([
    ['names it', [unit('db', PATRONI)]],
    ['names its folder', [unit('db', `/usr/bin/patroni ${dirname(MAIN)}`)]],
    ['runs it through a shell', [unit('db', `/bin/sh -c 'exec ${PATRONI}'`)]],
    [
      'has it in a variable',
      [unit('db', '/usr/bin/patroni $FILE', { EnvironmentFiles: '/env' }), sendText('/env', `FILE=${MAIN}`)],
    ],
    [
      'runs it from a script',
      [unit('db', '/opt/start.sh'), running(PATRONI, { pid: 101, parent: 100, parentName: 'start.sh' })],
    ],
    ['has crashed with it', [unit('db', PATRONI, { ActiveState: 'failed', Result: 'exit-code', MainPID: '0' })]],
    ['shares it with a stopped one', [unit('patroni@config', PATRONI, STOPPED), unit('db', PATRONI)]],
  ])('is for a unit that %s', async (_, records) => {
    expect((await find('patroni', MAIN, ...records)).restart).toBe(RESTART);
  });

  it.each<[string, string[]]>([
    ['names another file', [unit('patroni', `/usr/bin/patroni ${OTHER}`)]],
    ['was stopped', [unit('db', PATRONI, STOPPED)]],
    ['was killed while it stopped', [unit('db', PATRONI, { ActiveState: 'failed', Result: 'timeout', MainPID: '0' })]],
    ['still runs with another file', [unit('db', PATRONI), running(`/usr/bin/python3 /usr/bin/patroni ${OTHER}`)]],
    ['would start with another file', [unit('db', `/usr/bin/patroni ${OTHER}`), running(PATRONI)]],
    ['gives it to another program', [unit('db', `/usr/bin/backup patroni ${MAIN}`)]],
    ['only checks it', [unit('db', `${PATRONI} --validate-config`, { Type: 'oneshot' })]],
    [
      'supervises many programs',
      [unit('db', '/usr/bin/supervisord'), running(PATRONI, { pid: 101, parent: 100, parentName: 'supervisord' })],
    ],
    ['shares it with a running one', [unit('db', PATRONI), unit('second', PATRONI, { MainPID: '200' })]],
  ])('is not for a unit that %s', async (_, records) => {
    expect((await find('patroni', MAIN, ...records)).restart).toBeUndefined();
  });

  it('is for the unit that has the file as its environment or its own', async () => {
    const file = put('patroni.env');
    const records = [unit('db', PATRONI, { EnvironmentFiles: file }), unit('patroni', PATRONI, { MainPID: '200' })];
    expect((await find('patroni', file, ...records)).restart).toBe(RESTART);
    expect((await find('patroni', join(folder, 'units/db.service'), ...records)).restart).toBe(
      `sudo systemctl daemon-reload && ${RESTART}`,
    );
  });

  it('is for an OpenRC service whose settings name the file, unless it was stopped', async () => {
    const findRestart = async (file: string, started: string) => {
      const texts = [
        sendText('/etc/init.d/patroni', `: \${CONF:=${MAIN}}`),
        sendText('/etc/conf.d/patroni', `CONF=${OTHER}`),
      ];
      return (await find('patroni', file, `openrc\tpatroni\t${started}\t\t/run/patroni.pid\t\t\n`, ...texts)).restart;
    };
    expect(await findRestart(OTHER, 'started')).toBe('sudo rc-service patroni restart');
    expect(await findRestart(MAIN, 'started')).toBeUndefined();
    expect(await findRestart(OTHER, '')).toBeUndefined();
  });
});

it.each([
  ['CONFIG', true],
  ['PORT', false],
])('HAProxy with the variable %s is tested outside its unit: %s', async (variable, isTested) => {
  const file = put('haproxy.cfg');
  const command = `/usr/sbin/haproxy -f ${file}\nExecReload=/usr/sbin/haproxy -f $CONFIG -c -q`;
  const records = [unit('haproxy', command, { EnvironmentFiles: '/env' }), sendText('/env', `${variable}=1`)];
  const { restart } = await find('haproxy', file, ...records);
  expect([restart?.includes('haproxy -c'), restart?.includes('reload haproxy')]).toEqual([isTested, true]);
});

describe('nginx', () => {
  const main = put('nginx/nginx.conf', 'http { include "http.conf"; } # include available/off;\n');
  put('nginx/http.conf', `gzip on; include nginx.conf;\n  include ${folder}/nginx/enabled/*;`);
  const [site, unlinked] = [put('nginx/available/etcd'), put('nginx/available/off')];
  mkdirSync(join(folder, 'nginx/enabled'));
  symlinkSync(site, join(folder, 'nginx/enabled/etcd'));
  const command = `/usr/sbin/nginx -c ${main} -g 'daemon on;'`;
  const test = `/usr/sbin/nginx -t -q -c ${main}`;

  it('is tested and reloaded only for a file that it includes', async () => {
    const edge = unit('edge', command);
    expect((await find('nginx', site, edge)).restart).toBe(`sudo ${test} && sudo systemctl reload edge.service`);
    expect((await find('nginx', unlinked, edge)).restart).toBeUndefined();
  });

  it('is tested and restarted if its unit cannot reload', async () => {
    const { restart } = await find('nginx', site, unit('edge', command, { CanReload: 'no' }));
    expect(restart).toBe(`sudo ${test} && sudo systemctl restart edge.service`);
  });

  it('is tested with the rights of its unit', async () => {
    const { service } = await find('nginx', site, unit('edge', command, { User: 'alice' }));
    expect(service?.test).toBe(`su -s /bin/sh -c '${test}' -- alice`);
  });
});

describe('the processes that count', () => {
  it('are those of the unit, whatever their name', async () => {
    const file = put('apisix/conf/config.yaml');
    expect((await find('apisix', file, unit('gateway', `/usr/bin/apisix start -c ${file}`))).pids).toEqual([100]);
  });

  it('do not include an exporter of a stopped Prometheus', async () => {
    const file = put('prometheus.yml');
    const stopped = unit('prometheus', `/usr/bin/prometheus --config.file=${file}`, STOPPED);
    const exporter = running(`/usr/bin/prometheus-node-exporter --config.file=${file}`);
    expect((await find('prometheus', file, stopped, exporter)).pids).toEqual([]);
  });

  it('are those that name the file, if no unit does', async () => {
    const processes = [running(PATRONI), running(`/usr/bin/patroni ${OTHER}`, { pid: 200 })];
    expect(await find('patroni', OTHER, ...processes)).toMatchObject({ pids: [200], restart: undefined });
  });

  it('are those that have a manifest’s files as arguments', async () => {
    const own = running('kube-apiserver --etcd-certfile=/pki/client.crt');
    const other = running('kube-apiserver --etcd-certfile=/pki/other.crt', { pid: 200 });
    expect((await find('kube-apiserver', put('manifest.yaml'), own, other)).pids).toEqual([100]);
  });
});

describe('a script or an unknown program', () => {
  const [script, config] = [put('app/job.py'), put('app/agent.toml')];
  const ONE_SHOT = { Type: 'oneshot', User: 'app', ...STOPPED };

  it.each([
    ['a one-shot unit', script, [unit('job', `/usr/bin/python3 ${script}`, ONE_SHOT)], 'job.service'],
    ['a process that runs it', script, [running(`python3 -u ${script}`)], 'python3[100]'],
    ['a process that loads it', config, [running(`agent --config-file=${config}`)], 'agent[100]'],
    ['no editor', script, [running(`vim ${script}`)], undefined],
    ['neither of two units', script, [unit('one', script), unit('two', script)], undefined],
  ])('gets the context of %s, and no restart', async (_, file, records, name) => {
    const { launch, restart } = await find('etcdctl', file, ...records);
    expect([launch?.name, restart]).toEqual([name, undefined]);
  });

  it.each([
    ['/bin/sh -c', 'root'],
    ['/bin/su app -c', 'app'],
    ['/bin/su - app -c', 'app'],
    ['/usr/sbin/runuser app -c', undefined],
  ])('that root’s unit starts with %s runs as %s', async (start, user) => {
    const { launch } = await find('etcdctl', script, unit('job', `${start} ${script}`));
    expect(launch).toMatchObject({ name: 'job.service', user });
  });
});
