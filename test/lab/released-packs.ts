/** A released version builds a cluster and packs it. The present build manages it from both computers. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { Controller } from './controller.ts';
import { Lab } from './lab.ts';
import { findRelease, type ReleaseCommit } from './releases.ts';
import { askEtcd } from './while-writing.ts';

export async function succeed(controller: Controller, command: string, cli?: string): Promise<void> {
  const { code, stdout, stderr } = await controller.run([...command.split(' '), '--yes'], { cli });
  expect(code, `${command}\n${stdout}${stderr}`).toBe(0);
}

export async function testPack(commit: ReleaseCommit): Promise<void> {
  const cli = await findRelease(commit);
  it.skipIf(cli === undefined)(`a pack of release ${commit} replays and renews on both computers`, async () => {
    const lab = await Lab.start({ hosts: 1 });
    onTestFinished(() => lab.stop());
    const first = lab.controller;
    const passphrase = join(first.home, 'passphrase');
    await writeFile(passphrase, 'a long passphrase for the pack', { mode: 0o600 });
    const pack = `${join(first.home, 'homelab.pack')} --passphrase-file ${passphrase}`;
    const hosts = [{ name: 'pi1', address: lab.host(0).address, ssh: { user: 'pi' } }];
    await succeed(first, `profile import ${await first.profile({ hosts, snapshots: undefined })}`, cli);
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
