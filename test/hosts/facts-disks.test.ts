/** The facts script and disks that are not mounted. The automount point is a fake: a folder, and a line that `cat` adds. */
import { mkdirSync, readFileSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { gatherFacts } from '../../src/hosts/facts.ts';
import { createLocalTransport } from '../../src/hosts/local.ts';
import { createFolderPerTest, folder, prependPath } from './shells.ts';

createFolderPerTest();
const at = (name: string) => join(realpathSync(folder), name);
const writeProgram = (name: string, script: string) =>
  writeFileSync(at(`bin/${name}`), `#!/bin/sh\n${script}\n`, { mode: 0o755 });

describe.runIf(process.platform === 'linux')('the facts of a data folder', () => {
  let restorePath: () => void;
  beforeEach(() => {
    mkdirSync(at('bin'));
    mkdirSync(at('my ssd/etcd/member/wal'), { recursive: true });
    writeFileSync(at('my ssd/etcd/member/wal/0-0.wal'), '');
    symlinkSync('my ssd/etcd', at('link'));
    // The script is not to become root, which would reset the PATH.
    for (const name of ['sudo', 'doas']) writeProgram(name, 'exit 1');
    restorePath = prependPath(at('bin'));
  });
  afterEach(() => restorePath());

  it.each([
    ['are not read below an unplugged automount disk, which gets one short access', false],
    ['are read once that access has mounted the disk', true],
  ])('%s', async (_title, isPluggedIn) => {
    const point = at('my\\040ssd');
    writeFileSync(at('mounts'), `/dev/sda1 / ext4 rw 0 0\nsystemd-1 ${point} autofs rw,fd=5,direct,pipe_ino=1 0 0\n`);
    writeFileSync(at('mounted'), isPluggedIn ? `/dev/sdb1 ${point} ext4 rw 0 0\n` : '');
    writeProgram('cat', `[ "$1" != /proc/mounts ] || set -- ${at('mounts')}; exec /bin/cat "$@"`);
    writeProgram(
      'timeout',
      `[ "$2" = ls ] || exit; echo "$1" >>${at('accesses')}; cat ${at('mounted')} >>${at('mounts')}`,
    );
    const [dataDir, wal] = [at('link'), at('link/member/wal/0-0.wal')];

    const facts = await gatherFacts(createLocalTransport('pi1'), {
      mounts: [dataDir],
      dataDirs: [dataDir],
      files: [wal],
    });
    expect(readFileSync(at('accesses'), 'utf8')).toBe('3\n');
    expect(facts.mounts[0]?.realPath).toBe(at('my ssd/etcd'));
    expect(facts.mountPoints?.mounted.includes(at('my ssd'))).toBe(isPluggedIn);
    expect([facts.dataDirs[dataDir]?.hasWal, wal in facts.files]).toEqual([isPluggedIn, isPluggedIn]);
  });

  it.each([
    ['ETCD_DATA_DIR=LINK', true],
    ['export ETCD_DATA_DIR="LINK"', true],
    ['    - --data-dir=LINK', true],
    ['# ETCD_DATA_DIR=LINK', false],
    ['ETCD_DATA_DIR=LINK/empty', false],
  ])('include a log in the folder of the setting %s: %s', async (line, hasWal) => {
    writeFileSync(at('etcd.conf'), `${line.replace('LINK', at('link'))}\n`);
    const { formerWals } = await gatherFacts(createLocalTransport('pi1'), { configurations: [at('etcd.conf')] });
    expect(formerWals).toEqual(hasWal ? [at('link')] : undefined);
  });
});
