/** What a client can do to a restore by writing the key with the revocations, on a fake cluster. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { inspectCertificate } from '../../../../src/pki/certificate.ts';
import { parseCrl } from '../../../../src/pki/crl.ts';
import { writeCrl } from '../../../../src/pki/crl-writer.ts';
import type { ControllerState, RevokedCertificate } from '../../../../src/plan/controller-state.ts';
import { FakeCluster } from '../../../support/fake-cluster.ts';

const KEY = 'etcd-wizard/revoked';
const cluster = new FakeCluster('built');
let known: ControllerState;
let real: RevokedCertificate;

beforeAll(async () => {
  await cluster.expectRun('certs revoke lab root --yes', 0, []);
  await cluster.checkpoint();
  known = await cluster.state.read();
  [real] = JSON.parse(cluster.etcd.keys.get(KEY) ?? '');
});

const getSerial = (pem = '') => inspectCertificate(pem).serial;
const getList = () => cluster.hosts.pi2.files.get('/etc/etcd/revoked.crl');
const listRefused = () => parseCrl(Buffer.from(getList()?.bytes ?? []))?.serials;

/** @param entries changes to copies of the real entry */
async function restore(entries: object[], flags = ''): Promise<string> {
  cluster.etcd.keys.set(KEY, JSON.stringify(entries.map((each) => ({ ...real, ...each }))));
  await writeFile(join(cluster.path, 'saved.db'), cluster.etcd.formatSnapshot());
  return cluster.expectRun(`snapshot restore lab saved.db --over lab --yes --json ${flags}`, 0, []);
}

async function record(revoked: RevokedCertificate[]): Promise<void> {
  const path = join(cluster.state.folder, 'cluster.json');
  const saved = JSON.parse(await readFile(path, 'utf8'));
  await writeFile(path, JSON.stringify({ ...saved, resolved: { ...saved.resolved, revoked } }));
}

describe('a restore', () => {
  it('keeps the snapshot’s revocations in a readable list, whatever their dates and padding', async () => {
    const entries = [
      { serial: 'AB', at: real.at * 1000 },
      { serial: 'AC', at: -1e300 },
      { serial: '00001' },
      { serial: '01' },
    ];
    expect(await restore(entries)).toContain('"snapshot-revocations"');
    expect(listRefused()).toEqual([real.serial, 'AB', 'AC', '01']);
  });

  it('ignores damaged entries, and those for a CA, a member or another cluster', async () => {
    const shown = await restore([
      { serial: 'nonsense' },
      { serial: getSerial(known.ca.client?.certificatePem) },
      { serial: getSerial(known.issued['pi1/server']?.certificatePem) },
      { serial: 'AB', authorities: [] },
      { serial: 'AC' },
    ]);
    expect(shown).toContain('"snapshot-revocations-ignored"');
    expect(listRefused()).toEqual([real.serial, 'AC']);
  });

  it('does not let a snapshot grow the list beyond 1,000 entries', async () => {
    await record([real, ...Array.from({ length: 998 }, (_, index) => ({ ...real, serial: `${1000 + index}` }))]);
    expect(await restore([{ serial: 'AB' }, { serial: 'AC' }])).toContain('"snapshot-revocations-ignored"');
    expect(listRefused()).toHaveLength(1000);
  });

  it('names a valid client that only the snapshot revokes by its real name', async () => {
    const shown = await restore([{ serial: getSerial(known.clients.root), client: 'decoy' }]);
    expect(shown).toMatch(/"snapshot-revocations".*--skip-revocations.*--client root/);
  });

  it('keeps only the known revocations with --skip-revocations', async () => {
    await restore([{ serial: getSerial(known.clients.root) }], '--skip-revocations');
    expect(listRefused()).toEqual([real.serial]);
  });
});

describe('a replay', () => {
  it.each([1.8e15, -1e14])('repairs records and a list that have the date %d', async (at) => {
    const revoked = [real, { ...real, serial: 'AB', at }];
    await record(revoked);
    const bytes = writeCrl('lab', revoked);
    Object.assign(getList() ?? {}, { bytes, text: bytes.toString() });
    expect(listRefused()).toBeUndefined();
    await cluster.expectRun('replay lab --yes', 0, []);
    expect(listRefused()).toEqual([real.serial, 'AB']);
  });

  it.each<[string, () => unknown]>([
    ['deleted', () => cluster.etcd.keys.delete(KEY)],
    ['extended', () => cluster.etcd.keys.set(KEY, JSON.stringify([real, { ...real, serial: 'AB' }]))],
  ])('rewrites a key that a client has %s, as health advises', async (_, change) => {
    change();
    expect(await cluster.show('health lab --once')).toContain(KEY);
    await cluster.expectRun('plan lab --json', 2, '"store-revocations"');
    await cluster.expectRun('replay lab --yes', 0, KEY);
    expect(JSON.parse(cluster.etcd.keys.get(KEY) ?? '')).toEqual([real]);
    expect(await cluster.show('health lab --once')).not.toContain(KEY);
  });

  it('keeps what another computer has revoked in the key', async () => {
    await cluster.expectRun('certs revoke lab root --yes', 0, []);
    const value = cluster.etcd.keys.get(KEY);
    await record([real]);
    await cluster.expectRun('replay lab', 0, []);
    expect(cluster.etcd.keys.get(KEY)).toBe(value);
  });
});
