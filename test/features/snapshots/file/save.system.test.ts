/** Snapshots of a real etcd, taken over the wire and restored on this machine. */
import { execFileSync } from 'node:child_process';
import { appendFileSync } from 'node:fs';
import { mkdtemp, readdir, readFile, rm, stat, symlink, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { sha256 } from '../../../../src/base/sha256.ts';
import { listUserSteps } from '../../../../src/etcd/users.ts';
import { EndpointClient } from '../../../../src/etcd-client/endpoint.ts';
import { changeUsers, readUsers } from '../../../../src/etcd-client/users.ts';
import { checkSnapshot } from '../../../../src/features/snapshots/file/check.ts';
import { inspectSnapshotFile } from '../../../../src/features/snapshots/file/read.ts';
import { saveSnapshot } from '../../../../src/features/snapshots/file/save.ts';
import { waitForQuorum } from '../../../../src/health/wait.ts';
import { createLocalTransport } from '../../../../src/hosts/local.ts';
import type { RunEvent } from '../../../../src/plan/events.ts';
import { listHosts } from '../../../engine/test-hosts.ts';
import { profileOf } from '../../../etcd/fixtures.ts';
import { TestCluster } from '../../../health/cluster.ts';
import { DEFAULT_ETCD, type EtcdVersion, findEtcd } from '../../../setup/etcd.ts';

const versions: EtcdVersion[] = ['3.4', '3.5', DEFAULT_ETCD];
const binaries = new Map(
  await Promise.all(versions.map(async (version) => [version, (await findEtcd(version))?.etcd ?? ''] as const)),
);

describe.each(versions.filter((version) => binaries.get(version) !== ''))('snapshot of etcd %s', (version) => {
  const path = process.env.PATH;
  let cluster: TestCluster;
  let folder: string;
  const events: RunEvent[] = [];

  const save = (
    signal = new AbortController().signal,
    emit = (event: RunEvent) => void events.push(event),
    target = folder,
  ) => {
    const hosts = listHosts(cluster);
    return saveSnapshot({
      profile: profileOf({ hosts }),
      profileName: 'homelab',
      credentials: cluster.credentials,
      plain: false,
      transports: new Map(),
      folder: target,
      folderOption: '--to',
      emit,
      signal,
    });
  };

  beforeAll(async () => {
    const binary = binaries.get(version) ?? '';
    process.env.PATH = [dirname(binary), path].join(delimiter);
    folder = await mkdtemp(join(tmpdir(), 'etcd-wizard-snapshot-'));
    cluster = await TestCluster.create(binary, 1);
    cluster.start('m1');
    const { members, credentials } = cluster;
    const signal = new AbortController().signal;
    await waitForQuorum({ members, credentials }, { signal, emit: () => undefined, timeoutMs: 20_000 });
    const client = new EndpointClient(cluster.member('m1').clientUrl, credentials);
    for (let index = 0; index < 200; index += 1) await client.put(`key/${index}`, 'x'.repeat(10_000));
    client.close();
  }, 60_000);
  afterAll(async () => {
    process.env.PATH = path;
    await cluster?.remove();
    await rm(folder, { recursive: true, force: true });
  });

  it('is restored into a throw-away member with the same data', async () => {
    const saved = await save();
    expect(saved).toMatchObject({ revision: 201, member: 'm1', hasQuorum: true });
    expect(saved.check).toEqual({ place: 'this computer', result: 'equal' });
    expect(sha256(await readFile(saved.file))).toBe(saved.checksum);
    expect((await stat(saved.file)).mode & 0o777).toBe(0o600);
    expect(await readdir(folder)).toEqual([saved.file.slice(folder.length + 1)]);
    expect(await inspectSnapshotFile(saved.file)).toMatchObject({ revision: 201, checksum: saved.checksum });
    const shares = events.flatMap((event) => (event.type === 'waiting' ? (event.share ?? []) : []));
    expect(shares).toEqual(shares.toSorted((a, b) => a - b));
  }, 60_000);

  it('leaves nothing behind when it is interrupted', async () => {
    const before = await readdir(folder);
    const stop = new AbortController();
    const saving = save(stop.signal, (event) => {
      if (event.type === 'waiting') stop.abort();
    });
    await expect(saving).rejects.toMatchObject({ code: 'interrupted' });
    expect(await readdir(folder)).toEqual(before);
  }, 60_000);

  // It is the same with all versions.
  const canMount = process.platform === 'linux' && process.getuid?.() === 0;
  describe.runIf(canMount && version === '3.5')('on a full disk', () => {
    let disk: string;
    /** Takes all space that is left. */
    const fill = () => {
      try {
        appendFileSync(join(disk, 'other'), Buffer.alloc(2 ** 28));
      } catch {
        // Full.
      }
    };
    const mount = (megabytes: number) =>
      execFileSync('/usr/bin/mount', ['-t', 'tmpfs', '-o', `size=${megabytes}m`, 'tmpfs', disk]);
    beforeEach(async () => {
      disk = await mkdtemp(join(tmpdir(), 'etcd-wizard-disk-'));
    });
    afterEach(async () => {
      execFileSync('/usr/bin/umount', [disk]);
      await rm(disk, { recursive: true });
    });

    it('is not saved, whether the disk was too small or becomes full meanwhile', async () => {
      mount(1);
      const needs = new RegExp(`the snapshot needs \\d\\S* MB in ${disk}`);
      await expect(save(undefined, undefined, disk)).rejects.toMatchObject({
        code: 'state',
        message: expect.stringMatching(new RegExp(`${needs.source}, which has 1\\.0 MB free`)),
      });
      expect(await readdir(disk)).toEqual([]);
      execFileSync('/usr/bin/mount', ['-o', 'remount,size=8m', disk]);
      const saving = save(undefined, ({ type }) => void (type === 'waiting' && fill()), disk);
      await expect(saving).rejects.toMatchObject({ code: 'state', message: expect.stringMatching(needs) });
      expect(await readdir(disk)).toEqual(['other']);
    }, 60_000);

    it('is not taken for a bad one if it could not be tried out there', async () => {
      mount(140);
      const [name = ''] = await readdir(folder);
      const path = join(folder, name);
      const place = { transport: createLocalTransport('controller'), folders: [disk], privileged: false };
      const { signal } = new AbortController();
      const check = {
        source: { file: path },
        bytes: 1_000_000,
        version: `${version}.0`,
        revision: 201,
        hashes: [],
        signal,
        onProgress: fill,
      };
      expect(await checkSnapshot([place], check)).toEqual([
        expect.stringMatching(
          new RegExp(`^this computer: its disk filled up during the check: \\d+ MB is needed in ${disk}\\.$`),
        ),
      ]);
      expect(await readdir(disk)).toEqual(['other']);
      expect(await checkSnapshot([place], check)).toEqual([
        expect.stringMatching(new RegExp(`^this computer: less than \\d+ MB is free in ${disk}\\.$`)),
      ]);
    }, 60_000);
  });

  it.runIf(version === DEFAULT_ETCD)(
    'is kept, unverified, if the temporary member is killed',
    async () => {
      const tools = dirname(binaries.get(version) ?? '');
      // Beside the real programs, because root does not start those in a folder that other accounts can write to.
      const killed = await mkdtemp(`${tools}-killed-`);
      const before = process.env.PATH;
      onTestFinished(async () => {
        process.env.PATH = before;
        await rm(killed, { recursive: true });
      });
      for (const name of ['etcdctl', 'etcdutl']) await symlink(join(tools, name), join(killed, name));
      const script = `#!/bin/sh\n[ "$1" = --version ] || kill -KILL $$\nexec '${tools}/etcd' --version\n`;
      await writeFile(join(killed, 'etcd'), script, { mode: 0o755 });
      process.env.PATH = [killed, before].join(delimiter);
      const saved = await save();
      await rm(saved.file);
      expect(saved.check).toEqual([expect.stringContaining('memory')]);
    },
    60_000,
  );

  it('is compared with users enabled, too', async () => {
    const client = new EndpointClient(cluster.member('m1').clientUrl, cluster.credentials);
    for (const step of listUserSteps([{ name: 'root' }], await readUsers(client), { isOn: false, removes: false }))
      await changeUsers(client, step);
    expect(await client.usesAuth()).toBe(true);
    client.close();
    const saved = await save();
    await rm(saved.file);
    expect(saved.check).toEqual({ place: 'this computer', result: 'equal' });
  }, 60_000);

  it('is refused if it is cut off or damaged', async () => {
    const [name = ''] = await readdir(folder);
    const copy = join(folder, 'copy.db');
    const bytes = await readFile(join(folder, name));
    // Only the checksum can reveal a changed value.
    const damaged = Buffer.from(bytes);
    damaged.write('y', bytes.indexOf('x'.repeat(100)));
    await writeFile(copy, damaged);
    await expect(inspectSnapshotFile(copy)).rejects.toMatchObject({
      code: 'bad-input',
      why: expect.stringContaining('checksum does not match'),
    });
    // This cut leaves a plausible size. Whether it hits a page that is read depends on the timing of etcd's commits.
    await writeFile(copy, bytes.subarray(0, -512));
    await expect(inspectSnapshotFile(copy)).rejects.toMatchObject({
      code: 'bad-input',
      why: expect.stringMatching(/checksum does not match|pages are inconsistent/),
    });
    await truncate(copy, 5000);
    await expect(inspectSnapshotFile(copy)).rejects.toMatchObject({ why: expect.stringContaining('truncated') });
    await rm(copy);
  });
});
