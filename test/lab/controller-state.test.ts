/** The controller's side: its state folder lost, copied, damaged or under a passphrase; two runs at the same time. */
import { cp, readFile, rename, rm, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Controller } from './controller.ts';
import { startAgain } from './interruption.ts';
import { Lab } from './lab.ts';
import { expectNothingToDo } from './outcome.ts';

const WATCHED = ['/etc/etcd', '/etc/systemd/system', '/var/backups', '/run/etcd-wizard.lock', '/var/tmp'];
const NAME = 'homelab.yaml';

let lab: Lab;
/** The first machine, and another one with nothing of its state. */
let mine: Controller;
let other: Controller;
/** The same cluster with one name more in every server certificate: something has to be signed for it. */
let changed: string;
beforeAll(async () => {
  lab = await Lab.start({ hosts: 3 });
  mine = lab.controller;
  other = await lab.newController('other');
  for (const each of [mine, other]) await each.profile({}, { file: NAME });
  changed = await mine.profile({ certificates: { extraSans: ['etcd.example'] } }, { file: 'changed.yaml' });
});
afterAll(async () => await lab?.stop());

const folder = (controller: Controller) => join(controller.home, '.local/state/etcd-wizard/homelab');
const readFileTrees = () => Promise.all(lab.hosts.map((host) => host.tree(...WATCHED)));
const replay = (controller: Controller, ...more: string[]) => controller.run(['replay', NAME, ...more]);

describe('two replays at the same time', () => {
  it.each(['one machine', 'two machines'])(
    'from %s: one builds the cluster, the other stops without a change',
    async (from) => {
      await startAgain(lab);
      await rm(folder(other), { recursive: true, force: true });
      const pair = from === 'one machine' ? [mine, mine] : [mine, other];
      const runs = await Promise.all(pair.map((controller) => replay(controller, '--yes')));
      const winner = runs.findIndex(({ code }) => code === 0);
      const loser = runs[1 - winner];
      const both = runs.map(({ stdout, stderr }) => stdout + stderr).join('\n=====\n');
      expect(runs.map(({ code }) => code).sort(), both).toEqual([0, 1]);
      expect(loser?.stderr).toMatch(/is locked by another run|hold homelab’s CAs, which this computer does not have/);
      expect(loser?.stderr).not.toContain('Changed so far');
      await expectNothingToDo(pair[winner] ?? mine, NAME);
      // From now on `mine` is the machine that has the cluster.
      if (pair[winner] === other) [mine, other] = [other, mine];
    },
  );

  it('stop at another run’s lock, report its owner and age and release their own locks', async () => {
    const foreignLock = await lab
      .host(1)
      .sh(
        'printf "a-run\\t%s\\thomelab\\tann@laptop (pid 5)\\n" "$(date +%s)" | tee /run/etcd-wizard.lock; touch -d "30 seconds ago" /run/etcd-wizard.lock',
      );
    const profile = await mine.profile({ certificates: { extraSans: ['etcd.example'] } }, { file: 'changed.yaml' });
    changed = profile;
    const stopped = await mine.run(['replay', profile, '--yes']);
    expect(stopped, stopped.stderr).toMatchObject({ code: 1 });
    expect(stopped.stderr).toMatch(
      /pi2 is locked by another run\n.*held by ann@laptop \(pid 5\) \(cluster homelab\) and was last refreshed 3\d s ago/,
    );
    expect(stopped.stderr).toContain('This run did not change any hosts.');
    expect(await lab.host(1).read('/run/etcd-wizard.lock')).toBe(foreignLock);
    for (const index of [0, 2]) expect(await lab.host(index).exists('/run/etcd-wizard.lock')).toBe(false);
    // What changes nothing needs no lock.
    await expectNothingToDo(mine, NAME);
    await lab.host(1).sh('rm /run/etcd-wizard.lock');
  });

  it('change nothing more on a host whose lock another run took over', async () => {
    const tree = () => lab.host(1).tree('/etc', '/var/backups');
    const before = await tree();
    // As after a long sleep of the first machine, which its next refresh would notice only later.
    await lab.host(1).sh(`setsid -f sh -c 'until [ -e /run/etcd-wizard.lock ]; do sleep 0.02; done
      printf "other\\t%s\\thomelab\\tbob@pc\\n" "$(date +%s)" >/run/etcd-wizard.lock' >/dev/null 2>&1 </dev/null`);
    const stopped = await mine.run(['replay', changed, '--yes']);
    expect(stopped.code, stopped.stdout).not.toBe(0);
    expect(stopped.stderr).toMatch(/pi2: another run took over the lock\n.*held by bob@pc/);
    expect(await tree()).toEqual(before);
    expect(await lab.host(1).read('/run/etcd-wizard.lock')).toContain('bob@pc');
    await lab.host(1).sh('rm /run/etcd-wizard.lock');
    const after = await replay(mine, '--yes');
    expect(after, after.stderr).toMatchObject({ code: 0 });
  });
});

