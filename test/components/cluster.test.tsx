/** The page of a saved cluster: hand-offs, members, the profile, at every width and by its keys. */
import { describe, expect, test, vi } from 'vitest';
import { PromptQueue } from '../../components/prompt-queue.ts';
import { ClusterScreens } from '../../components/screens/cluster.tsx';
import { HealthPane } from '../../components/screens/health-pane.tsx';
import { HomeMemory } from '../../components/screens/saved-clusters.ts';
import type { AppServices } from '../../components/services.ts';
import { WizardError } from '../../src/base/errors.ts';
import { HANDOFFS } from '../../src/handoff/types.ts';
import { displayWidth } from '../../src/terminal/width.ts';
import { fakeCluster } from '../terminal/fixtures/cluster.ts';
import { fakeHealth, fakeMember, livingSource } from '../terminal/fixtures/health.ts';
import { fakeServices } from '../terminal/fixtures/services.ts';
import { openCluster, toEntry } from './cluster-page.ts';
import { draw, KEY, WINDOWS } from './draw.tsx';

describe.each(WINDOWS)('every cluster screen in a window of $columns x $rows', ({ columns, rows }) => {
  test('fits the window', async () => {
    const screen = await openCluster({ columns, rows });
    const back = KEY.escape;
    for (const [keys, shows] of [
      [[], 'Certificates'],
      [['t'], '✗ expired 3 days ago'],
      [['?'], 'renew what is due; shows the plan first'],
      [['x', KEY.enter], 'SHA-256'],
      [[back, 's'], 'which client?'],
      [[KEY.enter], 'Folder: ./homelab-root'],
      [[KEY.enter], '✓ Written.'],
      [[back, back], '3 of 3 up'],
      [['p'], 'Hosts file'],
      [[KEY.enter], 'export ETCDCTL_ENDPOINTS='],
      [[back, back], '3 of 3 up'],
      [['m'], '● leader'],
      [['a'], 'Where is its host?'],
      [[back, back], '3 of 3 up'],
      [['c'], 'Show the plan'],
      [[back], '3 of 3 up'],
      [['o'], 'Connect a program'],
      [toEntry('profile'), 'name: homelab # the one in the cupboard'],
    ] as const) {
      await screen.press(...keys);
      await screen.shows(shows);
      for (const line of screen.lines()) expect(displayWidth(line)).toBeLessThanOrEqual(columns);
      expect(screen.text()).toMatch(/esc|⏎ back|any key/);
    }
    expect(screen.tallest()).toBeLessThanOrEqual(rows - 1);
  });
});

test('the cluster screens use only ASCII without Unicode and keep arrow key names apart', async () => {
  const screen = await openCluster({ unicode: false });
  for (const [keys, shows] of [
    [[], 'Certificates'],
    [['t'], 'expired 3 days ago'],
    [[KEY.enter], 'SHA-256'],
    [[KEY.escape, KEY.escape], '3 of 3 up'],
    [['p'], 'Hosts file'],
    [[KEY.enter], 'export ETCDCTL_ENDPOINTS='],
    [[KEY.escape, KEY.escape], '3 of 3 up'],
    [['c'], 'Show the plan'],
    [[KEY.escape], '3 of 3 up'],
    [['o', ...toEntry('profile')], 'name: homelab'],
  ] as const) {
    await screen.press(...keys);
    await screen.shows(shows);
    expect(screen.text()).toMatch(/^[\x20-\x7e\n]+$/);
    expect(screen.text()).not.toMatch(/updown|leftright/);
  }
});

test('a letter does the same on every screen of a cluster', async () => {
  const actions = fakeServices({ pace: 1 }).clusterActions.filter(({ key }) => key !== undefined);
  const onAction = vi.fn();
  const common = { services: fakeServices({ pace: 1 }), memory: new HomeMemory(), prompts: new PromptQueue() };
  const unused = { onMember() {}, onOperate() {}, onBack() {} };
  const menu = draw(<ClusterScreens name="homelab" {...{ ...common, ...unused, onAction }} />);
  await menu.press(...actions.map(({ key = '' }) => key));
  expect(onAction.mock.calls.flat()).toEqual(actions.map(({ id }) => id));
  onAction.mockClear();
  const others = actions.filter(({ id }) => id !== 'health' && id !== 'diagnose');
  const pane = draw(
    <HealthPane source={livingSource(3)} interval={60_000} onQuit={() => {}} actions={actions} onAction={onAction} />,
  );
  await pane.shows('leader');
  await pane.press(...others.map(({ key = '' }) => key));
  expect(onAction.mock.calls.flat()).toEqual(others.map(({ id }) => id));
});

