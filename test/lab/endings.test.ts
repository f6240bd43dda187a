/** Every command that an answer can end with, on a real terminal and without `--yes`, through its questions. */
import { appendFile, readFile } from 'node:fs/promises';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { listEndings } from '../doctor/endings.ts';
import { etcdBinaries } from '../setup/etcd.ts';
import { sleep } from '../setup/process.ts';
import { HandBuiltCluster } from './hand-built/cluster.ts';
import { LAYOUTS } from './hand-built/layouts.ts';
import { writeClientFiles } from './hand-built/programs.ts';
import { Lab } from './lab.ts';
import { runWizard } from './paste.ts';
import { Screen } from './screen.ts';

const SCRIPT = '/usr/local/bin/report.sh';
const TLS = '/etc/report';
const ERROR = 'remote error: tls: bad certificate';

/** A prompt, as it ends the screen, and what is typed or pasted there. */
type Reply = [prompt: RegExp, ...lines: string[]];

const agree = (question: string): Reply => [new RegExp(`${question}.*[[(]y/n[\\])]$`, 'i'), 'y'];
const answer = (question: string, typed: string): Reply => [new RegExp(`${question}.*\\n(?:.+\\n){1,3}>$`), typed];
const APPLY: Reply = [/ y apply .*$/, 'y'];
const choose = (label: string): Reply => [/\?\n(?: .+\n)+Number.*:$/, label];

let lab: Lab;
let attic: HandBuiltCluster;
const login = (index: number) => `pi@${lab.host(index).address}`;

beforeAll(async () => {
  lab = await Lab.start({ hosts: ['attic1', 'db1', 'pi1'], etcd: ['3.5', 'none', 'present'] });
  await LAYOUTS.flags.prepare(lab.host(0));
  attic = new HandBuiltCluster(lab, LAYOUTS.flags, { caKey: 'hosts', members: 1 });
  await attic.build();
  await lab
    .host(1)
    .write('/usr/local/bin/etcdctl', await readFile((await etcdBinaries('3.5')).etcdctl), { mode: 0o755 });
  const hosts = [{ name: 'pi1', address: lab.host(2).address, ssh: { user: 'pi' } }];
  await runWizard(lab, `profile import ${await lab.controller.profile({ hosts })} --yes`);
  await runWizard(lab, 'replay homelab --yes');
}, 400_000);
afterAll(async () => await lab?.stop());

/** Expects exactly these questions, in this order. @returns the exit code, and all that the terminal showed */
async function converse(command: string, ...replies: Reply[]) {
  const shell = await Screen.shell(lab.controller);
  onTestFinished(async () => {
    const transcript = process.env.ETCD_WIZARD_TEST_TRANSCRIPT;
    if (transcript !== undefined) await appendFile(transcript, `${(await shell.text()).trimEnd()}\n\n`);
    await shell.close();
  });
  const read = async () => (await shell.text()).replace(/ +$/gm, '').trimEnd();
  await shell.type(`${command.replace('etcd-wizard', '$EW')}; echo "status $?"`);
  let answered = '';
  for (const [prompt, ...lines] of [...replies, [/^status \d+$/m] as Reply]) {
    const isAsked = async () => {
      const shown = await read();
      return shown !== answered && prompt.test(shown) ? 'asked' : shown;
    };
    await expect.poll(isAsked, { timeout: 60_000, interval: 200, message: `${prompt}` }).toBe('asked');
    answered = await read();
    if (prompt === APPLY[0]) {
      // The plan ignores keys until it could have been read.
      await sleep(1500);
      await shell.press('y');
    } else if (lines.length === 1) await shell.type(lines[0] ?? '');
    else if (lines.length > 1) await shell.paste(...lines);
  }
  return { code: Number(/^status (\d+)$/m.exec(answered)?.[1]), shown: answered };
}

const formatCall = (member: number, flags = '') =>
  `etcdctl --endpoints https://${lab.host(member).address}:2379 ${flags} member list`;
const FILES = `--cacert ${TLS}/ca.pem --cert ${TLS}/client.pem --key ${TLS}/client-key.pem`;
const writeScript = (line: string) => lab.host(1).write(SCRIPT, `#!/bin/sh\n${line}\n`, { mode: 0o755 });
const scriptWorks = async () => (await lab.host(1).exec(SCRIPT)).code === 0;

