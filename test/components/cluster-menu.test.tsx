/** The menu of a saved cluster, and the way between it, the health pane and the pages. */

import { describe, expect, test, vi } from 'vitest';
import { followAction } from '../../components/navigate.ts';
import { PromptQueue } from '../../components/prompt-queue.ts';
import { ClusterScreens } from '../../components/screens/cluster.tsx';
import { HealthPane } from '../../components/screens/health-pane.tsx';
import { HomeMemory } from '../../components/screens/saved-clusters.ts';
import { WizardError } from '../../src/base/errors.ts';
import { CLUSTER_MENU } from '../../src/commands/app/cluster-menu.ts';
import { summarizeStatus } from '../../src/health/status.ts';
import { fakeHealth, fakeMember, livingSource } from '../terminal/fixtures/health.ts';
import { fakeServices } from '../terminal/fixtures/services.ts';
import { MENU_ACTIONS, openCluster, toEntry } from './cluster-page.ts';
import { draw, KEY, waitFor } from './draw.tsx';

describe('the menu of a cluster', () => {
  test('has at most nine entries, with rare and destructive ones a level down', async () => {
    expect(MENU_ACTIONS.length).toBeLessThanOrEqual(9);
    const screen = await openCluster();
    await screen.matchesSnapshot('❯ Troubleshoot');
    await screen.press(KEY.end, KEY.enter, KEY.end);
    await screen.shows('❯ Uninstall');
    await screen.press(KEY.escape);
    await screen.shows('❯ Advanced');
  });

  test('keeps the selected entry visible in small windows', async () => {
    const screen = await openCluster({}, KEY.end);
    await screen.fits(`❯ ${MENU_ACTIONS.at(-1)?.title}`);
  });

  test('leads from every entry of its menu to something about that cluster', () => {
    for (const { id } of CLUSTER_MENU)
      expect(JSON.stringify(followAction(CLUSTER_MENU, id, 'homelab', false)), id).toContain('"homelab"');
  });

  test('gives a letter the same meaning as the health pane does, where x does nothing', async () => {
    const actions = fakeServices({ pace: 1 }).clusterActions.filter(({ key }) => key !== undefined);
    const onAction = vi.fn();
    const common = { services: fakeServices({ pace: 1 }), memory: new HomeMemory(), prompts: new PromptQueue() };
    const unused = { onMember() {}, onOperate() {}, onBack() {} };
    const menu = draw(<ClusterScreens name="homelab" {...{ ...common, ...unused, onAction }} />);
    await menu.press(...actions.map(({ key = '' }) => key));
    expect(onAction.mock.calls.flat()).toEqual(actions.map(({ id }) => id));
    onAction.mockClear();
    const others = actions.filter(({ id }) => !['health', 'diagnose', 'delete'].includes(id));
    const pane = draw(
      <HealthPane source={livingSource(3)} interval={60_000} onQuit={() => {}} actions={actions} onAction={onAction} />,
    );
    await pane.shows('leader');
    await pane.press('x', ...others.map(({ key = '' }) => key));
    expect(onAction.mock.calls.flat()).toEqual(others.map(({ id }) => id));
  });

  test('preselects the doctor for a running cluster and its settings’ plan for a new one', async () => {
    expect((await openCluster()).text()).toContain('❯ Troubleshoot');
    const statuses = { homelab: { state: 'new', text: 'not set up yet' } as const };
    expect((await openCluster({ statuses })).text()).toContain('❯ Apply settings');
  });

  test('stays reachable if the health cannot be read', async () => {
    const openHealth = async () => {
      throw new WizardError('not-looked', 'This computer has no client certificate for homelab.');
    };
    const screen = await openCluster({ services: { openHealth } }, 'h');
    await screen.shows('no client certificate for homelab');
    await screen.press(KEY.enter);
    await screen.shows('❯ homelab');
    await screen.press('m');
    await screen.shows('az2');
    await screen.press(KEY.escape);
    await screen.shows('❯ homelab');
  });

  test('warns about the running release, as the health pane does', async () => {
    const text = 'etcd 3.5.16: Anyone who can reach a port can stop a member.';
    const health = fakeHealth([fakeMember('pi1')], { release: { version: '3.5.16', text, better: '3.5.36' } });
    const screen = await openCluster({
      statuses: { homelab: { state: 'healthy', text: '3 of 3 up', release: text } },
      services: {
        openHealth: async () => ({ title: 'homelab', sample: async () => health, close: () => {} }),
        listUpgrades: async () => ({ releases: [] }),
      },
    });
    expect(screen.words()).toContain(`${text} Press u to upgrade.`);
    await screen.press('h');
    await waitFor(() => expect(screen.words()).toContain(`${text} Press u to upgrade.`));
    await screen.press('u');
    await screen.shows('Latest package');
  });

  test('does not offer the upgrade key for a release that the hosts cannot run', async () => {
    const text = 'etcd 3.5.16: Anyone who can reach a port can stop a member.';
    const instead = 'To get a newer etcd, install a newer or 64-bit operating system on pi1, pi2 and pi3.';
    const health = fakeHealth([fakeMember('pi1')], { release: { version: '3.5.16', text, better: '3.5.36', instead } });
    const screen = await openCluster({
      statuses: { homelab: summarizeStatus(health, undefined, true) },
      services: { openHealth: async () => ({ title: 'homelab', sample: async () => health, close: () => {} }) },
    });
    expect(screen.words()).toContain(`${text} ${instead}`);
    await screen.press('h');
    await screen.shows('pi1');
    await waitFor(() => expect(screen.words()).toContain(`${text} ${instead}`));
  });

  test('keeps its selection when the user returns', async () => {
    const screen = await openCluster({}, ...toEntry('certificates'));
    await screen.shows('certificates');
    await screen.press(KEY.escape);
    await screen.shows('leader pi2');
    await screen.press('o');
    await screen.shows('❯ Certificates');
  });

  test('returns home after the cluster is deleted', async () => {
    const screen = await openCluster({}, 'x');
    await screen.shows('y yes');
    await screen.press('y');
    await screen.shows('Deleted /home/pi');
    expect(screen.text()).toContain('New cluster');
  });
});

