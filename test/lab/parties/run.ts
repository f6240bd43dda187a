/** Runs the rows of one setup, and compares what etcd lets each party do with the table. */
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { waitFor } from '../../setup/process.ts';
import type { Host } from '../host.ts';
import { Cluster, record, TIMEOUT_MS } from './cluster.ts';
import type { Holder } from './holders.ts';
import type { Combination } from './pairs.ts';
import { type Case, type Rights, type Row, TABLE } from './table.ts';
import { type Answer, type Files, type Target, TOOLS } from './tools.ts';

const SHARED = '/shared/';
const SECRET = '/secret/';

interface Subject {
  label: string;
  holder: Holder;
  files: Files;
  rights: Rights;
}

interface Probe extends Target {
  label: string;
  prefix: string;
  /** The files have a login, which this probe does not send. */
  omitsLogin: boolean;
}

export function testParties(setup: Combination['setup']): void {
  const { hosts, connect, rows } = TABLE[setup];
  let cluster: Cluster;
  /** Files that an earlier row saw refused. No later event may let them back in. */
  const departed: Subject[] = [];

  beforeAll(async () => {
    cluster = await Cluster.start(setup, hosts, connect);
  }, TIMEOUT_MS);
  afterAll(() => cluster?.stop());

  for (const row of rows) {
    const parties = row.cases.flatMap(({ party }) => party ?? []).join(', ');
    const name = `${parties}: ${row.event} from the ${row.computer} computer (${row.title})`;
    it(name, { timeout: 2 * TIMEOUT_MS }, async () => {
      await record(`### ${setup}: ${name}`);
      await runRow(cluster, row, departed);
    });
  }
}

async function runRow(cluster: Cluster, row: Row, departed: Subject[]): Promise<void> {
  if (row.prepare) await row.prepare(await cluster.switchTo('first'), cluster);
  const computer = await cluster.switchTo(row.computer);
  const old: (Subject & Case)[] = [];
  for (const each of row.cases) {
    const files = await cluster.copyFiles(each.holder);
    old.push({ ...each, label: `old files of ${each.holder.name}`, files, rights: each.old });
  }
  const checkWatches = await openWatches(cluster, row, old);

  const stopPolling = row.event === 'restored over' ? pollSecret(cluster, old.filter(isLimited)) : undefined;
  try {
    await row.act(computer, cluster);
  } finally {
    await report('requests during the restore', (await stopPolling?.()) ?? []);
  }

  const isOn = await hasAuthentication(cluster);
  expect.soft(isOn, 'authentication is on').toBe(row.hasAuthentication);
  const { value } = await writeMarker(cluster, old);
  const subjects = [...old, ...(await copyCurrentFiles(cluster, old))];
  const results = await Promise.all(subjects.map((each) => checkRequests(cluster, each, isOn)));
  await report('requests', results.flat());
  // The requests took long enough for an open watch to receive the marker.
  await report('open watches', await checkWatches(value));
  await report('earlier departures', (await Promise.all(departed.map((each) => checkPorts(cluster, each)))).flat());
  departed.push(...subjects.filter(({ rights }, index) => rights === 'revoked' && results[index]?.length === 0));
}

async function report(what: string, mismatches: string[]): Promise<void> {
  if (mismatches.length > 0) await record(`MISMATCH in ${what}:\n${mismatches.join('\n')}`);
  expect.soft(mismatches, what).toEqual([]);
}

/** Leaves out files that are unchanged, and so are tried as old ones. */
async function copyCurrentFiles(cluster: Cluster, old: readonly (Subject & Case)[]): Promise<Subject[]> {
  const subjects: Subject[] = [];
  for (const earlier of old)
    for (const [holder, rights] of earlier.current) {
      const files = await cluster.copyFiles(holder, earlier.rights === 'revoked');
      if (rights !== earlier.rights || !isDeepStrictEqual(files, earlier.files))
        subjects.push({ label: `new files of ${holder.name}`, holder, files, rights });
    }
  return subjects;
}

const isLimited = ({ rights }: Subject): boolean => rights === 'own' || rights === 'wider';

const hasAuthentication = async (cluster: Cluster): Promise<boolean> =>
  (await cluster.askAsRoot(['auth', 'status'])).includes('Status: true');

/** Each tool with each prefix, spread so that each tool and each prefix meets every member. */
function listProbes({ label, holder, files }: Subject, members: readonly Host[], keyName: string): Probe[] {
  const { login, ...certificate } = files;
  const variants = login && !files.hasCommonName ? [files, certificate] : [files];
  return variants.flatMap((variant) =>
    TOOLS.flatMap((tool, toolIndex) =>
      [holder.home, SHARED, SECRET].map((prefix, prefixIndex) => {
        const member = members[(toolIndex + prefixIndex) % members.length] as Host;
        const omitsLogin = variant !== files;
        const text = `${label}${omitsLogin ? ' without the login' : ''}, ${tool}, ${prefix} on ${member.name}`;
        return { label: text, tool, files: variant, member, prefix, key: prefix + keyName, omitsLogin };
      }),
    ),
  );
}

