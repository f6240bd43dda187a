/** A released version builds a cluster and packs it. The present build manages it from both computers. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { Controller } from './controller.ts';
import { Lab } from './lab.ts';
import { findRelease, RELEASES, VERSION_1_2 } from './releases.ts';
import { askEtcd } from './while-writing.ts';

async function succeed(controller: Controller, command: string, cli?: string): Promise<void> {
  const { code, stdout, stderr } = await controller.run([...command.split(' '), '--yes'], { cli });
  expect(code, `${command}\n${stdout}${stderr}`).toBe(0);
}

// The first release had no packs.
for (const commit of RELEASES.slice(1)) {
  const cli = await findRelease(commit);
  it.skipIf(cli === undefined)(`a pack of release ${commit} replays and renews on both computers`, async () => {
    const lab = await Lab.start({ hosts: 1 });
    onTestFinished(() => lab.stop());
    const first = lab.controller;
    const passphrase = join(first.home, 'passphrase');
    await writeFile(passphrase, 'a long passphrase for the pack', { mode: 0o600 });
    const pack = `${join(first.home, 'homelab.pack')} --passphrase-file ${passphrase}`;
    const hosts = [{ name: 'pi1', address: lab.host(0).address, ssh: { user: 'pi' } }];
    await succeed(first, `profile import ${await first.profile({ hosts })}`, cli);
    await succeed(first, 'replay homelab', cli);
    await succeed(first, 'certs export homelab --client root --out root', cli);
    await askEtcd(lab, 'put', 'written', 'by the release');
    await succeed(first, `profile export homelab ${pack} --with-state`, cli);

    const second = await lab.newController('second');
    await succeed(second, `profile import ${pack}`);
    await succeed(second, 'certs renew homelab --all');
    for (const controller of [second, first]) {
      await succeed(controller, 'replay homelab');
      await succeed(controller, 'plan homelab');
    }
    expect(await askEtcd(lab, 'get', 'written')).toContain('by the release');
  });
}

const version12 = await findRelease(VERSION_1_2);
it.skipIf(version12 === undefined)('1.2.0 and the present build read each other’s record on the members', async () => {
  const lab = await Lab.start({ hosts: 1 });
  onTestFinished(() => lab.stop());
  const first = lab.controller;
  const profile = await first.profile({ certificates: { extraSans: ['etcd.home.arpa'] } });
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
  await succeed(first, 'plan homelab', version12);
});
