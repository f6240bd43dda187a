/**
 * Hosts of architecture arm64, as Raspberry Pis are: real arm64 programs (Debian's), their processor emulated by qemu. That is
 * far slower than a Pi, so it runs only when ETCD_WIZARD_TEST_ARM64=1 asks for it. The login is root's: Debian registers qemu
 * without the set-user-ID bit that sudo lives by.
 */
import { symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { arm64Obstacle, labObstacle } from '../../scripts/prerequisites.mjs';
import { type Arch, NATIVE_ARCH } from '../setup/apt.ts';
import { release } from '../setup/release.ts';
import type { Host } from './host.ts';
import { Lab, type LabOptions } from './lab.ts';

const obstacle = labObstacle() ?? arm64Obstacle();
if (obstacle !== undefined) console.error(`NOT RUN: hosts of architecture arm64: ${obstacle}`);

const MINUTE = 60_000;
const WATCHED = [
  '/etc/etcd',
  '/etc/init.d',
  '/etc/conf.d',
  '/etc/runlevels',
  '/etc/systemd/system',
  '/usr/local',
  '/var/backups',
];
/** As for a slow board: an emulated member takes its time over a heartbeat. */
const PATIENT = { extraArgs: { 'heartbeat-interval': 500, 'election-timeout': 5000 } };

/** What the running etcd was told about its processor. */
const readUnsupportedArch = (host: Host) =>
  host.sh('tr "\\0" "\\n" <"/proc/$(pgrep -x etcd)/environ" | sed -n "s/^ETCD_UNSUPPORTED_ARCH=//p"');
/** etcd's own word on its processor. Upstream's 3.4 ends with it, Debian's goes on. */
const readVersionOutput = (host: Host, program: string) =>
  host.sh(`env -u ETCD_UNSUPPORTED_ARCH ${program} --version 2>&1`);

function startLab(options: LabOptions) {
  const here = {
    lab: undefined as unknown as Lab,
    run: (args: readonly string[]) => here.lab.run(args, { timeoutMs: 15 * MINUTE }),
    readFileTrees: () => Promise.all(here.lab.hosts.map((host) => host.tree(...WATCHED))),
    pids: () => Promise.all(here.lab.hosts.map((host) => host.sh('pgrep -x etcd'))),
    /** From nothing to health, then nothing to do. */
    async expectHealthyCluster(profile: string): Promise<void> {
      const before = await here.readFileTrees();
      const plan = await here.run(['plan', profile]);
      expect(plan, plan.stdout + plan.stderr).toMatchObject({ code: 2 });
      expect(await here.readFileTrees()).toEqual(before);
      const replay = await here.run(['replay', profile, '--yes']);
      expect(replay, replay.stdout + replay.stderr).toMatchObject({ code: 0 });
      expect(replay.stdout).toContain('homelab is healthy: 3 of 3 up, tolerates 1 failure');
      const [files, pids] = [await here.readFileTrees(), await here.pids()];
      const again = await here.run(['replay', profile, '--yes']);
      expect(again, again.stdout + again.stderr).toMatchObject({ code: 0 });
      expect(again.stdout + again.stderr).toContain('nothing to do');
      expect([await here.readFileTrees(), await here.pids()]).toEqual([files, pids]);
      const health = await here.run(['health', profile]);
      expect(health, health.stdout + health.stderr).toMatchObject({ code: 0 });
    },
  };
  beforeAll(async () => {
    here.lab = await Lab.start(options);
  }, 20 * MINUTE);
  afterAll(async () => await here.lab?.stop(), MINUTE);
  return here;
}

describe.skipIf(obstacle !== undefined)('three arm64 hosts with etcd 3.4 from the package', () => {
  const here = startLab({ hosts: 3, etcd: 'none', init: 'openrc', arch: 'arm64' });

  it(
    'run on an arm64 processor',
    async () => {
      for (const host of here.lab.hosts)
        expect(await host.sh('uname -m; dpkg --print-architecture')).toBe('aarch64\narm64\n');
    },
    MINUTE,
  );

  it(
    'become a healthy cluster with nothing left to do',
    async () => {
      await here.expectHealthyCluster(
        await here.lab.controller.profile({ etcd: { install: 'package', ...PATIENT } }, { user: 'root' }),
      );
    },
    30 * MINUTE,
  );

  it(
    'start etcd 3.4 with ETCD_UNSUPPORTED_ARCH=arm64',
    async () => {
      for (const host of here.lab.hosts) {
        expect(await readVersionOutput(host, 'etcd')).toMatch(
          /unsupported platform without ETCD_UNSUPPORTED_ARCH=arm64[\s\S]*etcd Version: 3\.4\./,
        );
        expect(await readUnsupportedArch(host)).toBe('arm64\n');
      }
    },
    MINUTE,
  );
});

describe.skipIf(obstacle !== undefined)(
  'one arm64 host and two hosts of the native architecture with etcd 3.5 from archives',
  () => {
    const here = startLab({
      hosts: 3,
      etcd: 'none',
      init: ['openrc', 'systemd', 'systemd'],
      arch: ['arm64', NATIVE_ARCH, NATIVE_ARCH],
    });

    it(
      'each get the archive for their architecture and become a healthy cluster',
      async () => {
        const folders = await Promise.all(
          [...new Set<Arch>(['arm64', NATIVE_ARCH])].map((arch) => release('3.5', arch)),
        );
        const archives = [];
        for (const [index, { folder, name }] of folders.entries()) {
          await symlink(folder, join(here.lab.controller.home, `archives-${index}`));
          archives.push({ arch: name.split('-').at(-1), path: `archives-${index}/${name}.tar.gz` });
        }
        const etcd = { install: 'archive', version: folders[0]?.version, archives, ...PATIENT };
        await here.expectHealthyCluster(await here.lab.controller.profile({ etcd }, { user: 'root' }));
        const head = (host: Host) => host.sh('od -An -tx1 -j18 -N2 /usr/local/bin/etcd');
        // e_machine of ELF: 183 is AArch64, 62 is x86-64.
        expect(await head(here.lab.host(0))).toBe(' b7 00\n');
        if (NATIVE_ARCH === 'amd64') expect(await head(here.lab.host(1))).toBe(' 3e 00\n');
      },
      30 * MINUTE,
    );

    it(
      'start etcd 3.5 without ETCD_UNSUPPORTED_ARCH',
      async () => {
        expect(await readVersionOutput(here.lab.host(0), '/usr/local/bin/etcd')).toMatch(
          /^etcd Version: 3\.5\.[\s\S]*linux\/arm64/,
        );
        for (const host of here.lab.hosts) expect(await readUnsupportedArch(host)).toBe('');
      },
      MINUTE,
    );
  },
);
