/**
 * How a member is started and stopped under OpenRC, with the shells and tools that hosts come with; rc-service is this test's
 * and runs a script called etcd. The real one is in the lab.
 */
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, type TestContext } from 'vitest';
import { createServiceControl } from '../../../src/engine/apply/service.ts';
import { createOpenrcManager } from '../../../src/runtimes/openrc/service.ts';
import { shells, temporary } from '../../hosts/shells.ts';
import { failureOf, shellTransport } from './shell-transport.ts';

/** A host in a folder. As OpenRC's, this rc-service tells a failure by status 1, a stopped service by 3, a crashed one by 32. */
function makeHost({ onTestFinished }: TestContext, path: string) {
  const folder = temporary();
  const at = (name: string) => join(folder, name);
  const script = (name: string, text: string) => writeFileSync(at(name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  mkdirSync(at('bin'));
  script('etcd', 'trap "kill \\$!; exit" TERM; sleep 60 & wait $!');
  script('init', '');
  script(
    'bin/rc-service',
    `cd ${folder}; for word; do verb=$word; done
case $verb in
  status) [ -e broken ] && exit 32; [ -e pid ] || exit 3 ;;
  start) [ -e ends ] || { ./etcd --config-file=${folder}/conf.yml >/dev/null 2>&1 & echo $! >pid; }; : >>pid ;;
  stop) [ ! -e broken ] || exit 1; [ ! -s pid ] || kill "$(cat pid)"; rm -f pid ;;
  zap) rm -f pid broken ;;
esac`,
  );
  const transport = shellTransport(`${at('bin')}:${path}`);
  const states: string[] = [];
  const openrc = createOpenrcManager({
    serviceName: 'etcd',
    confFile: at('conf.yml'),
    dataDir: at('data'),
    unitFile: at('init'),
    openrc: { settingsFile: at('confd'), logFile: at('log') },
  });
  const service = createServiceControl(
    () => openrc,
    (_, state) => states.push(state),
  );
  onTestFinished(async () => {
    await service.stop(transport, { timeoutMs: 5000 });
    rmSync(folder, { recursive: true });
  });
  return {
    at,
    states,
    start: (restart = false) => service.start(transport, { restart, timeoutMs: 20_000 }),
    stop: () => service.stop(transport, { timeoutMs: 5000 }),
    state: () => service.state(transport),
  };
}

// What bash does otherwise is not in these scripts.
const tried = shells().filter(({ name }) => !name.startsWith('bash'));

describe.runIf(existsSync('/proc/self/comm')).each(tried)('OpenRC under $name', { concurrent: true }, ({ use }) => {
  let path = '';
  let undo: () => void;
  beforeAll(() => {
    const before = process.env.PATH;
    undo = use();
    path = process.env.PATH ?? '';
    process.env.PATH = before;
  });
  afterAll(() => undo());

  it('starts a service, reports its state, restarts and stops it', async (test) => {
    const pi = makeHost(test, path);
    expect(await pi.state()).toBe('stopped, etcd does not run');
    await pi.start();
    const first = await pi.state();
    expect(first).toMatch(/^started, etcd runs \(process \d+\)$/);
    expect(pi.states.at(-1)).toBe('OpenRC: started, etcd runs');
    await pi.start(true);
    expect(await pi.state()).toMatch(/^started, etcd runs/);
    expect(await pi.state()).not.toBe(first);
    await pi.stop();
    expect(await pi.state()).toBe('stopped, etcd does not run');
  });

  it('starts a service again whose supervisor has crashed', async (test) => {
    const pi = makeHost(test, path);
    writeFileSync(pi.at('broken'), '');
    await pi.start();
    expect(await pi.state()).toMatch(/^started, etcd runs/);
  });

  it('reports a service that ends at once, with its log', {
    timeout: 30_000,
  }, async (test) => {
    const pi = makeHost(test, path);
    writeFileSync(pi.at('ends'), '');
    writeFileSync(pi.at('log'), 'first\n{"level":"fatal","msg":"no such option"}\n');
    expect(await failureOf(pi.start())).toMatchObject({
      code: 'start',
      why: 'OpenRC starts etcd, but it exits immediately.',
      evidence: ['first', '{"level":"fatal","msg":"no such option"}'],
    });
  });

  it('reports a missing service script', async (test) => {
    const pi = makeHost(test, path);
    rmSync(pi.at('init'));
    expect(await failureOf(pi.start())).toMatchObject({ why: 'Its service script is missing.', evidence: [] });
  });
});
