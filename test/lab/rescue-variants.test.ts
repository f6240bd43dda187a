/** Rescues outside the matrix: from a card alone, with other versions of etcd, with five members, and in the app. */
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { must, sleep, waitFor } from '../setup/process.ts';
import { release } from '../setup/release.ts';
import type { Host } from './host.ts';
import { Lab } from './lab.ts';
import { serveReleases } from './mirror.ts';
import { askMember, env, switchOff } from './neglect.ts';
import { Screen } from './screen.ts';
import { runOn, servesAll, strike, WORST, write } from './worst-day.ts';

const timeout = 600_000;

let lab: Lab;
let screen: Screen | undefined;
afterEach(async () => {
  await screen?.close();
  await lab.stop();
});

it('restores a dead host’s card on new hosts that have no etcd yet', { timeout }, async () => {
  lab = await Lab.start({ etcd: 'none' });
  const options = { env: await serveReleases(lab, '3.6') };
  const run = async (...args: string[]) => {
    const { code, stdout, stderr } = await lab.run([...args, '--yes'], options);
    expect(code, stdout + stderr).toBe(0);
  };
  const etcd = { install: 'archive', version: (await release('3.6')).version };
  await run('profile', 'import', await lab.controller.profile({ etcd }));
  await run('replay', 'homelab');
  await write(lab.host(0));
  const packed = await lab.host(0).sh('pkill -STOP -x etcd; tar -czf - -C / var/lib/etcd | base64');
  const card = join(lab.controller.home, 'my card');
  await mkdir(card);
  await writeFile(`${card}.tgz`, Buffer.from(packed, 'base64'));
  await must('tar', ['-xzf', `${card}.tgz`, '-C', card]);
  const readCard = () => must('sh', ['-c', 'find . -type f | sort | xargs sha256sum'], { cwd: card });
  const before = await readCard();
  await Promise.all(lab.hosts.map((host) => host.reflash()));

  await run('snapshot', 'restore', 'homelab', card);
  for (const host of lab.hosts) expect(await servesAll(host)).toBe(true);
  expect(await readCard()).toBe(before);

  // A damaged log does not cost the database.
  await askMember(lab.host(0), 'del kept/ --prefix');
  await must('sh', ['-c', 'truncate -s 20 var/lib/etcd/homelab/member/wal/*.wal'], { cwd: card });
  await run('snapshot', 'restore', 'homelab', card, '--over', 'homelab');
  expect(await askMember(lab.host(0), 'get kept/0')).toContain('kept/0');

  // A file that cannot be read is named, and the host does not keep the part that it received.
  await mkdir(join(card, 'var/lib/etcd/homelab/member/wal/f-f.wal'));
  const refused = await lab.run(['snapshot', 'restore', 'homelab', card, '--over', 'homelab', '--yes'], options);
  expect(refused).toMatchObject({ code: 65, stderr: expect.stringContaining('f-f.wal') });
  await expect.poll(() => lab.host(0).sh('ls -A /var/tmp'), { timeout: 10_000 }).not.toContain('.etcd-wizard-disk');

  // The database alone has what etcd had flushed.
  await askMember(lab.host(0), 'del kept/ --prefix');
  await must('cp', [join(card, 'var/lib/etcd/homelab/member/snap/db'), lab.controller.home]);
  await run('snapshot', 'restore', 'homelab', 'db', '--over', 'homelab');
  expect(await askMember(lab.host(0), 'get kept/0')).toContain('kept/0');
});

it.each(['3.4', '3.7'] as const)('rescues etcd %s', { timeout }, async (version) => {
  lab = await Lab.start({ etcd: 'none' });
  const options = { env: await serveReleases(lab, version) };
  const etcd = { install: 'archive', version: (await release(version)).version };
  await runOn(lab.controller, 'profile', 'import', await lab.controller.profile({ etcd }));
  expect(await lab.run(['replay', 'homelab', '--yes'], options)).toMatchObject({ code: 0 });
  await write(lab.host(0));
  await lab.powerCut();
  await lab.host(0).boot();
  await lab.host(1).reflash();
  await switchOff(lab.host(2));

  const { code, stdout, stderr } = await lab.run(['rescue', 'homelab', '--without', 'pi3', '--yes'], options);
  expect(code, stdout + stderr).toBe(0);
  for (const host of lab.hosts.slice(0, 2)) expect(await servesAll(host)).toBe(true);
});

