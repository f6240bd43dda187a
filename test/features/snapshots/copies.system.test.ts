/** Copies of snapshots are read on this computer, without any host. */

import { mkdir, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { must } from '../../setup/process.ts';
import { findRestic } from '../../setup/restic.ts';
import { findFilesWith } from '../../support/find-files.ts';
import { Home } from '../../support/home.ts';

const restic = await findRestic('bookworm');
const NAME = 'homelab-pi1-20261220T143000Z-r7-0123456789ab.db';

describe.skipIf(restic === undefined)('a disk with copies, carried to this computer', () => {
  const home = new Home();
  const path = process.env.PATH;
  const disk = () => join(home.path, 'usb');

  beforeAll(async () => {
    process.env.PATH = `${restic}:${path}`;
    const folder = join(home.path, '.local/state/etcd-wizard/homelab/copies');
    for (const each of [folder, disk()]) await mkdir(each, { recursive: true });
    await writeFile(join(folder, 'password'), 'correct-horse\n', { mode: 0o600 });
    await writeFile(join(home.path, 'data'), 'no database');
    const script = `restic init && restic backup --tag etcd-wizard --stdin --stdin-filename ${NAME} <data`;
    const env = { RESTIC_REPOSITORY: join(disk(), 'homelab'), RESTIC_PASSWORD: 'correct-horse', HOME: home.path };
    await must('sh', ['-c', script], { cwd: home.path, env: { ...env, PATH: process.env.PATH } });
    home.refuseSsh();
    expect((await home.run(['new', '--name', 'homelab', '--hosts', '10.0.11.1', '--save-only'])).code).toBe(0);
  }, 60_000);
  afterAll(() => {
    process.env.PATH = path;
  });

  it('lists them, and fetches the one that is to be restored', async () => {
    const { code, stdout, stderr } = await home.run(['snapshot', 'list', 'homelab', '--from', disk(), '--json']);
    expect(code, stderr).toBe(0);
    expect(JSON.parse(stdout)).toEqual({ copies: [{ file: NAME, at: '2026-12-20T14:30:00.000Z' }] });
    const restored = await home.run(['snapshot', 'restore', 'homelab', NAME, '--from', disk(), '--dry-run']);
    expect(restored.stderr).toContain(`Fetching ${NAME}`);
    expect(restored).toMatchObject({ code: 65, stderr: expect.stringContaining('cannot be restored') });
    expect(findFilesWith('no database', [join(home.path, '.local')])).toEqual([]);
    await expect(stat(join(home.path, NAME))).rejects.toThrow('ENOENT');
  });

  it('says why a copy cannot be fetched, and leaves nothing behind', async () => {
    const other = NAME.replace('pi1', 'pi2');
    const { code, stderr } = await home.run(['snapshot', 'restore', 'homelab', other, '--from', disk()]);
    expect({ code, stderr }).toEqual({ code: 1, stderr: expect.stringContaining('cannot be read') });
    await expect(stat(join(home.path, other))).rejects.toThrow('ENOENT');
    const wrong = await home.run(['snapshot', 'list', 'homelab', '--from', 'usb']);
    expect(wrong).toMatchObject({ code: 64, stderr: expect.stringContaining('is not a valid location for copies') });
  });
});
