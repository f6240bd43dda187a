/** The end of a run, on members in memory. */
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { ConvergeOptions } from '../../src/engine/options.ts';
import { verifyRun } from '../../src/engine/verify/run.ts';
import { Link } from '../../src/health/link.ts';
import { ProfileStore } from '../../src/profile/store.ts';
import { FakeCluster, PORTS } from '../support/fake-cluster.ts';
import { formatOutcome, settle } from './outcome.ts';

const cluster = new FakeCluster('serving');
const { state, etcd } = cluster;

async function prepare(allowed: object, now = 0): Promise<ConvergeOptions> {
  const { profile } = await new ProfileStore(cluster.path).load(join(cluster.path, 'lab.yaml'));
  const { signal } = new AbortController();
  return { profile, profileName: 'lab', state, emit() {}, signal, operation: { allowed }, now: () => now } as never;
}

async function verify(allowed = {}) {
  const end = await settle(verifyRun(await prepare(allowed), new Map(), true));
  return formatOutcome({ end, memberIds: (await state.read()).memberIds }).replace(/\d+ days/, 'SOME days');
}

const addStranger = () =>
  etcd.members.push({
    id: 9n,
    name: 'pi3',
    peerUrl: '',
    clientUrl: '',
    version: '',
    size: 0,
    used: 0,
    isLearner: true,
  });

it('a verification records the members', async () => {
  expect(await verify()).toMatchSnapshot();
});

it('a verification fails for a member that the profile does not have, unless it is known to be off', async () => {
  addStranger();
  expect(await verify()).toMatchSnapshot();
  expect(await verify({ absentMembers: ['pi3'] })).toMatchSnapshot();
});

it('a verification needs a client certificate', async () => {
  cluster.clear('.local');
  expect(await verify()).toMatchSnapshot();
});

it.each<[string, failure: string, times: number, expected: RegExp]>([
  ['waits for an election', 'silent', 1, /lab is healthy/],
  ['waits for a member that starts', 'refused', 1, /lab is healthy/],
  ['does not wait for a member that is out of reach', 'timeout', 1, /code: proof/],
  ['fails for an election without end', 'silent', 99, /code: quorum/],
  ['reports a port that stays closed', 'refused', 99, /code: proof/],
])('a verification %s', async (_, failure, times, expected) => {
  onTestFinished(() => void vi.restoreAllMocks());
  const { sample } = Link.prototype;
  let failed = 0;
  // Each failure takes longer than an election may.
  vi.spyOn(performance, 'now').mockImplementation(() => failed * 11_000);
  vi.spyOn(Link.prototype, 'sample').mockImplementation(async function (this: Link) {
    if (this.endpoint.name !== 'pi2' || failed === times) return sample.call(this);
    failed += 1;
    return { endpoint: this.endpoint, at: Date.now(), chain: [], failedAt: 'tcp', failure, error: 'it fails' } as never;
  });
  expect(await verify()).toMatch(expected);
});

it('does not dial peer ports from a host whose member chooses its own source address', async () => {
  const options = await prepare({});
  async function listDialedPorts(): Promise<number[]> {
    const dial = vi.fn((_host: string, _port: number) => Promise.reject(new Error('refused')));
    const transports = new Map([['pi1', { dial } as never]]);
    await settle(verifyRun(options, transports, true, new Map([['pi1', { caPem: 'peer CA' }]])));
    return [...new Set(dial.mock.calls.map(([, port]) => port))];
  }
  expect(await listDialedPorts()).toEqual([PORTS.client, PORTS.peer]);
  options.profile.etcd.extraArgs['feature-gates'] = 'SetMemberLocalAddr=true';
  expect(await listDialedPorts()).toEqual([PORTS.client]);
});
