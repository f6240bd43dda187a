/** How often hosts are inspected and dialled for a plan. They are fakes with an empty report, beside members that serve. */
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { WizardError } from '../../src/base/errors.ts';
import { gather, observeMembers } from '../../src/engine/gather.ts';
import { Link } from '../../src/health/link.ts';
import { dialDirectly } from '../../src/hosts/dial.ts';
import type { Transport } from '../../src/hosts/transport.ts';
import { profileOf } from '../etcd/fixtures.ts';
import { type ChangingMember, serveChanging } from '../health/changing-members.ts';
import { fakeTransport } from '../support/fake-transport.ts';
import { formatEmptyReport } from './empty-report.ts';

const { signal } = new AbortController();
const credentials = { caPem: '', certPem: '', keyPem: '' };

/** @param fails "HOST COUNT" of the inspections that do so */
async function prepare(fakes: ChangingMember[] = [{}, {}], fails: string[] = []) {
  const [{ servers }, peers] = [await serveChanging(fakes), await serveChanging(fakes)];
  const hosts = servers.map(({ port }, at) => ({
    name: `m${at + 1}`,
    address: '127.0.0.1',
    clientPort: port,
    peerPort: peers.servers[at]?.port,
  }));
  const [asked, questions]: [string[], string[]] = [[], []];
  const connect = (name: string): Transport => {
    let count = 0;
    return fakeTransport(name, async (_, { input }) => {
      await new Promise(setImmediate);
      asked.push(`${name} ${++count}`);
      questions.push(String(input));
      if (fails.includes(`${name} ${count}`)) throw new WizardError('remote', 'It broke.');
      return { stdout: formatEmptyReport() };
    });
  };
  const transports = new Map(hosts.map(({ name }) => [name, connect(name)]));
  return { profile: profileOf({ hosts }), transports, asked, questions };
}

describe('a member is asked', () => {
  afterEach(() => void vi.restoreAllMocks());
  const { sample } = Link.prototype;
  const [NAME, ADDRESS, LOOPBACK] = ['m1.invalid', '192.0.2.1', '127.0.0.1'];

  it.each<[string, addressing: string, moves: boolean, answers: string, asked: string[]]>([
    ['by its name', 'dns', false, NAME, [NAME]],
    ['at its address if its name fails', 'dns', false, ADDRESS, [NAME, ADDRESS]],
    ['once if it has only an address', 'ip', false, '', [ADDRESS]],
    ['from its own host if it moves', 'ip', true, LOOPBACK, [LOOPBACK]],
    ['as the profile has it if its own host fails', 'dns', true, ADDRESS, [LOOPBACK, NAME, ADDRESS]],
  ])('%s', async (_, addressing, moves, answers, expected) => {
    const { members } = await serveChanging([{}]);
    const asked: string[] = [];
    // Fake routes: the one that answers leads to the member above, and none is dialled.
    const link = new Link({ name: 'm1', url: members[0]?.clientUrl ?? '' }, credentials, { plain: true });
    onTestFinished(() => link.close());
    const { client } = link;
    vi.spyOn(Link.prototype, 'client', 'get').mockReturnValue(client);
    vi.spyOn(Link.prototype, 'sample').mockImplementation(async function (this: Link) {
      const { hostname } = new URL(this.endpoint.url);
      asked.push(hostname);
      return hostname === answers ? sample.call(link) : ({ endpoint: this.endpoint, failedAt: 'tcp' } as never);
    });
    const profile = profileOf({ addressing, hosts: [{ name: 'm1', address: ADDRESS, dnsNames: [NAME] }] });
    const observed = await observeMembers(profile, { credentials, signal }, moves);
    expect([asked, observed?.serving]).toEqual([expected, answers ? ['m1'] : undefined]);
  });

  it.each([
    [{}, []],
    [{ peerUrls: 'profile' }, ['m1 127.0.0.1']],
  ] as const)('through its host only for a change of addresses: %j', async (allowed, expected) => {
    const { profile, transports } = await prepare([{}]);
    const dialled = new Set<string>();
    for (const [name, host] of transports)
      host.dial = (address, ...more) => dialled.add(`${name} ${address}`) && dialDirectly(address, ...more);
    const { observed } = await gather({ profile, transports, credentials, plain: true, allowed, signal, emit() {} });
    expect([[...dialled], observed?.serving]).toEqual([expected, ['m1']]);
  });
});
