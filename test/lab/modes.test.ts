/** A recursive chmod of the wizard's folders is repaired by `doctor --fix` and by a replay, under both init systems. */
import { appendFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { DEFAULT_ETCD } from '../setup/etcd.ts';
import { release } from '../setup/release.ts';
import { Lab } from './lab.ts';
import { serveReleases } from './mirror.ts';
import { expectHealthy, expectNothingToDo } from './outcome.ts';
import { findRelease, VERSION_1_7 } from './releases.ts';

const released = await findRelease(VERSION_1_7);
const SAVE = '/etc/etcd-wizard/snapshots/save.sh now';
const FIX = 'doctor homelab --fix';
const REPLAY = 'replay homelab';
let lab: Lab;

async function run(command: string, codes = [0], options: Parameters<Lab['run']>[1] = {}): Promise<string> {
  const { code, stdout, stderr } = await lab.run([...command.split(' '), '--yes'], options);
  const output = `$ ${command}\n${stdout}${stderr}`;
  const transcript = process.env.ETCD_WIZARD_TEST_TRANSCRIPT;
  if (transcript) appendFileSync(transcript, `${output}--- exit ${code}\n\n`);
  expect(codes, output).toContain(code);
  return stdout;
}

const listModes = () =>
  lab
    .host(0)
    .sh(
      "stat -L -c '%a %U:%G %n' /etc/etcd /etc/etcd/* /etc/etcd/ssl/.versions /etc/etcd/ssl/.current /etc/etcd/ssl/* $(find /etc/etcd-wizard)",
    );

describe.each([
  ['systemd', 'systemctl restart --no-block etcd'],
  ['openrc', 'rc-service etcd restart'],
] as const)('under %s', (init, restart) => {
  let wantedModes: string;
  beforeAll(async () => {
    lab = await Lab.start({ hosts: 3, init });
    const env = await serveReleases(lab, DEFAULT_ETCD);
    const etcd = {
      install: 'archive',
      version: (await release(DEFAULT_ETCD)).version,
      dataDir: '/var/lib/etcd-data/homelab',
    };
    const snapshots = init === 'systemd' ? {} : false;
    await run(`profile import ${await lab.controller.profile({ etcd, snapshots })}`);
    await run(REPLAY, [0], { env });
    wantedModes = await listModes();
  });
  afterAll(() => lab?.stop());

  it.each([
    ['go-rwx /etc/etcd', FIX],
    ['700 /etc/etcd', REPLAY],
    ['go-rwx /etc/etcd-wizard', FIX],
    ['go-rwx /var/lib/etcd-data', REPLAY],
    ['go-rwx /usr/local/lib/etcd-wizard', FIX],
  ])('after chmod -R %s and a restart, %s brings the member back', async (change, command) => {
    await lab.host(0).exec(`chmod -R ${change}; ${restart}; sleep 2`);
    const output = await run(command);
    await expectHealthy(lab, 'homelab');
    // The doctor leaves the timers' files to a replay, which its warning recommends.
    if (output.includes('(replay)')) await run(REPLAY);
    expect(await listModes()).toBe(wantedModes);
  });

  it.each(['/etc/etcd', '/etc/etcd-wizard'])(
    'repairs %s on all members while they run, without a restart',
    async (folder) => {
      const listProcesses = () => Promise.all(lab.hosts.map((host) => host.sh('pidof etcd')));
      const before = await listProcesses();
      for (const host of lab.hosts) await host.sh(`chmod -R go-rwx ${folder}`);
      await run(FIX);
      for (const host of lab.hosts) await host.sh("su -s /bin/sh etcd -c 'test -r /etc/etcd-wizard/start-check.sh'");
      await expectHealthy(lab, 'homelab');
      expect(await listProcesses()).toEqual(before);
    },
  );

  it('closes what chmod -R 777 has opened', async () => {
    const folders = '/etc/etcd /etc/etcd-wizard /var/lib/etcd-data /var/lib/etcd-wizard /usr/local/lib/etcd-wizard';
    await lab.host(0).sh(`chmod -R 777 ${folders} /var/backups/etcd-* 2>/dev/null || true`);
    await run(REPLAY);
    expect(await listModes()).toBe(wantedModes);
    expect(await lab.host(0).sh(`find ${folders} -name homelab -prune -o ! -type l -perm -002 -print`)).toBe('');
    if (init === 'systemd')
      expect(await lab.host(0).sh('stat -c %a /var/backups/etcd-snapshots/homelab')).toBe('700\n');
    await expectNothingToDo(lab, 'homelab', '--yes');
  });
});

describe.skipIf(released === undefined)('a cluster of 1.7.0', () => {
  beforeAll(async () => {
    lab = await Lab.start({ hosts: 1 });
    await lab.host(0).sh('install -d -m 710 -g etcd /srv/apps; install -d -m 750 /srv/backups');
    const settings = { etcd: { dataDir: '/srv/apps/etcd' }, snapshots: { directory: '/srv/backups' } };
    await run(`profile import ${await lab.controller.profile(settings)}`, [0], { cli: released });
    await run(REPLAY, [0], { cli: released });
    await run('certs renew homelab --all', [0], { cli: released });
  });
  afterAll(() => lab?.stop());

  it('has no changes after a backup', async () => {
    await lab.host(0).sh(`sleep 1; ${SAVE}; systemctl stop etcd`);
    const { sinceHealthy } = JSON.parse(await run('doctor homelab --json', [5]));
    await lab.host(0).sh('systemctl start etcd');
    expect(sinceHealthy.changes).toEqual([]);
  });

  it('keeps its modes, and is not restarted', async () => {
    const readState = () => lab.host(0).sh('pidof etcd; stat -c %a /srv/apps /srv/backups /srv/backups/homelab');
    const before = await readState();
    const { actions } = JSON.parse(await run('plan homelab --json', [0, 2]));
    expect(actions.flatMap(({ folders = [] }) => folders)).toEqual([]);
    await run(REPLAY);
    expect(await readState()).toBe(before);
  });

  it('gets no more than a way through a closed folder of the user', async () => {
    await lab.host(0).sh('chmod -R go-rwx /srv/apps; systemctl restart --no-block etcd; sleep 2');
    await run(REPLAY, [4]);
    await run(FIX);
    expect(await lab.host(0).sh('stat -c %a /srv/apps')).toBe('710\n');
  });
});
