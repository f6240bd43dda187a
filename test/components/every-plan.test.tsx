/** The plan of every operation on the fake cluster, drawn in a standard window and in a small one. */

import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { DoctorRun } from '../../components/features/doctor/run.tsx';
import type { AppOperation } from '../../components/operations.ts';
import { PromptQueue } from '../../components/prompt-queue.ts';
import { PromptScreen } from '../../components/screens/prompt-screen.tsx';
import type { DoctorJob } from '../../src/doctor/guide/services.ts';
import { describeCluster } from '../../src/doctor/repair/plan/repair.ts';
import { toPlan } from '../../src/doctor/repair/plan/to-plan.ts';
import { planUndo } from '../../src/doctor/repair/plan/undo.ts';
import type { PlanJob } from '../../src/features/handoff/issue-client.ts';
import { connectProgram } from '../../src/features/handoff/program.ts';
import { FEATURES } from '../../src/features/index.ts';
import { AcceptedSecrets } from '../../src/hosts/prompter.ts';
import { splitPlan } from '../../src/plan/losses.ts';
import type { Plan } from '../../src/plan/types.ts';
import type { Profile } from '../../src/profile/schema.ts';
import type { WindowSize } from '../../src/terminal/ink.ts';
import { CAUTIOUS, fakeIo } from '../commands/app/fake-io.ts';
import { inspect, plan as planRepair, trustsOtherCa } from '../doctor/repair/plans.ts';
import { createRecord, LOGINS, SCRIPT } from '../doctor/repair/records.ts';
import { Disaster } from '../features/rescue/disaster.ts';
import { SITUATIONS } from '../plan/situations.ts';
import { operateInApp } from '../support/app.ts';
import { PORTS, START } from '../support/fake-cluster.ts';
import { listRows, variants } from '../support/variants.ts';
import { draw, settle } from './draw.tsx';

const cluster = new Disaster();
const run = (line: string) => cluster.expectRun(`${line} --yes --accept-new-host-keys`, 0, []);

interface Case {
  /** Prepares the cluster. @returns what to start in the app, or a plan that is made elsewhere */
  prepare(): Promise<AppOperation | Plan>;
  /** The ids, the gravest first. */
  losses?: string[];
  /** The fields that only their old and new values explain. */
  fields?: string[];
}

/** @param before command lines, and other changes to the cluster */
const start =
  (operation: AppOperation, ...before: (string | (() => unknown))[]): Case['prepare'] =>
  async () => {
    for (const step of before) await (typeof step === 'string' ? run(step) : step());
    return operation;
  };

const addClient = (client: Profile['certificates']['clients'][number]): AppOperation => ({
  kind: 'settings',
  apply: (file) => ({ ...file, certificates: { ...file.certificates, clients: [{ commonName: 'root' }, client] } }),
});

async function saveSnapshot(): Promise<string> {
  cluster.etcd.keys.set('app/color', 'red');
  await run('snapshot save lab');
  cluster.etcd.keys.set('app/color', 'blue');
  return join(cluster.path, (await readdir(cluster.path)).find((name) => name.endsWith('.db')) ?? '');
}

function swell(): void {
  for (const member of cluster.etcd.members) Object.assign(member, { size: 2 ** 20 * 500, used: 2 ** 20 });
  cluster.etcd.revision = 20_000;
}

function offerUpgrade(): void {
  cluster.candidate = '3.9.2';
  cluster.refresh();
}

async function changeElsewhere(): Promise<void> {
  const before = await readFile(PROFILE, 'utf8');
  const seen = await readFile(join(cluster.state.folder, 'last-applied.json'));
  await addName();
  await run('replay lab');
  await writeFile(PROFILE, before);
  await writeFile(join(cluster.state.folder, 'last-applied.json'), seen);
}

async function planDoctorsUndo(): Promise<Plan> {
  const { evidence, diagnosis } = await inspect();
  const states = new Map(Object.values(LOGINS).map((login) => [login, { pending: [SCRIPT], changed: [] }]));
  return planUndo(createRecord(), describeCluster(evidence, diagnosis.findings), states).plan;
}

const PROFILE = join(cluster.path, '.config/etcd-wizard/profiles/lab.yaml');
const addName = () => cluster.edit(/^etcd:/m, 'certificates:\n  extraSans: [etcd.home]\netcd:');
const K3S = 'handoff k3s lab --hosts pi1,pi2 --no-check';
const APP = 'handoff program lab --client app';
const ALERTS = 'command:/usr/local/bin/tell';

