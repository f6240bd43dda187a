/** What the doctor gathers on a host, from real processes and a real etcd. */
import { execFileSync } from 'node:child_process';
import { chmodSync, copyFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { gatherHost } from '../../../src/doctor/gather/host.ts';
import { inspectHost } from '../../../src/hosts/facts.ts';
import { createLocalTransport } from '../../../src/hosts/local.ts';
import type { Transport } from '../../../src/hosts/transport.ts';
import { findFreePorts } from '../../../src/sandbox/ports.ts';
import { prependPath, shells, temporary } from '../../hosts/shells.ts';
import { findEtcd } from '../../setup/etcd.ts';
import { type Running, start, waitFor } from '../../setup/process.ts';

/** A signal that nobody gives. */
const NEVER = new AbortController().signal;

/** This machine as a host, and everything that its scripts sent, decoded. */
function overheard(name: string): { transport: Transport; sent(): string } {
  const local = createLocalTransport(name);
  const sent: string[] = [];
  const exec: Transport['exec'] = async (...args) => {
    const result = await local.exec(...args);
    const lines = result.stdout.toString('utf8').split('\n');
    sent.push(
      ...lines,
      Buffer.from(lines.filter((line) => /^[\w+/]{1,76}={0,2}$/.test(line)).join(''), 'base64').toString(),
    );
    sent.push(...lines.map((line) => Buffer.from(line, 'base64').toString()));
    return result;
  };
  return { transport: Object.assign(Object.create(local) as Transport, { exec }), sent: () => sent.join('\n') };
}

let folder: string;
beforeAll(() => {
  folder = temporary();
  const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-keyout', 'key.pem'];
  execFileSync('openssl', ['req', '-x509', ...key, '-out', 'cert.pem', '-subj', '/CN=x'], {
    cwd: folder,
    stdio: 'pipe',
  });
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const etcd = await findEtcd('3.5');
const urls = (await findFreePorts(4)).map((port) => `http://127.0.0.1:${port}`);
describe.skipIf(etcd === undefined)('gatherHost with a configuration file', () => {
  const [url = '', peer = ''] = urls;
  let running: Running;
  beforeAll(async () => {
    const settings = { name: 'filed', 'data-dir': 'filed', 'listen-client-urls': url, 'advertise-client-urls': url };
    const peers = { 'listen-peer-urls': peer, nmae: 'x' };
    const lines = Object.entries({ ...settings, ...peers }).map(([key, value]) => `${key}: ${value}\n`);
    writeFileSync(join(folder, 'conf.yml'), lines.join(''));
    const log = join(folder, 'etcd.log');
    const command = 'exec "$0" --config-file conf.yml --name=flag >"$1" 2>&1';
    running = start('/bin/sh', ['-c', command, etcd?.etcd ?? '', log], { cwd: folder, env: {} });
    await waitFor('etcd', async () => existsSync(log) && readFileSync(log, 'utf8').includes('ready to serve'));
  });
  afterAll(async () => {
    running.child.kill('SIGKILL');
    await running.done;
  });

  // bash takes what dash takes.
  it.each(shells().filter(({ name }) => !name.startsWith('bash')))(
    'reports settings, data directory and log of etcd under $name',
    async ({ use }) => {
      const undo = use({ keepsPath: true });
      try {
        const look = await gatherHost(createLocalTransport('m'), { name: 'm', clientUrl: url }, { signal: NEVER });
        expect(look.member).toMatchObject({
          process: { pid: running.child.pid, version: expect.stringMatching(/^3\.5/) },
          configFile: { path: join(folder, 'conf.yml'), from: 'command line', modifiedAt: expect.any(Number) },
          unknownSettings: [{ name: 'nmae', from: `${join(folder, 'conf.yml')}:6` }],
          dataDir: {
            path: join(folder, 'filed'),
            hasWal: true,
            freeBytes: expect.any(Number),
            dbBytes: expect.any(Number),
          },
        });
        expect(look.member.settings.find(({ flag }) => flag === 'name')).toMatchObject({
          value: 'filed',
          from: `${join(folder, 'conf.yml')}:1`,
          hidden: [{ value: 'flag', from: 'command line' }],
        });
        expect(look.lines.some(({ message }) => message === 'ready to serve client requests')).toBe(true);
      } finally {
        undo();
      }
    },
  );
});

describe('gatherHost', () => {
  it.skipIf(etcd === undefined)('reports settings, data and version of an etcd that was started manually', async () => {
    const data = join(folder, 'data');
    const [url = '', peer = ''] = urls.slice(2);
    const running = start(
      etcd?.etcd ?? '',
      [
        '--data-dir',
        'data',
        '--listen-client-urls',
        url,
        '--advertise-client-urls',
        url,
        `--listen-peer-urls=${peer}`,
        `--initial-advertise-peer-urls=${peer}`,
        `--initial-cluster=mine=${peer}`,
      ],
      { cwd: folder, env: { ETCD_NAME: 'mine', ETCD_NMAE: 'x', ETCD_ROOT_PASSWORD: 'sesame' } },
    );
    try {
      await running.until(/ready to serve client requests/);
      const transport = createLocalTransport('m');
      const look = await gatherHost(transport, { name: 'm', clientUrl: url }, { signal: NEVER });
      expect(look.member).toMatchObject({
        process: { pid: running.child.pid, manager: 'by hand' },
        dataDir: { path: data, hasWal: true },
      });
      expect(look.member.settings.find(({ flag }) => flag === 'name')).toMatchObject({
        value: 'mine',
        from: 'environment of the process',
      });
      expect(look.member.unknownSettings).toEqual([{ name: 'ETCD_NMAE', from: 'environment of the process' }]);
      expect(look.member.process?.version).toMatch(/^3\.5/);
      expect(JSON.stringify(look)).not.toContain('sesame');
    } finally {
      running.child.kill('SIGKILL');
      await running.done;
    }
  });

  it('reports an exited container with its log and host paths, without secrets', async () => {
    // No docker is to be had here: what it prints is docker's, the rest is real.
    const inspected = [
      JSON.stringify({
        Name: '/kv',
        Path: '/usr/local/bin/etcd',
        Args: ['--name', 'kv', '--initial-cluster', 'kv=https://127.0.0.1:2380', '--cert-file', '/certs/cert.pem'],
        RestartCount: 2,
        Status: 'exited',
        ExitCode: 1,
        Pid: 0,
        Image: 'quay.io/coreos/etcd:v3.5.9',
        Mounts: [{ Source: folder, Destination: '/certs' }],
      }),
      ...['ETCD_DATA_DIR=/da"ta', 'ETCD_ROOT_PASSWORD=sesame', 'BACKUP_KEY=open "sesame"'].map((each) =>
        JSON.stringify(each),
      ),
      `mount\t/certs\t${folder}`,
    ];
    const bin = join(folder, 'bin');
    mkdirSync(bin);
    writeFileSync(join(bin, 'inspected'), inspected.join('\n'));
    writeFileSync(
      join(bin, 'docker'),
      `#!/bin/sh
case $1 in
  ps) echo 'ffff quay.io/coreos/etcd:v3.5.9 kv'; echo 'eeee nginx web' ;;
  inspect) cat ${bin}/inspected ;;
  logs) echo '{"level":"fatal","ts":"2026-01-02T10:00:00.000Z","caller":"etcdmain/etcd.go:1","msg":"discovery failed"}' >&2 ;;
esac
`,
      { mode: 0o755 },
    );
    const undo = prependPath(bin);
    try {
      const { transport, sent } = overheard('kv');
      const look = await gatherHost(transport, { name: 'kv' }, { signal: NEVER });
      expect(look.member).toMatchObject({
        notRunning: { manager: 'docker: kv', said: 'exited', exitCode: 1, restarts: 2 },
        files: { 'server-cert': { path: join(folder, 'cert.pem'), certificates: [{ commonName: 'x' }] } },
      });
      expect(look.lines).toContainEqual(
        expect.objectContaining({ program: 'etcd', level: 'fatal', message: 'discovery failed' }),
      );
      expect(look.member.settings.find(({ flag }) => flag === 'data-dir')?.value).toBe('/da"ta');
      // What is no setting of etcd's does not leave the host.
      expect(sent()).toContain('ETCD_DATA_DIR');
      expect(sent()).not.toContain('sesame');
    } finally {
      undo();
    }
  });

  it.skipIf(process.getuid?.() !== 0).each([
    ['mode 0600', 0o600, false],
    ['mode 0644', 0o644, true],
  ])('reads the configuration file of a process only if its user may: %s', async (_, mode, isRead) => {
    const settings = join(folder, 'of-root.yml');
    const program = join(folder, 'etcd');
    writeFileSync(settings, 'name: sesame\n', { mode });
    copyFileSync('/bin/sleep', program);
    chmodSync(folder, 0o755);
    const running = start('setpriv', ['--reuid=65534', '--regid=65534', '--clear-groups', program, '60'], {
      env: { ETCD_CONFIG_FILE: settings, PATH: process.env.PATH ?? '' },
    });
    const own = () => readFileSync(`/proc/${running.child.pid}/comm`, 'utf8') === 'etcd\n';
    try {
      await waitFor('the process', async () => own());
      // This look alone: which etcd of this machine is then taken for the member, and what ails it, is nothing to this.
      const { records } = await inspectHost(createLocalTransport('m'), { discover: true });
      const told = records.find(({ fields: [path] }) => path === settings);
      expect(told).toMatchObject(isRead ? { key: 'text', data: Buffer.from('name: sesame\n') } : { key: 'unread' });
    } finally {
      running.child.kill('SIGKILL');
      await running.done;
      rmSync(settings);
      rmSync(program);
    }
  });

  it('reports an unreachable host as a gap, and stops when interrupted', async () => {
    const transport = createLocalTransport('m');
    const failing = { ...transport, exec: () => Promise.reject(new Error('no route')) };
    const signal = new AbortController().signal;
    const look = await gatherHost(failing, { name: 'm' }, { signal });
    expect([look.member.facts, look.gaps]).toEqual([
      undefined,
      [{ host: 'm', what: expect.stringContaining('no route') }],
    ]);
    await expect(gatherHost(transport, { name: 'm' }, { signal: AbortSignal.abort() })).rejects.toMatchObject({
      code: 'interrupted',
    });
  });
});
