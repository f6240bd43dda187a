/** Backups are on unless the profile turns them off. The hosts and their backup script are fakes. */
import { readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { readProfileStatus } from '../../../../src/commands/app/profile-status.ts';
import { SNAPSHOTS } from '../../../../src/etcd/host-timers.ts';
import { RECORD_FILE } from '../../../../src/plan/applied/record.ts';
import { openProfile } from '../../../../src/profile/store.ts';
import { LAST_APPLIED } from '../../../../src/state/last-applied.ts';
import { fakeIo } from '../../../commands/app/fake-io.ts';
import { operateInApp } from '../../../support/app.ts';
import { FakeCluster, type Name } from '../../../support/fake-cluster.ts';
import { variant, variants } from '../../../support/variants.ts';

const MEMBERS = ['pi1', 'pi2', 'pi3'] as const;
const PACK = 'pack --passphrase-file passphrase';
const cluster = new FakeCluster('built');
const env = { XDG_CONFIG_HOME: join(cluster.path, 'b/config'), XDG_STATE_HOME: join(cluster.path, 'b/state') };
const first = (line: string, code = 0, ...parts: string[]) => cluster.expectRun(`${line} --yes`, code, parts);
const second = (line: string, code = 0, ...parts: string[]) => cluster.expectRun(`${line} --yes`, code, parts, { env });
const listScheduled = () => MEMBERS.filter((name) => cluster.hosts[name].files.has(SNAPSHOTS.settings));
const forgetSecondsRecord = () => rm(join(env.XDG_STATE_HOME, 'etcd-wizard/lab', LAST_APPLIED), { force: true });

const formatResult = (text: string | undefined) =>
  text === undefined ? '' : `file: ${Math.floor(Date.now() / 1000)} ${SNAPSHOTS.result}\n${text}\n`;

function setResult(name: Name, text: string): void {
  cluster.hosts[name].files.set(SNAPSHOTS.result, { text });
  cluster.refresh();
}

async function readHealth() {
  const { code, stdout } = await cluster.run(['health', 'lab', '--once', '--json']);
  return { code, unmet: JSON.parse(stdout).unmet };
}

/** The home screen's warning. It may not log in to any host. */
async function readHomeRemark(): Promise<string> {
  const countLogins = () => MEMBERS.map((name) => cluster.hosts[name].connections);
  const before = countLogins();
  const io = {
    ...fakeIo(cluster.path),
    paths: { ...fakeIo(cluster.path).paths, state: dirname(cluster.state.folder) },
  };
  const { profile } = await openProfile(io, join(cluster.path, '.config/etcd-wizard/profiles/lab.yaml'));
  const { remark } = await readProfileStatus(io, profile, io.signal);
  expect(countLogins()).toEqual(before);
  return remark ?? '';
}

/** @param failing the host that has no room */
function fakeBackupScripts(failing?: string): void {
  for (const name of MEMBERS) {
    const host = cluster.hosts[name];
    const { answer } = host;
    host.answer = (request) => {
      if ([request.script, ...request.args].join(' ').includes(`rm -rf ${SNAPSHOTS.folder}`))
        for (const path of [SNAPSHOTS.settings, SNAPSHOTS.result]) host.files.delete(path);
      if (request.args[0] === SNAPSHOTS.result) return { stdout: formatResult(host.files.get(SNAPSHOTS.result)?.text) };
      const [, how] = /save\.sh (first|now)/.exec(request.script) ?? [];
      if (how === undefined) return answer(request);
      const [state, text] = name === failing ? [how === 'first' ? 'unready' : 'failed', 'No room'] : ['ok', 'Saved'];
      host.files.set(SNAPSHOTS.result, { text: `${state} ${Math.floor(Date.now() / 1000)} ${text}\n` });
      cluster.refresh();
      return { code: state === 'ok' ? 0 : 1, stderr: `${text}\n` };
    };
  }
}
beforeEach(() => fakeBackupScripts());

// Profile, state and records as 1.7.0 wrote them for a cluster without backups.
beforeAll(async () => {
  const omit = (json: string) =>
    JSON.stringify(JSON.parse(json), (key, each) => (key === 'snapshots' ? undefined : each));
  await cluster.edit(/^snapshots: false\n/m, '');
  const seen = join(cluster.state.folder, LAST_APPLIED);
  await writeFile(seen, omit(await readFile(seen, 'utf8')));
  for (const { files } of MEMBERS.map((name) => cluster.hosts[name]))
    files.set(RECORD_FILE, { ...files.get(RECORD_FILE), text: omit(files.get(RECORD_FILE)?.text ?? '') });
  cluster.refresh();
  await writeFile(join(cluster.path, 'passphrase'), 'a long passphrase for the pack\n', { mode: 0o600 });
  await first(`profile export lab ${PACK} --with-state`);
  await second(`profile import ${PACK}`);
  await second('plan lab --accept-new-host-keys', 2);
  await cluster.checkpoint();
});

describe('a cluster from before the default', () => {
  it('gets backups with its next replay, and with no other operation', async () => {
    await first('certs renew lab --all');
    await first('member remove lab pi3');
    expect(listScheduled()).toEqual([]);
    await first('plan lab --json', 2, '"id":"host-snapshots:pi1"', '"field":"snapshots"');
    await first('replay lab');
    expect(listScheduled()).toEqual(['pi1', 'pi2']);
    await first('plan lab');
  });

  it('gets them from a computer that has seen no record', async () => {
    await forgetSecondsRecord();
    await second('replay lab');
    expect(listScheduled()).toEqual(MEMBERS);
    await first('plan lab');
  });

  variant('keeps the record of the latest snapshot through a setup, and repeats one that left no result', async () => {
    await first('replay lab');
    const host = cluster.hosts.pi1;
    const saved = 'saved 1 1 /var/backups/etcd-snapshots/lab/1.db\n';
    host.files.set(SNAPSHOTS.result, { text: `failed 1 Not there\n${saved}` });
    const { answer } = host;
    host.answer = (request) => (request.script.includes('save.sh first') ? { code: 1 } : answer(request));
    cluster.refresh();
    await first('snapshot schedule lab --keep 2', 4);
    expect(host.files.get(SNAPSHOTS.result)?.text).toBe(`\n${saved}`);
    cluster.refresh();
    await first('plan lab --json', 2, '"id":"host-snapshots:pi1"');
  });

  variant('keeps a schedule that another computer chose', async () => {
    await first('snapshot schedule lab --every 6h');
    await second('replay lab --json', 1, '"profile-outdated"');
    await second('profile pull lab');
    await second('plan lab');
  });
});

describe('backups that were turned off', () => {
  it.each([
    ['before they began', async () => undefined],
    ...variants(['later', () => first('replay lab')]),
    ...variants(['on a computer without a record', forgetSecondsRecord]),
  ])('stay off on both computers: %s', async (_, prepare) => {
    await prepare();
    await first('snapshot schedule lab --off');
    await first('plan lab');
    await second('replay lab --json', 1, '"profile-outdated"');
    await second('profile pull lab');
    await second('plan lab');
    expect(listScheduled()).toEqual([]);
  });

  variant('stay off after the app did it, until they are turned on again', async () => {
    await first('replay lab');
    await operateInApp(cluster, { kind: 'stop-daily' }, { accepts: true });
    await first('replay lab');
    expect(listScheduled()).toEqual([]);
    await first('snapshot schedule lab');
    expect(listScheduled()).toEqual(MEMBERS);
  });
});

describe('a backup that has failed', () => {
  beforeEach(async () => {
    await first('replay lab');
    setResult('pi2', `failed ${Math.floor(Date.now() / 1000)} The folder is gone\n`);
  });

  it('shows in health, the plan, the doctor and the home screen, until a replay has taken it', async () => {
    expect(await readHealth()).toEqual({ code: 3, unmet: { backups: 'failing' } });
    expect(await readHomeRemark()).toContain('pi2');
    await first('plan lab --json', 2, '"id":"retry-backup:pi2"');
    await first('doctor lab', 3, 'The folder is gone');
    await first('replay lab');
    expect(await readHomeRemark()).not.toContain('pi2');
    expect(await readHealth()).toEqual({ code: 0 });
    await first('doctor lab');
  });

  variant('fails a replay that cannot take it, and no other operation', async () => {
    fakeBackupScripts('pi2');
    await first('replay lab --json', 4, '"undone":["step-skipped"]');
    await first('member remove lab pi3');
  });

  variant('does not count on a host that cannot be read, but stays on the home screen', async () => {
    await readHealth();
    cluster.hosts.pi2.refusesLogins = true;
    expect(await readHealth()).toEqual({ code: 0 });
    expect(await readHomeRemark()).toContain('pi2');
  });

  variant('leaves the home screen when backups are turned off', async () => {
    await readHealth();
    await first('snapshot schedule lab --off');
    expect(await readHomeRemark()).not.toContain('pi2');
    expect(await readHealth()).toEqual({ code: 0 });
  });
});

it('reports backups as missing only where the job is not installed, not where its result is empty', async () => {
  expect(await readHealth()).toEqual({ code: 3, unmet: { backups: 'missing' } });
  expect(await readHomeRemark()).toContain('pi1');
  await first('doctor lab');
  await first('replay lab');
  setResult('pi2', '');
  expect(await readHealth()).toEqual({ code: 0 });
  expect(await readHomeRemark()).not.toContain('pi');
});

variant('does not exit with 0 if the host that replaces a member cannot take backups', async () => {
  await first('replay lab');
  await cluster.lose('pi2');
  fakeBackupScripts('pi2');
  await first('member replace lab pi2 --json', 4, 'step-skipped');
});

it('builds a cluster although a host cannot take backups, and does not exit with 0 until it can', async () => {
  await cluster.wipe();
  await cluster.edit(/^snapshots: false\n/m, '');
  fakeBackupScripts('pi2');
  await first('replay lab --accept-new-host-keys --json', 4, '"outcome":"healthy"', '"undone":["step-skipped"]');
  expect(await readHomeRemark()).toContain('pi2');
  await first('plan lab --json', 2, '"host-snapshot-failed"', '"id":"host-snapshots:pi2"');
  await first('replay lab', 4, 'No room', 'etcd-wizard replay lab');
  await first('certs renew lab --all');
  await first('snapshot schedule lab', 4, 'No room');

  fakeBackupScripts();
  await first('snapshot schedule ./.config/etcd-wizard/profiles/lab.yaml');
  expect(cluster.hosts.pi2.files.get(SNAPSHOTS.result)?.text).toMatch(/^ok /);
});
