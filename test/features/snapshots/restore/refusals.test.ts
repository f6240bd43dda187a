/** What `snapshot restore` refuses, each beside its nearest harmless case, on a fake cluster. */
import { mkdir, readdir, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { describe, expect, it } from 'vitest';
import { readCopiedFile } from '../../../../src/features/snapshots/disk/copied-data.ts';
import { readRevocations } from '../../../../src/features/snapshots/restore/revocations.ts';
import { inspectCertificate } from '../../../../src/pki/certificate.ts';
import { identifyAuthority, REVOKED_KEY } from '../../../../src/plan/revocation.ts';
import { FakeCluster } from '../../../support/fake-cluster.ts';

const cluster = new FakeCluster('built');
const RESTORE = 'snapshot restore lab';

async function write(name: string, content: Buffer): Promise<void> {
  await mkdir(dirname(join(cluster.path, name)), { recursive: true });
  await writeFile(join(cluster.path, name), content);
}
const listSnapshots = async () => (await readdir(cluster.path)).filter((name) => name.endsWith('.db'));

/** A dry run that has a plan exits with 2. */
const expectPlan = (words: string) =>
  cluster.expectRun(`${RESTORE} ${words} --dry-run --json`, 2, '"snapshot-restore"');

async function expectRefusal(words: string, code: number, id: string): Promise<void> {
  await cluster.expectRun(`${RESTORE} ${words} --yes --json`, code, `"${id}"`);
  expect(cluster.lastChanges).toBe('');
}

it('refuses a snapshot of a newer minor version than the members have', async () => {
  await write('same.db', cluster.etcd.formatSnapshot('3.9.0'));
  await write('newer.db', cluster.etcd.formatSnapshot('3.10.0'));
  await expectPlan('same.db --over lab');
  await expectRefusal('newer.db --over lab', 1, 'snapshot-too-new');
});

it('does not take --yes, or another name, for the name of a working cluster', async () => {
  await write('saved.db', cluster.etcd.formatSnapshot());
  await expectPlan('saved.db --over lab');
  await expectRefusal('saved.db', 1, 'cluster-serves');
  await expectRefusal('saved.db --over attic', 64, 'usage');
});

it('replaces the token of a saved profile, unlike that of the user’s own file', async () => {
  await write('saved.db', cluster.etcd.formatSnapshot());
  await cluster.configure('etcd: { token: mine }');
  await expectPlan('saved.db --over lab');
});

it('stops no member if a host cannot make the new data', async () => {
  await write('saved.db', cluster.etcd.formatSnapshot());
  cluster.failures.set('pi3', 'etcd made no data from it');
  expect(await cluster.show(`${RESTORE} saved.db --over lab --yes`)).not.toContain('--- exit 0');
  expect(cluster.lastChanges).not.toContain('stop for good');
  await cluster.expectRun(`${RESTORE} saved.db --over lab --yes`, 0, []);
  expect(cluster.lastChanges).toContain('stop for good');
});

it('takes a client’s revocation from a snapshot, but none of a CA, a member or another cluster', async () => {
  const { ca, issued } = await cluster.state.read();
  const authority = inspectCertificate(ca.client?.certificatePem ?? '');
  const member = inspectCertificate(issued['pi1/server']?.certificatePem ?? '');
  const listFindings = async (serial: string, id = identifyAuthority(authority)) => {
    cluster.etcd.keys.set(REVOKED_KEY, JSON.stringify([{ serial, at: Date.now(), authorities: [id] }]));
    await write('saved.db', cluster.etcd.formatSnapshot());
    return (await expectPlan('saved.db --over lab')).match(/snapshot-revocations[\w-]*/g);
  };
  expect(await listFindings('7A')).toEqual(['snapshot-revocations']);
  expect(await listFindings(authority.serial)).toEqual(['snapshot-revocations-ignored']);
  expect(await listFindings(member.serial)).toEqual(['snapshot-revocations-ignored']);
  expect(await listFindings('7A', '0'.repeat(64))).toEqual(['snapshot-revocations-ignored']);
});

it.each([
  [999, 0],
  [1000, 1],
])('with %d known revocations, ignores %d of a snapshot', async (length, ignored) => {
  const known = await cluster.state.read();
  const authorities = [identifyAuthority(inspectCertificate(known.ca.client?.certificatePem ?? ''))];
  const revoke = (serial: string) => ({ serial, at: Date.now(), authorities });
  const revoked = Array.from({ length }, (_, index) => revoke(`${1000 + index}`));
  known.resolved = { token: '', versions: {}, revoked };
  cluster.etcd.keys.set(REVOKED_KEY, JSON.stringify([revoke('7A')]));
  await write('saved.db', cluster.etcd.formatSnapshot());
  const read = await readRevocations(join(cluster.path, 'saved.db'), known, new AbortController().signal);
  expect(read).toMatchObject({ added: { length: 1 - ignored }, ignored });
});

describe('data from a member’s disk', () => {
  /** A snapshot without its checksum. */
  const readDatabase = () => cluster.etcd.formatSnapshot().subarray(0, -32);

  it('is refused under another name than "db", as it may be a truncated snapshot', async () => {
    await write('card/copy', readDatabase());
    await write('card/db', readDatabase());
    await expectRefusal('card/copy --over lab', 65, 'bad-input');
    await expectPlan('card/db --over lab');
  });

  it('is refused if it is no database, and leaves no snapshot', async () => {
    await write('card/member/snap/db', Buffer.alloc(readDatabase().length));
    await expectRefusal('card --over lab', 65, 'bad-input');
    expect(await listSnapshots()).toEqual([]);
    await write('card/member/snap/db', readDatabase());
    await expectPlan('card --over lab');
  });

  describe('with its log', () => {
    /** The other hosts fail. */
    async function prepare(reader?: string): Promise<void> {
      await write('card/member/snap/db', readDatabase());
      await write('card/member/wal/0-0.wal', Buffer.from('log'));
      const status = `@status ${JSON.stringify([{ Status: { header: { revision: 9 } } }])}\n`;
      for (const [name, host] of Object.entries(cluster.hosts)) {
        const { answer } = host;
        host.answer = (request) => {
          if (!request.script.includes('@status')) return answer(request);
          return name === reader ? { stderr: status, stdout: cluster.etcd.formatSnapshot() } : { code: 70 };
        };
      }
    }

    it('is refused if no host can read it', async () => {
      await prepare();
      await expectRefusal('card --over lab', 65, 'bad-input');
      expect(await listSnapshots()).toEqual([]);
    });

    it('is accepted if one host can', async () => {
      await prepare('pi3');
      await expectPlan('card --over lab');
    });

    const LOG = 'card/member/wal/0-1.wal';

    it.each([
      ['opened', (path: string) => symlink('lost', path)],
      ['read', (path: string) => mkdir(path)],
    ])('is refused with the name of a file that cannot be %s', async (_, damage) => {
      await prepare('pi3');
      await damage(join(cluster.path, LOG));
      const { pi1 } = cluster.hosts;
      const { answer } = pi1;
      // Like a real host, the fake waits for the whole upload.
      pi1.answer = (request) => (request.script.includes('@status') ? new Promise(() => undefined) : answer(request));
      const shown = await cluster.expectRun(`${RESTORE} card --over lab --yes --json`, 65, ['"bad-input"', LOG]);
      // No other host is tried.
      expect(shown).not.toContain('"type":"waiting","host":"pi2"');
      expect(await listSnapshots()).toEqual([]);
    });

    it('is refused if the log’s folder cannot be listed, and accepted after the advice', async () => {
      await write('card/member/snap/db', readDatabase());
      // Unlike a missing permission, a loop also stops root.
      await symlink('wal', join(cluster.path, 'card/member/wal'));
      await cluster.expectRun(`${RESTORE} card --over lab --yes --json`, 65, ['"bad-input"', 'card/member/wal']);
      expect(await listSnapshots()).toEqual([]);
      await write('other/db', readDatabase());
      await expectPlan('other/db --over lab');
    });

    it.each([
      ['log', 'grown', LOG, 2, [expect.stringContaining('member/snap/db')]],
      ['database', 'shrunk', 'card/member/snap/db', 4, []],
    ])('is refused if its %s has %s, with advice that can work', async (_file, _change, name, size, next) => {
      await write(name, Buffer.from('abc'));
      const parts = readCopiedFile({ name, path: join(cluster.path, name), size });
      await expect(buffer(parts)).rejects.toMatchObject({ code: 'bad-input', next });
    });
  });
});
