/** Runs every operation on fake hosts, while each section of the profile has an edit that no replay has applied. */
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import type { AppOperation } from '../../components/operations.ts';
import { FEATURES } from '../../src/features/index.ts';
import { splitPlan } from '../../src/plan/losses.ts';
import type { Plan } from '../../src/plan/types.ts';
import { operateInApp } from '../support/app.ts';
import { describeHost, PORTS, START } from '../support/fake-cluster.ts';
import { fakeTimers, getProfilePath, readHosts, setFields } from './pending-edits.ts';
import { Disaster } from './rescue/disaster.ts';

const cluster = new Disaster();
const run = (line: string) => cluster.expectRun(`${line} --yes --accept-new-host-keys`, 0, []);

/** Each value contains `pending-NAME`, which shows wherever it arrives, also in the members' record. */
const EDITS = {
  zone: { 'hosts.0.zone': 'pending-zone' },
  flag: { 'etcd.extraArgs.log-outputs': '/tmp/pending-flag' },
  ca: { 'ca.allowedNames.peer': 'pending-ca.home' },
  name: { 'certificates.extraSans': ['pending-name.home'] },
  client: { 'certificates.clients.+': { commonName: 'pending-client' } },
  backups: { 'snapshots.directory': '/srv/pending-backups' },
  alerts: { 'notify.to': 'command:/bin/pending-alerts' },
  program: { 'consumers.+': { kind: 'kubeadm', controlPlaneEndpoint: 'pending-program.home' } },
};
type Edit = keyof typeof EDITS;
const ALL = Object.keys(EDITS) as Edit[];

interface Row {
  /** What the app starts, or a command line. */
  start: AppOperation | string | (() => Promise<AppOperation>);
  before?(): unknown;
  applies?: Edit[];
  /** Its own change replaces these edits in the profile. */
  overwrites?: Edit[];
  /** Default: it stops no member. */
  stops?: 'one at a time' | 'a majority';
}

async function saveSnapshot(): Promise<string> {
  cluster.etcd.keys.set('app/color', 'red');
  await run('snapshot save lab');
  cluster.etcd.keys.set('app/color', 'blue');
  return join(cluster.path, (await readdir(cluster.path)).find((name) => name.endsWith('.db')) ?? '');
}

function offerUpgrade(): void {
  cluster.candidate = '3.9.2';
  cluster.refresh();
}

const stops = 'one at a time';

/** By the kind of operation or the command, which a colon separates from the situation. */
const ROWS: Record<string, Row> = {
  replay: { start: { kind: 'replay' }, applies: ALL, stops },
  settings: { start: { kind: 'settings', apply: (file) => file }, applies: ALL, stops },
  'settings: one field': {
    start: { kind: 'settings', apply: (file) => file, fields: ['notify'] },
    applies: ['alerts'],
  },
  'replay: a renewal': { start: { kind: 'replay', renew: 'all' }, applies: ['name'] },
  'replay: a fix': { before: () => cluster.stopMembers('pi2'), start: 'doctor lab --fix' },
  restart: { start: 'restart lab', stops },
  'restart: two members': { before: () => run('member remove lab pi3'), start: 'restart lab', stops: 'a majority' },
  resume: {
    before: () => cluster.interrupt('snapshot schedule lab --every 6h --yes', 'pi1', 'save.sh first'),
    start: { kind: 'resume' },
    applies: ['backups'],
  },
  'resume: a revocation': {
    before: () => cluster.interrupt('certs revoke lab k3s --yes', 'pi3', START),
    start: { kind: 'resume' },
    stops,
  },
  pull: { start: { kind: 'pull' } },
  upgrade: { before: offerUpgrade, start: { kind: 'upgrade' }, stops },
  'members: add': {
    before: () => setFields(cluster, { 'hosts.+': { name: 'pi4', ...describeHost('pi4') } }),
    start: 'member add lab pi4',
    applies: ['zone'],
  },
  'members: remove': { start: { kind: 'members', edit: { verb: 'remove', name: 'pi2' } }, applies: ['zone'], stops },
  'members: replace': { start: { kind: 'members', edit: { verb: 'replace', name: 'pi2' } }, applies: ['zone'], stops },
  'members: update': {
    before: () => setFields(cluster, { 'etcd.peerPort': PORTS.spare }),
    start: { kind: 'members', edit: { verb: 'update', addresses: {} } },
    applies: ['zone'],
    stops,
  },
  'rotate-ca': { start: 'certs rotate-ca lab', applies: ['ca'], stops },
  'rotate-ca: at once': { start: { kind: 'rotate-ca', isLost: true }, applies: ['ca'], stops: 'a majority' },
  revoke: { start: { kind: 'revoke', client: 'root' }, stops },
  restore: {
    start: async () => ({ kind: 'restore', file: await saveSnapshot() }),
    applies: ['zone'],
    stops: 'a majority',
  },
  'restore-keys': {
    start: async () => ({ kind: 'restore-keys', file: await saveSnapshot(), keys: ['app/color'], prefixes: [] }),
  },
  rescue: { before: () => cluster.loseMajority(), start: { kind: 'rescue' }, applies: ['zone'] },
  'save-snapshot': { start: 'snapshot save lab' },
  'recovery-kit': {
    before: () => writeFile(join(cluster.path, 'passphrase'), 'a long passphrase for the kit\n', { mode: 0o600 }),
    start: 'snapshot save lab --with-state --passphrase-file passphrase',
  },
  'save-daily': { start: { kind: 'save-daily' }, applies: ['backups'] },
  'stop-daily': { start: { kind: 'stop-daily' }, overwrites: ['backups'] },
  copies: { start: { kind: 'copies', to: '/mnt/disk' }, applies: ['backups'] },
  notify: { start: 'notify lab', applies: ['alerts'] },
  drill: { start: { kind: 'drill' }, stops },
  defrag: { start: { kind: 'defrag' } },
  connect: { start: 'handoff k3s lab --hosts pi1,pi2,pi3 --no-check' },
  disconnect: { start: { kind: 'disconnect', program: 'k3s' } },
  'handoff: a new client': { start: 'handoff program lab --client app' },
  uninstall: { start: { kind: 'uninstall' }, stops: 'a majority' },
  // It ends with a replay on blank hosts.
  'start-empty': { start: { kind: 'start-empty' }, applies: ALL, stops: 'a majority' },
};