test('pages, plans and the menu return to the health pane, and Esc leads home from there', async () => {
  const screen = await openCluster({}, 'h');
  await screen.shows('leader pi2');
  await screen.press('a');
  await screen.shows('not applied yet');
  await screen.press(KEY.escape);
  await screen.shows('Nothing was changed.');
  for (const [key, shows] of [
    ['m', 'az2'],
    ['p', 'What will use the cluster?'],
    ['o', 'Connect a client'],
  ] as const) {
    await screen.shows('leader pi2');
    await screen.press(key);
    await screen.shows(shows);
    await screen.press(KEY.escape);
  }
  await screen.shows('leader pi2');
  await screen.press(KEY.escape);
  await screen.shows('New cluster');
  expect(screen.text()).toContain('❯ homelab');
});

test('the app prints neither old errors nor completed advice on exit', async () => {
  const shell = '  etcd-wizard shell homelab   open a shell';
  const operate = vi
    .fn()
    .mockResolvedValueOnce({
      outcome: 'healthy',
      summary: [shell, '  etcd-wizard snapshot schedule homelab   back up'],
    })
    .mockResolvedValueOnce({ outcome: 'failed', summary: ['pi2 is off.'] })
    .mockResolvedValueOnce({ outcome: 'healthy', summary: ['Backups are on.'] })
    .mockResolvedValueOnce({ outcome: 'healthy', summary: ['pi2 is back.'] });
  const screen = await openCluster({ services: { operate } });
  for (const [keys, result] of [
    [['a'], 'open a shell'],
    [['a'], 'pi2 is off.'],
    [['b', KEY.enter], 'Backups are on.'],
    [['a'], 'pi2 is back.'],
  ] as const) {
    await screen.press(...keys);
    await screen.shows(result);
    await screen.press(KEY.escape);
    await screen.shows('leader pi2');
  }
  await screen.press(KEY.escape, 'q');
  expect(screen.onExit.mock.calls[0]?.[0].messages).toEqual([shell, 'Backups are on.', 'pi2 is back.']);
});

test('the arrow keys scroll the help instead of the screen behind it', async () => {
  const screen = await openCluster({}, '?', KEY.down);
  await screen.shows('↑ 2 more');
  await screen.press(KEY.escape);
  await screen.shows('❯ Troubleshoot');
});