describe('the cluster page', () => {
  test('preselects health for a running cluster and its settings’ plan for a new one', async () => {
    expect((await openCluster()).text()).toContain('❯ Health');
    const statuses = { homelab: { state: 'new', text: 'not set up yet' } as const };
    expect((await openCluster({ statuses })).text()).toContain('❯ Apply settings');
  });

  test('is the health pane: its subscreens, plans and menu return to it, and Esc leads home', async () => {
    const screen = await openCluster({}, 'h');
    await screen.shows('leader pi2');
    await screen.press('a');
    await screen.shows('not carried out yet');
    await screen.press(KEY.escape);
    await screen.shows('Nothing was changed.');
    for (const [key, shows] of [
      ['m', 'az2'],
      ['p', 'Hosts file'],
      ['o', 'Connect a program'],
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

  test('stays in reach through its menu where its health cannot be read', async () => {
    const openHealth = async () => {
      throw new WizardError('not-looked', 'No client certificate of homelab is on this machine.');
    };
    const screen = await openCluster({ services: { openHealth } }, 'h');
    await screen.shows('No client certificate of homelab');
    await screen.press(KEY.enter);
    await screen.shows('❯ homelab');
    await screen.press('m');
    await screen.shows('az2');
    await screen.press(KEY.escape);
    await screen.shows('❯ homelab');
  });

  test('says in one line what speaks against the release that runs, here and in the live view', async () => {
    const text = 'etcd 3.5.16: Anybody who reaches a port can stop a member.';
    const health = fakeHealth([fakeMember('pi1')], { release: { version: '3.5.16', text, better: '3.5.36' } });
    const screen = await openCluster({
      statuses: { homelab: { state: 'healthy', text: '3 of 3 up, 1 may fail', release: text } },
      services: {
        openHealth: async () => ({ title: 'homelab', sample: async () => health, close: () => {} }),
        listUpgrades: async () => ({ releases: [] }),
      },
    });
    expect(screen.frame()).toContain(`${text} u upgrades.`);
    await screen.press('h');
    await screen.shows(`${text} u upgrades.`);
    await screen.press('u');
    await screen.shows('Latest package');
  });

  test('keeps its selection when the user returns', async () => {
    const screen = await openCluster({}, ...toEntry('certificates'));
    await screen.shows('certificates');
    await screen.press(KEY.escape);
    await screen.shows('leader pi2');
    await screen.press('o');
    await screen.shows('❯ Certificates');
  });

  test('shows the plan for a new CA before anything is replaced', async () => {
    const screen = await openCluster({}, ...toEntry('certificates'));
    await screen.shows('new CA');
    await screen.press('n');
    await screen.shows('not carried out yet');
    await screen.press(KEY.escape);
    await screen.shows('Nothing was changed.');
  });

  test('returns home after the cluster is deleted', async () => {
    const screen = await openCluster({}, 'x');
    await screen.shows('y yes');
    await screen.press('y');
    await screen.shows('Deleted /home/pi');
    expect(screen.text()).toContain('New cluster');
  });
});

describe('the handoff screen', () => {
  test('offers every kind and format of the handoff command', async () => {
    const seen = new Set<string>();
    const renderHandoff: AppServices['renderHandoff'] = async (_name, kind, format) => {
      seen.add(kind);
      return { content: `${kind} ${format}`, notes: [] };
    };
    const screen = await openCluster({ cluster: { renderHandoff } }, 'p');
    for (const form of [
      'etcdctl env',
      'kubeadm v1beta4',
      'k3s config',
      'prometheus scrape',
      'dns routeros',
      'dns hosts',
      'patroni etcd3',
    ]) {
      await screen.press(KEY.enter);
      await screen.shows(form);
      await screen.shows(`etcd-wizard handoff ${form.replace(' ', ' homelab --format ')}`);
      await screen.press(KEY.escape, KEY.down);
    }
    expect([...seen].sort()).toEqual([...HANDOFFS].sort());
    await screen.press(KEY.up, KEY.up, KEY.up, KEY.enter, KEY.tab);
    await screen.shows('dns dnsmasq');
  });

  test('starts text in the first column and scrolls long lines sideways', async () => {
    const screen = await openCluster({ columns: 60, rows: 20 }, 'p', KEY.enter);
    await screen.shows('Checked from here: 3 of 3');
    expect(screen.lines().some((line) => line.startsWith('export ETCDCTL_ENDPOINTS=https://etcd.az1'))).toBe(true);
    await screen.press('\x1b[C', 'l');
    await screen.shows('1.home:2379,https://etcd.az2.home:2379');
    await screen.press('l');
    await screen.shows('https://etcd.az3.home:2379');
    expect(screen.text()).toContain('  eval "$(etcd-wizard handoff etcdctl homelab)"');
    await screen.press(KEY.tab);
    await screen.shows('[profile]');
  });

  test('shows its text before the member check ends and saves it to the chosen file', async () => {
    const saveText = vi.fn(fakeCluster().saveText);
    const renderHandoff = vi.fn<AppServices['renderHandoff']>(async (_name, _kind, _format, check) =>
      check ? new Promise(() => {}) : { content: 'endpoints', notes: [] },
    );
    const screen = await openCluster({ cluster: { renderHandoff, saveText } }, 'p', KEY.enter);
    await screen.shows('endpoints');
    await screen.shows('trying its files on every member');
    await screen.press('s');
    await screen.shows('File: ./homelab-etcdctl.env');
    await screen.press(KEY.enter);
    await screen.shows('Only you can read it (0600)');
    expect(saveText.mock.calls).toEqual([['./homelab-etcdctl.env', 'endpoints', false]]);
  });

  test('reports a failure and returns on Esc', async () => {
    const renderHandoff: AppServices['renderHandoff'] = async () => {
      throw new WizardError('bad-input', 'The bundle cannot be read.');
    };
    const screen = await openCluster({ cluster: { renderHandoff } }, 'p', KEY.enter);
    await screen.shows('✗ The bundle cannot be read.');
    expect(screen.text()).not.toContain('s save');
    await screen.press(KEY.escape);
    await screen.shows('Hosts file');
  });
});

describe('the cluster details view', () => {
  test('shows members from the profile while their roles are loading', async () => {
    const screen = await openCluster({ services: { openHealth: () => new Promise(() => {}) } }, 'm');
    await screen.shows('asking the members for their roles');
    expect(screen.text()).toMatch(/pi2 +10\.0\.21\.1 +az2 +· asking +etcd\.az2\.home/);
    screen.close();
  });

  test('explains why the member roles are unknown', async () => {
    const openHealth = async () => {
      throw new WizardError('not-looked', 'No client certificate of homelab is on this machine.');
    };
    const screen = await openCluster({ services: { openHealth } }, 'm');
    await screen.shows('No client certificate of homelab is on this machine.');
    expect(screen.text()).toMatch(/pi2 +10\.0\.21\.1 +az2 +not known/);
  });

  test('adds, replaces and removes members, with the plan first', async () => {
    const operate = vi.fn<AppServices['operate']>(async () => ({ outcome: 'declined', summary: [] }));
    const screen = await openCluster({ services: { operate } }, 'm');
    await screen.shows('● leader');
    await screen.press('a');
    await screen.shows('Where is its host?');
    await screen.press('10.0.21.1', KEY.enter);
    await screen.shows('10.0.21.1 is already the address of pi2.');
    await screen.press('\x15', 'pi@10.0.41.1', KEY.enter);
    await screen.shows('Nothing was changed.');
    await screen.press(KEY.down, 'r');
    await screen.shows('On which host does it come back?');
    await screen.press(KEY.enter);
    await screen.shows('Nothing was changed.');
    await screen.press('x');
    await screen.shows('Nothing was changed.');
    await screen.press(KEY.down, 'c');
    await screen.shows('new address of pi2');
    await screen.press('\x15', 'pi@10.0.22.1', KEY.enter);
    await screen.shows('Nothing was changed.');
    expect(operate.mock.calls.map(([, operation]) => 'edit' in operation && operation.edit)).toMatchObject([
      { verb: 'add', name: 'pi4', address: 'pi@10.0.41.1' },
      { verb: 'replace', name: 'pi2', newName: 'pi2', address: '10.0.21.1' },
      { verb: 'remove', name: 'pi1' },
      { verb: 'update', name: 'pi2', address: 'pi@10.0.22.1' },
    ]);
    // All of its names stay.
    expect(operate.mock.calls[1]?.[1]).not.toHaveProperty('edit.dnsName');
  });

  test('opens the details of the selected member on Enter', async () => {
    const screen = await openCluster({}, 'm');
    await screen.shows('● leader');
    await screen.press(KEY.down, KEY.enter);
    await screen.shows('2 of 3');
    expect(screen.text()).toContain('leader: every write goes through it');
  });

  test('exports the profile with its comments', async () => {
    const saveText = vi.fn(fakeCluster().saveText);
    const screen = await openCluster({ cluster: { saveText } }, ...toEntry('profile'), 's');
    await screen.shows('File: ./homelab.yaml');
    await screen.press(' ', KEY.enter);
    await screen.shows('✓ Written.');
    expect(saveText.mock.calls[0]?.[0]).toBe('./homelab.yaml');
    expect(saveText.mock.calls[0]?.[1]).toContain('# the one in the cupboard');
  });
});
