/** The script by which a host saves its member's data, run under each shell of this machine with a fake etcdctl. */
import { createHash } from 'node:crypto';
import {
  chmod,
  chown,
  lchown,
  mkdir,
  readdir,
  readFile,
  rename,
  rm,
  stat,
  symlink,
  truncate,
  writeFile,
} from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { SNAPSHOTS } from '../../../../src/etcd/host-timers.ts';
import { parseSnapshotName } from '../../../../src/etcd/snapshot-file.ts';
import { readHostSnapshot } from '../../../../src/features/snapshots/schedule/failure.ts';
import { SNAPSHOT_SCRIPT } from '../../../../src/features/snapshots/schedule/script.ts';
import { FIXED_PATH } from '../../../../src/hosts/scripts/path.ts';
import { readLastResult } from '../../../../src/plan/timer-result.ts';
import { shells, temporary } from '../../../hosts/shells.ts';
import { run } from '../../../setup/process.ts';

const host = temporary();
const at = (...parts: string[]) => join(host, ...parts);
const folder = at('backups/homelab');
const data = Buffer.alloc(4096, 'etcd');
const SNAPSHOT = Buffer.concat([data, createHash('sha256').update(data).digest()]);

const ETCDCTL = `#!/bin/sh
case "$*" in
  *"restore --help"*) echo --data-dir ;;
  *"endpoint status"*) cat ${at('status')} ;;
  *" get "*) [ ! -e ${at('no-majority')} ] || { echo 'Error: context deadline exceeded' >&2; exit 1; } ;;
  *"snapshot save"*) for file; do :; done; cat ${at('sent')} >"$file" ;;
  *"snapshot status"*) echo '{"hash":1,"revision":'"$(cat ${at('revision')})"',"totalKey":3,"totalSize":4096}' ;;
esac
`;

async function setUpHost(settings: Record<string, string | number> = {}): Promise<void> {
  await rm(host, { recursive: true, force: true });
  for (const each of ['programs', 'snapshots', 'run/systemd/system']) await mkdir(at(each), { recursive: true });
  for (const [name, text] of [
    ['etcd', '#!/bin/sh\n'],
    ['etcdctl', ETCDCTL],
  ] as const) {
    await writeFile(at('programs', name), text);
    await chmod(at('programs', name), 0o755);
  }
  await writeFile(at('sent'), SNAPSHOT);
  await writeFile(at('revision'), '42');
  await writeFile(at('status'), '[{"Endpoint":"x","Status":{"version":"3.4.23","dbSize":4096,"leader":1}}]');
  const all = { folder, prefix: 'homelab-pi1', every: 3600, offset: 0, keep: 2, programs: at('programs'), ...settings };
  const more = { endpoint: 'https://10.0.11.1:2379', ca: 'ca', cert: 'cert', key: 'key' };
  const lines = Object.entries({ ...all, ...more }).map(([name, value]) => `${name}=${value}\n`);
  await writeFile(at('snapshots/settings'), lines.join(''));
  const script = SNAPSHOT_SCRIPT.replaceAll(SNAPSHOTS.folder, at('snapshots')).replaceAll('/run/', `${at('run')}/`);
  // The PATH of the test has the tools of its shell.
  await writeFile(at('snapshots/save.sh'), script.replace(FIXED_PATH, ''));
}
const save = (...args: string[]) =>
  run('sh', [at('snapshots/save.sh'), ...args], { env: { PATH: `${at('bin')}:${process.env.PATH}` } });
const last = () => readFile(at('snapshots/last'), 'utf8');
const list = () => readdir(folder);

afterAll(() => rm(host, { recursive: true, force: true }));

