/** A snapshot of members in memory, tried out by a host that only answers. No machine has their release of etcd. */
import { createHash } from 'node:crypto';
import { readdir } from 'node:fs/promises';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { EndpointClient } from '../../../../src/etcd-client/endpoint.ts';
import { EndpointError } from '../../../../src/etcd-client/failure.ts';
import { takeSnapshot } from '../../../../src/features/snapshots/file/take.ts';
import PROBE_TOOLS from '../../../../src/hosts/scripts/probe-tools.sh';
import type { RunEvent } from '../../../../src/plan/events.ts';
import { settle } from '../../../engine/outcome.ts';
import { profileOf } from '../../../etcd/fixtures.ts';
import { fakeTransport } from '../../../support/fake-transport.ts';
import { MemoryEtcd } from '../../../support/memory-etcd.ts';
import { RequestHome } from '../../request-home.ts';

const home = new RequestHome();
const { state } = home;
const VERSION = '3.9.1';

interface Given {
  /** Of the restored data; the members' is 77. Absent: the host has no tools. */
  hash?: number;
  change?: (etcd: MemoryEtcd) => unknown;
  signal?: AbortSignal;
}

async function take({ hash, change, signal = new AbortController().signal }: Given) {
  const etcd = new MemoryEtcd();
  onTestFinished(async () => void (await etcd.stop()));
  const hosts = [];
  for (const [index, name] of ['pi1', 'pi2'].entries())
    hosts.push({ name, address: '127.0.0.1', clientPort: await etcd.start(name), peerPort: 2380 + index });
  for (const member of etcd.members) member.version = VERSION;
  change?.(etcd);
  await state.saveAdopted({ pi1: { settings: {} } }, 1);
  const asked: string[] = [];
  const connect = (host: string) =>
    fakeTransport(host, async (script, { input }) => {
      asked.push(host);
      if (script === PROBE_TOOLS) return { stdout: hash ? `version ${VERSION}\nfolder /var/tmp\n` : '' };
      if (typeof input === 'function') for await (const _ of input());
      return { stdout: `hash 9 [{"HashKV":{"hash":${hash}}}]\n` };
    });
  const events: RunEvent[] = [];
  const emit = (event: RunEvent) => void events.push(event);
  const run = { profile: profileOf({ name: 'lab', hosts }), profileName: 'lab', state, emit, signal };
  const folder = `${home.path}/saved`;
  const transports = new Map(hosts.map(({ name }) => [name, connect(name)]));
  const saving = takeSnapshot(run, transports, { folder, folderOption: '--out' });
  const end = await settle(saving.then(({ hasQuorum }) => ({ hasQuorum })));
  const files = await readdir(folder).catch(() => []);
  return home
    .format({ asked: asked.join(' '), events, ...end, files, memberIds: (await state.read()).memberIds })
    .replaceAll(/\d{8}T\d{6}Z|\d{4}-\d\d-\d\dT\S+/g, 'NOW');
}

const send = (bytes: Buffer) => (etcd: MemoryEtcd) => Object.assign(etcd, { formatSnapshot: () => bytes });
const ZEROS = Buffer.alloc(8192);

it.each<[string, Given]>([
  ['is deleted if its data differs', { hash: 78 }],
  [
    'is deleted if it is no database',
    { change: send(Buffer.concat([ZEROS, createHash('sha256').update(ZEROS).digest()])) },
  ],
  ['can be interrupted', { signal: AbortSignal.abort() }],
])('a snapshot %s', async (_, given) => {
  expect(await take(given)).toMatchSnapshot();
});

describe('while a snapshot is copied', () => {
  afterEach(() => void vi.restoreAllMocks());
  const hashOf = (hash: number, compacted: number) => ({ revision: 9, hash, compacted });

  it.each([
    ['no compaction needs no second checksum', hashOf(77, 0), hashOf(1, 0), [undefined], true],
    ['a compaction has the checksum read again', hashOf(1, 3), hashOf(77, 0), [undefined, 9], true],
    ['a refused checksum leaves it unverified', hashOf(1, 3), undefined, [undefined, 9], false],
  ])('%s', async (_, first, second, revisions, isVerified) => {
    const hashKeys = vi.spyOn(EndpointClient.prototype, 'hashKeys').mockResolvedValueOnce(first);
    if (second) hashKeys.mockResolvedValue(second);
    else hashKeys.mockRejectedValue(new EndpointError('etcd', 'etcd', 'permission denied'));
    expect(await take({ hash: 77 })).toContain(`verified: ${isVerified}`);
    expect(hashKeys.mock.calls.map(([revision]) => revision)).toEqual(revisions);
  });

  it('a transfer that breaks off leaves no file', async () => {
    vi.spyOn(EndpointClient.prototype, 'snapshot').mockImplementation(async function* () {
      yield { bytes: ZEROS, remaining: ZEROS.length };
      throw new EndpointError('tcp', 'refused', 'the connection was reset');
    });
    expect(await take({})).toMatchSnapshot();
  });

  it('a connection that breaks at the second checksum leaves no file', async () => {
    vi.spyOn(EndpointClient.prototype, 'hashKeys')
      .mockResolvedValueOnce(hashOf(1, 3))
      .mockRejectedValue(new EndpointError('tcp', 'refused', 'the connection was reset'));
    const text = await take({});
    expect(text).toContain('The snapshot from pi2 was interrupted: the connection was reset.');
    expect(text).not.toContain('files:');
  });
});