const ENDINGS: Record<string, (command: string) => Promise<void>> = {
  async 'etcd-wizard doctor --ssh USER@HOST --fix'(command) {
    const before = await attic.listContents();
    const healthy = await converse(command.replace('USER@HOST', login(0)), choose(''));
    expect(healthy.code, healthy.shown).toBe(0);
    expect(await attic.listContents()).toEqual(before);

    await writeClientFiles(attic, TLS, { isExpired: true, owner: 'pi:pi' });
    await writeScript(formatCall(0, FILES));
    expect(await scriptWorks()).toBe(false);
    const { code, shown } = await converse(
      command.replace('USER@HOST', login(1)),
      choose('Another client'),
      answer('Where are its etcd settings', '/usr/local/bin/mistyped.sh'),
      answer('Where are its etcd settings', SCRIPT),
      agree('Log in to'),
      agree('Repair the client'),
    );
    expect([code, await scriptWorks()], shown).toEqual([0, true]);
  },

  async 'etcd-wizard doctor homelab --fix'(command) {
    await writeScript(formatCall(2));
    const { code, shown } = await converse(
      command,
      choose('On another host'),
      choose('Another host'),
      answer('Which host does the client run on', login(1)),
      choose('Another client'),
      answer('Where are its etcd settings', SCRIPT),
      agree('Repair the client'),
    );
    expect([code, await scriptWorks()], shown).toEqual([0, true]);
  },

  async 'etcd-wizard doctor --explain -'(command) {
    const paste: Reply[] = [
      [/then an empty line:$/, 'Job for etcd.service failed', '', ERROR],
      [/bad certificate$/, ''],
    ];
    const declined = await converse(command, ...paste, [/Check it now.*\)$/, 'n']);
    expect(declined.code, declined.shown).toBe(5);

    await lab.host(2).sh('systemctl stop etcd');
    const { code, shown } = await converse(command, ...paste, agree('Check it now'), APPLY, [
      /Check a program.*\)$/,
      '',
    ]);
    expect([code, await scriptWorks()], shown).toEqual([0, true]);
  },

  async 'etcd-wizard doctor --client - --fix'(command) {
    const line = formatCall(0);
    const { shown } = await converse(
      command,
      [/then an empty line:$/, line],
      [/member list$/, ''],
      answer('Which host does the client run on', login(0)),
      agree('Repair the client'),
    );
    const printed = /Run: (.*)/.exec(shown)?.[1] ?? 'false';
    expect(await lab.host(0).exec(printed), shown).toMatchObject({ code: 0 });
  },

  async 'etcd-wizard doctor --client FILE --ssh USER@HOST --fix'(command) {
    const fill = (file: string, host: number) => command.replace('FILE', file).replace('USER@HOST', login(host));
    await lab.host(2).sh('systemctl stop etcd');
    const saved = await converse(fill(SCRIPT, 1), APPLY);
    expect([saved.code, await scriptWorks()], saved.shown).toEqual([0, true]);

    await writeClientFiles(attic, TLS, { owner: 'pi:pi' });
    await writeScript(formatCall(0, FILES));
    const breakMember = async () => {
      await lab.host(0).sh(`chown root: ${attic.key('server')}; systemctl restart --no-block etcd`);
      await expect.poll(scriptWorks, { timeout: 60_000 }).toBe(false);
    };
    await breakMember();
    const client = await converse(fill(SCRIPT, 1), agree('Log in to'), agree('Repair the cluster'));
    expect([client.code, await scriptWorks()], client.shown).toEqual([0, true]);

    await breakMember();
    const unit = await converse(fill('/etc/systemd/system/etcd.service', 0), agree('Repair the cluster'));
    expect([unit.code, await scriptWorks()], unit.shown).toEqual([0, true]);
  },
};

it('has a case for every command that ends the answer to a pasted text', () => {
  expect(Object.keys(ENDINGS)).toEqual(expect.arrayContaining([...listEndings()]));
});

it.each(Object.entries(ENDINGS))('%s', { timeout: 600_000 }, (command, run) => run(command));
