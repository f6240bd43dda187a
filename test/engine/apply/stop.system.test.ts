/** Whether a member may be restarted is a question of votes alone: asked of real members, with an alarm and with a learner. */

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { applyPlan } from '../../../src/engine/apply/run.ts';
import type { ServiceControl } from '../../../src/engine/apply/service.ts';
import { assertQuorumWithout } from '../../../src/engine/apply/start.ts';
import { type ApplyContext, REPLAY } from '../../../src/engine/options.ts';
import { EndpointClient } from '../../../src/etcd-client/endpoint.ts';
import { observeCluster, waitForQuorum } from '../../../src/health/wait.ts';
import { DialError } from '../../../src/hosts/transport.ts';
import type { Action } from '../../../src/plan/types.ts';
import { findFreePorts } from '../../../src/sandbox/ports.ts';
import { ClusterState } from '../../../src/state/cluster.ts';
import { profileOf } from '../../etcd/fixtures.ts';
import { TestCluster } from '../../health/cluster.ts';
import { findEtcd } from '../../setup/etcd.ts';
import { fakeTransport } from '../../support/fake-transport.ts';
import { Home } from '../../support/home.ts';
import { listHosts } from '../test-hosts.ts';

const home = new Home();

const binary = (await findEtcd('3.5'))?.etcd;
const { signal } = new AbortController();

describe.skipIf(binary === undefined)('three members and a learner', () => {
  let cluster: TestCluster;
  const flags: string[] = [];
  const context = (more: Partial<ApplyContext> = {}) => {
    const hosts = listHosts(cluster);
    return {
      profile: profileOf({ hosts }),
      profileArg: 'homelab',
      credentials: async () => cluster.credentials,
      transports: new Map(),
      plan: { cluster: 'homelab', state: 'running', findings: [], actions: [], resolved: { token: 't', versions: {} } },
      ...more,
    } as Partial<ApplyContext> as ApplyContext;
  };
  const mayStop = (host: string) => assertQuorumWithout(context(), host);
  const target = (...names: string[]) => ({
    members: cluster.members.filter(({ name }) => names.includes(name)),
    credentials: cluster.credentials,
  });

  beforeAll(async () => {
    cluster = await TestCluster.create(binary ?? '', 3, flags);
    cluster.start('m1', 'm2', 'm3');
    await waitForQuorum(target('m1', 'm2', 'm3'), { signal, timeoutMs: 30_000, emit: () => {} });
  });
  afterAll(() => cluster.remove());

  it('count as serving during an alarm, so that one may be restarted', async () => {
    const status = await new EndpointClient(cluster.member('m1').clientUrl, cluster.credentials).status();
    const alarm = { memberID: status.memberId, alarm: 'NOSPACE' };
    expect(await cluster.post('maintenance/alarm', { action: 'ACTIVATE', ...alarm })).toBe(200);
    try {
      expect((await observeCluster(target('m1', 'm2', 'm3')))?.serving).toEqual(['m1', 'm2', 'm3']);
      await mayStop('m1');
    } finally {
      await cluster.post('maintenance/alarm', { action: 'DEACTIVATE', ...alarm });
    }
  });

  it('restart one by one even if their state was unknown when the plan was made', async () => {
    const names = ['m1', 'm2', 'm3'];
    const actions = names.map(
      (host): Action => ({
        id: `restart:${host}`,
        host,
        kind: 'restart',
        title: '',
        why: '',
        commands: [],
        wasRunning: true,
      }),
    );
    const away = new Set<string>();
    let most = 0;
    const start: ServiceControl['start'] = async ({ host }) => {
      most = Math.max(most, away.add(host).size);
      await cluster.stop(host);
      cluster.start(host);
      await waitForQuorum(target(host), { signal, timeoutMs: 30_000, emit: () => {} });
      away.delete(host);
    };
    await applyPlan(
      context({
        plan: { cluster: 'homelab', state: 'stopped', findings: [], actions, resolved: { token: 't', versions: {} } },
        transports: new Map(
          names.map((host) => [
            host,
            fakeTransport(host, undefined, { dial: () => Promise.reject(new DialError('prohibited', '')) }),
          ]),
        ),
        service: { start } as Partial<ServiceControl> as ServiceControl,
        state: new ClusterState(home.path, 'homelab'),
        touched: new Set(),
        operation: REPLAY,
        emit: () => {},
        now: Date.now,
        signal,
      }),
    );
    expect(most).toBe(1);
  });

  it('refuse a restart that would cost the quorum, for which the learner does not count', async () => {
    const [clientPort = 0, peerPort = 0] = await findFreePorts(2);
    const [clientUrl, peerUrl] = [`https://127.0.0.1:${clientPort}`, `https://127.0.0.1:${peerPort}`];
    // etcd takes nobody in before its members have been connected for five seconds.
    const add = () => cluster.post('cluster/member/add', { peerURLs: [peerUrl], isLearner: true });
    await expect.poll(add, { timeout: 20_000, interval: 500 }).toBe(200);
    cluster.members.push({ name: 'm4', address: '127.0.0.1', clientPort, peerPort, clientUrl, peerUrl });
    flags.push('--initial-cluster-state=existing');
    cluster.start('m4');
    await waitForQuorum(target('m1', 'm2', 'm3', 'm4'), { signal, timeoutMs: 30_000, emit: () => {} });
    await mayStop('m1');
    await cluster.stop('m3');
    await waitForQuorum(target('m1', 'm2', 'm4'), { signal, timeoutMs: 30_000, emit: () => {} });
    await expect(mayStop('m1')).rejects.toMatchObject({ code: 'quorum' });
    await mayStop('m4');
  });
});