/** By the kind of operation, which a colon separates from the situation. */
const CASES: Record<string, Case> = {
  'replay: a new cluster': { prepare: async () => SITUATIONS['a new cluster from packages']?.() ?? expect.fail() },
  'replay: an edited profile': { prepare: start({ kind: 'replay' }, addName), fields: ['certificates.extraSans'] },
  'replay: a renewal': { prepare: start({ kind: 'replay', renew: 'all' }) },
  'replay: a fix': { prepare: async () => SITUATIONS['a fix']?.() ?? expect.fail() },
  restart: { prepare: async () => SITUATIONS['a restart']?.() ?? expect.fail() },
  resume: { prepare: start({ kind: 'resume' }, () => cluster.interrupt('restart lab --yes', 'pi3', START)) },
  pull: { prepare: start({ kind: 'pull' }, changeElsewhere), fields: ['certificates.extraSans'] },
  'settings: a client': { prepare: start(addClient({ commonName: 'my.app' })) },
  'settings: the first key prefix': {
    prepare: start(addClient({ commonName: 'sensor', access: [{ prefix: '/sensor/', may: 'write' }] })),
    losses: ['json-clients-refused', 'users-on'],
  },
  upgrade: { prepare: start({ kind: 'upgrade' }, offerUpgrade) },
  'members: add': {
    prepare: start(
      { kind: 'members', edit: { verb: 'add', name: 'pi4' } },
      () => cluster.addHost('pi4'),
      () => cluster.show('member add lab pi4 --dry-run --accept-new-host-keys'),
    ),
  },
  'members: remove': {
    prepare: start({ kind: 'members', edit: { verb: 'remove', name: 'pi2' } }, K3S),
    losses: ['member-change', 'access-revoked'],
  },
  'members: replace': {
    prepare: start({ kind: 'members', edit: { verb: 'replace', name: 'pi2' } }),
    losses: ['replaces-healthy'],
  },
  'members: update': {
    prepare: start({ kind: 'members', edit: { verb: 'update', addresses: {} } }, () =>
      cluster.edit(/peerPort: \d+/, `peerPort: ${PORTS.spare}`),
    ),
  },
  'rotate-ca': { prepare: start({ kind: 'rotate-ca' }) },
  'rotate-ca: at once': {
    prepare: start({ kind: 'rotate-ca', isLost: true }),
    losses: ['rotation-clients', 'rotation-at-once'],
  },
  revoke: { prepare: start({ kind: 'revoke', client: 'root' }), losses: ['certificates-revoked'] },
  restore: {
    prepare: async () => ({ kind: 'restore', file: await saveSnapshot() }),
    losses: ['snapshot-restore', 'restart-outage'],
  },
  'restore-keys': {
    prepare: async () => ({ kind: 'restore-keys', file: await saveSnapshot(), keys: ['app/color'], prefixes: [] }),
    losses: ['keys-overwritten'],
  },
  rescue: {
    prepare: start({ kind: 'rescue' }, K3S, () => cluster.loseMajority()),
    losses: ['last-writes', 'hosts-left-out', 'second-cluster', 'client-restore', 'access-revoked'],
  },
  'save-daily': { prepare: start({ kind: 'save-daily' }) },
  'stop-daily': { prepare: start({ kind: 'stop-daily' }, 'snapshot schedule lab'), losses: ['setting-changed'] },
  copies: { prepare: start({ kind: 'copies', to: '/mnt/disk' }) },
  notify: { prepare: start({ kind: 'notify', to: ALERTS }) },
  drill: { prepare: start({ kind: 'drill' }) },
  defrag: { prepare: start({ kind: 'defrag' }, swell), losses: ['history-deleted'] },
  connect: { prepare: start({ kind: 'connect', program: 'k3s', hosts: 'pi1' }) },
  'open-metrics': { prepare: start({ kind: 'open-metrics', showsJob: true }), fields: ['etcd.metricsUrl'] },
  disconnect: {
    prepare: start({ kind: 'disconnect', program: 'k3s' }, K3S),
    losses: ['client-removal', 'access-revoked'],
  },
  'limit-program': {
    prepare: start({ kind: 'limit-program', program: 'app', prefixes: ['/app/'] }, APP),
    losses: ['json-clients-refused', 'users-on', 'setting-changed'],
    fields: ['certificates.clients.app.access'],
  },
  'remove-program': {
    prepare: start({ kind: 'remove-program', program: 'app' }, APP),
    losses: ['certificates-revoked'],
    fields: ['certificates.clients.app'],
  },
  'write-files': { prepare: start({ kind: 'write-files', client: 'app', host: 'pi1' }, APP) },
  uninstall: { prepare: start({ kind: 'uninstall' }), losses: ['cluster-ends'] },
  'start-empty': { prepare: start({ kind: 'start-empty' }), losses: ['cluster-ends'] },
  'doctor: a repair': { prepare: async () => toPlan(await planRepair(trustsOtherCa), undefined) },
  'doctor: an undo': { prepare: planDoctorsUndo, losses: ['faults-return'] },
};

/** They only read the cluster. */
const WITHOUT_PLAN = ['save-snapshot', 'recovery-kit'];

it('has a case for every operation', () => {
  const covered = [...Object.keys(CASES).map((name) => name.split(':')[0]), ...WITHOUT_PLAN];
  const kinds = FEATURES.flatMap(({ operations = {} }) => Object.keys(operations));
  expect(kinds.filter((kind) => !covered.includes(kind))).toEqual([]);
});

