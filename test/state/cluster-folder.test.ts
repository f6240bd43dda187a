/** The files in a cluster's state folder: their names and modes, and what happens if one cannot be written. */
import { chmodSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { createCsr } from '../../src/pki/leaf.ts';
import type { Rotation } from '../../src/plan/controller-state.ts';
import { ClusterState } from '../../src/state/cluster.ts';
import { createFolder } from '../create-folder.ts';
import { leafSpec, makeCertificate, rootSpec } from '../pki/certificates.ts';
import { fakeDisk } from './fake-disk.ts';

const root = createFolder();
let state: ClusterState;
beforeEach(() => {
  state = new ClusterState(mkdtempSync(join(root, 'state')), 'lab');
  const umask = process.umask(0);
  onTestFinished(() => void process.umask(umask));
});
const at = (name: string) => join(state.folder, name);
const read = (name: string) => readFileSync(at(name), 'utf8');
const modeOf = (name: string) => (statSync(at(name)).mode & 0o777).toString(8);
const list = () =>
  readdirSync(state.folder, { recursive: true, encoding: 'utf8' })
    .sort()
    .map((name) => `${modeOf(name)} ${name}`);

const { pem, key } = await makeCertificate({ name: 'root' });
const pair = { keyPem: String(key.export({ type: 'pkcs8', format: 'pem' })), certificatePem: pem };
const [request, other] = [await createCsr(leafSpec()), await createCsr(rootSpec)];
const RUN = { stamp: 'S1', profileArg: './my.yaml' };
const ISSUED = { 'pi1/server': { certificatePem: pem, keySha256: 'ab' } };
const OLD = { certificatePem: 'old\n', keyPem: 'old key', chainPem: 'above\n' };
const rotate = (phase: Rotation['phase']): Rotation => ({
  phase,
  since: 0,
  cas: {
    client: {
      from: { certificatePem: 'old\n', keyFile: 'ca-key.pem' },
      to: { certificatePem: 'new', keyFile: 'next-ca-key.pem', chainPem: 'new above\n' },
    },
  },
});

const WRITES: Readonly<Record<string, () => Promise<unknown>>> = {
  'a CA': () => state.saveCa('client', OLD),
  'the record': () => state.saveUninstall('uninstall'),
  'issued certificates': () => state.saveIssued(ISSUED),
  'the journal': () => state.journal({}),
  'a client': () => state.clients.save({ spec: rootSpec, ...pair }),
  'a password': () => state.clients.ensurePassword('root'),
};

it.each(Object.entries(WRITES))('a folder that others may read is closed before %s is written', async (_, write) => {
  mkdirSync(state.folder);
  chmodSync(state.folder, 0o755);
  await write();
  expect(modeOf('')).toBe('700');
});

it('only certificates and requests may be read by others', async () => {
  for (const write of Object.values(WRITES)) await write();
  await state.lastHealthy.save({ healthyAt: 1, members: {}, hosts: {} });
  await state.operations.begin({ kind: 'packages', command: 'upgrade', begunAt: 1, members: [], decided: {} });
  await state.requests.save([request, other], RUN);
  await state.requests.archive([other.spec.id], RUN);
  await state.requests.add('signed.pem', Buffer.from(pem));
  expect(list()).toEqual([
    ...['644 ca-chain.pem', '600 ca-key.pem', '644 ca.pem', '700 clients', '600 clients/root.password'],
    ...['600 clients/root.pem', '600 cluster.json', '600 issued-clients.ndjson', '600 issued.json'],
    ...['600 journal.ndjson', '600 last-healthy.json', '600 operations.json', '700 requests'],
    ...['644 requests/README.txt', '700 requests/done', '700 requests/done/S1', '644 requests/done/S1/client@root.csr'],
    ...['600 requests/index.json', '644 requests/pi1-server.csr', '644 requests/signed.pem'],
  ]);
  for (const name of ['issued.json', 'operations.json', 'requests/index.json'])
    expect(read(name), name).toBe(`${JSON.stringify(JSON.parse(read(name)), null, 2)}\n`);
});

it.each<[string, number, () => Promise<unknown>]>([
  ['ca-chain.pem', 5, () => state.saveCa('client', OLD)],
  ['next-ca-key.pem', 1, () => state.cas.saveRotation(rotate('trust'), { client: 'new key' })],
  ['requests/pi1-server.csr', 1, () => state.requests.save([request], RUN)],
  ['requests/index.json', 5, () => state.requests.save([request], RUN)],
])('a full disk at %s ends the work there', async (name, step, write) => {
  const { calls } = await fakeDisk(step);
  await expect(write()).rejects.toMatchObject({ message: `Could not write ${at(name)}.` });
  expect(calls).toHaveLength(step);
});

it('the first issued certificates are read back, and a proof is forgotten without the rest of the record', async () => {
  await state.saveIssued(ISSUED);
  await state.markBootstrapped(5, { caPlace: 'vault' });
  await state.forgetProof();
  expect(await state.read()).toEqual({ bootstrappedAt: 5, caPlace: 'vault', issued: ISSUED, ca: {}, clients: {} });
});

describe('a change of the CA', () => {
  const FORMER = 'former-ca/19700101T000000Z';
  const begin = async (phase: Rotation['phase']) => {
    await state.saveCa('client', OLD);
    state.cas.next = rotate(phase);
    await state.cas.saveRotation(rotate(phase), { client: 'new key' });
    await state.clients.saveProbe(pair);
  };

  it('keeps the new key and the probe private, and the probe until its last phase', async () => {
    await begin('trust');
    await state.concludePhase();
    expect(list()).toEqual([
      ...['644 ca-chain.pem', '600 ca-key.pem', '644 ca.pem', '700 clients', '600 clients/.rotation.pem'],
      ...['600 next-ca-key.pem', '600 rotation.json'],
    ]);
    expect(await state.cas.rotation()).toEqual({ ...rotate('trust'), verified: true });
  });

  it.each([
    ['concludePhase', 'removal', []],
    ['forgetCluster', 'trust', ['600 cluster.json']],
  ] as const)('ends with %s in the phase %s', async (end, phase, more) => {
    await begin(phase);
    await state[end]();
    expect(list()).toEqual([
      ...['644 ca-chain.pem', '600 ca-key.pem', '644 ca.pem', '700 clients', ...more, '700 former-ca', `700 ${FORMER}`],
      ...[`600 ${FORMER}/ca-key.pem`, `644 ${FORMER}/ca.pem`],
    ]);
    expect(['ca-chain.pem', 'ca-key.pem', 'ca.pem'].map(read)).toEqual(['new above\n', 'new key', 'new']);
    expect(await state.cas.keyPath('client')).toBe(at('ca-key.pem'));
  });

  it('moves an intermediate’s key aside as it is if no encrypted copy was prepared', async () => {
    const rotation = rotate('removal');
    const { from, to } = rotation.cas.client ?? expect.fail();
    const cas = { client: { from: { ...from, chainPem: 'above' }, to } };
    await state.saveCa('client', OLD);
    await state.cas.saveRotation({ ...rotation, cas }, { client: '-----BEGIN ENCRYPTED PRIVATE KEY-----' });
    await state.concludePhase();
    expect(list()).toContain(`600 ${FORMER}/ca-key.pem`);
  });

  it.each([
    [`${FORMER}/ca.pem`, 1],
    ['ca-chain.pem', 5],
  ])('stays recorded if %s cannot be written at its end', async (name, step) => {
    await begin('removal');
    await fakeDisk(step);
    await expect(state.concludePhase()).rejects.toMatchObject({ message: `Could not write ${at(name)}.` });
    expect(await state.cas.rotation()).toEqual(rotate('removal'));
  });
});

describe('a client', () => {
  it('has key and certificate in one file, without blank lines', async () => {
    await state.clients.save({ spec: rootSpec, ...pair });
    const { ca, cert, key: keyPath } = state.clients.paths('root');
    expect([ca, cert, keyPath]).toEqual(['ca.pem', 'clients/root.pem', 'clients/root.pem'].map(at));
    expect(read('clients/root.pem')).toBe(pair.keyPem + pem);
  });

  it('gets no certificate that cannot be logged', async () => {
    mkdirSync(at('issued-clients.ndjson'), { recursive: true });
    await expect(state.clients.save({ spec: rootSpec, ...pair })).rejects.toMatchObject({ code: 'state' });
    expect(readdirSync(state.folder)).toEqual(['issued-clients.ndjson']);
  });

  it('keeps its password, and gets a new one for an empty file', async () => {
    const made = await state.clients.ensurePassword('root');
    expect(made).toMatch(/^[\w-]{32}$/);
    expect([read('clients/root.password'), await state.clients.ensurePassword('root')]).toEqual([`${made}\n`, made]);
    writeFileSync(state.clients.getPasswordPath('root'), '\n');
    expect(await state.clients.ensurePassword('root')).toMatch(new RegExp(`^(?!${made})[\\w-]{32}$`));
  });
});
