/** The script by which a host copies its snapshots elsewhere, with real restic, sshd and disks. */
import { createHash } from 'node:crypto';
import { appendFile, chmod, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { userInfo } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { SNAPSHOTS } from '../../../../src/etcd/host-timers.ts';
import { readCopyResult } from '../../../../src/features/snapshots/copies/failure.ts';
import { COPY_SCRIPT, READ_COPIES } from '../../../../src/features/snapshots/copies/scripts.ts';
import { describeCopies } from '../../../../src/features/snapshots/schedule/host-files.ts';
import { shells, temporary } from '../../../hosts/shells.ts';
import { freePort, MISSING, makeKey, type Sshd, startSshd, stopAll } from '../../../hosts/sshd.ts';
import { findMoto, startMoto } from '../../../setup/moto.ts';
import { run, start } from '../../../setup/process.ts';
import { findRestic, writeQuickRestic } from '../../../setup/restic.ts';

const versions = await Promise.all(
  (['bookworm', 'trixie'] as const).map(async (name) => [name, await findRestic(name)] as const),
);
const moto = await findMoto();
if (moto === undefined) process.stderr.write('\n*** Copies to S3 are SKIPPED: pip3 cannot get moto. ***\n');
const HOUR_S = 3600;

describe.each(versions)('the restic of %s', { timeout: 60_000 }, (_, programs) => {
  describe.skipIf(programs === undefined || MISSING !== undefined)('copies snapshots', () => {
    const host = temporary();
    const at = (...parts: string[]) => join(host, ...parts);
    let disk: string;
    let sshd: Sshd;
    const secrets = { password: 'correct-horse\n' };

    /** @param hour when the data was saved */
    const save = async (hour: number, member = 'pi1', revision = 7) => {
      const seconds = hour * HOUR_S;
      const stamp = new Date(seconds * 1000).toISOString().replace(/[-:]|\.\d+/g, '');
      const sum = createHash('sha256').update(`data of ${hour}`).digest('hex').slice(0, 12);
      const file = at('backups', `homelab-${member}-${stamp}-r${revision}-${sum}.db`);
      await writeFile(file, `data of ${hour}`);
      await writeFile(at('snapshots/last'), `ok ${seconds} Saved.\nsaved ${seconds} 10 ${file}\n`);
      return file;
    };
    const setUp = async (to: string, more: Record<string, string> = secrets) => {
      const script = COPY_SCRIPT.replaceAll(SNAPSHOTS.folder, at('snapshots')).replace(
        /^PATH=.*$/m,
        `PATH=$PATH:${at('bin')}`,
      );
      await writeFile(at('snapshots/copy.sh'), script);
      const settings = { folder: at('backups'), every: HOUR_S, ...describeCopies('homelab', { to, keep: 2 }) };
      await writeFile(
        at('snapshots/settings'),
        Object.entries(settings)
          .map(([name, value]) => `${name}='${value}'\n`)
          .join(''),
      );
      for (const [name, text] of Object.entries(more))
        await writeFile(at('snapshots/copies', name), text, { mode: 0o600 });
    };
    const copy = (...args: string[]) =>
      run('sh', [at('snapshots/copy.sh'), ...args], { env: { PATH: process.env.PATH ?? '' } });
    const result = async () => readCopyResult(await readFile(at('snapshots/copied'), 'utf8'));
    const open = (to: string) => ['--no-cache', '-r', join(to, 'homelab'), '-p', at('snapshots/copies/password')];
    const restic = (repository: string, ...args: string[]) =>
      run(join(programs ?? '', 'restic'), [
        '--no-cache',
        '--no-lock',
        '-r',
        repository,
        '-p',
        at('snapshots/copies/password'),
        ...args,
      ]);

    beforeAll(async () => {
      disk = await mkdtemp('/dev/shm/etcd-wizard-');
      await mkdir(host, { recursive: true });
      await writeQuickRestic(at('bin'), programs ?? '');
      makeKey(at('id'));
      await writeFile(
        at('authorized_keys'),
        `restrict,command="internal-sftp" ${await readFile(at('id.pub'), 'utf8')}`,
      );
      sshd = await startSshd(host, { config: ['Subsystem sftp internal-sftp'] });
    });
    afterAll(async () => {
      await stopAll();
      await rm(disk, { recursive: true, force: true });
      await rm(host, { recursive: true, force: true });
    });
    beforeEach(async () => {
      for (const each of ['snapshots', 'backups']) await rm(at(each), { recursive: true, force: true });
      for (const each of ['snapshots/copies', 'backups']) await mkdir(at(each), { recursive: true });
      await writeFile(at('snapshots/save.sh'), '#!/bin/sh\n');
      await chmod(at('snapshots/save.sh'), 0o755);
    });

    it('to a disk, once in each interval, and keeps the newest', async () => {
      const to = join(disk, 'usb');
      await mkdir(to);
      await setUp(to);
      const file = await save(500_000);
      const begun = await copy('begin');
      expect(begun, begun.stderr).toMatchObject({ code: 0 });
      expect(await result()).toMatchObject({ state: 'ok', newest: 500_000 * HOUR_S * 1000 });
      // Another host was later in the same hour.
      await save(500_000, 'pi2');
      expect(await copy()).toMatchObject({ code: 0, stderr: '' });
      for (const hour of [500_001, 500_002]) {
        await save(hour);
        const copied = await copy();
        expect(copied, copied.stderr).toMatchObject({ code: 0 });
      }
      const listed = JSON.parse((await restic(join(to, 'homelab'), 'snapshots', '--json')).stdout);
      expect(listed).toHaveLength(2);
      expect(listed[0].paths[0]).not.toBe(`/${file.split('/').at(-1)}`);
      const dumped = await restic(join(to, 'homelab'), 'dump', 'latest', listed[1].paths[0]);
      expect(dumped.stdout).toBe('data of 500002');
    });

    it('and keeps the last copy from before the revision went down', async () => {
      const to = await mkdtemp(join(disk, 'drop-'));
      await setUp(to);
      for (const [index, revision] of [800, 900, 1, 950, 960, 970].entries()) {
        await save(500_000 + index, `pi${1 + (index % 3)}`, revision);
        const copied = await copy(...(index === 0 ? ['begin'] : []));
        expect(copied, copied.stderr).toMatchObject({ code: 0 });
      }
      const listed: { paths: string[] }[] = JSON.parse(
        (await restic(join(to, 'homelab'), 'snapshots', '--json')).stdout,
      );
      expect(listed.map(({ paths }) => Number(/-r(\d+)-/.exec(`${paths}`)?.[1]))).toEqual([900, 1, 960, 970]);
    });

    it.each(shells())('to a disk, with $name', async ({ use }) => {
      const undo = use();
      try {
        const to = await mkdtemp(join(disk, 'shell-'));
        await setUp(to);
        await save(500_000);
        for (const word of [['begin'], []]) {
          const copied = await copy(...word);
          expect(copied, copied.stderr).toMatchObject({ code: 0 });
          await save(500_001);
        }
        expect(await result()).toMatchObject({ state: 'ok', newest: 500_001 * HOUR_S * 1000 });
      } finally {
        undo();
      }
    });

    it('and keeps the new copy when the earlier ones have later dates', async () => {
      const to = await mkdtemp(join(disk, 'clock-'));
      await setUp(to);
      await save(900_000);
      expect(await copy('begin')).toMatchObject({ code: 0 });
      for (const hour of [900_001, 900_002]) {
        const name = `--stdin-filename=${basename(await save(hour))}`;
        const words = [...open(to), 'backup', '--tag=etcd-wizard', '--time=2072-09-02 00:00:00', '--stdin', name];
        await run(join(programs ?? '', 'restic'), words, { input: `data of ${hour}` });
      }
      const path = `/${basename(await save(500_000))}`;
      expect(await copy()).toMatchObject({ code: 0 });
      expect((await restic(join(to, 'homelab'), 'dump', '--path', path, 'latest', path)).stdout).toBe('data of 500000');
      expect(await copy()).toMatchObject({ code: 0, stderr: '' });
    });

    it('and neither reports nor keeps a copy that does not read back', async () => {
      const to = await mkdtemp(join(disk, 'damaged-'));
      const count = async () => (await readdir(join(to, 'homelab/snapshots'))).length;
      await setUp(to);
      await save(500_000);
      expect(await copy('begin')).toMatchObject({ code: 0 });
      await writeFile(await save(500_001), 'other data');
      expect(await copy()).toMatchObject({ code: 1, stderr: expect.stringContaining('could not be read back') });
      expect(await result()).toMatchObject({ state: 'failed', newest: 500_000 * HOUR_S * 1000 });
      expect(await count()).toBe(1);

      // Another host has left a damaged copy in this interval.
      const other = basename(await save(500_001, 'pi2'));
      await run(
        join(programs ?? '', 'restic'),
        [...open(to), 'backup', '--tag=etcd-wizard', '--stdin', `--stdin-filename=${other}`],
        { input: 'other data' },
      );
      expect(await count()).toBe(2);
      await save(500_001);
      expect((await copy()).stderr).toContain('Copied homelab-pi1-');
    });

    it('and deletes no old copy for a new one that fails', async () => {
      const to = await mkdtemp(join(disk, 'failing-'));
      await setUp(to);
      await save(500_000);
      await copy('begin');
      await save(500_001);
      await copy();
      await appendFile(at('snapshots/settings'), 'copy_keep=1\n');
      await writeFile(await save(500_002), 'other data');
      expect(await copy()).toMatchObject({ code: 1 });
      expect(await readdir(join(to, 'homelab/snapshots'))).toHaveLength(2);
    });

    it('and removes the lock of another host with the same name only when it is hours old', async () => {
      const to = await mkdtemp(join(disk, 'locked-'));
      const listLocks = () => readdir(join(to, 'homelab/locks'));
      await setUp(to);
      await save(500_000);
      expect(await copy('begin')).toMatchObject({ code: 0 });
      // Its process does not exist here, so restic takes the lock for stale.
      const words = [...open(to), 'backup', '--stdin'];
      await writeFile(at('hold.sh'), 'mkfifo "$1"; pipe=$1; shift; exec "$@" <>"$pipe"');
      const other = start('sh', [at('hold.sh'), join(to, 'pipe'), join(programs ?? '', 'restic'), ...words], {
        env: { TZ: 'America/St_Johns' },
      });
      await expect.poll(listLocks, { timeout: 30_000 }).toEqual([expect.stringMatching(/^[0-9a-f]{64}$/)]);
      other.child.kill('SIGKILL');
      await other.done.catch(() => undefined);
      await save(500_001);
      expect(await copy()).toMatchObject({ code: 0 });
      expect(await listLocks()).toHaveLength(1);

      await mkdir(at('later'), { recursive: true });
      const date = `#!/bin/sh\n[ "$*" = +%s ] || exec /bin/date "$@"\n/bin/date -d '3 hours' +%s\n`;
      await writeFile(at('later/date'), date, { mode: 0o755 });
      await save(500_002);
      const later = await run('sh', [at('snapshots/copy.sh')], { env: { PATH: `${at('later')}:${process.env.PATH}` } });
      expect(later, later.stderr).toMatchObject({ code: 0 });
      expect(await listLocks()).toEqual([]);
    });

    it('to no folder on the system’s disk, although the snapshots are on another', async () => {
      // /tmp may be a file system of its own.
      const to = await mkdtemp('/var/tmp/etcd-wizard-');
      onTestFinished(() => rm(to, { recursive: true }));
      await setUp(to);
      await appendFile(at('snapshots/settings'), `folder=${disk}\n`);
      await save(500_000);
      expect(await copy('begin')).toMatchObject({ code: 0 });
      expect(await result()).toMatchObject({ state: 'absent' });
    });

    it('to a disk that arrives after the setup, without another command', async () => {
      const to = join(disk, 'late');
      await setUp(to);
      await save(500_000);
      await copy('begin');
      expect(await result()).toMatchObject({ state: 'absent' });
      // A power cut has emptied the result.
      await writeFile(at('snapshots/copied'), '');
      await copy();
      expect(await result()).toMatchObject({ state: 'absent' });
      await mkdir(to);
      expect(await copy()).toMatchObject({ code: 0 });
      expect(await result()).toMatchObject({ state: 'ok', newest: 500_000 * HOUR_S * 1000 });
    });

    it('to no folder that only stands in for a disk', async () => {
      await mkdir(at('backups/mnt'));
      await setUp(at('backups/mnt'));
      await save(500_000);
      expect(await copy('begin')).toMatchObject({ code: 0 });
      expect(await result()).toMatchObject({ state: 'absent' });
      expect(await readdir(at('backups/mnt'))).toEqual([]);

      const to = join(disk, 'second');
      await mkdir(to);
      await setUp(to);
      expect(await copy('begin')).toMatchObject({ code: 0 });
      await rm(join(to, 'homelab'), { recursive: true });
      await save(500_003);
      expect(await copy()).toMatchObject({ code: 1 });
      expect(await result()).toMatchObject({ state: 'failed', text: expect.stringContaining('copy.sh begin') });
      await rm(to, { recursive: true });
      expect(await copy()).toMatchObject({ code: 1 });
      expect((await result())?.text).toContain('Mount it again');
    });

    it('over SSH with a key that opens only files, and says why it cannot', async () => {
      const to = `ssh://${userInfo().username}@127.0.0.1:${sshd.port}${disk}/ssh`;
      const [type, key] = (await readFile(`${sshd.hostKey}.pub`, 'utf8')).split(' ');
      const known = { known_hosts: `[127.0.0.1]:${sshd.port} ${type} ${key}\n` };
      const login = { ...secrets, 'ssh-key': await readFile(at('id'), 'utf8') };
      await setUp(to, { ...login, known_hosts: '' });
      await save(500_000);
      expect(await copy('begin')).toMatchObject({ code: 1 });
      expect(await result()).toMatchObject({
        state: 'unready',
        text: expect.stringContaining('Host key verification failed'),
      });

      await setUp(to, { ...login, ...known });
      const begun = await copy('begin');
      expect(begun, begun.stderr).toMatchObject({ code: 0 });
      expect(await readdir(join(disk, 'ssh/homelab'))).toContain('config');
      expect(await copy('begin')).toMatchObject({ code: 0 });

      await setUp(to, { password: 'another\n' });
      await save(500_001);
      expect(await copy()).toMatchObject({ code: 1 });
      expect((await result())?.text).toContain('wrong password');
      await setUp(to);
      await sshd.stop();
      expect(await copy()).toMatchObject({ code: 1 });
      expect((await result())?.text).toContain('Connection refused');
    });

    it.skipIf(moto === undefined)('to S3, and says when that does not answer', async () => {
      const port = await freePort();
      const server = await startMoto(moto ?? '', port);
      await setUp(`s3:http://127.0.0.1:${port}/bucket/etcd`, { ...secrets, s3: 'AKIAEXAMPLE\nsecret\n' });
      await save(500_000);
      const begun = await copy('begin');
      expect(begun, begun.stderr).toMatchObject({ code: 0 });
      // As another host does.
      expect(await copy('begin')).toMatchObject({ code: 0 });
      await save(500_001);
      expect((await copy()).stderr).toContain('Copied homelab-pi1-');
      const { copy_repository: repository = '' } = describeCopies('homelab', {
        to: `s3:http://127.0.0.1:${port}/bucket/etcd`,
        keep: 2,
      });
      const read = (name: string) =>
        run(
          'sh',
          [
            '-c',
            READ_COPIES.replace('copies 120', 'copies 8'),
            'sh',
            at('snapshots/copies'),
            String(repository),
            '',
            '',
            name,
          ],
          {
            env: { PATH: `${programs}:${process.env.PATH}` },
          },
        );
      const names = (await read('')).stdout.trim().split('\n');
      expect(names).toHaveLength(2);
      expect((await read(names[1] ?? '')).stdout).toBe('data of 500001');
      server.child.kill('SIGKILL');
      await server.done.catch(() => undefined);
      expect(await read('')).toMatchObject({
        code: 1,
        stderr: expect.stringMatching(/connection refused|did not answer in time/),
      });
    });
  });
});
