/** Changes on a real member, over a connection that loses or delays them. */
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { setUsers } from '../../src/engine/apply/users.ts';
import type { ApplyContext } from '../../src/engine/options.ts';
import { EndpointClient } from '../../src/etcd-client/endpoint.ts';
import { createEtcdError, createHttpError } from '../../src/etcd-client/failure.ts';
import { GrpcConnection } from '../../src/etcd-client/grpc.ts';
import { readUsers } from '../../src/etcd-client/users.ts';
import { MEMBER_STEPS } from '../../src/features/members/steps.ts';
import { changeCluster, UnknownOutcomeError } from '../../src/health/change.ts';
import { waitForQuorum } from '../../src/health/wait.ts';
import { profileOf } from '../etcd/fixtures.ts';
import { findEtcd } from '../setup/etcd.ts';
import { TestCluster } from './cluster.ts';

const binary = (await findEtcd('3.4'))?.etcd;
const CHANGES = /(Member(Add|Remove)|User(Add|Delete)|Auth(En|Dis)able)$/;
const PEER_URL = 'https://127.0.0.1:1';

type Send = () => Promise<Buffer>;
/** What happens to the first request of each kind. The second one passes, after what the fault returns. */
type Fault = (send: Send) => Promise<Send | undefined>;

const FAULTS: Record<string, Fault> = {
  'whose answer is lost': async (send) => void (await send()),
  'that never arrives': async () => undefined,
  'that arrives after the state was read back': async (send) => send,
};

function inject(fault: Fault): void {
  const prototype = GrpcConnection.prototype as unknown as { call(...args: unknown[]): Promise<Buffer> };
  const { call } = prototype;
  const seen = new Map<string, Send | undefined>();
  vi.spyOn(prototype, 'call').mockImplementation(async function (this: unknown, ...args) {
    const path = String(args[0]);
    const send = () => call.apply(this, args);
    if (!CHANGES.test(path)) return send();
    if (!seen.has(path)) {
      seen.set(path, await fault(() => call.apply(client, args)));
      throw seen.size % 2
        ? createHttpError({ code: 'ETIMEDOUT' }, 'm1')
        : createEtcdError(14, 'etcdserver: leader changed');
    }
    await seen.get(path)?.();
    seen.set(path, undefined);
    return send();
  });
}

let cluster: TestCluster;
let client: EndpointClient;

describe.skipIf(binary === undefined)('a change', () => {
  const { signal } = new AbortController();
  const contextOf = (clients: object[] = [{ commonName: 'root' }]) =>
    ({
      profile: profileOf({
        hosts: [{ name: 'm1', address: '127.0.0.1', clientPort: cluster.member('m1').clientPort }],
        certificates: { clients },
      }),
      operation: { allowed: {} },
      credentials: async () => cluster.credentials,
      plan: {},
      touched: new Set(),
      emit: () => undefined,
      signal,
    }) as unknown as ApplyContext;

  beforeAll(async () => {
    cluster = await TestCluster.create(binary ?? '', 1);
    cluster.start('m1');
    await waitForQuorum(cluster, { signal, timeoutMs: 30_000, emit: () => undefined });
    client = new EndpointClient(cluster.member('m1').clientUrl, cluster.credentials);
  }, 60_000);
  afterEach(() => vi.restoreAllMocks());
  afterAll(async () => {
    client?.close();
    await cluster?.remove();
  });

  it.each(Object.entries(FAULTS))('%s is applied exactly once', { timeout: 60_000 }, async (_, fault) => {
    inject(fault);
    const action = { host: 'm2', kind: 'member', commands: [], peerUrl: PEER_URL };
    const listLearners = async () => (await client.members()).members.filter(({ isLearner }) => isLearner);
    await MEMBER_STEPS?.['member-add']?.(contextOf(), action as never);
    const learners = await listLearners();
    expect(learners).toMatchObject([{ peerUrls: [PEER_URL] }]);
    await MEMBER_STEPS?.['member-remove']?.(contextOf(), { ...action, memberId: learners[0]?.id } as never);
    expect(await listLearners()).toEqual([]);

    await setUsers(contextOf([{ commonName: 'root' }, { commonName: 'app', access: [] }]), action as never);
    expect(await client.usesAuth()).toBe(true);
    expect((await readUsers(client)).users).toHaveProperty('app');
    await setUsers(contextOf(), action as never);
    expect(await client.usesAuth()).toBe(false);
    expect((await readUsers(client)).users).toEqual({});
  });

  it('that is never answered is reported as unknown, not as failed', async () => {
    const attempt = () => Promise.reject(createEtcdError(14, 'etcdserver: request timed out'));
    const error = await changeCluster(cluster, attempt, { retryMs: 0 }).catch((thrown: unknown) => thrown);
    expect(error).toBeInstanceOf(UnknownOutcomeError);
    expect(String(error)).toContain('request timed out; the change may or may not have been applied');
  });
});
