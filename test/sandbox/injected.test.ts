/** Each fault can be injected into the files of a cluster whose processes are fakes. Whether the doctor finds it: test/doctor/. */

import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { isDeepStrictEqual } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import { listMembers } from '../../src/etcd/members.ts';
import { renderEnvironmentFile } from '../../src/etcd/render.ts';
import { createCa, openCa } from '../../src/pki/ca.ts';
import { issueLeaf } from '../../src/pki/leaf.ts';
import { parseProfile } from '../../src/profile/parse.ts';
import { getLayout } from '../../src/runtimes/index.ts';
import { buildMemberSettings } from '../../src/runtimes/settings.ts';
import { injectFault } from '../../src/sandbox/faults/fault.ts';
import { openFaultInjector, type SandboxCluster } from '../../src/sandbox/faults/fault-injector.ts';
import { FAULTS } from '../../src/sandbox/faults/index.ts';
import { findFreePorts } from '../../src/sandbox/ports.ts';
import { createTryProfile } from '../../src/sandbox/profile.ts';
import { ClusterState } from '../../src/state/cluster.ts';
import { createFolder } from '../create-folder.ts';
import { leafSpec } from '../pki/certificates.ts';

/** It pauses the process of a member. */
const NEEDS_PROCESS = 'silent-port';
const QUOTA_BYTES = 300_000;

const folder = createFolder();
const root = join(folder, 'run');
const embedded = { root, etcdPath: join(folder, 'etcd'), etcdVersion: '3.5.16' };
/** Some faults use the port after one that a member has. */
const ports = await findFreePorts(12);
const { hosts, ...rest } = await createTryProfile(3);
const parsed = parseProfile({
  ...rest,
  hosts: hosts.map((host, index) => ({ ...host, clientPort: ports[index * 4], peerPort: ports[index * 4 + 2] })),
});
if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
const { profile } = parsed;
const members = listMembers(profile);
const state = new ClusterState(join(folder, 'state'), profile.name);
const calls: string[] = [];
const service = {
  start: async ({ host }: { host: string }) => void calls.push(`starts ${host}`),
  stop: async ({ host }: { host: string }) => void calls.push(`stops ${host}`),
} as unknown as SandboxCluster['service'];

const write = (path: string, content: string | Buffer) => {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content);
};

async function prepare(): Promise<void> {
  const now = Date.now();
  const make = (commonName: string) => createCa({ commonName, keyAlgorithm: 'ecdsa-p256', validityDays: 900, now });
  const cas = { client: await make('client CA'), peer: await make('peer CA') };
  const issue = (anchor: 'client' | 'peer', changes: Parameters<typeof leafSpec>[0]) =>
    issueLeaf(openCa(cas[anchor]), leafSpec({ dnsNames: ['localhost'], ipAddresses: ['127.0.0.1'], ...changes }), now);
  for (const anchor of ['client', 'peer'] as const) await state.saveCa(anchor, cas[anchor]);
  await state.clients.save(await issue('client', { role: 'client', host: undefined, commonName: 'root' }));
  for (const [index, host] of profile.hosts.entries()) {
    const member = members[index] ?? expect.unreachable();
    const layout = getLayout(profile, member, embedded);
    const { confFile, dataDir, trust, certificates } = layout;
    const settings = buildMemberSettings(profile, host, { version: '3.5.16', token: 'try', layout });
    write(confFile, renderEnvironmentFile(profile.name, settings));
    write(join(dataDir, 'member/wal/0-0.wal'), Buffer.alloc(300));
    for (const role of ['server', 'peer'] as const) {
      const anchor = role === 'peer' ? 'peer' : 'client';
      const { certificatePem, keyPem } = await issue(anchor, { role, commonName: member.name });
      write(certificates[role].cert, certificatePem);
      write(certificates[role].key, keyPem);
      write(trust[anchor], cas[anchor].certificatePem);
    }
  }
}

/** Answers in the place of the first member, whose database is full at the third large key. */
async function startGateway(): Promise<void> {
  const { cert, key } = getLayout(profile, members[0] ?? expect.unreachable(), embedded).certificates.server;
  const answer = { members: members.map(({ name }) => ({ name, ID: `id-of-${name}` })) };
  const server = createServer({ cert: readFileSync(cert), key: readFileSync(key) }, async (request, response) => {
    const call = `asks ${request.url} ${await text(request)}`;
    calls.push(call);
    const isFull = calls.join('').length > QUOTA_BYTES;
    response.writeHead(isFull ? 500 : 200).end(JSON.stringify(answer));
  });
  await new Promise<void>((resolve) => server.listen(members[0]?.clientPort, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
}

type Content = Buffer | 'folder' | 'closed';
type Files = Map<string, Content>;
function readContent(path: string): Content {
  const stats = statSync(path);
  // root may read it all the same.
  return stats.isDirectory() ? 'folder' : (stats.mode & 0o777) === 0 ? 'closed' : readFileSync(path);
}
const readFiles = (at = folder): Files =>
  new Map(
    readdirSync(at, { recursive: true, encoding: 'utf8' })
      .sort()
      .map((name) => join(at, name))
      .map((path) => [path, readContent(path)]),
  );

function restore(before: Files): void {
  const after = readFiles();
  for (const path of after.keys()) if (!before.has(path)) rmSync(path, { recursive: true, force: true });
  // A folder comes before what is in it.
  for (const [path, content] of before) {
    const present = after.get(path);
    if (content === present || (Buffer.isBuffer(present) && Buffer.isBuffer(content) && present.equals(content)))
      continue;
    rmSync(path, { recursive: true, force: true });
    if (content === 'folder') mkdirSync(path);
    else write(path, content);
  }
}

it('each fault changes the files of the cluster, its processes, its data, or how it is dialed', async () => {
  await prepare();
  await startGateway();
  const cluster = await openFaultInjector({ profile, embedded, service, state });
  const dialled = { ...cluster.dialOptions };
  const before = readFiles();
  const harmless: string[] = [];
  for (const fault of FAULTS.filter(({ id }) => id !== NEEDS_PROCESS)) {
    calls.length = 0;
    await injectFault(cluster, fault);
    await cluster.releaseResources();
    const isStopped = (name: string) => calls.lastIndexOf(`stops ${name}`) > calls.lastIndexOf(`starts ${name}`);
    const hasEffect =
      members.some(({ name }) => isStopped(name)) ||
      calls.some((call) => call.startsWith('asks')) ||
      !isDeepStrictEqual([cluster.dialOptions, readFiles()], [dialled, before]);
    if (!hasEffect) harmless.push(fault.id);
    cluster.dialOptions = { ...dialled };
    restore(before);
  }
  // It only holds a port.
  expect(harmless).toEqual(['port-in-use']);
});
