import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { describeSudo } from '../../src/base/system.ts';
import { createConnectError } from '../../src/hosts/ssh-errors.ts';
import type { SshTarget } from '../../src/hosts/ssh-target.ts';
import { writeAtomic } from '../../src/state/files.ts';
import { readSecretFile } from '../../src/state/secret-file.ts';
import { pretendPlatform } from '../setup/platform.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'etcd-wizard-system-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

it('saves files on Windows, which refuses to sync a folder', async () => {
  const handle = await open(folder, 'r');
  const prototype = Object.getPrototypeOf(handle);
  await handle.close();
  const sync = vi.spyOn(prototype, 'sync').mockImplementation(async function (this: typeof handle) {
    if ((await this.stat()).isDirectory()) throw Object.assign(new Error('EPERM, fsync'), { code: 'EPERM' });
  });
  try {
    await expect(writeAtomic(join(folder, 'file'), 'text', 0o600)).rejects.toMatchObject({ code: 'state' });
    pretendPlatform('win32');
    await writeAtomic(join(folder, 'file'), 'text', 0o600);
  } finally {
    sync.mockRestore();
  }
});

it('reads secrets on Windows, where every file seems to be open to others', async () => {
  const path = join(folder, 'secret');
  writeFileSync(path, 'hunter2\r\n', { mode: 0o666 });
  await expect(readSecretFile(path)).rejects.toMatchObject({ why: expect.stringMatching(/Other users/) });
  pretendPlatform('win32');
  expect(await readSecretFile(path)).toBe('hunter2');
});

it('names the permission that macOS wants for hosts that seem to be off', () => {
  const target = {
    host: 'pi1',
    hostname: '10.0.11.1',
    port: 22,
    user: 'pi',
    jump: [] as string[],
    identityFiles: [] as SshTarget['identityFiles'],
  } as SshTarget;
  const explain = () =>
    createConnectError(target, 'dialling', Object.assign(new Error('no route'), { code: 'EHOSTUNREACH' })).next.join();
  expect(explain()).not.toContain('Local Network');
  pretendPlatform('darwin');
  expect(explain()).toContain('Local Network');
});

it.each([
  ['with sudo', 0, 'pi', false, true],
  ['with sudo that keeps the home folder', 0, 'pi', true, false],
  ['as root', 0, undefined, false, false],
  ['with sudo to another user', 1001, 'pi', false, false],
])('says whose clusters are shown only if sudo hides the user’s: %s', (_how, uid, user, keepsHome, isSaid) => {
  const getuid = vi.spyOn(process as { getuid(): number }, 'getuid').mockReturnValue(uid);
  vi.stubEnv('HOME', keepsHome ? folder : userInfo().homedir);
  onTestFinished(() => {
    getuid.mockRestore();
    vi.unstubAllEnvs();
  });
  expect(describeSudo({ SUDO_USER: user }) !== undefined).toBe(isSaid);
});
