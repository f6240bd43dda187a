/** The health pane's keys, and when it and the home screen ask the clusters again. */

import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { sampleHealth } from '../../../components/features/members/table.ts';
import { HealthPane, type HealthPaneProps } from '../../../components/screens/health-pane.tsx';
import { Home } from '../../../components/screens/home.tsx';
import { HomeMemory } from '../../../components/screens/saved-clusters.ts';
import { CLUSTER_MENU } from '../../../src/commands/app/cluster-menu.ts';
import type { ProfileStatus } from '../../../src/health/status.ts';
import type { ClusterHealth, HealthSource } from '../../../src/health/types.ts';
import { fakeHealth, fakeMember } from '../../terminal/fixtures/health.ts';
import { fakeServices } from '../../terminal/fixtures/services.ts';
import { KEY } from '../draw.tsx';
import { fill } from '../marked.ts';
import { defer, hang, LEFT, RIGHT, Tour } from '../tour.ts';

beforeEach(() => void vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] }));
afterEach(() => void vi.useRealTimers());

/** In the time zone of this computer, as the pane shows it. */
const at = new Date(2026, 4, 4, 14, 2, 31).getTime();
const HEALTH = fakeHealth(['pi1', 'pi2', 'pi3'].map((name) => fakeMember(name, {}, { at })));
const fakeSource = (more: Partial<HealthSource> = {}): HealthSource => ({
  ...{ title: 'lab', sample: async () => HEALTH, close() {} },
  ...more,
});

function openPane(tour: Tour, title: string, props: Partial<HealthPaneProps>, columns = 80, rows = 24): void {
  const all = { source: fakeSource(), interval: 2000, onQuit: tour.record('quit'), ...props };
  tour.open(title, <HealthPane actions={CLUSTER_MENU} {...all} />, columns, rows);
}

test('the pane offers the keys that its caller supports', async () => {
  const tour = new Tour();
  const [onDiagnose, onReveal, onHome, onAction] = ['diagnose', 'reveal', 'home', 'action'].map(tour.record);
  const source = fakeSource({ tried: { fault: fill(80) } });
  openPane(tour, 'a hidden fault', { source, onDiagnose, onReveal, message: 'Welcome.' });
  await tour.see('pi3');
  await tour.call('d', 't');
  await tour.call(KEY.escape);
  await tour.see('pi3');
  openPane(tour, 'a revealed fault', { source, onReveal, isFaultRevealed: true, isLast: false });
  await tour.see('pi3');
  openPane(tour, 'no fault', { source: fakeSource({ tried: {} }), onReveal, onDiagnose });
  await tour.see('pi3');
  openPane(tour, 'no sample yet', { source: fakeSource({ tried: {}, sample: hang }), onDiagnose });
  await tour.see('checking');
  openPane(tour, 'a saved cluster, opened at a member', { onAction, onHome, onDiagnose, member: 1 }, 72);
  await tour.see('2 of 3');
  await tour.reach('pi1   follower   1 of 3', LEFT);
  await tour.reach('pi3   follower   3 of 3', LEFT);
  await tour.reach('pi1   follower   1 of 3', RIGHT);
  await tour.see('esc home', KEY.escape);
  await tour.call('d', 'h', 'o', 'm', 'b', 'x');
  await tour.call(KEY.escape);
  openPane(tour, 'in a narrow window', { onAction }, 71);
  await tour.reach('pi3');
  await tour.see('paused', ' ');
  openPane(tour, 'its help', { onAction }, 110, 50);
  await tour.reach('pi3');
  await tour.see('Each row', '?');
  await tour.compare('health-keys');
});

test('the pane polls at its interval, and not while paused', async () => {
  const tour = new Tour();
  const sample = vi.fn(async () => ({ ...HEALTH }));
  openPane(tour, '', { source: fakeSource({ sample }), member: 0 }, 100, 40);
  await tour.reach('of the last sample');
  await vi.advanceTimersByTimeAsync(2000);
  await tour.reach('of the last 2 samples');
  await tour.reach('paused', ' ');
  await vi.advanceTimersByTimeAsync(2000);
  await tour.reach('of the last 3 samples', 'r');
  expect(sample).toHaveBeenCalledTimes(3);
  await tour.reach('every 1 s', ' ', '-', '-');
  await vi.advanceTimersByTimeAsync(1000);
  await tour.reach('of the last 4 samples');
  await tour.reach('every 60 s', ...'++++++');
  tour.close();
  await vi.advanceTimersByTimeAsync(60_000);
  expect(sample).toHaveBeenCalledTimes(4);
});

test('a single check closes its connections after the sample, also after one that fails', async () => {
  const sample = defer<ClusterHealth>();
  const close = vi.fn();
  const check = sampleHealth('lab', { openHealth: async () => fakeSource({ sample: () => sample.promise, close }) });
  await new Promise(setImmediate);
  expect(close).not.toHaveBeenCalled();
  sample.reject(new Error('gone'));
  await expect(check).rejects.toThrow('gone');
  expect(close).toHaveBeenCalledOnce();
});

function openHome(tour: Tour, count: number, more: object = {}): void {
  const profiles = [...'abcdef'].slice(0, count).map((name) => ({ name, hosts: 3, topology: 'external' }));
  const services = { ...fakeServices({ pace: 1, profiles }), ...more };
  const ignore = () => {};
  const actions = { onChoose: ignore, onCluster: ignore, onExplain: ignore, onQuit: ignore };
  tour.open(`saved clusters: ${count}`, <Home services={services} memory={new HomeMemory()} {...actions} />, 80, 30);
}

test('the home screen waits for a slow check, and ends its checks when the user leaves', async () => {
  const tour = new Tour();
  const slow = defer<ProfileStatus>();
  const checkStatus = vi.fn((_name: string, _signal: AbortSignal) => slow.promise);
  openHome(tour, 1, { checkStatus });
  await tour.reach('· checking');
  await vi.advanceTimersByTimeAsync(10_000);
  expect(checkStatus.mock.calls.map(([name]) => name)).toEqual(['a']);
  slow.resolve({ state: 'healthy', text: '3 of 3 up' });
  await tour.reach('● healthy');
  await vi.advanceTimersByTimeAsync(10_000);
  tour.close();
  await tour.reach('');
  await vi.advanceTimersByTimeAsync(10_000);
  expect(checkStatus.mock.calls.map(([, signal]) => signal.aborted)).toEqual([true, true]);
});

test('the home screen counts more than five clusters, and says why it has none', async () => {
  const tour = new Tour();
  openHome(tour, 0, { listProfiles: hang });
  await tour.see('Loading');
  openHome(tour, 0, { listProfiles: () => Promise.reject(new Error(fill(80))) });
  await tour.see('could not be read');
  openHome(tour, 1);
  await tour.see('healthy');
  openHome(tour, 5);
  expect(await tour.reach(/e +● healthy/)).not.toContain('Saved clusters');
  openHome(tour, 6);
  await tour.reach('Saved clusters   6 healthy of 6');
  await tour.compare('health-home');
});

test('a cluster that the user opens is selected afterwards, and counts as not opened yet', () => {
  const memory = new HomeMemory('attic');
  memory.open('lab');
  expect([memory.chosen, ...memory.unopened]).toEqual(['lab', 'lab']);
});
