/**
 * What each fault changes in the files of a cluster whose processes are on paper only. After a change:
 * npx vitest run test/sandbox/injected.test.ts -u
 */
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { listMembers } from '../../src/etcd/members.ts';
import { renderEnvironmentFile } from '../../src/etcd/render.ts';
import { createCa, openCa } from '../../src/pki/ca.ts';
import { parseCertificates } from '../../src/pki/certificate.ts';
import { issueLeaf } from '../../src/pki/leaf.ts';
import { hasMatchingKey } from '../../src/pki/private-key.ts';
import { parseProfile } from '../../src/profile/parse.ts';
import { getLayout } from '../../src/runtimes/layout.ts';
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
const DAY = 86_400_000;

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

/** Answers in the place of the first member, whose database is full at the third key. */
async function startGateway(): Promise<void> {
  const { cert, key } = getLayout(profile, members[0] ?? expect.unreachable(), embedded).certificates.server;
  const answer = { members: members.map(({ name }) => ({ name, ID: `id-of-${name}` })) };
  const server = createServer({ cert: readFileSync(cert), key: readFileSync(key) }, async (request, response) => {
    const call = `asks ${request.url} ${await text(request)}`;
    calls.push(call.length > 200 ? `${call.slice(0, 70)}…` : call);
    const isFull = calls.filter((each) => each.includes('/kv/put')).length > 2;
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

/** Certificates by what is in them, with days from now. */
function describe(content: Content | undefined): string[] {
  if (content === undefined) return ['is gone'];
  if (content === 'folder') return ['is a folder'];
  if (content === 'closed') return ['may be read by nobody'];
  const text = content.toString();
  try {
    const key = text.includes('PRIVATE KEY') ? [`and ${hasMatchingKey(text, text) ? 'its' : 'another'} key`] : [];
    return [
      ...parseCertificates(text).map(({ info, malformed }) => {
        const [from, until] = [info.notBefore, info.notAfter].map((at) => Math.round((at - Date.now()) / DAY));
        const names = [...info.dnsNames, ...info.ipAddresses, ...(info.extendedKeyUsage ?? [])].join(' ');
        const kind = `${info.isCa ? 'a CA, ' : ''}${info.publicKeyAlgorithm}, ${info.signatureAlgorithm}`;
        return `${info.subject} by ${info.issuer} (${kind}) for ${names || 'no names'}, days ${from} to ${until}${malformed ? `, ${malformed}` : ''}`;
      }),
      ...key,
    ];
  } catch {
    const [, label] = /-----BEGIN ([A-Z0-9 ]+)-----/.exec(text) ?? [];
    return [
      label ?? (/^[\x20-\x7e\n]*$/.test(text) ? JSON.stringify(text) : `${content.length > 0 ? 'other' : 'no'} bytes`),
    ];
  }
}

/** Names for what differs from run to run. */
const nameWords = (text: string): string =>
  members
    .flatMap(({ name, clientPort, peerPort }) => [
      [clientPort, `CLIENT-${name}`],
      [peerPort, `PEER-${name}`],
      [clientPort + 1, `CLIENT-${name}+1`],
      [peerPort + 1, `PEER-${name}+1`],
    ])
    .reduce((named, [port, word]) => named.replaceAll(`:${port}`, `:${word}`), text.replaceAll(folder, '~'))
    .replaceAll(/(?<=127\.0\.0\.1:)\d{4,}/g, 'FREE');

function compare(before: Files, after: Files): string[] {
  return [...new Set([...before.keys(), ...after.keys()])].sort().flatMap((path) => {
    const [old, fresh] = [before.get(path), after.get(path)];
    // The files in it tell enough.
    if ([old, fresh].includes('folder') && [old, fresh].includes(undefined)) return [];
    if (old === fresh || (Buffer.isBuffer(old) && Buffer.isBuffer(fresh) && old.equals(fresh))) return [];
    if (!path.endsWith('etcd.conf')) return [`${path}:`, ...describe(fresh).map((line) => `  ${line}`)];
    const [had, has] = [old, fresh].map((each) =>
      String(each)
        .split('\n')
        .filter((line) => !line.startsWith('#')),
    );
    return [
      `${path}:`,
      ...(had ?? []).filter((line) => !has?.includes(line)).map((line) => `  - ${line}`),
      ...(has ?? []).filter((line) => !had?.includes(line)).map((line) => `  + ${line}`),
    ];
  });
}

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

it('each fault changes what is in the file', async () => {
  await prepare();
  await startGateway();
  const cluster = await openFaultInjector({ profile, embedded, service, state });
  const dialled = { ...cluster.dialOptions };
  const before = readFiles();
  const texts: string[] = [];
  for (const fault of FAULTS.filter(({ id }) => id !== NEEDS_PROCESS)) {
    calls.length = 0;
    await injectFault(cluster, fault);
    await cluster.releaseResources();
    const dial = Object.entries(cluster.dialOptions).filter(
      ([name, value]) => String(value) !== String(dialled[name as 'key']),
    );
    texts.push(
      [
        `=== ${fault.id}`,
        ...(calls.length > 0 ? [[...new Set(calls)].join(', ')] : []),
        ...dial.map(([name, value]) => `dials with ${name} ${value}`),
        ...compare(before, readFiles()),
        '',
      ].join('\n'),
    );
    cluster.dialOptions = { ...dialled };
    restore(before);
  }
  await expect(nameWords(texts.join('\n'))).toMatchFileSnapshot('injected.txt');
}, 60_000);
