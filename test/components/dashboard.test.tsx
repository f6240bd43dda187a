/** The health pane in a large window. */

import { expect, test } from 'vitest';
import { HealthPane } from '../../components/screens/health-pane.tsx';
import { HOUR_MS } from '../../src/base/time.ts';
import { CLUSTER_MENU } from '../../src/commands/app/cluster-menu.ts';
import type { HealthSource, RenewalStatus } from '../../src/health/types.ts';
import { parseProfile } from '../../src/profile/parse.ts';
import { fakeHealth, fakeMember, livingSource } from '../terminal/fixtures/health.ts';
import { openCluster } from './cluster-page.ts';
import { draw, KEY, settle } from './draw.tsx';

const SIZE = { columns: 100, rows: 30 };

function readProfile(settings: object = {}) {
  const result = parseProfile({
    schemaVersion: 1,
    name: 'homelab',
    hosts: [{ name: 'pi1', address: '10.0.11.1' }],
    snapshots: false,
    ...settings,
  });
  return result.ok ? result.profile : expect.unreachable(JSON.stringify(result.problems));
}

function openDashboard(source: Partial<HealthSource>, { isInApp = true } = {}) {
  const actions = isInApp ? { actions: CLUSTER_MENU, onAction() {} } : {};
  const pane = <HealthPane source={{ ...livingSource(), ...source }} interval={1000} onQuit={() => {}} {...actions} />;
  return draw(pane, SIZE);
}

test('fills the window and names the key for everything that is not set up', async () => {
  const living = livingSource();
  const sample = async () => ({ ...(await living.sample()), renewal: { state: 'off' as const } });
  const pane = openDashboard({ profile: readProfile(), sample });
  await pane.shows('press t to set it up');
  await pane.matchesSnapshot('3 of 3 up');
  await pane.resize({ columns: 99, rows: 30 });
  expect(pane.text()).not.toContain('Backups');
});

test('counts long lifetimes in years, without a reminder to renew them', async () => {
  const sample = async () => fakeHealth([fakeMember('pi1', { daysLeft: 7299 })], { renewal: { state: 'off' } });
  const pane = openDashboard({ profile: readProfile(), sample });
  await pane.shows(/next expiry +in 20 years/);
  expect(pane.text()).not.toContain('auto-renewal');
});

test('says that auto-renewal is on only after a recent run', async () => {
  let renewal: RenewalStatus = { state: 'pending' };
  const sample = async () => fakeHealth([fakeMember('pi1')], { renewal });
  const pane = openDashboard({ profile: readProfile(), sample });
  await pane.shows(/auto-renewal +waiting for its first run/);
  renewal = { state: 'on', workedAt: Date.now() - 3 * HOUR_MS };
  await pane.shows(/auto-renewal +on, ran 3 hours ago/);
  renewal = { ...renewal, state: 'dead' };
  await pane.shows(/auto-renewal +▲ not running/);
});

test('names commands instead of keys outside the app', async () => {
  await openDashboard({ profile: readProfile() }, { isInApp: false }).shows('etcd-wizard snapshot schedule homelab');
});

test('shows when backups and alerts last worked, and where they fail', async () => {
  const profile = readProfile({ snapshots: {}, notify: { to: 'ntfy:https://ntfy.example.org/private-topic' } });
  let notifyFailure: string | undefined;
  let alerts: 'failing' | 'missing' | undefined;
  const sample = async () =>
    fakeHealth([fakeMember('pi1', { notifyFailure })], {
      unmet: { alerts },
      lastWorked: { snapshot: Date.now() - 3 * HOUR_MS, notify: Date.now() - 240_000 },
    });
  const pane = openDashboard({ profile, sample });
  await pane.shows(/last backup +3 hours ago[\s\S]*sent via +ntfy [\s\S]*last check +4 minutes ago/);
  expect(pane.text()).not.toContain('private-topic');
  notifyFailure = 'The server refused the login.';
  alerts = 'failing';
  await pane.shows('▲ failing on pi1');
  alerts = 'missing';
  await pane.shows('▲ not set up on pi1');
});

test('lists changes as events, and a warning that comes and goes only once', async () => {
  let health = fakeHealth([fakeMember('pi1'), fakeMember('pi2')]);
  const pane = openDashboard({ sample: async () => ({ ...health }) });
  await pane.shows('Nothing has happened yet');
  for (const remarks of [['slow (120 ms)'], [], ['slow (140 ms)'], ['slow (150 ms)']]) {
    health = fakeHealth([fakeMember('pi1', { remarks }), fakeMember('pi2')]);
    await pane.press('r');
  }
  health = fakeHealth([fakeMember('pi1'), fakeMember('pi2', { up: false })], { leader: 'pi1', state: 'degraded' });
  await pane.press('r', ' ');
  await settle(120_000);
  await pane.press('r');
  await pane.shows(/2 minutes ago +· pi1 became the leader.*\n.*✗ pi2 went down.*\n.*▲ pi1: slow \(140 ms\)/);
  expect(pane.text().match(/slow/g)).toHaveLength(1);
});

test('keeps its events while another page is open', async () => {
  let leader = 'pi1';
  const openHealth = async () => ({
    ...livingSource(),
    sample: async () => fakeHealth([fakeMember('pi1')], { leader }),
  });
  const screen = await openCluster({ ...SIZE, services: { openHealth } }, 'h');
  await screen.shows('Recent events');
  await screen.press('o');
  leader = 'pi3';
  await screen.press(KEY.escape);
  await screen.shows('pi3 became the leader');
});

test('stays compact if the members leave no room for panels', async () => {
  const pane = openDashboard(livingSource(20));
  await pane.shows('follower');
  expect(pane.text()).not.toMatch(/Recent events|│/);
});

test('names the edits that wait, and the key that shows their plan', async () => {
  const sample = async () => fakeHealth([fakeMember('pi1')], { unappliedEdits: ['snapshots.keep'] });
  const openHealth = async () => ({ ...livingSource(), sample });
  const screen = await openCluster({ services: { openHealth } }, 'h');
  await screen.shows('snapshots.keep. Press a');
  await screen.press('a');
  await screen.shows('Plan for homelab');
});

test('names the key for an outdated recovery kit, and its command only outside the app', async () => {
  const remark = 'The kit is out of date: etcd-wizard snapshot save homelab --with-state';
  const sample = async () =>
    fakeHealth([fakeMember('pi1')], { remarks: [remark], outdatedPack: { kind: 'kit', remark } });
  await openDashboard({ sample }, { isInApp: false }).shows('--with-state');
  const openHealth = async () => ({ ...livingSource(), sample });
  const screen = await openCluster({ services: { openHealth } }, 'h');
  await screen.shows('Press K');
  expect(screen.text()).not.toContain('--with-state');
  await screen.press('K');
  await screen.shows('Recovery kit for homelab');
});

test('warns before the passphrase that a recovery kit may fail if no member answers', async () => {
  const status = { state: 'no-quorum', text: '0 of 3 up', members: { up: 0, of: 3, mayFail: -2 } } as const;
  const screen = await openCluster({ statuses: { homelab: status } }, 'h');
  await screen.shows('d diagnose');
  await screen.press('K');
  await screen.fits('No member answers.');
  expect(screen.text()).toContain('Folder:');
});