async function makePlan(name: string, { prepare }: Case): Promise<Plan> {
  const prepared = await prepare();
  if (!('kind' in prepared)) return prepared;
  expect(name.split(':')[0]).toBe(prepared.kind);
  const plans: Plan[] = [];
  const end = await operateInApp(cluster, prepared, { typesName: true, onPlan: (plan) => plans.push(plan) });
  return plans[0] ?? expect.fail(JSON.stringify(end));
}

/** Wrapping may break a line anywhere. */
const squeeze = (text: string): string => text.replace(/\s+/g, '');

/** @returns for each window its text, and the block of lines that ends with the confirmation */
async function drawPlan(plan: Plan) {
  const screen = draw(<PromptScreen prompt={{ kind: 'plan', plan, changed: false, answer() {} }} />);
  await settle(1000);
  const read = async (size: WindowSize) => {
    await screen.resize(size);
    const text = screen.text();
    const beside = text.split(/\n *\n/).find((block) => block.includes('Press y to apply'));
    return { text, beside: squeeze(beside ?? expect.fail(text)) };
  };
  return { standard: await read({ columns: 80, rows: 24 }), small: await read({ columns: 60, rows: 20 }) };
}

const VARIANTS = [
  'resume',
  'members: remove',
  'members: replace',
  'members: update',
  'rotate-ca',
  'rotate-ca: at once',
  'revoke',
  'restore',
  'copies',
  'drill',
  'connect',
  'remove-program',
  'write-files',
  'pull',
  'members: add',
  'restore-keys',
  'stop-daily',
  'disconnect',
  'limit-program',
];

it.each(listRows(CASES, VARIANTS))('%s', async (name, each) => {
  const plan = await makePlan(name, each);
  const { losses } = splitPlan(plan);
  const { standard, small } = await drawPlan(plan);
  expect(losses.map(({ id }) => id)).toEqual(each.losses ?? []);

  const texts = losses.map(({ what }) => squeeze(what));
  const positions = texts.map((text) => standard.beside.indexOf(text));
  expect(positions, standard.text).not.toContain(-1);
  expect(positions).toEqual(positions.toSorted((one, other) => one - other));

  for (const { why } of losses) expect(standard.beside, standard.text).toContain(squeeze(why));

  const counted = Number(/(\d+)moreatthetop/.exec(small.beside)?.[1] ?? 0);
  const shown = texts.filter((text) => small.beside.includes(text));
  expect(shown, small.text).toEqual(texts.slice(0, Math.max(1, texts.length - counted)));

  for (const { text } of [standard, small]) {
    expect(text.match(/^ *Plan\b/gm)).toHaveLength(1);
    const fields = plan.changes?.map(({ field }) => field).filter((field) => new RegExp(`[·▲] ${field}`).test(text));
    expect(fields ?? [], text).toEqual(each.fields ?? []);
  }
});

it.each([
  ['rotate-ca: at once', 'CA rotation'],
  ...variants(['rescue', 'rescue']),
  ...variants(['restore', 'snapshot restore']),
])('the heading of %s says what the user asked for', async (name, purpose) => {
  const { standard } = await drawPlan(await makePlan(name, CASES[name] ?? expect.fail()));
  expect(standard.text).toContain(`Plan for lab   ${purpose};`);
});

it('the first backups say how many are kept, because their settings are not shown', async () => {
  const { standard } = await drawPlan(await makePlan('copies', CASES.copies ?? expect.fail()));
  expect(standard.text).toMatch(/newest 7\b[\s\S]*newest 30\b/);
});

it('a pull warns of what the profile would newly reach, without the padding of a table', async () => {
  const { findings } = await makePlan('pull', CASES.pull ?? expect.fail());
  expect(findings).toMatchObject([{ id: 'profile-reach', what: expect.stringMatching(/\S etcd\.home$/) }]);
});

it('a client that is added as part of other work gets the plan screen, not a text', async () => {
  const plans: Plan[] = [];
  const io = fakeIo(cluster.path, { PATH: process.env.PATH ?? '' }, { secrets: { accepted: new AcceptedSecrets() } });
  const job: PlanJob = {
    interaction: CAUTIOUS,
    signal: io.signal,
    confirm: () => expect.fail(),
    async confirmPlan(plan) {
      plans.push(plan);
      return false;
    },
  };
  expect(await connectProgram(io, 'lab', { client: 'app' }, { access: {}, job })).toBeUndefined();

  const onDone = vi.fn();
  const confirm = async (shown: DoctorJob) => shown.confirmPlan?.(plans[0] ?? expect.fail(), false);
  const handlers = { onDone, onFailed() {}, onBack() {} };
  const screen = draw(<DoctorRun title="" prompts={new PromptQueue()} run={confirm} {...handlers} />);
  await screen.fits('Press y to apply');
  await screen.press('y');
  expect(onDone).toHaveBeenCalledWith(true);
});