describe.each(shells())('a host with $name', ({ use }) => {
  let undo: () => void;
  beforeAll(() => {
    undo = use({ keepsPath: true });
  });
  afterAll(() => undo());
  beforeEach(() => setUpHost());

  it('saves the first snapshot at once, the next one when it is due, and keeps the newest', async () => {
    const first = await save('first');
    expect(first, first.stderr).toMatchObject({ code: 0 });
    const [name = ''] = await list();
    expect(name).toMatch(/^homelab-pi1-\d{8}T\d{6}Z-r42-[0-9a-f]{12}\.db$/);
    expect(parseSnapshotName(name)?.checksum).toBe(createHash('sha256').update(SNAPSHOT).digest('hex').slice(0, 12));
    expect((await stat(join(folder, name))).mode & 0o777).toBe(0o600);
    expect((await stat(folder)).mode & 0o777).toBe(0o700);
    expect((await stat(at('snapshots/last'))).mode & 0o777).toBe(0o644);
    expect(await last()).toMatch(/^ok \d+ Saved revision 42\.\n/);
    expect(readHostSnapshot(await last())).toMatchObject({ bytes: SNAPSHOT.length, path: join(folder, name) });

    expect(await save()).toMatchObject({ code: 0, stderr: '' });
    expect(await list()).toEqual([name]);

    // Two hours ago, with older ones, and files of others.
    await writeFile(
      at('snapshots/last'),
      `ok 1 Saved.\nsaved ${Math.floor(Date.now() / 1000) - 7200} 1 ${join(folder, name)}\n`,
    );
    for (const each of [
      'homelab-pi1-20200101T000000Z-r1-0123456789ab.db',
      'homelab-20200101T000000Z-r1-0123456789ab.db',
      'mine.db',
    ])
      await writeFile(join(folder, each), '');
    await writeFile(join(folder, name.replace('r42', 'r41')), '');
    await rm(join(folder, name));
    expect(await save()).toMatchObject({ code: 0 });
    const left = await list();
    expect(left).toHaveLength(4);
    expect(left).toEqual(expect.arrayContaining(['homelab-20200101T000000Z-r1-0123456789ab.db', 'mine.db']));
  });

  it.each([1, 2])('keeps the snapshot it has just saved when the clock is behind (keep: %i)', async (keep) => {
    await setUpHost({ keep });
    await mkdir(folder, { recursive: true, mode: 0o700 });
    for (const year of [2997, 2998, 2999])
      await writeFile(join(folder, `homelab-pi1-${year}0101T000000Z-r1-0123456789ab.db`), '');
    expect(await save('now')).toMatchObject({ code: 0 });
    expect(await readFile(readHostSnapshot(await last())?.path ?? '')).toEqual(SNAPSHOT);
    expect(await list()).toHaveLength(keep);
  });

  it.each<[string, number[], number[]]>([
    ['only the newest while the revision rises or stands', [5, 9, 9, 10, 100], [10, 100]],
    ['the last one before a drop', [800, 900, 1, 2, 3, 4], [900, 1, 3, 4]],
    ['it when the new data has outgrown the old', [900, 1, 950, 960, 970, 980], [900, 1, 970, 980]],
    [
      'the latest drop and the two largest',
      [900, 1, 50, 2, 9, 3, 8, 4, 7, 5, 6, 20, 21],
      [900, 1, 50, 2, 7, 5, 20, 21],
    ],
  ])('keeps %s', async (_, revisions, expected) => {
    await mkdir(folder, { recursive: true, mode: 0o700 });
    for (const [index, revision] of revisions.entries()) {
      await writeFile(at('revision'), String(revision));
      expect(await save('now')).toMatchObject({ code: 0 });
      // The names would have the same second.
      const { path = '' } = readHostSnapshot(await last()) ?? {};
      await rename(path, path.replace(/\d{8}T/, `${2000 + index}0101T`));
    }
    expect((await list()).sort().map((name) => Number(/-r(\d+)-/.exec(name)?.[1]))).toEqual(expected);
  });

  it('keeps the last one before a drop when the clock is behind, too', async () => {
    await setUpHost({ keep: 1 });
    await mkdir(folder, { recursive: true, mode: 0o700 });
    const earlier = 'homelab-pi1-29990101T000000Z-r900-0123456789ab.db';
    await writeFile(join(folder, earlier), '');
    expect(await save('now')).toMatchObject({ code: 0 });
    expect(await list()).toContain(earlier);
  });

  describe('with a database of 100 MiB', () => {
    const MIB = 1024 * 1024;
    /** A fake df: the disk has `room` MiB for snapshots. Each earlier snapshot takes 100 MiB. */
    async function saveWith(room: number, revisions: number[], { dataDir = host, how = 'now', isCutOff = false } = {}) {
      await setUpHost({ keep: 7, data: dataDir });
      await mkdir(folder, { recursive: true, mode: 0o700 });
      await writeFile(at('status'), `{"dbSize":${100 * MIB}}`);
      for (const [index, revision] of revisions.entries()) {
        const path = join(folder, `homelab-pi1-${2000 + index}0101T000000Z-r${revision}-0123456789ab.db`);
        await writeFile(path, '');
        await truncate(path, 100 * MIB);
      }
      // BusyBox may prefer its own df to one on the PATH.
      const df = `df() { echo "disk$(stat -c %d "$3") 1 1 $(((${room} - 100 * $(ls ${folder} | wc -l)) * 1024)) 1% /"; }\n`;
      await writeFile(at('snapshots/settings'), df, { flag: 'a' });
      if (isCutOff) await writeFile(at('sent'), SNAPSHOT.subarray(0, -512));
      const { code } = await save(how);
      return { code, left: (await list()).sort().map((name) => Number(/-r(\d+)-/.exec(name)?.[1])) };
    }

    it.each<[string, number, number[], number, number[]]>([
      ['keeps all while etcd has room', 1020, [1, 2, 3], 0, [1, 2, 3, 42]],
      ['drops the oldest to leave etcd room', 850, [1, 2, 3, 4, 5], 0, [5, 42]],
      ['replaces the only one', 720, [1], 0, [42]],
      ['spares those around a drop', 920, [8, 9, 1, 2, 3], 0, [9, 1, 42]],
      ['deletes none if all but the newest would not be enough', 650, [1, 2, 3], 1, [1, 2, 3]],
      ['deletes none if those around a drop leave too little', 820, [8, 9, 1, 2, 3], 1, [8, 9, 1, 2, 3]],
      ['deletes some first if the new file has no room', 750, [1, 2, 3, 4, 5, 6, 7], 0, [42]],
      ['takes no first one out of the room for etcd', 700, [], 1, []],
    ])('%s', async (_, room, revisions, code, left) => {
      expect(await saveWith(room, revisions)).toEqual({ code, left });
    });

    it('deletes none for a snapshot that fails, or that the setup leaves to the timer', async () => {
      const all = [1, 2, 3, 4, 5];
      expect(await saveWith(850, all, { isCutOff: true })).toEqual({ code: 1, left: all });
      expect(await saveWith(850, all, { how: 'first' })).toEqual({ code: 0, left: all });
    });

    it('names those that it deleted early, also if the snapshot then fails', async () => {
      const listNamed = async () => (await last()).split('\n')[0]?.match(/(?<=Z-r)\d+/g);
      await saveWith(850, [1, 2, 3, 4, 5]);
      expect(await listNamed()).toEqual(['1', '2', '3', '4']);
      expect(await last()).toMatch(/^pruned: 4$/m);
      expect(await saveWith(750, [1, 2, 3, 4, 5, 6, 7], { isCutOff: true })).toEqual({
        code: 1,
        left: [3, 4, 5, 6, 7],
      });
      expect(await listNamed()).toEqual(['1', '2']);
      await saveWith(2000, [1, 2, 3, 4, 5, 6, 7]);
      expect(await listNamed()).toBeNull();
    });

    it('neither reserves room nor drops any on another disk', async () => {
      expect(await saveWith(550, [1, 2, 3], { dataDir: '/proc' })).toEqual({ code: 0, left: [1, 2, 3, 42] });
      expect(await saveWith(400, [1, 2, 3], { dataDir: '/proc' })).toEqual({ code: 1, left: [1, 2, 3] });
    });
  });

  it('completes a failed setup by itself once the cause is gone', async () => {
    await writeFile(at('backups'), '');
    expect(await save('first')).toMatchObject({ code: 1 });
    expect(await save()).toMatchObject({ code: 1 });
    expect(await last()).toMatch(/^unready /);
    await rm(at('backups'));
    expect(await save()).toMatchObject({ code: 0 });
    expect(await list()).toHaveLength(1);
  });

  it('makes no folder in place of a disk that is away during a setup, but makes another folder', async () => {
    const kept = (path: string) => writeFile(at('snapshots/last'), `\nsaved 1 1 ${path}/homelab-pi1-1.db\n`);
    // Whatever holds the test's files stands for the system's disk.
    await writeFile(
      at('snapshots/save.sh'),
      (await readFile(at('snapshots/save.sh'), 'utf8')).replace('\nallow_writes "$folder"', '\ndisk=/'),
    );
    await kept(folder);
    for (const args of [['first'], [], ['first']]) {
      expect(await save(...args)).toMatchObject({ code: 1 });
      await expect(list()).rejects.toThrow('ENOENT');
    }
    await mkdir(folder, { recursive: true, mode: 0o700 });
    expect(await save()).toMatchObject({ code: 0 });

    await rm(folder, { recursive: true });
    await kept(at('elsewhere'));
    expect(await save('first')).toMatchObject({ code: 0 });
    expect(await list()).toHaveLength(1);
  });

  it('writes the snapshot and its result to the disk before they get their names', async () => {
    const spy = (name: string) => `${name}() { echo "${name} $*" >>${at('calls')}; command ${name} "$@"; }\n`;
    await writeFile(at('snapshots/settings'), spy('sync') + spy('mv'), { flag: 'a' });
    expect(await save('first')).toMatchObject({ code: 0 });
    expect(await readFile(at('calls'), 'utf8')).toMatch(
      /^sync -- db\nmv -- db \S+\nsync -- \.\.\nsync -- \S+last\.new\nmv .*\/last\nsync -- \S+\/snapshots\n$/m,
    );
  });

  it.each(['', '\0\0\0\0'])('takes a snapshot after a power cut has left %j as its result', async (result) => {
    await save('first');
    await writeFile(at('snapshots/last'), result);
    expect(await save()).toMatchObject({ code: 0 });
    expect(await last()).toMatch(/^ok /);
  });

  it('waits while etcd-wizard works on the host', async () => {
    await writeFile(at('run/etcd-wizard.lock'), '');
    expect(await save()).toMatchObject({ code: 0, stderr: '' });
    await expect(last()).rejects.toThrow('ENOENT');
  });

  it.each<[string, () => Promise<unknown>, RegExp]>([
    [
      'the data is cut off',
      () => writeFile(at('sent'), SNAPSHOT.subarray(0, -512)),
      /^failed \d+ The data did not arrive whole$/m,
    ],
    [
      'a byte differs',
      () => writeFile(at('sent'), Buffer.concat([Buffer.from('x'), SNAPSHOT.subarray(1)])),
      /did not arrive whole/,
    ],
    [
      'there is no majority',
      () => writeFile(at('no-majority'), ''),
      /does not answer: Error: context deadline exceeded/,
    ],
    [
      'the disk is too small',
      () => writeFile(at('status'), '{"dbSize":9007199254740992}'),
      /MiB free, and \d+ are needed/,
    ],
    [
      'its disk is not mounted',
      () => rm(folder, { recursive: true }),
      /backups\/homelab is not there\. Mount its disk/,
    ],
    [
      'other users may read the folder, on a file system without modes',
      async () => {
        await chmod(folder, 0o755);
        await mkdir(at('bin'));
        await writeFile(at('bin/chmod'), '#!/bin/sh\n', { mode: 0o755 });
      },
      /Other users can read/,
    ],
  ])('keeps what it has, and says why, when %s', async (_, breakIt, reason) => {
    await save('first');
    const before = await list();
    await breakIt();
    expect((await save('now')).code).toBe(1);
    expect(await last()).toMatch(reason);
    expect(readHostSnapshot(await last())?.path).toBe(join(folder, before[0] ?? ''));
    if (!reason.source.includes('Mount')) expect(await list()).toEqual(before);
  });

  it('closes a folder that others may read', async () => {
    await save('first');
    await chmod(folder, 0o755);
    expect((await save('now')).code).toBe(0);
    expect((await stat(folder)).mode & 0o777).toBe(0o700);
  });

  it('runs no other programs from the folder of etcd', async () => {
    await writeFile(at('programs/stat'), `#!/bin/sh\n: >${at('ran')}\n`, { mode: 0o755 });
    expect(await save('first')).toMatchObject({ code: 0 });
    await expect(stat(at('ran'))).rejects.toThrow('ENOENT');
  });

  it.runIf(process.getuid?.() === 0)('follows a link to its folder only if root owns the link', async () => {
    await save('first');
    await rename(at('backups'), at('moved'));
    await symlink('moved', at('backups'));
    expect(await save('now')).toMatchObject({ code: 0 });
    await lchown(at('backups'), 1, 1);
    expect((await save('now')).code).toBe(1);
    expect(await last()).toMatch(/backups is a link that another account made/);
  });

  it.runIf(process.getuid?.() === 0)('saves nothing into the folder of another user', async () => {
    await save('first');
    await chown(folder, 1, 1);
    expect((await save('now')).code).toBe(1);
    expect(await last()).toMatch(/daemon can read .*sudo chown root: /);
    // As on a disk of the network, whose server gives root's files to nobody.
    await chown(folder, 65534, 65534);
    expect(await save('now')).toMatchObject({ code: 0 });
  });
});

