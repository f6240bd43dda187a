/** What runs on a host for a release archive: real shells, a real tar, programs that say which version they are. */
import { existsSync } from 'node:fs';
import { chmod, mkdir, mkdtemp, readdir, readFile, readlink, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { SWITCH_SCRIPT } from '../../../src/engine/apply/archive.ts';
import SEND_SCRIPT from '../../../src/engine/apply/archive-send.sh';
import { must, run } from '../../setup/process.ts';
import { sumOf } from '../archive/fixtures.ts';

const BUSYBOX = '/bin/busybox';
const SHELLS: [name: string, command: string][] = [
  ['sh', '/bin/sh'],
  ...(existsSync(BUSYBOX) ? [['busybox', ''] as [string, string]] : []),
];

describe.each(SHELLS)('a host with %s', (_, sh) => {
  let folder: string;
  let root: string;
  let links: string;
  let shell: string;
  let env: Record<string, string>;
  const top = 'etcd-v3.5.33-linux-amd64';

  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'etcd-wizard-send-'));
    [root, links] = [join(folder, 'lib'), join(folder, 'bin')];
    env = { PATH: process.env.PATH ?? '' };
    shell = sh;
    if (sh === '') {
      // busybox's own tools alone, as Alpine has them.
      const applets = join(folder, 'applets');
      await mkdir(applets);
      for (const name of (await must(BUSYBOX, ['--list'])).split('\n').filter(Boolean))
        await symlink(BUSYBOX, join(applets, name));
      shell = join(applets, 'sh');
      env = { PATH: applets };
    }
  });
  afterEach(() => rm(folder, { recursive: true }));

  async function archive(version: string, { says = version, note = '' } = {}): Promise<Buffer> {
    const at = join(folder, 'made');
    await rm(at, { recursive: true, force: true });
    await mkdir(join(at, top), { recursive: true });
    for (const program of ['etcd', 'etcdctl'])
      await writeFile(join(at, top, program), `#!/bin/sh\necho "etcd Version: ${says}"\n#${note}\n`, { mode: 0o755 });
    await writeFile(join(at, top, 'README.md'), '# etcd\n');
    await must('tar', ['-czf', join(at, 'a.tgz'), '-C', at, top]);
    return readFile(join(at, 'a.tgz'));
  }
  const send = (bytes: Buffer, version: string, sum = sumOf(bytes)) =>
    run(shell, ['-c', SEND_SCRIPT, 'sh', root, `etcd-v${version}`, sum, version, 'amd64', top, 'etcd', 'etcdctl'], {
      env,
      input: bytes,
    });
  const put = (version: string, ...replace: string[]) =>
    run(shell, ['-c', SWITCH_SCRIPT, 'sh', root, `etcd-v${version}`, links, join(folder, 'backup'), ...replace], {
      env,
    });
  const says = async () => (await must(join(links, 'etcd'), [])).trim();

  it('unpacks only the programs, and links them in a second step', async () => {
    const bytes = await archive('3.5.33');
    expect(await send(bytes, '3.5.33')).toMatchObject({ code: 0 });
    expect(await readdir(root)).toEqual(['etcd-v3.5.33']);
    expect((await readdir(join(root, 'etcd-v3.5.33'))).sort()).toEqual(['archive.sha256', 'etcd', 'etcdctl']);
    expect(await readFile(join(root, 'etcd-v3.5.33/archive.sha256'), 'utf8')).toBe(`${sumOf(bytes)}  ${top}.tar.gz\n`);
    expect(existsSync(links)).toBe(false);
    expect(await put('3.5.33')).toMatchObject({ code: 0 });
    expect(await readlink(join(links, 'etcd'))).toBe(join(root, 'current/etcd'));
    expect(await says()).toBe('etcd Version: 3.5.33');
    // The same again changes nothing.
    expect(await send(bytes, '3.5.33')).toMatchObject({ code: 0 });
    expect(await put('3.5.33')).toMatchObject({ code: 0 });
    expect(await readdir(root)).toEqual(['current', 'etcd-v3.5.33']);
    expect(await readdir(links)).toEqual(['etcd', 'etcdctl']);
  });

  it('keeps the previous version and no older one', async () => {
    for (const version of ['3.4.1', '3.4.2', '3.5.33']) {
      expect(await send(await archive(version), version)).toMatchObject({ code: 0 });
      expect(await put(version)).toMatchObject({ code: 0 });
      expect(await says()).toBe(`etcd Version: ${version}`);
    }
    expect(await readdir(root)).toEqual(['current', 'etcd-v3.4.2', 'etcd-v3.5.33']);
  });

  it('replaces a version with another archive of it', async () => {
    expect(await send(await archive('3.5.33'), '3.5.33')).toMatchObject({ code: 0 });
    expect(await put('3.5.33')).toMatchObject({ code: 0 });
    const other = await archive('3.5.33', { note: 'built anew' });
    expect(await send(other, '3.5.33')).toMatchObject({ code: 0 });
    expect(await readFile(join(links, 'etcd'), 'utf8')).toContain('built anew');
    expect(await readdir(root)).toEqual(['current', 'etcd-v3.5.33', 'etcd-v3.5.33.before']);
  });

  it.each<[string, (bytes: Buffer) => Promise<Buffer>, RegExp]>([
    ['cut off on the way', async (bytes) => bytes.subarray(0, bytes.length - 10), /did not arrive whole/],
    ['not the announced one', () => archive('3.5.33', { note: 'somebody else’s' }), /did not arrive whole/],
  ])('unpacks no archive that is %s', async (_what, spoil, why) => {
    const bytes = await archive('3.5.33');
    const result = await send(await spoil(bytes), '3.5.33', sumOf(bytes));
    expect(result.code).toBe(70);
    expect(result.stderr).toMatch(why);
    expect(await readdir(root)).toEqual([]);
  });

  it('keeps no program that does not run or has another version than announced', async () => {
    const result = await send(await archive('3.5.33', { says: '3.5.16' }), '3.5.33');
    expect(result.stderr).toMatch(/etcd Version: 3\.5\.16\n@! the program does not run here, or is another version/);
    expect(result.code).toBe(70);
    expect(await readdir(root)).toEqual([]);
  });

  it('removes the leftovers of a run that was cut off', async () => {
    await mkdir(join(root, '.etcd-v3.5.1.99999999/programs'), { recursive: true });
    expect(await send(await archive('3.5.33'), '3.5.33')).toMatchObject({ code: 0 });
    expect(await readdir(root)).toEqual(['etcd-v3.5.33']);
  });

  it('replaces a program of another installation only on request, and keeps a copy', async () => {
    await mkdir(links);
    await writeFile(join(links, 'etcdctl'), 'mine');
    await chmod(join(links, 'etcdctl'), 0o750);
    expect(await send(await archive('3.5.33'), '3.5.33')).toMatchObject({ code: 0 });
    const refused = await put('3.5.33');
    expect(refused.stderr).toContain(`${join(links, 'etcdctl')} is there, and is not etcd-wizard's`);
    expect(refused.code).toBe(70);
    expect(await readdir(links)).toEqual(['etcdctl']);
    expect(await readdir(root)).toEqual(['etcd-v3.5.33']);
    expect(await put('3.5.33', join(links, 'etcdctl'))).toMatchObject({ code: 0 });
    expect(await readFile(join(folder, 'backup', links, 'etcdctl'), 'utf8')).toBe('mine');
    expect(await readlink(join(links, 'etcdctl'))).toBe(join(root, 'current/etcdctl'));
  });
});
