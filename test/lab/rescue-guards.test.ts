/** Rescues that are the wrong thing to do, or that have better data than the survivor's. Every acknowledged write must remain. */
import { appendFileSync, globSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { ClusterState } from '../../src/state/cluster.ts';
import { must, sleep, waitFor } from '../setup/process.ts';
import type { Host } from './host.ts';
import { Lab } from './lab.ts';
import { askMember, env, switchOff, switchOn, switchOnWithoutAnswer } from './neglect.ts';
import { buildCluster, listSshCommands, pasteCommand, runWizard } from './paste.ts';
import { findRelease, VERSION_1_4 } from './releases.ts';
import { Screen } from './screen.ts';
import { servesAll, write } from './worst-day.ts';

const timeout = 900_000;
const RESCUE = 'rescue homelab --without pi2 --without pi3 --yes';
const DATA = '/var/lib/etcd/homelab';
const released = await findRelease(VERSION_1_4);

let lab: Lab;
let survivor: Host;
let others: Host[];
let state: ClusterState;
beforeEach(async () => {
  lab = await Lab.start({ etcd: '3.6' });
  survivor = lab.host(0);
  others = lab.hosts.slice(1);
  state = new ClusterState(join(lab.controller.home, '.local/state/etcd-wizard'), 'homelab');
  // 1.4.0 cannot read `false`, and turns backups off without this section.
  await buildCluster(lab, { snapshots: { keep: 5 } });
  await write(survivor);
}, timeout);
afterEach(() => lab.stop());

function note(text: string): void {
  const log = process.env.ETCD_WIZARD_TEST_TRANSCRIPT;
  if (log) appendFileSync(log, `\n### ${expect.getState().currentTestName}\n${text.trimEnd()}\n`);
}

/** Writes that the survivor does not get. */
async function writeOnOthers(): Promise<void> {
  await waitFor('a leader', async () => (await askMember(lab.host(1), 'put marker x')).includes('OK'), 60_000);
  await write(lab.host(1), 'newer');
}

/** @returns what it printed */
async function expectRefusal(line: string): Promise<string> {
  const { code, stdout, stderr } = await lab.run(line.split(' '), { env });
  note(`$ ${line}\n${stdout}${stderr}`);
  expect(code, stdout + stderr).not.toBe(0);
  return stderr;
}

/** Runs the printed commands for the hosts, and then the first one of the wizard, in a terminal. */
async function follow(printed: string): Promise<void> {
  for (const command of listSshCommands(printed)) await pasteCommand(lab, command);
  const [, command] = /^ +etcd-wizard (.+)$/m.exec(printed) ?? [];
  if (command !== undefined) note(await pasteCommand(lab, `$EW ${command}`, 150_000));
}

/** Kills a rescue once the condition holds. */
async function interrupt(isReached: () => Promise<boolean>, cli?: string): Promise<void> {
  const running = lab.controller.start(RESCUE.split(' '), { env, cli });
  await waitFor('the moment to interrupt', isReached, 300_000, 10);
  running.child.kill('SIGKILL');
  await running.done;
  expect((await state.read()).restore).toMatchObject({ exchanges: true });
}

const isExchanging = async () => (await state.read()).restore?.exchanges === true;
const hasMovedData = async () => (await survivor.exec(`ls -d ${DATA}.before-*`)).code === 0;
const hasStarted = async () => (await hasMovedData()) && (await survivor.exec('pgrep -x etcd')).code === 0;

it('leaves a working majority alone that only the survivor reaches', { timeout }, async () => {
  for (const host of others) await must('ip', ['-n', host.ns, 'rule', 'add', 'to', lab.address, 'blackhole']);
  await survivor.sh('systemctl stop etcd');
  await writeOnOthers();

  await follow(await expectRefusal(RESCUE));
  await waitFor('the survivor catches up', () => servesAll(survivor, 'newer'), 60_000);
});

it.each([
  ['stopped the survivor', isExchanging],
  ['moved its data aside', hasMovedData],
  ['started it', hasStarted],
])('gives up if the others return after it %s', { timeout }, async (_, isReached) => {
  await Promise.all(others.map(switchOff));
  await interrupt(isReached);
  if (isReached === isExchanging) await survivor.sh('systemctl disable --now etcd');
  await switchOnWithoutAnswer(others, survivor);
  await writeOnOthers();

  await follow(await expectRefusal('rescue homelab --yes'));
  for (const host of lab.hosts) expect(await servesAll(host, 'newer')).toBe(true);
  await runWizard(lab, 'plan homelab');
});

it.skipIf(released === undefined).each([
  ['began to stop the survivor', isExchanging],
  ['moved its data aside', hasMovedData],
  ['started it', hasStarted],
])('finishes a rescue that 1.4.0 left after it %s', { timeout }, async (_, isReached) => {
  await Promise.all(others.map(switchOff));
  await interrupt(isReached, released);
  await sleep(3000);
  const isWritten = isReached === hasStarted && (await askMember(survivor, 'put since x')).includes('OK');

  await runWizard(lab, RESCUE);
  expect(await servesAll(survivor)).toBe(true);
  if (isWritten) expect(await askMember(survivor, 'get since')).toContain('since');
  await runWizard(lab, 'plan homelab');
});

it('restores a backup that is ahead of the survivor, but not one from before a restore', { timeout }, async () => {
  const save = async () => /\/\S+\.db/.exec(await runWizard(lab, 'snapshot save homelab'))?.[0];
  const early = await save();
  for (const prefix of ['undone', 'undone-too']) await write(survivor, prefix);
  await save();
  await runWizard(lab, `snapshot restore homelab ${early} --over homelab --yes`);
  await survivor.sh('systemctl stop etcd');
  await writeOnOthers();
  await save();
  await Promise.all(others.map(switchOff));

  note(await runWizard(lab, 'rescue homelab --dry-run', 2));
  note(await pasteCommand(lab, '$EW rescue homelab', 300_000));
  expect(await servesAll(survivor, 'newer')).toBe(true);
  expect(await askMember(survivor, 'get undone --prefix')).toBe('');
});

it('rescues a running learner', { timeout }, async () => {
  const id = /^(\w+), started, pi1,/m.exec(await askMember(lab.host(1), 'member list'))?.[1];
  await waitFor('the removal', async () => (await askMember(lab.host(1), `member remove ${id}`)).includes('removed'));
  const add = `member add pi1 --learner --peer-urls https://${survivor.address}:2380`;
  await waitFor('the addition', async () => (await askMember(lab.host(1), add)).includes('added'), 60_000);
  await survivor.sh(`systemctl stop etcd; mv ${DATA}/member /root/; sudo -u etcd mkdir -p ${DATA}/member/wal.tmp
    sed -i 's/^ETCD_INITIAL_CLUSTER_STATE=.*/ETCD_INITIAL_CLUSTER_STATE=existing/' /etc/etcd/etcd.conf
    systemctl start etcd`);
  // It records the learner's ID.
  await runWizard(lab, 'snapshot save homelab');
  await writeOnOthers();
  await sleep(1000);
  await Promise.all(others.map(switchOff));

  await runWizard(lab, RESCUE);
  expect(await servesAll(survivor, 'newer')).toBe(true);
});

it('refuses a full disk and another cluster’s data, and goes on once that is corrected', { timeout }, async () => {
  await Promise.all(others.map(switchOff));
  await survivor.sh(`systemctl stop etcd; mv ${DATA} /root/own
    systemd-run --wait timeout 3 etcd --data-dir ${DATA} || true`);
  expect(await expectRefusal(RESCUE)).toContain('--other-cluster');
  expect(globSync('**/{.,}*.db*', { cwd: dirname(state.folder) })).toEqual([]);

  await survivor.sh(`rm -r ${DATA}; mount -t tmpfs -o size=1m none /var/tmp; mount -t tmpfs -o size=200m none /var/lib/etcd
    cp -a /root/own ${DATA}`);
  expect(await expectRefusal(RESCUE)).toContain('Free up');
  await survivor.sh(`umount /var/tmp /var/lib/etcd; cp -a /root/own ${DATA}`);
  await runWizard(lab, RESCUE);
  expect(await servesAll(survivor)).toBe(true);
});

it('after a new CA, one key in the app stops the returned hosts and adds them again', { timeout }, async () => {
  await Promise.all(others.map(switchOff));
  await runWizard(lab, RESCUE);
  await runWizard(lab, 'certs rotate-ca homelab --lost --yes');
  await Promise.all(others.map(switchOn));
  await writeOnOthers();
  await write(survivor, 'later');
  note(await runWizard(lab, 'doctor homelab --verbose', 5));

  const screen = await Screen.shell(lab.controller, { env });
  const answer = async (pattern: RegExp, key: string) => {
    await screen.shows(pattern, 180_000);
    // Screens ignore keys that arrive before they could have been read.
    await sleep(1000);
    note(await screen.visible());
    await screen.press(key);
  };
  try {
    await screen.type('$EW');
    await answer(/homelab.*New cluster.*d diagnose/s, 'd');
    await answer(/Stop them and add them again/, 'a');
    await answer(/pi2 +add it.*pi3 +add it.*y apply/s, 'y');
    await screen.shows(/pi2 and pi3 have joined/, 180_000);
  } finally {
    await screen.close();
  }
  for (const host of lab.hosts) expect(await servesAll(host, 'later')).toBe(true);
  await runWizard(lab, 'doctor homelab');
});
