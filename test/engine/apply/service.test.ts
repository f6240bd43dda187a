/** Starting and stopping a member: what is reported meanwhile, and what an error tells. */

import { execFileSync } from 'node:child_process';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { createServiceControl } from '../../../src/engine/apply/service.ts';
import { createOpenrcManager } from '../../../src/runtimes/openrc/service.ts';
import { createSystemdManager } from '../../../src/runtimes/systemd/service.ts';
import type { ServiceManager } from '../../../src/runtimes/types.ts';
import { fakeTransport } from '../../support/fake-transport.ts';

interface Answer {
  code?: number;
  stdout?: string;
  stderr?: string;
  /** Lines of progress. */
  lines?: string[];
  afterMs?: number;
}

/** A host that answers by the label of a command. */
function world(manager: ServiceManager, answers: Record<string, Answer>) {
  const [ran, states]: [string[], string[]] = [[], []];
  const transport = fakeTransport('pi1', async (_, { label = '', onLine, timeoutMs }) => {
    ran.push(`${label} ${timeoutMs}`);
    const { lines = [], afterMs = 0, ...result } = answers[label] ?? {};
    for (const line of lines) onLine?.(line, 'stdout');
    if (afterMs > 0) await new Promise((resolve) => setTimeout(resolve, afterMs));
    return result;
  });
  const control = createServiceControl(
    () => manager,
    (host, state) => states.push(`${host}: ${state}`),
  );
  return { control, transport, ran, states };
}

const systemd = createSystemdManager({ serviceName: 'etcd', dataDir: '/var/lib/etcd/homelab' });
const START = 'systemctl start etcd.service';
const SHOW = 'systemctl show etcd.service';
const LOGS = 'journalctl -u etcd.service';
const show = (more: Record<string, string> = {}) =>
  Object.entries({ ActiveState: 'active', SubState: 'running', Result: 'success', NRestarts: '0', ...more })
    .map(([key, value]) => `${key}=${value}\n`)
    .join('');

describe('a member under systemd', () => {
  afterEach(() => void vi.useRealTimers());

  it.each([
    [{}, 'active (running)'],
    [{ ActiveState: 'failed', SubState: 'failed', Result: 'exit-code' }, 'failed (failed), result exit-code'],
    [{ ActiveState: 'activating', SubState: 'auto-restart', NRestarts: '4' }, 'activating (auto-restart), 4 restarts'],
  ])('has a state in words: %j', async (values, text) => {
    const { control, transport } = world(systemd, { [SHOW]: { stdout: show(values) } });
    expect(await control.state(transport)).toBe(text);
  });

  it.each([
    ['inactive', 'start'],
    ['failed', 'start'],
    ['activating', 'restart'],
    ['active', 'restart'],
  ])('never joins an earlier attempt: a unit that is %s gets "%s"', (state, verb) => {
    const { script, args } = systemd.start('start', '9');
    // A fake systemctl. The script's last line replaces the shell, so it prints its words instead.
    const fake = `rm() { :; }; systemctl() { [ "$1" != show ] || echo ActiveState=${state}; }\n`;
    const printed = execFileSync('sh', ['-c', fake + script.replace('exec systemctl', 'echo'), 'sh', ...args]);
    expect(`${printed}`).toBe(`${verb} -- etcd.service\n`);
  });

  it('has a state although systemd leaves out values', async () => {
    const { control, transport } = world(systemd, { [SHOW]: { stdout: 'Result=success\n' } });
    expect(await control.state(transport)).toBe('unknown (?)');
  });

  it('that does not start is reported with its state, its errors and its log', async () => {
    const { control, transport } = world(systemd, {
      [START]: { code: 1, stderr: 'Job failed.\n' },
      [SHOW]: { stdout: show({ ActiveState: 'failed', SubState: 'failed', Result: 'exit-code', NRestarts: '5' }) },
      [LOGS]: { stdout: 'first\nlast\n' },
    });
    await expect(control.start(transport, { restart: false, timeoutMs: 9_999 })).rejects.toMatchObject({
      code: 'start',
      message: 'pi1: etcd did not start.',
      host: 'pi1',
      why: 'systemd reports: failed (failed), result exit-code, 5 restarts.',
      evidence: ['Job failed.', 'first', 'last'],
    });
  });

  it('that starts slowly reports its state every two seconds, and no more once it runs', async () => {
    vi.useFakeTimers();
    const { control, transport, states } = world(systemd, {
      [START]: { afterMs: 5_000 },
      [SHOW]: { stdout: show({ ActiveState: 'activating', SubState: 'start' }) },
    });
    const started = control.start(transport, { restart: false, timeoutMs: 60_000 });
    await vi.advanceTimersByTimeAsync(5_000);
    await started;
    await vi.advanceTimersByTimeAsync(10_000);
    expect(states).toEqual(Array(2).fill('pi1: systemd: activating (start)'));
  });

  it.each([
    ['without the sudo password', true, [false]],
    ['as root on a host without D-Bus', false, [false, true]],
  ])('that starts slowly is polled %s', async (_, hasBus, expected) => {
    vi.useFakeTimers();
    const { control, states } = world(systemd, {});
    const polls: unknown[] = [];
    const transport = fakeTransport('pi1', (_, { label, privileged }) => {
      if (label === START) return new Promise((resolve) => setTimeout(resolve, 3_000, {}));
      polls.push(privileged);
      return privileged || hasBus ? { stdout: show() } : { code: 1 };
    });
    transport.privilege = 'sudo-password';
    const started = control.start(transport, { restart: false, timeoutMs: 60_000 });
    await vi.advanceTimersByTimeAsync(3_000);
    await started;
    expect([polls, states]).toEqual([expected, ['pi1: systemd: active (running)']]);
  });

  it('that does not stop is reported with its errors', async () => {
    const { control, transport } = world(systemd, {
      'systemctl stop etcd.service': { code: 1, stderr: 'Job cancelled.\n' },
    });
    await expect(control.stop(transport, { timeoutMs: 1_000 })).rejects.toMatchObject({
      code: 'remote',
      message: 'pi1: etcd could not be stopped.',
      host: 'pi1',
      step: 'stop',
      evidence: ['Job cancelled.'],
    });
  });
});