/** Commands whose work has a row under another name, or that change nothing on the hosts of a saved cluster. */
const OTHER_COMMANDS = ['plan', 'adopt', 'health', 'shell', 'certs', 'profile', 'vault', 'member', 'snapshot'];

/** The losses that tell of a cluster without quorum. */
const OUTAGES = ['restart-outage', 'rotation-at-once', 'cluster-ends'];

it('has a row for every operation and command', () => {
  const covered = [...Object.keys(ROWS).map((name) => name.split(':')[0]), ...OTHER_COMMANDS];
  const kinds = FEATURES.flatMap(({ operations, commands }) => Object.keys({ ...operations, ...commands }));
  expect(kinds.filter((kind) => !covered.includes(kind))).toEqual([]);
});

beforeAll(async () => {
  fakeTimers(cluster);
  await setFields(cluster, { snapshots: {}, notify: { to: 'command:/bin/tell' } });
  await run('replay lab');
  await run('handoff k3s lab --hosts pi1,pi2 --no-check');
  await cluster.checkpoint();
});

/** Watches the fake members, whatever the plan says. */
function watchStops(): Pick<Row, 'stops'> {
  const { etcd } = cluster;
  const seen: Pick<Row, 'stops'> = {};
  const stoppedAt = new Map<string, number>();
  // A fake member restarts in no time, so it counts as down until the run has asked the cluster again.
  const isUp = (name: string) => etcd.isRunning(name) && stoppedAt.get(name) !== etcd.calls;
  const hasQuorum = () => etcd.members.filter(({ name }) => isUp(name)).length > etcd.members.length / 2;
  const halt = etcd.halt.bind(etcd);
  const spy = vi.spyOn(etcd, 'halt').mockImplementation((name) => {
    if (!etcd.isRunning(name)) return halt(name);
    const hadQuorum = hasQuorum();
    stoppedAt.set(name, etcd.calls);
    seen.stops ??= 'one at a time';
    if (hadQuorum && !hasQuorum()) seen.stops = 'a majority';
    return halt(name);
  });
  onTestFinished(() => spy.mockRestore());
  return seen;
}

/** @returns the ids of the losses in its plans */
async function perform(start: AppOperation | string): Promise<string[]> {
  const plans: Plan[] = [];
  if (typeof start !== 'string') {
    const end = await operateInApp(cluster, start, { accepts: true, onPlan: (plan) => plans.push(plan) });
    expect(end.error).toBeUndefined();
    expect(end.outcome).not.toBe('declined');
    return plans.flatMap((plan) => splitPlan(plan).losses.map(({ id }) => id));
  }
  const { code, output } = await cluster.try(`${start} --yes --accept-new-host-keys`);
  expect(code, output).toBe(0);
  for (const line of output.trim().split('\n')) plans.push(...[JSON.parse(line).plan ?? []].flat());
  return plans.flatMap(({ findings }) => findings.filter(({ isLoss }) => isLoss).map(({ id }) => id));
}

const findEdits = (text: string): Edit[] => ALL.filter((name) => new RegExp(`pending-${name}\\b`).test(text));

it.each(Object.entries(ROWS))('%s applies only its own edits, and names its outage', async (_name, row) => {
  const { applies = [], overwrites = [] } = row;
  fakeTimers(cluster);
  await row.before?.();
  const start = typeof row.start === 'function' ? await row.start() : row.start;
  await setFields(cluster, Object.assign({}, ...Object.values(EDITS)));
  const seen = watchStops();

  const losses = await perform(start);

  expect(findEdits(readHosts(cluster))).toEqual(applies);
  expect(seen.stops).toBe(row.stops);
  const outages = losses.filter((id) => OUTAGES.includes(id));
  expect(outages.length > 0, `${losses}`).toBe(seen.stops === 'a majority');
  const profile = await readFile(getProfilePath(cluster), 'utf8');
  expect(findEdits(profile)).toEqual(ALL.filter((name) => !overwrites.includes(name)));
});