it.each(['running', 'rebooted'])(
  'of five members, takes the newer data, although the member that is behind is %s',
  { timeout },
  async (state) => {
    lab = await Lab.start({ etcd: '3.6', hosts: 5 });
    await runOn(lab.controller, 'profile', 'import', await lab.controller.profile());
    await runOn(lab.controller, 'replay', 'homelab');
    const [behind, ahead] = [lab.host(0), lab.host(1)];
    const setLink = (to: string) => must('ip', ['-n', behind.ns, 'link', 'set', 'eth0', to]);
    await write(behind);
    await setLink('down');
    await waitFor('a leader', async () => (await askMember(ahead, 'put marker x')).includes('OK'));
    await write(ahead, 'newer');
    await Promise.all(lab.hosts.slice(2).map(switchOff));
    await ahead.kill();
    await setLink('up');
    await ahead.boot();
    if (state === 'rebooted') {
      await behind.kill();
      await behind.boot();
    }

    await runOn(lab.controller, 'rescue', 'homelab', ...['pi3', 'pi4', 'pi5'].flatMap((name) => ['--without', name]));
    for (const host of [behind, ahead]) {
      expect(await servesAll(host)).toBe(true);
      expect(await servesAll(host, 'newer')).toBe(true);
    }
  },
);

it('of five members, names a survivor whose data it cannot read', { timeout }, async () => {
  lab = await Lab.start({ etcd: '3.6', hosts: 5 });
  await runOn(lab.controller, 'profile', 'import', await lab.controller.profile());
  await runOn(lab.controller, 'replay', 'homelab');
  await write(lab.host(0));
  await Promise.all(lab.hosts.slice(2).map(switchOff));
  await damage(lab.host(1), 'dd if=/dev/zero of=snap/db bs=4096 count=2 conv=notrunc');

  const without = ['pi3', 'pi4', 'pi5'].flatMap((name) => ['--without', name]);
  expect(await runOn(lab.controller, 'rescue', 'homelab', ...without, '--json')).toContain('"id":"data-unread"');
  expect(await servesAll(lab.host(1))).toBe(true);
});

it('takes over a reinstalled host with another etcd only by the command that it prints', { timeout }, async () => {
  lab = await Lab.start({ etcd: '3.6' });
  await strike(lab, { lost: 'reflashed', survivor: 'running', certificates: 'valid', computer: 'the same' });
  const unit = '[Service]\nType=notify\nExecStart=etcd --data-dir /var/lib/other\n';
  await lab.host(1).write('/etc/systemd/system/etcd.service', unit);
  await lab.host(1).sh('systemctl daemon-reload && systemctl start etcd && etcdctl put other data');

  const { stderr } = await lab.run(['rescue', 'homelab', '--yes'], { env });
  const [command] = /rescue homelab --take-over.*/.exec(stderr) ?? expect.fail(stderr);
  await runOn(lab.controller, ...command.split(' '));
  expect(await servesAll(lab.host(1))).toBe(true);
});

/** Stops the member, and runs a command in its folder `member`. `$log` is its log, and `$at` the place of a write in it. */
async function damage(host: Host, command: string): Promise<void> {
  // etcd flushes its database every 100 ms.
  await sleep(1000);
  await host.sh(`systemctl stop --no-block etcd; pkill -KILL -x etcd; systemctl stop etcd
    cd /var/lib/etcd/homelab/member && log=$(ls wal/*.wal) && at=$(grep -abo kept/5 "$log" | cut -d: -f1) && ${command}`);
}

const LOG_DAMAGE = {
  'a changed byte': 'printf X | dd of="$log" bs=1 seek="$at" conv=notrunc',
  'a lost end': 'truncate -s "$at" "$log"',
  'no files': 'rm -r wal',
};

