/** The guard of the backup scripts, run in a real shell on a fake /etc/fstab, mount unit and /proc/mounts. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import GUARD from '../../../../src/features/snapshots/schedule/disk-guard.sh';
import { createFolderPerTest, folder } from '../../../hosts/shells.ts';

createFolderPerTest();

describe.runIf(process.platform === 'linux')('a folder for backups', () => {
  const FSTAB = 'LABEL=usb @/my\\040usb ext4 nofail 0 0';
  const MOUNT = '/dev/sda1 @/my\\040usb ext4 rw 0 0';
  const AUTOFS = 'systemd-1 @/my\\040usb autofs rw,fd=5,direct,pipe_ino=1 0 0';

  it.each<[string, string, { fstab?: string; unit?: string; mounts?: string }, boolean]>([
    ['is missing its disk from /etc/fstab', 'my usb/a/b', { fstab: FSTAB }, false],
    ['has it once it is mounted', 'my usb/a/b', { fstab: FSTAB, mounts: MOUNT }, true],
    ['is missing it behind a link', 'link/b', { fstab: FSTAB }, false],
    ['is missing the disk of a mount unit', 'my usb', { unit: '[Mount]\nWhere = @/my usb' }, false],
    ['is missing an unplugged automount disk', 'my usb/a', { mounts: AUTOFS }, false],
    ['has an automount disk that is mounted', 'my usb/a', { fstab: FSTAB, mounts: `${AUTOFS}\n${MOUNT}` }, true],
    ['needs no disk with a similar name', 'my usb2', { fstab: FSTAB }, true],
    ['needs no disk that is commented out', 'my usb', { fstab: `#${FSTAB}` }, true],
    ['needs no disk above its own', 'my usb', { fstab: 'LABEL=x @ ext4 nofail', mounts: MOUNT }, true],
  ])('%s', (_title, path, { fstab = '', unit = '', mounts = '' }, hasDisk) => {
    const host = realpathSync(folder);
    const files = { fstab, 'usb.mount': unit, mounts: `/dev/mmcblk0p2 / ext4 rw 0 0\n${mounts}\n` };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(host, name), text.replaceAll('@', host));
    mkdirSync(join(host, 'my usb'));
    symlinkSync('my usb/a', join(host, 'link'));
    const guard = GUARD.replace(/\/etc\/systemd\/system|\/etc(?=\/fstab)|\/proc(?:\/1)?(?=\/mounts)/g, host);
    const script = `set -u\n${guard}\nfind_disk "$1" && echo found || echo "missing $disk"`;
    const output = execFileSync('sh', ['-c', script, 'sh', join(host, path)], { encoding: 'utf8' });
    expect(output).toBe(hasDisk ? 'found\n' : `missing ${host}/my usb\n`);
  });
});
