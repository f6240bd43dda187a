/** What is in the way is moved, never deleted: by the real script, also off a disk that is mounted there. */
import { execFileSync, spawnSync } from 'node:child_process';
import {
  existsSync,
  lchownSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { moveAside } from '../../../src/engine/apply/host-actions.ts';
import { type ApplyContext, REPLAY } from '../../../src/engine/options.ts';
import { createLocalTransport } from '../../../src/hosts/local.ts';
import { shells, temporary } from '../../hosts/shells.ts';

/** Root in a container may often not. */
const mayMount = spawnSync('unshare', ['--mount', 'true']).status === 0;

describe.runIf(process.getuid?.() === 0).each(shells())('moveAside under $name', ({ use }) => {
  let folder: string;
  let undo: () => void;
  beforeEach(() => {
    folder = temporary();
    mkdirSync(join(folder, 'data'));
    undo = use();
  });
  afterEach(() => {
    undo();
    rmSync(folder, { recursive: true, force: true });
  });
  const from = () => join(folder, 'data');
  const to = () => join(folder, 'aside/stamp/data');
  const move = (what = from()) =>
    moveAside(
      {
        transports: new Map([['pi1', createLocalTransport('pi1')]]),
        touched: new Set<string>(),
        operation: REPLAY,
        emit: () => {},
        signal: new AbortController().signal,
      } as Partial<ApplyContext> as ApplyContext,
      { id: 'x', host: 'pi1', kind: 'move-aside', title: '', why: '', commands: [], from: what, to: to() },
    );
  const fill = () => {
    mkdirSync(join(from(), 'member/wal'), { recursive: true });
    writeFileSync(join(from(), 'member/wal/0.wal'), 'log');
    writeFileSync(join(from(), '.hidden file'), '');
  };

  it('moves a whole folder and overwrites nothing', async () => {
    fill();
    await move();
    expect(existsSync(from())).toBe(false);
    expect(readFileSync(join(to(), 'member/wal/0.wal'), 'utf8')).toBe('log');
    fill();
    await expect(move()).rejects.toMatchObject({
      code: 'remote',
      evidence: [expect.stringContaining('there already')],
    });
    expect(readdirSync(from()).sort()).toEqual(['.hidden file', 'member']);
  });

  it('moves nothing through a link of another account', async () => {
    fill();
    mkdirSync(join(folder, 'victim'));
    for (const [link, target, what] of [
      ['parent', 'data', join(folder, 'parent/member')],
      ['aside', 'victim', from()],
    ] as const) {
      rmSync(join(folder, 'aside'), { recursive: true, force: true });
      symlinkSync(target, join(folder, link));
      lchownSync(join(folder, link), 54321, 54321);
      await expect(move(what)).rejects.toMatchObject({ evidence: [expect.stringContaining('another account made')] });
    }
    expect(readdirSync(join(folder, 'victim'))).toEqual([]);
    expect(readdirSync(from()).sort()).toEqual(['.hidden file', 'member']);
  });

  it.runIf(mayMount)('moves a file that an overlay has from another device', async () => {
    const [layers, root] = [join(folder, 'layers'), join(folder, 'root')];
    const of = (name: string) => join(layers, name);
    for (const each of [layers, root]) mkdirSync(each);
    execFileSync('/bin/mount', ['-t', 'tmpfs', 'none', layers]);
    for (const name of ['lower', 'upper']) mkdirSync(of(name));
    execFileSync('/bin/mount', ['-t', 'tmpfs', 'none', of('lower')]);
    writeFileSync(join(of('lower'), 'drop-in.conf'), 'x');
    for (const name of ['upper/top', 'upper/work']) mkdirSync(of(name));
    const options = `lowerdir=${of('lower')},upperdir=${of('upper/top')},workdir=${of('upper/work')}`;
    execFileSync('/bin/mount', ['-t', 'overlay', 'none', '-o', options, root]);
    try {
      await move(join(root, 'drop-in.conf'));
      expect(readdirSync(root)).toEqual([]);
      expect(readFileSync(to(), 'utf8')).toBe('x');
    } finally {
      for (const each of [root, of('lower'), layers]) execFileSync('/bin/umount', [each]);
    }
  });

  it.runIf(mayMount)('leaves what does not fit on the other disk where it is, and says so', async () => {
    mkdirSync(join(folder, 'aside'));
    execFileSync('/bin/mount', ['-t', 'tmpfs', '-o', 'size=64k', 'none', join(folder, 'aside')]);
    try {
      fill();
      writeFileSync(join(from(), 'member/db'), Buffer.alloc(200_000));
      await expect(move()).rejects.toMatchObject({
        why: expect.stringMatching(/^It needs \d+ KiB, but the destination has \d+ KiB free/),
      });
      expect(readdirSync(from()).sort()).toEqual(['.hidden file', 'member']);
      expect(existsSync(to())).toBe(false);
    } finally {
      execFileSync('/bin/umount', [join(folder, 'aside')]);
    }
  });

  it.runIf(mayMount)('moves the content of a mounted disk and keeps its mount point', async () => {
    execFileSync('/bin/mount', ['-t', 'tmpfs', 'none', from()]);
    try {
      fill();
      mkdirSync(join(from(), 'lost+found'));
      writeFileSync(join(from(), '..data'), '');
      await move();
      expect(readdirSync(from())).toEqual(['lost+found']);
      expect(readdirSync(to()).sort()).toEqual(['..data', '.hidden file', 'member']);
      expect(readFileSync(join(to(), 'member/wal/0.wal'), 'utf8')).toBe('log');
    } finally {
      execFileSync('/bin/umount', [from()]);
    }
  });
});