const RESCUE = ['rescue', 'homelab', '--without', 'pi2', '--without', 'pi3', '--json'];
const findLogWarning = (output: string) => /"id":"log-unusable".*?"why":"([^"]*)"/.exec(output)?.[1];

it.each([
  ['3.6', 'a changed byte', /crc mismatch/],
  ['3.6', 'no files', /no log files/],
  ['3.5', 'a lost end', /end of the log/],
  ['3.4', 'a lost end', /end of the log/],
  ['3.4', 'a changed byte', /crc mismatch/],
] as const)('rescues the database of etcd %s, whose log has %s', { timeout }, async (etcd, kind, reason) => {
  lab = await Lab.start({ etcd: etcd === '3.4' ? 'present' : etcd });
  await strike(lab, { lost: 'dead', survivor: 'running', certificates: 'valid', computer: 'the same' });
  await damage(lab.host(0), LOG_DAMAGE[kind]);

  const output = await runOn(lab.controller, ...RESCUE);
  expect(findLogWarning(output)).toMatch(reason);
  expect(output).toContain('"id":"second-cluster"');
  expect(await servesAll(lab.host(0))).toBe(true);
  await write(lab.host(0), 'later');
  expect(await servesAll(lab.host(0), 'later')).toBe(true);
});

it('blames no disk if etcd is killed while it reads the log, and resumes with that warning', { timeout }, async () => {
  lab = await Lab.start({ etcd: '3.6' });
  await strike(lab, { lost: 'dead', survivor: 'running', certificates: 'valid', computer: 'the same' });
  await damage(lab.host(0), 'true');
  // A fake of the kernel's out-of-memory killer.
  await lab.host(0).write('/root/kill', 'until pkill -KILL -f "data --force-new-cluster"; do sleep 0.01; done\n');
  await lab.host(0).sh('systemd-run sh /root/kill');

  const running = lab.controller.start([...RESCUE, '--yes'], { env });
  // Until then, a second run would read the log again.
  const hasMovedData = async () => (await lab.host(0).exec('ls -d /var/lib/etcd/homelab.before-*')).code === 0;
  await waitFor('the data is moved aside', hasMovedData, 120_000, 10);
  running.child.kill('SIGKILL');
  expect(findLogWarning((await running.done).stdout)).toMatch(/memory/);

  expect(findLogWarning(await runOn(lab.controller, ...RESCUE))).toMatch(/memory/);
  expect(await servesAll(lab.host(0))).toBe(true);
});

/** Screens ignore keys that arrive before they could have been read. */
async function answer(terminal: Screen, pattern: RegExp, key: string): Promise<void> {
  await terminal.shows(pattern, 120_000);
  await sleep(1000);
  await terminal.press(key);
}

it('the worst case passes in the app', { timeout }, async () => {
  lab = await Lab.start({ etcd: '3.6' });
  screen = await Screen.shell(await strike(lab, WORST), { env });
  await screen.type('$EW doctor');
  await screen.shows(/Diagnose endpoints/);
  await screen.press('Down', 'Down', 'Down', 'Enter');
  await screen.shows(/SSH logins/);
  await screen.type(`pat@${lab.host(0).address}`);
  await answer(screen, /Press Enter to continue/, 'Enter');
  await answer(screen, /save and repair/, 'Enter');
  await answer(screen, /y apply/, 'y');
  await answer(screen, /recovery kit/, 'Enter');
  expect(await servesAll(lab.host(0))).toBe(true);
});

it('the dashboard leads to the rescue', { timeout }, async () => {
  lab = await Lab.start({ etcd: '3.6' });
  const computer = await strike(lab, { ...WORST, certificates: 'valid', computer: 'the same' });
  screen = await Screen.shell(computer, { env });
  await screen.type('$EW');
  await answer(screen, /homelab.*New cluster/s, 'Enter');
  await answer(screen, /✗.*d (?:diagnose|doctor|troubleshoot)/s, 'd');
  await answer(screen, /Rescue the cluster/, 's');
  await answer(screen, /y apply/, 'y');
  await answer(screen, /recovery kit/, 'Enter');
  expect(await servesAll(lab.host(0))).toBe(true);
});
