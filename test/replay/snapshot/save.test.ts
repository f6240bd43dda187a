/** A snapshot of members in memory, tried out by a host that only answers. No machine has their release of etcd. */
import { createHash } from 'node:crypto';
import { readdir } from 'node:fs/promises';
import { expect, it, onTestFinished } from 'vitest';
import { PROBE_TOOLS } from '../../../src/hosts/scripts/snapshot-check.ts';
import type { RunEvent } from '../../../src/plan/events.ts';
import { takeSnapshot } from '../../../src/replay/snapshot/save.ts';
import { MemoryEtcd } from '../../commands/memory-etcd.ts';
import { profileOf } from '../../etcd/fixtures.ts';
import { answeringHost } from '../../hosts/answering-host.ts';
import { RequestHome } from '../../operations/request-home.ts';
import { settle } from '../outcome.ts';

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
  const etcd = new MemoryEtcd(() => undefined);
  onTestFinished(async () => void (await etcd.stop()));
  const hosts = [];
  for (const [index, name] of ['pi1', 'pi2'].entries())
    hosts.push({ name, address: '127.0.0.1', clientPort: await etcd.start(name), peerPort: 2380 + index });
  for (const member of etcd.members) member.version = VERSION;
  change?.(etcd);
  await state.saveAdopted({ pi1: { settings: {} } }, 1);
  const asked: string[] = [];
  const connect = (host: string) =>
    answeringHost(host, async (script, { input }) => {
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
  ['is taken from a follower and verified there', { hash: 77 }],
  ['is kept unverified if no host can try it out', {}],
  ['is deleted if its data differs', { hash: 78 }],
  [
    'is deleted if it is no database',
    { change: send(Buffer.concat([ZEROS, createHash('sha256').update(ZEROS).digest()])) },
  ],
  [
    'needs a member that answers',
    { change: ({ members }) => members.map((each) => Object.assign(each, { isDown: true })) },
  ],
  ['can be interrupted', { signal: AbortSignal.abort() }],
])('a snapshot %s', async (_, given) => {
  expect(await take(given)).toMatchSnapshot();
});