describe('a member under OpenRC', () => {
  const openrc = createOpenrcManager({
    serviceName: 'etcd',
    confFile: '/etc/etcd/conf.yml',
    dataDir: '/var/lib/etcd',
    unitFile: '/etc/init.d/etcd',
    openrc: { logFile: '/var/log/etcd.log', settingsFile: '/etc/conf.d/etcd' },
  } as Parameters<typeof createOpenrcManager>[0]);

  it('reports each line of progress once, and has time beyond its own limit', async () => {
    const waits = 'OpenRC: started, etcd does not run';
    const lines = [waits, waits, ' * a line of rc-service', 'OpenRC: started, etcd runs'];
    const { control, transport, states, ran } = world(openrc, { 'rc-service etcd restart': { lines } });
    await control.start(transport, { restart: true, timeoutMs: 60_000 });
    expect(states).toEqual([`pi1: ${waits}`, 'pi1: OpenRC: started, etcd runs']);
    expect(ran).toEqual(['rc-service etcd restart 150000']);
  });

  it.each([
    [71, 'Its service script is missing.'],
    [72, 'OpenRC starts etcd, but it exits immediately.'],
    [73, 'OpenRC did not start it in time.'],
  ])('that does not start has the reason of the exit status %i', async (code, why) => {
    const { control, transport } = world(openrc, { 'rc-service etcd start': { code } });
    await expect(control.start(transport, { restart: false, timeoutMs: 1_000 })).rejects.toMatchObject({ why });
  });
});

describe('a service manager with reasons of its own', () => {
  const command = (...words: string[]) => ({ script: '', args: [], label: words.join(' ') });
  const fake: ServiceManager = {
    name: 'fake',
    start: (verb, seconds) => command(verb, seconds),
    stop: (seconds) => command('stop', seconds),
    show: command('show'),
    logs: (count) => command('logs', count),
    definition: '',
    reasons: { 73: 'Too slow.' },
  };

  it('has the reason of a failed stop by its exit status', async () => {
    const { control, transport, ran } = world(fake, { 'stop 9': { code: 73 } });
    await expect(control.stop(transport, { timeoutMs: 9_999 })).rejects.toMatchObject({ why: 'Too slow.' });
    expect(await control.state(transport)).toBe('unknown');
    expect(ran).toEqual(['stop 9 9999', 'show 15000']);
  });
});
