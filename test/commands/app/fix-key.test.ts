/** On a saved cluster, the app's `f` resolves a fault or is not offered; `doctor --fix` makes the same choice. */
import { describe, expect, it } from 'vitest';
import { WizardError } from '../../../src/base/errors.ts';
import { createAppServices } from '../../../src/commands/app/services.ts';
import { chooseFix } from '../../../src/doctor/fix/choose.ts';
import { noteFixResult } from '../../../src/doctor/guide/fix-result.ts';
import type { DoctorReport } from '../../../src/doctor/guide/services.ts';
import { diagnoseEvidence } from '../../../src/doctor/inspection.ts';
import { AcceptedSecrets } from '../../../src/hosts/prompter.ts';
import { type Break, broken, down, failDials, redial } from '../../doctor/clusters/break.ts';
import { FakeCluster } from '../../support/fake-cluster.ts';
import { typing } from '../../support/home.ts';
import { variant, variants } from '../../support/variants.ts';
import { CAUTIOUS, fakeIo } from './fake-io.ts';

const cluster = new FakeCluster('built');

function openApp() {
  const variables = { PATH: process.env.PATH ?? '', ...cluster.variables };
  const io = fakeIo(cluster.path, variables, { secrets: { accepted: new AcceptedSecrets() } });
  const services = createAppServices(io);
  const agree = async () => true;
  const interaction = { ...CAUTIOUS, acceptPlan: agree, typeName: agree, readsPlans: true as const };
  const run = { interaction, emit: () => {}, signal: io.signal };
  const check = (before?: DoctorReport) =>
    services.doctor.diagnose({ profile: 'lab' }, CAUTIOUS, () => {}, io.signal, before);
  const fix = async (report: DoctorReport) => {
    const result = await services.operate('lab', report.fix?.operation ?? expect.fail('no fix'), run);
    expect(result.error).toBeUndefined();
    return check(noteFixResult(report, result));
  };
  return { check, fix };
}

async function stop(): Promise<void> {
  await cluster.etcd.halt('pi3');
  cluster.refresh();
}

async function wipe(): Promise<void> {
  cluster.data.delete('pi3');
  await stop();
}

function fill(): void {
  cluster.etcd.isFull = true;
}

it.each<[string, () => unknown, string | undefined]>([
  ['a stopped member', stop, 'replay'],
  ...variants([
    'an emptied certificate',
    () => cluster.hosts.pi3.files.set('/etc/etcd/ssl/server.pem', { text: '', mode: '0644' }) && cluster.refresh(),
    'replay',
  ]),
  ...variants(['a full database', fill, 'defrag']),
  ...variants(['a wiped member', wipe, 'members']),
  ['a full database beside a reinstalled host', () => cluster.lose('pi3').then(fill), undefined],
  ['a reinstalled host, which has its own choices', () => cluster.lose('pi3'), undefined],
])('for %s, f is absent or resolves it', async (_name, cause, kind) => {
  await cause();
  const app = openApp();
  const report = await app.check();
  expect(report.findings).not.toEqual([]);
  expect(report.fix?.operation?.kind, JSON.stringify(report.findings)).toBe(kind);
  if (kind === undefined) return;
  expect(report.summary).toContainEqual({ kind: 'repair', text: report.fix?.text });
  expect((await app.fix(report)).findings).toEqual([]);
});

variant('withholds a run that has left its finding, until that finding was gone', async () => {
  const app = openApp();
  await stop();
  const report = await app.check();
  const refused = { outcome: 'failed' as const, summary: [], error: new WizardError('authentication', '') };
  expect((await app.check(noteFixResult(report, refused))).fix).toBeDefined();
  expect((await app.check(noteFixResult(report, { outcome: 'healthy' }))).fix).toBeUndefined();
  expect((await app.check()).fix).toBeUndefined();
  await app.fix(report);
  await stop();
  expect((await app.check()).fix).toBeDefined();
});

describe.each<[string, () => unknown]>([
  ['defrag lab', fill],
  ['member replace lab pi3', wipe],
])('doctor --fix, where the fix is "%s"', (command, cause) => {
  it('only prints that command under --yes', async () => {
    await cause();
    const { code, stdout } = await cluster.run(['doctor', 'lab', '--fix', '--yes']);
    expect([code, stdout.trimEnd().split('\n').at(-1)]).toEqual([5, `  etcd-wizard ${command}`]);
    expect(cluster.etcd.isFull || !cluster.etcd.isRunning('pi3')).toBe(true);
  });

  it('runs it once the user confirms its plan', async () => {
    await cause();
    await cluster.expectRun('doctor lab --fix --plain', 0, '✓ fixed', typing('y', 'lab'));
  });
});

const SILENT = { stage: 'tls', code: 'ETIMEDOUT', plain: 'silent', chain: [], etcd: undefined, answered: undefined };

it.each<[string, Break, string[] | undefined]>([
  ['a frozen member is restarted', ({ evidence }) => redial(evidence, { to: 'pi3' }, SILENT), ['pi3']],
  [
    'another program on a stopped member’s ports gets no fix',
    ({ evidence, pi3 }) => {
      down(evidence, pi3, 1);
      redial(evidence, { to: 'pi3' }, SILENT);
    },
    undefined,
  ],
  ['dropped packets get no fix', ({ evidence }) => failDials(evidence, 'pi3', 'ETIMEDOUT'), undefined],
])('%s', async (_name, change, restarted) => {
  const inspection = diagnoseEvidence(await broken(change));
  const choice = chooseFix(inspection, { isSaved: true, isAttended: true });
  expect(inspection.diagnosis.findings).not.toEqual([]);
  expect(
    choice?.remediation?.restarts.map(({ host }) => host),
    JSON.stringify(inspection.diagnosis.findings),
  ).toEqual(restarted);
});
