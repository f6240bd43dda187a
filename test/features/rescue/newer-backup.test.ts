/** Which backup a rescue prefers to the survivor's data. The hosts are fakes. */
import { createHash } from 'node:crypto';
import { existsSync, writeFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { formatSnapshotName } from '../../../src/etcd/snapshot-file.ts';
import { findNewerBackup } from '../../../src/features/rescue/newer-backup.ts';
import { HOST_BACKUPS } from '../../../src/features/snapshots/backups/on-hosts.ts';
import { getFileName, releaseData } from '../../../src/features/snapshots/file/data-file.ts';
import { flattenFindings } from '../../../src/plan/finding.ts';
import { openProfile } from '../../../src/profile/store.ts';
import { CAUTIOUS, fakeIo } from '../../commands/app/fake-io.ts';
import { fakeTransport } from '../../support/fake-transport.ts';
import { Disaster } from './disaster.ts';

const cluster = new Disaster();
const PEER_URL = 'https://pi1:2380';
const FOUNDER = createHash('sha1').update(`${PEER_URL}token`).digest().readBigUInt64BE();
const [OWN, STRANGER] = [0xa1n, 0xb1n];
const UNUSED = ['backup-unused'];

interface Backup {
  /** The revision in its name. */
  named: number;
  revision?: number;
  id?: bigint;
  isRemote?: true;
  isDamaged?: true;
}

/** The file of the backup at this index, newest first. Its name says that pi2 has taken it. */
function createFile({ named, revision = named, id = OWN, isRemote, isDamaged }: Backup, index: number) {
  const bytes = cluster.formatData({ revision, memberIds: [id] }).subarray(0, isDamaged && 5000);
  const checksum = createHash('sha256').update(bytes).digest('hex');
  return {
    name: formatSnapshotName('lab-pi2', new Date(Date.UTC(2026, 0, 20 - index)), named, checksum),
    bytes,
    isRemote,
  };
}

/** The survivor pi1 is at revision 10. @returns backups by their index */
async function search(backups: Backup[], { survivorIds = [OWN], listingCode = 0, isInterrupted = false } = {}) {
  const folder = process.cwd();
  process.chdir(cluster.path);
  onTestFinished(() => process.chdir(folder));
  const files = backups.map(createFile);
  for (const { name, bytes, isRemote } of files) if (!isRemote) writeFileSync(name, bytes);
  const downloads: string[] = [];
  for (const name of ['pi1', 'pi2'] as const)
    cluster.hosts[name].answer = ({ script, args }) => {
      if (script !== HOST_BACKUPS) return {};
      const index = files.findIndex((file) => file.name === args[2]);
      downloads.push(`${index} from ${name}`);
      return { stdout: files[index]?.bytes };
    };
  const stdout = files.map(({ name, isRemote }) => (isRemote ? `1 ./${name}\n` : '')).join('');
  const survivor = fakeTransport('pi1', (script) => (script === HOST_BACKUPS ? { code: listingCode, stdout } : {}));

  const io = fakeIo(cluster.path);
  const loaded = await openProfile(io, 'lab');
  loaded.profile.etcd.token = 'token';
  const run = { interaction: CAUTIOUS, emit: () => undefined, signal: isInterrupted ? AbortSignal.abort() : io.signal };
  const rescue = { io, loaded, reference: 'lab', options: {}, state: cluster.state, run };
  const members = survivorIds.map((id) => ({ id: id.toString(16), name: 'pi1', peerUrls: [PEER_URL] }));
  const { file, findings } = await findNewerBackup(rescue as never, new Map([['pi1', survivor]]), {
    revision: 10,
    members,
  });
  await releaseData(file);
  return {
    chosen: file && files.findIndex(({ name }) => name === getFileName(file)),
    findings: flattenFindings(findings).map(({ id }) => id),
    downloads,
    absent: files.flatMap(({ name }, index) => (existsSync(name) ? [] : index)),
  };
}

it.each<[string, Backup[], number | undefined, string[]]>([
  ['takes one that is a single write ahead', [{ named: 11 }], 0, []],
  ['takes the furthest, whatever its date', [{ named: 20 }, { named: 30 }, { named: 25 }], 1, []],
  ['takes none that only its name puts ahead', [{ named: 20, revision: 10 }], undefined, []],
  ['takes none of another history', [{ named: 20, id: STRANGER }], undefined, UNUSED],
  ['goes on after a damaged one', [{ named: 30, isDamaged: true }, { named: 20 }], 1, UNUSED],
  ['does not warn of a damaged one that is not ahead', [{ named: 20, isDamaged: true }, { named: 20 }], 1, []],
])('the search for a backup %s', async (_title, backups, chosen, findings) => {
  expect(await search(backups)).toMatchObject({ chosen, findings, absent: [] });
});

it('downloads no backup whose name is not ahead', async () => {
  expect(await search([{ named: 10, isRemote: true }])).toMatchObject({ chosen: undefined, downloads: [] });
});

it('downloads only from the hosts that take part', async () => {
  expect(await search([{ named: 20, isRemote: true }])).toMatchObject({ chosen: 0, downloads: ['0 from pi1'] });
});

it('drops a download from before a restore, and then opens only local files', async () => {
  const backups: Backup[] = [{ named: 40, id: STRANGER, isRemote: true }, { named: 30, isRemote: true }, { named: 20 }];
  expect(await search(backups)).toMatchObject({ chosen: 2, downloads: ['0 from pi1'], absent: [0, 1] });
});

it.each([
  ['has only a member that a restore left in the survivor’s data', OWN, [OWN, FOUNDER], undefined],
  ['has a founder with the current token', FOUNDER, [OWN], 0],
])('compares the history of a backup that %s', async (_title, id, survivorIds, chosen) => {
  expect(await search([{ named: 20, id }], { survivorIds })).toMatchObject({ chosen });
});

it('warns if a host’s backups cannot be listed', async () => {
  expect(await search([], { listingCode: 1 })).toMatchObject({ findings: ['backups-unlisted'] });
});

it('does not take an interruption for a damaged backup', async () => {
  const searching = search([{ named: 20, isRemote: true }], { isInterrupted: true });
  await expect(searching).rejects.toMatchObject({ code: 'interrupted' });
});
