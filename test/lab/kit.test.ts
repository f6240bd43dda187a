/** Recovery kits of 1.7.0 and of this version restore on a blank host, and the new one leaves its secrets in no file. */
import { randomBytes } from 'node:crypto';
import { mkdir, readdir, readFile, readlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { waitFor } from '../setup/process.ts';
import { findFilesWith } from '../support/find-files.ts';
import { hasTerminal, play } from '../support/terminal.ts';
import type { Controller } from './controller.ts';
import { Lab } from './lab.ts';
import { askMember } from './neglect.ts';
import { findRelease, VERSION_1_7 } from './releases.ts';

const release = await findRelease(VERSION_1_7);
const PASSPHRASE = 'a long passphrase for the kit';
const SECRET = `secret-${randomBytes(8).toString('hex')}`;
const WITH = '--passphrase-file passphrase';

let lab: Lab;
let owner: Controller;

async function createComputer(name: string): Promise<Controller> {
  const computer = await lab.newController(name);
  await writeFile(join(computer.home, 'passphrase'), PASSPHRASE, { mode: 0o600 });
  await mkdir(join(computer.home, 'tmp'));
  return computer;
}

/** The home is the working folder, and holds the temporary folder and the state. */
const getOptions = ({ home }: Controller) => ({ env: { TMPDIR: join(home, 'tmp') } });
const findSecret = (...computers: Controller[]) =>
  findFilesWith(
    SECRET,
    computers.map(({ home }) => home),
  );

async function run(computer: Controller, line: string, cli?: string): Promise<string> {
  const { code, stdout, stderr } = await computer.run([...line.split(' '), '--yes'], { ...getOptions(computer), cli });
  expect(code, `${line}\n${stdout}${stderr}`).toBe(0);
  return stdout;
}

async function findFile({ home }: Controller, ending: string): Promise<string> {
  return `kit/${(await readdir(join(home, 'kit'))).find((name) => name.endsWith(ending))}`;
}

beforeAll(async () => {
  lab = await Lab.start({ hosts: 1 });
  owner = await createComputer('first');
  await run(owner, `profile import ${await owner.profile({ snapshots: undefined })}`, release);
  await run(owner, 'replay homelab', release);
  expect(await askMember(lab.host(0), `put password ${SECRET}`)).toContain('OK');
});
afterAll(() => lab?.stop());

it.skipIf(release === undefined)('a kit of 1.7.0 restores on a blank host', async () => {
  const next = await createComputer('second');
  await run(owner, `snapshot save homelab --to ${next.home}/kit --with-state ${WITH}`, release);
  // The search finds what is there.
  expect(findSecret(next)).toHaveLength(1);
  await lab.host(0).reflash();
  await run(next, `profile import ${await findFile(next, '.etcd-wizard')} ${WITH}`);
  await run(next, `snapshot restore homelab ${await findFile(next, '.db')}`);
  expect(await askMember(lab.host(0), 'get password')).toContain(SECRET);
  await next.exec('rm', ['-r', 'kit']);
  owner = next;
});

it('a new kit restores on a blank host, and no file has the stored secret', async () => {
  const next = await createComputer('third');
  await run(owner, `snapshot save homelab --to ${next.home}/kit --with-state ${WITH}`);
  await lab.host(0).reflash();
  const kit = await findFile(next, '.age');
  await run(next, `profile import ${kit} ${WITH}`);
  await run(next, `snapshot restore homelab ${kit}`);
  expect(await askMember(lab.host(0), 'get password')).toContain(SECRET);
  expect(findSecret(owner, next)).toEqual([]);
  owner = next;
});

it('a backup from a host is left in no file, even by a killed command', async () => {
  await lab.host(0).sh('/etc/etcd-wizard/snapshots/save.sh now');
  const { backups } = JSON.parse(await run(owner, 'snapshot list homelab --json'));
  const { name } = backups.find(({ hosts }: { hosts: string[] }) => hosts.length > 0);
  expect(await run(owner, `snapshot show ${name}`)).toContain('password');

  const running = owner.start(['snapshot', 'restore', 'homelab', name, '--dry-run'], getOptions(owner));
  const descriptors = `/proc/${running.child.pid}/fd`;
  const holdsSecret = async (path: string) =>
    (await readlink(path)).endsWith('(deleted)') && (await readFile(path)).includes(SECRET);
  const hasDownloaded = async () => {
    const paths = (await readdir(descriptors)).map((each) => join(descriptors, each));
    return (await Promise.all(paths.map((path) => holdsSecret(path).catch(() => false)))).includes(true);
  };
  await waitFor('the backup is downloaded', hasDownloaded, 60_000, 5);
  running.child.kill('SIGKILL');
  expect(await running.done).toMatchObject({ signal: 'SIGKILL' });
  expect(findSecret(owner)).toEqual([]);
});

it.skipIf(!hasTerminal)('age opens the kit with the manual’s commands', async () => {
  const manual = await readFile(new URL('../../docs/back-up-and-recover.md', import.meta.url), 'utf8');
  const [, commands = ''] = /```sh\n(mkdir .*\nage .*)\n```/.exec(manual) ?? [];
  const line = `export HOME=${owner.home}; cd; ${commands.replace('\n', ' && ')}`;
  const { code, log } = await play(owner.home, line, [/passphrase/, [PASSPHRASE, 'Enter']]);
  expect(code, log).toBe('0');
  expect(findSecret(owner)).toEqual([join(owner.home, 'opened/snapshot.db')]);
  expect(await run(owner, 'snapshot show opened/snapshot.db')).toContain('password');
  await run(owner, 'profile validate opened/profile.yaml');
  expect(await readdir(join(owner.home, 'opened/state'))).toContain('ca-key.pem');
});