describe('controller state folder', () => {
  it('must be copied to a second machine, which otherwise stops instead of creating a second CA', async () => {
    const before = await readFileTrees();
    await rm(folder(other), { recursive: true, force: true });
    const stopped = await replay(other, '--yes');
    expect(stopped, stopped.stdout).toMatchObject({ code: 1 });
    expect(stopped.stderr).toContain('pi1, pi2 and pi3 hold homelab’s CAs, which this computer does not have.');
    expect(stopped.stderr).toContain('etcd-wizard profile export homelab --with-state');
    expect(await other.exec('ls', ['.local/state/etcd-wizard/homelab'])).not.toMatchObject({ code: 0 });
    await cp(folder(mine), folder(other), { recursive: true });
    await expectNothingToDo(other, NAME);
    expect(await other.run(['health', NAME, '--once'])).toMatchObject({ code: 0 });
    expect(await readFileTrees()).toEqual(before);
  });

  it('is read back from a host with "profile recover"; only the CA’s keys have to be there', async () => {
    const before = await readFileTrees();
    for (const part of ['.config', '.local']) await rm(join(other.home, part), { recursive: true, force: true });
    const keys = ['ca-key.pem', 'peer-ca-key.pem'].flatMap((file) => ['--ca-key', join(folder(mine), file)]);
    const login = `pi@${lab.host(1).address}`;
    // Nothing has to be signed, so that the cluster can be kept without them; the plan says how they come back.
    expect(await other.run(['profile', 'recover', login, '--accept-new-host-keys'])).toMatchObject({ code: 0 });
    const keyless = await other.run(['plan', 'homelab']);
    expect(keyless, keyless.stdout + keyless.stderr).toMatchObject({ code: 0 });
    expect(keyless.stdout).toMatch(/profile recover \S+ --name homelab --ca-key CA-KEY --ca-key PEER-CA-KEY/);
    expect(await other.run(['profile', 'delete', 'homelab', '--yes'])).toMatchObject({ code: 0 });
    const recovered = await other.run(['profile', 'recover', login, ...keys, '--accept-new-host-keys']);
    expect(recovered, recovered.stderr).toMatchObject({ code: 0, stdout: expect.stringContaining('homelab.yaml') });
    const plan = await other.run(['plan', 'homelab']);
    expect(plan, plan.stdout + plan.stderr).toMatchObject({ code: 0 });
    expect(await readFileTrees()).toEqual(before);
  });

  /** What is damaged, how, and what a replay, health, and a change that needs a signature then do. */
  const damages: [
    string,
    string,
    (path: string) => Promise<void>,
    { replay: number; says?: string; health: number; change?: number },
  ][] = [
    [
      'cluster.json',
      'cut off',
      (path) => truncate(path, 20),
      { replay: 1, says: 'cluster.json is corrupt', health: 0 },
    ],
    ['cluster.json', 'lost', rm, { replay: 0, health: 0 }],
    ['issued.json', 'empty', (path) => truncate(path, 0), { replay: 1, says: 'issued.json is corrupt', health: 6 }],
    ['issued.json', 'lost', rm, { replay: 0, health: 0 }],
    [
      'clients/root.pem',
      'cut off',
      (path) => truncate(path, 300),
      { replay: 0, says: 'issue the client certificate root', health: 0 },
    ],
    ['ca.pem', 'cut off', (path) => truncate(path, 100), { replay: 1, says: 'ca.pem is corrupt', health: 6 }],
    ['ca-key.pem', 'lost', rm, { replay: 0, says: 'The key of homelab’s CA is not on this computer.', health: 0 }],
    ['ca-key.pem', 'empty', (path) => truncate(path, 0), { replay: 0, says: 'ca-key.pem', health: 0, change: 1 }],
    [
      'peer-ca-key.pem',
      'cut off',
      (path) => truncate(path, 100),
      { replay: 0, says: 'peer-ca-key.pem', health: 0, change: 1 },
    ],
  ];
  it.each(damages)('causes no change on the hosts when %s is %s', async (file, _, damage, expected) => {
    const state = folder(mine);
    await cp(state, `${state}.whole`, { recursive: true });
    try {
      await damage(join(state, file));
      const before = await readFileTrees();
      const ran = await replay(mine, '--yes');
      expect(ran, ran.stdout + ran.stderr).toMatchObject({ code: expected.replay });
      const health = await mine.run(['health', NAME, '--once']);
      expect(health, health.stdout + health.stderr).toMatchObject({ code: expected.health });
      let output = ran.stdout + ran.stderr;
      if (expected.change !== undefined) {
        const change = await mine.run(['replay', changed, '--yes']);
        expect(change, change.stdout + change.stderr).toMatchObject({ code: expected.change });
        expect(change.stderr).toContain('This run did not change any hosts.');
        output = change.stderr;
      }
      if (expected.says !== undefined) expect(output).toContain(expected.says);
      expect(await readFileTrees(), 'nothing on the hosts is touched').toEqual(before);
    } finally {
      await rm(state, { recursive: true });
      await rename(`${state}.whole`, state);
    }
  });
});

