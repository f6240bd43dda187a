/** How often hosts are inspected and dialled for a plan. They are fakes with an empty report, beside members that serve. */
import { describe, expect, it } from 'vitest';
import { WizardError } from '../../src/base/errors.ts';
import { DialError, type Transport } from '../../src/hosts/transport.ts';
import { type GatherOptions, gather, pickMembers } from '../../src/replay/gather.ts';
import type { ConvergeOptions } from '../../src/replay/options.ts';
import { readChangedHosts } from '../../src/replay/record-healthy.ts';
import { profileOf } from '../etcd/fixtures.ts';
import { type ChangingMember, serveChanging } from '../health/changing-members.ts';
import { answeringHost } from '../hosts/answering-host.ts';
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
    const host = answeringHost(name, async (_, { input }) => {
      await new Promise(setImmediate);
      asked.push(`${name} ${++count}`);
      questions.push(String(input));
      if (fails.includes(`${name} ${count}`)) throw new WizardError('remote', 'It broke.');
      return { stdout: formatEmptyReport() };
    });
    return Object.assign(host, { dial: () => Promise.reject(new DialError('refused', 'refused')) });
  };
  const transports = new Map(hosts.map(({ name }) => [name, connect(name)]));
  return { profile: profileOf({ hosts }), transports, asked, questions };
}

async function inspect(more: Partial<GatherOptions>, fakes?: ChangingMember[], fails?: string[]) {
  const { asked, questions, ...hosts } = await prepare(fakes, fails);
  const { facts, unreachable, dials } = await gather({ ...hosts, plain: true, signal, emit() {}, ...more });
  return {
    asked: asked.sort().join(', '),
    facts: facts.map(({ host }) => host).join(),
    unreachable: unreachable.map(({ host }) => host).join(),
    dialled: [...new Set(dials.map(({ to }) => to))].sort().join(),
    upgrades: questions.some((text) => text.includes('upgrades\tyes')),
  };
}

describe('the inspection of hosts', () => {
  it.each<[string, Parameters<typeof inspect>, object]>([
    [
      'has their ports dialled if no member can be asked',
      [{}],
      { asked: 'm1 1, m2 1', facts: 'm1,m2', dialled: 'm1,m2', upgrades: false },
    ],
    [
      'is repeated where a member serves that had no data, and needs no dials then',
      [{ credentials }],
      { asked: 'm1 1, m1 2, m2 1, m2 2', facts: 'm1,m2', dialled: '' },
    ],
    [
      'has their ports dialled if one member does not serve',
      [{ credentials }, [{}, { leader: 0 }]],
      { asked: 'm1 1, m1 2, m2 1', dialled: 'm1,m2' },
    ],
    [
      'leaves out the facts of one that fails later',
      [{ credentials }, undefined, ['m2 2']],
      { facts: 'm1', unreachable: 'm2' },
    ],
    ['has no ports dialled of one that fails', [{}, undefined, ['m2 1']], { unreachable: 'm2', dialled: 'm1' }],
    ['asks for later packages before an upgrade', [{ allowed: { packages: 'upgrade' } }], { upgrades: true }],
  ])('%s', async (_, given, expected) => {
    expect(await inspect(...given)).toMatchObject(expected);
  });

  it('after a run leaves out one that fails, and is not made for an embedded cluster', async () => {
    const { profile, transports, questions } = await prepare(undefined, ['m1 1']);
    const options = { profile, signal, state: { read: async () => ({}) } } as unknown as ConvergeOptions;
    expect(await readChangedHosts({ ...options, embedded: {} as never }, transports)).toEqual([]);
    expect(await readChangedHosts(options, transports)).toMatchObject([{ host: 'm2' }]);
    expect(questions[1]).toMatch(/^files\t.*^secrets\t.*^dataDirs\t.*^services\t/ms);
  });
});

it('only hosts of the profile are members', () => {
  const hosts = new Map(['pi9', 'pi2'].map((name) => [name, name]));
  expect([...pickMembers(profileOf(), hosts).keys()]).toEqual(['pi2']);
});