function isPermitted({ prefix, omitsLogin }: Probe, rights: Rights, isOn: boolean): boolean {
  if (rights === 'revoked' || (omitsLogin && isOn)) return false;
  return rights === 'all' || (prefix !== SECRET && (prefix !== SHARED || rights === 'wider'));
}

/** With authentication on, etcd's JSON API refuses every certificate that has a common name. */
const isServed = (probe: Probe, rights: Rights, isOn: boolean): boolean =>
  isPermitted(probe, rights, isOn) && (probe.tool === 'etcdctl' || !isOn || !probe.files.hasCommonName);

function compare(label: string, answer: Answer, shouldServe: boolean): string[] {
  const expected = shouldServe ? 'served' : 'refused';
  return answer === expected ? [] : [`${label}: expected ${expected}, got ${answer.trim().slice(-300)}`];
}

async function checkRequests(cluster: Cluster, subject: Subject, isOn: boolean): Promise<string[]> {
  const requests = listProbes(subject, cluster.members, 'probe').flatMap((probe) =>
    (['read', 'write'] as const).map(async (request) => {
      const answer = await cluster.tools.ask(probe, request);
      return compare(`${probe.label}, ${request}`, answer, isServed(probe, subject.rights, isOn));
    }),
  );
  return (await Promise.all([...requests, checkPorts(cluster, subject)])).flat();
}

/** A missing user is no revocation, because it ends with authentication. A limited client must not pose as a peer. */
async function checkPorts(cluster: Cluster, { label, files, rights }: Subject): Promise<string[]> {
  const closedPorts = { all: [], wider: [2380], own: [2380], revoked: [2379, 2380] }[rights];
  // The owner's user is limited by its login, and the certificate is root's.
  if (files.login && files.hasCommonName) return [];
  const answers = cluster.members.flatMap((member) =>
    closedPorts.map(async (port) =>
      compare(`${label}, port ${port} on ${member.name}`, await cluster.tools.connect(files, member, port), false),
    ),
  );
  return (await Promise.all(answers)).flat();
}

/** Writes a new value to every watched key. */
async function writeMarker(cluster: Cluster, subjects: readonly Subject[]) {
  const value = `marker-${Date.now()}`;
  const prefixes = new Set([...subjects.map(({ holder }) => holder.home), SHARED, SECRET]);
  const puts = [...prefixes].map((prefix) => `put ${prefix}watched ${value}\n`).join('');
  const { header } = JSON.parse(await cluster.askAsRoot(['txn', '--write-out=json'], `\n${puts}\n\n`));
  return { value, revision: header.revision as number };
}

/** Opens a watch for each probe, and verifies the rights before the event. @returns the check for a later marker */
async function openWatches(cluster: Cluster, row: Row, subjects: readonly (Subject & Case)[]) {
  const members = cluster.members.filter(({ name }) => name !== row.leaving);
  const wasOn = await hasAuthentication(cluster);
  const { value, revision } = await writeMarker(cluster, subjects);
  const open = async (probe: Probe, { before, rights }: Subject & Case) => {
    const watch = await cluster.tools.watch(probe, revision);
    onTestFinished(watch.close);
    const isOpen = isServed(probe, before, wasOn);
    return { ...watch, label: probe.label, isOpen, mayGoOn: isPermitted(probe, rights, row.hasAuthentication) };
  };
  const watches: Awaited<ReturnType<typeof open>>[] = [];
  for (const subject of subjects)
    watches.push(...(await Promise.all(listProbes(subject, members, 'watched').map((each) => open(each, subject)))));

  const check = async (marker: string, expected: (watch: (typeof watches)[number]) => boolean | undefined) => {
    const haveAll = () => watches.every((each) => !expected(each) || each.hasReceived(marker));
    await waitFor('the watches', haveAll, 30_000).catch(() => undefined);
    return watches
      .filter((each) => expected(each) === !each.hasReceived(marker))
      .map((each) => `${each.label}: the watch ${expected(each) ? 'missed' : 'received'} a write`);
  };
  await report('watches before the event', await check(value, ({ isOpen }) => isOpen));
  // Only wider access promises to keep connections. After other events, a permitted watch may have ended.
  const keepsWatches = row.event === 'widened';
  return (marker: string) => check(marker, ({ isOpen, mayGoOn }) => mayGoOn && ((keepsWatches && isOpen) || undefined));
}

/** Reads outside the subjects' prefixes until it is stopped. @returns a function that stops, and lists what was served */
function pollSecret(cluster: Cluster, subjects: readonly Subject[]): () => Promise<string[]> {
  const probes = subjects.flatMap((each) => listProbes(each, cluster.members, 'watched'));
  const served = new Set<string>();
  let isStopped = false;
  const loops = TOOLS.map(async (tool) => {
    const own = probes.filter((each) => each.tool === tool && each.prefix === SECRET);
    for (let turn = 0; !isStopped; turn += 1) {
      const probe = own[turn % own.length] as Probe;
      if ((await cluster.tools.ask(probe, 'read', [1])) === 'served') served.add(`${probe.label}: served`);
      await sleep(250);
    }
  });
  return async () => {
    isStopped = true;
    await Promise.all(loops);
    return [...served];
  };
}