describe('CA key with a passphrase', () => {
  it('is stored encrypted and needs its passphrase only for signing', async () => {
    await startAgain(lab);
    await rm(folder(mine), { recursive: true, force: true });
    const right = join(mine.home, 'passphrase');
    const wrong = join(mine.home, 'wrong');
    await writeFile(right, 'correct horse\n', { mode: 0o600 });
    await writeFile(wrong, 'correct hose\n', { mode: 0o600 });
    const withoutPassphrase = await replay(mine, '--yes', '--encrypt-ca');
    expect(withoutPassphrase).toMatchObject({ code: 64 });
    expect(withoutPassphrase.stderr).toContain('--ca-passphrase-file FILE');
    const made = await replay(mine, '--yes', '--encrypt-ca', '--ca-passphrase-file', right);
    expect(made, made.stdout + made.stderr).toMatchObject({ code: 0 });
    for (const file of ['ca-key.pem', 'peer-ca-key.pem'])
      expect(await readFile(join(folder(mine), file), 'utf8')).toMatch(/^-----BEGIN ENCRYPTED PRIVATE KEY-----\n/);
    await expectNothingToDo(mine, NAME);

    const before = await readFileTrees();
    const missing = await mine.run(['replay', changed, '--yes']);
    expect(missing, missing.stdout).toMatchObject({ code: 64 });
    expect(missing.stderr).toContain('The CA key passphrase is required.');
    const refused = await mine.run(['replay', changed, '--yes', '--ca-passphrase-file', wrong]);
    expect(refused, refused.stdout).toMatchObject({ code: 1 });
    expect(refused.stderr).toContain('The CA key passphrase was rejected.');
    for (const { stderr } of [missing, refused]) {
      expect(stderr).toContain('This run did not change any hosts.');
      expect(stderr, 'found out before a host’s turn').not.toContain('failed  pi');
      expect(stderr).not.toContain('correct ho');
    }
    expect(await readFileTrees()).toEqual(before);
    const done = await mine.run(['replay', changed, '--yes', '--ca-passphrase-file', right]);
    expect(done, done.stdout + done.stderr).toMatchObject({ code: 0 });
  });
});
