/** The scripts that write below /var/backups, in a real shell. That folder, /etc/fstab and /proc/mounts are fakes. */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import MOVE_ASIDE from '../../src/engine/apply/move-aside.sh';
import USE_ETCD from '../../src/features/handoff/connect/use-etcd.sh';
import { KEEP_BACKUP } from '../../src/features/snapshots/backups/keep.ts';
import { HOST_BACKUPS, MISSING } from '../../src/features/snapshots/backups/on-hosts.ts';
import { buildBundleStream } from '../../src/hosts/bundle-stream.ts';
import { PUT_SCRIPT } from '../../src/hosts/scripts/put.ts';
import { createFolderPerTest, folder } from './shells.ts';

createFolderPerTest();

const DATA = 'the data';
const SUM = createHash('sha256').update(DATA).digest('hex');

/** A host that expects disks at `backups` and `usb`, and has a file `old`. */
function createHost(mounted: string[]) {
  const root = realpathSync(folder);
  const lines = (points: string[]) => points.map((point) => `/dev/sda ${root}/${point} ext4 rw 0 0\n`).join('');
  for (const name of ['backups', 'usb']) mkdirSync(`${root}/${name}`);
  const files = { fstab: lines(['backups', 'usb']), mounts: lines(mounted), old: 'old' };
  for (const [name, text] of Object.entries(files)) writeFileSync(`${root}/${name}`, text);
  const relocate = (script: string) =>
    script.replace(/\/etc\/systemd\/system|\/etc(?=\/fstab)|\/proc(?:\/1)?(?=\/mounts)|\/var(?=\/backups)/g, root);
  const run = (script: string, args: string[], input = '') =>
    spawnSync('sh', ['-c', relocate(script), 'sh', ...args], { input, encoding: 'utf8' });
  const keep = (chosen: string, { sum = SUM, size = '1' } = {}) =>
    run(KEEP_BACKUP, [`${root}/${chosen}/lab`, 'a.db', sum, size, `${root}/data.snapshots`], DATA);
  const list = (name: string) => readdirSync(`${root}/${name}`, { recursive: true });
  return { root, relocate, run, keep, list };
}

type Host = ReturnType<typeof createHost>;

async function put({ root, relocate }: Host, name: string, afterScript?: string): Promise<boolean> {
  const files = [{ path: `${root}/${name}`, content: Buffer.from('new'), mode: 0o600 }];
  const input = await buildBundleStream({
    files,
    folders: [],
    versioned: [],
    backupFolder: `${root}/backups/run`,
    afterScript,
  });
  // Root would unpack in /run.
  const script = relocate(PUT_SCRIPT).replace('anchor=/run', ':');
  return spawnSync('sh', ['-c', script, 'sh', root], { input }).status === 0;
}

describe.runIf(process.platform === 'linux')('below /var/backups', () => {
  describe.each<[string, (host: Host) => boolean | Promise<boolean>]>([
    ['a replaced file', (host) => put(host, 'old')],
    ['what a bundle’s final script saves', (host) => put(host, 'new', `mkdir ${host.root}/backups/run`)],
    ['a file that is moved aside', ({ root, run }) => !run(MOVE_ASIDE, [`${root}/old`, `${root}/backups/a/b`]).status],
    ['a snapshot', ({ keep }) => keep('backups/etcd-snapshots').stdout.includes('/backups/')],
    [
      'Patroni’s configuration',
      ({ root, run }) => {
        const script = USE_ETCD.replace('@FIXED_PATH@', 'su() { shift 3; sh "$@"; }').replaceAll(
          '@SECTION@',
          '/dev/null',
        );
        return run(script, [`${root}/old`]).status === 0;
      },
    ],
  ])('%s', (_, write) => {
    it('is saved while the disk is mounted', async () => {
      const host = createHost(['backups']);
      expect(await write(host)).toBe(true);
      expect(host.list('backups')).not.toEqual([]);
    });

    it('is refused while it is missing', async () => {
      const host = createHost([]);
      expect(await write(host)).toBe(false);
      expect([host.list('backups'), readFileSync(`${host.root}/old`, 'utf8')]).toEqual([[], 'old']);
    });
  });

  it('a new file needs no such disk', async () => expect(await put(createHost([]), 'new')).toBe(true));

  it.each([
    ['the chosen folder', ['backups', 'usb'], 'usb/lab'],
    ['the default folder if the chosen one lacks its disk', ['backups'], 'backups/etcd-snapshots/lab'],
    ['a folder beside the data if both lack their disks', [], 'data.snapshots'],
  ])('a snapshot goes to %s, and is found again', (_, mounted, place) => {
    const { root, keep, run } = createHost(mounted);
    mkdirSync(`${root}/usb/lab`);
    expect(keep('usb').stdout).toBe(`${root}/${place}/a.db\n`);
    const read = (name: string) => run(HOST_BACKUPS, [`${root}/usb/lab`, `${root}/data.snapshots`, name]);
    expect([read('').stdout, read('a.db').stdout, read('b.db').status]).toEqual(['8 ./a.db\n', DATA, MISSING]);
  });

  it('a snapshot goes beside the data if the backups’ disk is full', () => {
    const { root, run } = createHost(['backups']);
    const fakeDf = 'df() { echo; case $PWD in */backups/*) echo - - - 9 ;; *) echo - - - 999999 ;; esac; }';
    const args = [`${root}/backups/etcd-snapshots/lab`, 'a.db', SUM, '1', `${root}/data.snapshots`];
    expect(run(`${fakeDf}\n${KEEP_BACKUP}`, args, DATA).stdout).toBe(`${root}/data.snapshots/a.db\n`);
  });

  it.each([
    ['arrives damaged', { sum: '0' }],
    ['would fill the disk', { size: '999999999999' }],
  ])('a snapshot that %s leaves no file', (_, options) => {
    const { keep, list } = createHost(['backups']);
    expect([keep('backups/etcd-snapshots', options).status, list('backups/etcd-snapshots')]).toEqual([1, ['lab']]);
  });
});
