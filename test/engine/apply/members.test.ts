/** Changes of membership against a server that refuses them, as etcd does for a while or for good. */
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { changeMembership, updateMember } from '../../../src/engine/apply/members.ts';
import type { ApplyContext } from '../../../src/engine/options.ts';
import { encodeMessage } from '../../../src/etcd/protobuf.ts';
import type { RunEvent } from '../../../src/plan/events.ts';
import type { ActionOf } from '../../../src/plan/types.ts';
import { profileOf } from '../../etcd/fixtures.ts';
import { serveMembers } from '../../health/fake-members.ts';
import { answerCall, etcdServer, type Running } from '../../health/servers.ts';

const BEHIND = 'etcdserver: can only promote a learner member which is in sync with leader';
const STATUS = { 1: encodeMessage({ 1: 7n, 2: 1n }), 2: '3.5.16', 3: 1n, 4: 1n, 5: 9n, 6: 2n };

let server: Running | undefined;
afterEach(async () => {
  vi.restoreAllMocks();
  await server?.close();
});

/** @param refusals of one request after another; then it succeeds */
async function promote(refusals: string[], onRefusal = () => {}) {
  let requests = 0;
  server = await etcdServer(undefined, (stream, path) => {
    if (!path.endsWith('/MemberPromote'))
      return answerCall(stream, encodeMessage(path.endsWith('/Status') ? STATUS : {}));
    const refusal = refusals[requests];
    requests += 1;
    if (refusal !== undefined) onRefusal();
    const status = refusal === undefined ? { 'grpc-status': '0' } : { 'grpc-status': '9', 'grpc-message': refusal };
    return answerCall(stream, Buffer.alloc(0), status);
  });
  const events: RunEvent[] = [];
  const context = {
    profile: profileOf({ hosts: [{ name: 'pi1', address: '127.0.0.1' }], etcd: { clientPort: server.port } }),
    touched: new Set<string>(),
    transports: new Map(),
    credentials: async () => ({ caPem: '', certPem: '', keyPem: '' }),
    plain: true,
    plan: {},
    emit: (event: RunEvent) => void events.push(event),
    signal: new AbortController().signal,
  } as unknown as ApplyContext;
  const action = { host: 'pi4', kind: 'member-promote', commands: ['etcdctl member promote 4'] };
  const error = await changeMembership(
    context,
    action as ActionOf<'member-promote'>,
    'pi4 has no vote yet.',
    (client) => client.promoteMember('4'),
  ).catch((thrown: unknown) => thrown);
  const reasons = events.flatMap((event) => (event.type === 'waiting' ? [event.reason] : []));
  return { error, requests, reasons, touched: [...context.touched] };
}

describe('a change of membership', () => {
  it('is repeated while the cluster refuses it for a moment, with the reason once', async () => {
    const { error, requests, reasons, touched } = await promote([BEHIND, BEHIND]);
    expect({ error, requests, touched }).toEqual({ error: undefined, requests: 3, touched: ['pi4'] });
    expect(reasons).toEqual([expect.stringContaining('in sync with leader')]);
  });

  it('ends at once with a refusal that lasts', async () => {
    const { error, requests, reasons } = await promote(['etcdserver: member not found']);
    expect(error).toMatchObject({
      code: 'quorum',
      message: 'pi4 has no vote yet.',
      host: 'pi4',
      step: 'member promote',
      why: expect.stringContaining('member not found'),
      next: ['To try it manually:', 'etcdctl member promote 4'],
    });
    expect({ requests, reasons }).toEqual({ requests: 1, reasons: [] });
  });

  it('gives a learner half an hour, and not more', async () => {
    const now = performance.now.bind(performance);
    let passedMs = 0;
    vi.spyOn(performance, 'now').mockImplementation(() => now() + passedMs);
    const { error, requests } = await promote(Array(5).fill(BEHIND), () => {
      passedMs += 31 * 60_000;
    });
    expect(error).toMatchObject({ code: 'quorum', why: expect.stringContaining('in sync') });
    expect(requests).toBe(2);
  });
});

it.each<[host: string, memberId: string | undefined, version: string, result: string]>([
  ['renamed', '1', '3.5.30', 'MemberUpdate 1 https://new:2380'],
  ['pi2', undefined, '3.5.31', 'MemberUpdate 2 https://new:2380'],
  ['pi2', '2', '3.5.30', 'it is still a learner, and this etcd version would never promote it.'],
  ['pi9', '9', '3.5.31', 'the cluster has no member pi9.'],
])('another peer URL for %s with id %s in etcd %s: %s', async (host, memberId, version, result) => {
  const { ports, changes, close } = await serveMembers(['pi1', 'pi2 learner'], version);
  onTestFinished(close);
  const context = {
    profile: profileOf({ hosts: [{ name: 'pi1', address: '127.0.0.1', clientPort: ports.get('pi1') }] }),
    touched: new Set(),
    credentials: async () => ({ caPem: '' }),
    plain: true,
    plan: {},
  } as unknown as ApplyContext;
  const action = { kind: 'member-update', host, memberId, peerUrls: ['https://new:2380'], commands: [] };
  const updating = updateMember(context, action as never);
  const message = `The peer URL of ${host} could not be updated in the cluster.`;
  if (result.startsWith('MemberUpdate')) expect(await updating.then(() => changes)).toEqual([result]);
  else await expect(updating).rejects.toMatchObject({ code: 'quorum', message, why: result });
});