describe('a host that saves its data', () => {
  it('takes etcdutl from elsewhere if etcdctl cannot restore, as since etcd 3.6, or says where to get it', async () => {
    await setUpHost();
    await writeFile(
      at('programs/etcdctl'),
      ETCDCTL.replace('echo --data-dir', ':').replace('*"snapshot status"*', 'no'),
    );
    expect((await save('first')).code).toBe(1);
    expect(await last()).toMatch(/^unready \d+ etcdutl is not installed there.*etcd-utl.*\/usr\/local\/bin$/m);
    await mkdir(at('local'));
    await writeFile(at('local/etcdutl'), ETCDCTL, { mode: 0o755 });
    const PATH = `${at('local')}:${process.env.PATH}`;
    expect(await run('sh', [at('snapshots/save.sh'), 'first'], { env: { PATH } })).toMatchObject({ code: 0 });
    expect(await last()).toMatch(/^ok \d+ Saved revision 42\./);
  });

  it('leaves the first snapshot of much data to the timer', async () => {
    await setUpHost();
    await writeFile(at('status'), '{"dbSize":20000000}');
    expect(await save('first')).toMatchObject({ code: 0 });
    expect(await list()).toEqual([]);
    expect(await save()).toMatchObject({ code: 0 });
    expect(await list()).toHaveLength(1);
  });

  it('is not set up without something that starts it, and knows its snapshots when it is set up again', async () => {
    await setUpHost();
    await save('first');
    const [name = ''] = await list();
    await writeFile(at('snapshots/last'), '');
    const hasCron = (await run('sh', ['-c', 'cat /proc/[0-9]*/comm | grep -qxE "f?cron|crond"'])).code === 0;
    await rm(at('run/systemd'), { recursive: true });
    expect((await save('first')).code).toBe(hasCron ? 0 : 1);
    if (!hasCron) expect(await last()).toMatch(/^unready \d+ No cron runs here/);
    expect(readHostSnapshot(await last())?.path).toContain(hasCron ? 'homelab-pi1-' : name);
  });

  it.each([
    ['Alpine', 'crond', 'apk', 'rc-update add crond default && rc-service crond start'],
    [
      'Alpine without its service',
      '',
      'apk',
      'apk add busybox-openrc && rc-update add crond default && rc-service crond start',
    ],
    ['Debian', 'cron', 'apt-get', 'rc-update add cron default && rc-service cron start'],
    [
      'Debian without the package',
      '',
      'apt-get',
      'apt-get install cron && rc-update add cron default && rc-service cron start',
    ],
    ['Gentoo', 'cronie', '', 'rc-update add cronie default && rc-service cronie start'],
  ])('says how to start cron on %s', async (_, service, manager, command) => {
    await setUpHost();
    await save('first');
    await rm(at('run/systemd'), { recursive: true });
    await mkdir(at('init.d'));
    if (service) await writeFile(at('init.d', service), '');
    const script = (await readFile(at('snapshots/save.sh'), 'utf8'))
      .replaceAll('/etc/init.d', at('init.d'))
      .replace('/proc/[0-9]*', at('no-process'))
      .replace(/command -v (apk|apt-get)/g, (_, name) => String(name === manager));
    await writeFile(at('snapshots/save.sh'), script);
    // A snapshot by hand is still taken.
    await writeFile(at('revision'), '43');
    expect(await save('now')).toMatchObject({ code: 1 });
    expect(await list()).toHaveLength(2);
    expect(
      readLastResult(await last())
        ?.text.split(': ')
        .at(-1),
    ).toBe(command);
  });

  it('removes what a power cut has left', async () => {
    await setUpHost();
    await mkdir(join(folder, '.homelab-pi1.4194305'), { recursive: true, mode: 0o700 });
    expect(await save('first')).toMatchObject({ code: 0 });
    expect((await readdir(folder)).filter((name) => name.startsWith('.'))).toEqual([]);
  });
});
