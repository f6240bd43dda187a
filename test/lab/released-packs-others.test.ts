/** The releases that `released-packs.test.ts` leaves out. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { Lab } from './lab.ts';
import { succeed, testPack } from './released-packs.ts';
import { findRelease, RELEASES, VERSION_1_2 } from './releases.ts';

// The first release had no packs.
for (const commit of RELEASES.slice(2, -1)) await testPack(commit);

const version12 = await findRelease(VERSION_1_2);
it.skipIf(version12 === undefined)('1.2.0 and the present build read each other’s record on the members', async () => {
  const lab = await Lab.start({ hosts: 1 });
  onTestFinished(() => lab.stop());
  const first = lab.controller;
  const profile = await first.profile({ certificates: { extraSans: ['etcd.home.arpa'] }, snapshots: undefined });
  await succeed(first, `profile import ${profile}`, version12);
  await succeed(first, 'replay homelab', version12);

  const second = await lab.newController('second');
  await succeed(second, `profile recover pi@${lab.host(0).address}`);
  expect((await second.run(['profile', 'show', 'homelab'])).stdout).toContain('etcd.home.arpa');

  const passphrase = join(first.home, 'passphrase');
  await writeFile(passphrase, 'a long passphrase for the pack', { mode: 0o600 });
  const pack = `${join(first.home, 'homelab.pack')} --passphrase-file ${passphrase}`;
  await succeed(first, `profile export homelab ${pack} --with-state`, version12);
  const third = await lab.newController('third');
  await succeed(third, `profile import ${pack}`);
  await succeed(third, 'snapshot schedule homelab --keep 30');
  const { code, stdout } = await first.run(['plan', 'homelab', '--json'], { cli: version12 });
  expect({ code, stdout }).toMatchObject({ code: 1, stdout: expect.stringContaining('profile-outdated') });
  await succeed(first, 'profile pull homelab', version12);
  // 1.2.0 would write the unit and the backup script in its own way, but is not blocked.
  expect(await first.run(['plan', 'homelab'], { cli: version12 })).toMatchObject({ code: 2 });
  expect((await first.run(['profile', 'show', 'homelab'], { cli: version12 })).stdout).toContain('keep: 30');
  await succeed(first, 'plan homelab');
});
