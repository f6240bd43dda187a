/** Hosts that were reinstalled: what the doctor and a replay say, and the choices that follow. */

import { describe, expect, it, vi } from 'vitest';
import { WizardError } from '../../../src/base/errors.ts';
import { BlockedPlan, findRecovery, type Recovery } from '../../../src/plan/recovery.ts';
import { openCluster } from '../../components/cluster-page.ts';
import { KEY } from '../../components/draw.tsx';
import { expectMenu, operateInApp } from '../../support/app.ts';
import { FakeCluster } from '../../support/fake-cluster.ts';
import { typing } from '../../support/home.ts';
import { fakeServices } from '../../terminal/fixtures/services.ts';

describe('on reinstalled hosts', () => {
  const cluster = new FakeCluster('built');
  const loseAll = () => Promise.all((['pi1', 'pi2', 'pi3'] as const).map((name) => cluster.lose(name)));

  it('the menu leads from a blocked replay to replacing the member', async () => {
    await cluster.lose('pi3');
    // The replacement is declined, so the replay remains undone.
    const keys = typing('lab', 'apply settings', 'm', 'n', '<', '<', 'q');
    await cluster.expectRun('--plain', 1, ['pi3 looks reinstalled', 'remove it from the cluster'], keys);
  });

  it('starting empty changes nothing unless the name is typed, and then plans a new cluster', async () => {
    await loseAll();
    expect(await operateInApp(cluster, { kind: 'start-empty' })).toMatchObject({ outcome: 'declined', steps: [] });
    await cluster.expectRun('plan lab', 1, 'These hosts look reinstalled: pi1, pi2 and pi3.');
    await expectMenu(cluster, ['apply settings', 'x', 'lab', 'n'], 'Start empty', 'Apply this plan?');
    await cluster.expectRun('plan lab', 2, 'start the member together with the others');
  });
});

it.each(['unreachable', 'needs-sudo'])('does not offer to start empty while another host is stopped by %s', (id) => {
  const recovery: Recovery = { problem: 'reinstalled', hosts: ['pi2', 'pi3'], others: 'no-quorum' };
  expect(findRecovery(new BlockedPlan([{ id }, { id: 'data-lost', recovery }]))).toBeUndefined();
});

describe('before the cluster is set up', () => {
  const cluster = new FakeCluster('empty');

  it('the doctor suggests applying the profile, not a snapshot', async () => {
    const report = await cluster.expectRun('doctor lab --verbose', 5, ['is not set up yet', 'etcd-wizard replay lab']);
    expect(report).not.toMatch(/snapshot|reinstalled/);
  });
});

describe('the app', () => {
  const ONE: Recovery = { problem: 'reinstalled', hosts: ['pi3'], others: 'quorum' };
  const ALL: Recovery = { problem: 'reinstalled', hosts: ['pi1', 'pi2', 'pi3'], others: 'none' };

  async function diagnose(recovery: Recovery) {
    const { doctor } = fakeServices({ pace: 1 });
    const report = { title: 'homelab', findings: [], summary: [], details: [], commands: [], matrices: [], recovery };
    const screen = await openCluster({ services: { doctor: { ...doctor, diagnose: async () => report } } }, 'd');
    await screen.shows('Check again');
    return screen;
  }

  it('offers to replace a reinstalled member', async () => {
    const screen = await diagnose(ONE);
    await screen.matchesSnapshot('pi3 looks reinstalled');
    await screen.press('x', 'b', 'm');
    await screen.shows('Plan for homelab');
    expect(screen.operations()).toEqual([{ kind: 'members', edit: { verb: 'replace', name: 'pi3' } }]);
  });

  it('offers keys instead of commands after starting empty', async () => {
    const screen = await diagnose(ALL);
    const summary = ['homelab is healthy: 3 members.', '', '  etcd-wizard shell homelab  # shell with etcdctl'];
    vi.mocked(screen.services.operate).mockResolvedValue({ outcome: 'healthy', summary });
    await screen.press('x');
    await screen.fits('e  open a shell');
    expect(screen.text()).not.toContain('etcd-wizard shell');
  });

  it('asks which host replaces one that is off', async () => {
    const screen = await diagnose({ ...ONE, problem: 'unreachable' });
    await screen.press('m');
    await screen.shows('Which host will replace it?');
  });

  it('asks for new addresses if no host answers', async () => {
    const screen = await diagnose({ ...ALL, problem: 'unreachable' });
    await screen.matchesSnapshot('Have their addresses changed?');
    await screen.press('c');
    await screen.shows('new addresses');
    await screen.press('10.0.12.1', KEY.enter, KEY.enter, '10.0.12.3', KEY.enter);
    await screen.shows('Plan for homelab');
    const addresses = { pi1: '10.0.12.1', pi3: '10.0.12.3' };
    expect(screen.operations()).toEqual([{ kind: 'members', edit: { verb: 'update', addresses } }]);
  });

  it('leads from a blocked replay to the snapshots, and never starts empty on Enter', async () => {
    const error = new WizardError('preflight', 'No data.', {
      cause: new BlockedPlan([{ id: 'data-lost', recovery: ALL }]),
    });
    const screen = await openCluster(
      { services: { operate: async () => ({ outcome: 'failed', summary: [], error }) } },
      'a',
    );
    await screen.shows('These hosts look reinstalled');
    await screen.press(KEY.enter);
    await screen.shows('restore a snapshot');
  });
});
