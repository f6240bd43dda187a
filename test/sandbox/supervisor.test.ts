/** The processes of an embedded cluster, with a shell script in place of etcd. */
import { chmod, mkdir, readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeAll, beforeEach, expect, it, vi } from 'vitest';
import { ARGUMENTS_FILE, LOG_FILE } from '../../src/runtimes/embedded.ts';
import { EmbeddedService } from '../../src/sandbox/supervisor.ts';
import { createFolder } from '../create-folder.ts';
import { WAIT_MS } from '../setup/limits.ts';
import { hurryDeadlines } from '../support/fast.ts';

const root = createFolder();
const etcdPath = join(root, 'etcd');
const m1 = { host: 'm1' };
let service: EmbeddedService;

/** Each line of `script` is one of the member's settings. */
const configure = (script: string) => writeFile(join(root, 'm1/etcd.conf'), `SCRIPT="${script}"\nETCD_NAME="m1"\n`);
const start = (more: { restart?: boolean } = {}) => service.start(m1, { restart: false, timeoutMs: WAIT_MS, ...more });
const READY = 'echo ready to serve client requests';
const WAIT = 'while :; do sleep 0.01; done';

beforeAll(async () => {
  await mkdir(join(root, 'm1'));
  await writeFile(etcdPath, '#!/bin/sh\necho "$ETCD_NAME $ETCD_DEBUG $*"\neval "$SCRIPT"\n');
  await chmod(etcdPath, 0o755);
});
beforeEach(() => {
  service = new EmbeddedService({ root, etcdPath, etcdVersion: '3.5.16' });
});
afterEach(() => {
  vi.unstubAllEnvs();
  return service.stopAll();
});

it('starts a member with its own settings and flags, once unless it is to be restarted', async () => {
  vi.stubEnv('ETCD_DEBUG', 'true');
  await writeFile(join(root, 'm1', ARGUMENTS_FILE), '--one\n--two=2\n');
  await configure(`trap 'exit 0' TERM; ${READY}; ${WAIT}`);
  expect(await service.state(m1)).toBe('not started');
  await start();
  const first = await service.state(m1);
  expect(first).toMatch(/^running \(pid \d+\)$/);
  await start();
  expect(await service.state(m1)).toBe(first);
  await start({ restart: true });
  expect(await service.state(m1)).toMatch(/^running/);
  expect(await service.state(m1)).not.toBe(first);
  const lines = ['m1  --one --two=2', 'ready to serve client requests'];
  expect(await service.logs(m1, 9)).toEqual([...lines, ...lines]);
  expect(await service.logs(m1, 1)).toEqual(lines.slice(1));
  for (const name of [LOG_FILE, `${LOG_FILE}.1`])
    expect(await readFile(join(root, 'm1', name), 'utf8')).toBe(`${lines.join('\n')}\n`);
  await service.stop(m1, { timeoutMs: WAIT_MS });
  expect(await service.state(m1)).toBe('stopped');
});

it.each([
  [
    'echo no; exit 3',
    { code: 'start', message: 'm1: etcd did not start: failed: exit code 3.', evidence: ['m1  ', 'no'] },
  ],
  [
    'exec sleep 60',
    { code: 'timeout', message: `m1: etcd was not ready within ${WAIT_MS / 1000} s.`, evidence: ['m1  '] },
  ],
])('says why a member does not start: %s', async (script, expected) => {
  await writeFile(join(root, 'm1', ARGUMENTS_FILE), '');
  await configure(script);
  const isWaiting = expected.code === 'timeout';
  const failure = start().catch((thrown) => thrown);
  await expect.poll(() => service.logs(m1, 1)).toHaveLength(1);
  if (isWaiting) hurryDeadlines(WAIT_MS);
  expect(await failure).toMatchObject({ host: 'm1', step: 'start', ...expected });
  expect(await service.state(m1)).toBe(isWaiting ? 'starting: waiting for the other members' : 'failed: exit code 3');
});

it('keeps the last 500 lines of a log, cut to 4,000 characters, and shows 20 of a failed start', async () => {
  await configure('seq 600; printf %04001d 0; echo; exit 1');
  const { evidence } = await start().catch((thrown) => thrown);
  const lines = [...Array.from({ length: 499 }, (_, index) => `${index + 102}`), '0'.repeat(4000)];
  expect([await service.logs(m1, 999), evidence]).toEqual([lines, lines.slice(-20)]);
  expect(await service.logs({ host: 'm2' }, 9)).toEqual([]);
});

it('kills a member that does not stop, and reports one without settings', async () => {
  await configure(`trap '' TERM; ${READY}; ${WAIT}`);
  await start();
  await service.stop(m1, { timeoutMs: 50 });
  expect(await service.state(m1)).toBe('stopped');
  await expect(service.start({ host: 'm2' }, { restart: false, timeoutMs: 50 })).rejects.toThrow(
    'm2: its configuration is missing.',
  );
});

it('runs a member in its folder without empty flags, keeps its log private, and has stopped it after stopAll', async () => {
  await writeFile(join(root, 'm1', ARGUMENTS_FILE), '--one\n\n--two\n');
  await configure(`trap 'exit 0' TERM; ls etcd.conf; ${READY}; ${WAIT}`);
  await start();
  await service.stopAll();
  expect([await service.state(m1), (await service.logs(m1, 9)).slice(0, 2)]).toEqual([
    'stopped',
    ['m1  --one --two', 'etcd.conf'],
  ]);
  expect((await stat(join(root, 'm1', LOG_FILE))).mode & 0o777).toBe(0o600);
});
