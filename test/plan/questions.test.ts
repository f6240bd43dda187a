/** What hosts are asked beyond the usual, for each part of a profile. */
import { expect, it } from 'vitest';
import { listAdoptedUrls } from '../../src/plan/adopted.ts';
import { listUnnamedSources } from '../../src/plan/peer-sources.ts';
import { listFactQuestions } from '../../src/plan/questions.ts';
import { formatOutcome } from '../engine/outcome.ts';
import { profileOf } from '../etcd/fixtures.ts';
import { ca } from './external-ca.ts';
import { factsOf, newWorld } from './fixtures.ts';

const roles = { server: 'etcd', peer: 'etcd', client: 'etcd' };
const vault = {
  address: 'https://vault.example',
  mount: 'pki',
  roles,
  auth: 'approle',
  roleId: '{host}',
  renewOnHosts: true,
};
const list = (changes: Record<string, unknown>) =>
  Object.entries(listFactQuestions(profileOf(changes)).get('pi1') ?? {}).flatMap(([kind, asked]) =>
    [asked].flat().map((each) => `${kind} ${typeof each === 'object' ? JSON.stringify(each) : each}`),
  );

it('hosts are asked for what a usual member needs', () => {
  expect(formatOutcome(list({}))).toMatchSnapshot();
});

it.each<[string, Record<string, unknown>]>([
  ['a separate log', { etcd: { walDir: '/mnt/fast/wal' } }],
  ['a program of their own', { etcd: { install: 'present', program: '/opt/etcd/etcd' } }],
  ['release archives', { etcd: { install: 'archive', version: '3.5.33' } }],
  ['static pods', { runtime: 'static-pod', etcd: { version: '3.5.33' } }],
  ['an external CA', { ca }],
  ['their own renewal', { ca: { source: 'vault', vault } }],
  ['messages', { notify: { to: 'webhook' } }],
  ['copies of snapshots', { snapshots: { every: '1d', copies: { to: '/mnt/usb' } } }],
])('hosts are asked for more or less with %s', (_, changes) => {
  const [usual, asked] = [list({}), list(changes)];
  const more = asked.filter((each) => !usual.includes(each));
  expect(formatOutcome({ more, less: usual.filter((each) => !asked.includes(each)) })).toMatchSnapshot();
});

it('a host is asked once for the name of each unexpected address that it is dialled from', () => {
  const world = newWorld();
  const { profile, facts } = world.input;
  factsOf(world, 'pi2').sources = { '10.0.11.1': '10.9.0.1', '10.0.31.1': '10.9.0.2' };
  factsOf(world, 'pi3').sources = { '10.0.11.1': '10.9.0.1', '10.0.21.1': '10.0.31.1' };
  expect(['pi1', 'pi2', 'pi3'].map((host) => listUnnamedSources(profile, facts, host))).toEqual([
    ['10.9.0.1'],
    [],
    ['10.9.0.2'],
  ]);
});

it('clients of adopted members are looked for by all URLs that these advertise', () => {
  const adopted = {
    pi1: { settings: { 'advertise-client-urls': 'http://a:2379/,http://b:2379' } },
    pi2: { settings: {} },
  };
  expect(listAdoptedUrls({ adopted })).toEqual(['http://a:2379', 'http://b:2379']);
});
