/** Which logged copies of a client's files count as places, and which commands update them. */
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { createCa } from '../../src/pki/ca.ts';
import { inspectCertificates } from '../../src/pki/certificate.ts';
import { type ClientPlace, listClientUpdates, listFolders, listPlaceUpdates } from '../../src/plan/client-places.ts';
import type { IssuedClient } from '../../src/state/client-log.ts';
import { findClientPlaces } from '../../src/state/client-places.ts';
import { profileOf } from '../etcd/fixtures.ts';

const root = await mkdtemp(join(tmpdir(), 'client-places-'));
afterAll(() => rm(root, { recursive: true, force: true }));

const { certificatePem } = await createCa({ commonName: 'app', keyAlgorithm: 'ecdsa-p256', validityDays: 9, now: 0 });
const issued = inspectCertificates(certificatePem)[0]?.fingerprint;

async function exportTo(name: string, ...files: string[]): Promise<string> {
  const folder = join(root, name);
  await mkdir(folder);
  for (const file of files) await writeFile(join(folder, file), certificatePem);
  return folder;
}
const [plain, withP12] = [await exportTo('my files', 'app.pem'), await exportTo('p12', 'app.pem', 'app.p12')];

function findPlaces(copies: { to: string; login?: string }[], fingerprint = issued) {
  const datedCopies = copies.map((copy, index) => ({ ...copy, at: `2026-01-0${index + 1}` }));
  const log = [
    { client: 'other', fingerprint: 'SHA256:other', copies: [] },
    { client: 'app', fingerprint, copies: datedCopies },
  ];
  return findClientPlaces(log as IssuedClient[]);
}

describe('a logged copy', () => {
  it.each([
    ['a host with its login', { to: 'app on pi4', login: 'pi@pi4' }, { login: 'pi@pi4' }],
    ['a host without a login', { to: 'app on pi4' }, { description: 'app on pi4' }],
    ['a folder with a space in its name', { to: plain }, { folder: plain, hasP12: false }],
    ['a folder with a PKCS #12 file', { to: withP12 }, { folder: withP12, hasP12: true }],
  ])('is a place if it names %s', async (_title, copy, place) => {
    expect(await findPlaces([copy])).toEqual([{ client: 'app', ...place }]);
  });

  it.each([
    ['a bare folder name', 'app', issued],
    ['a relative path', relative('.', withP12), issued],
    ['a folder that is gone', join(root, 'gone'), issued],
    ['a folder with another cluster’s certificate', plain, 'SHA256:unknown'],
  ])('is no place if it names %s', async (_title, to, fingerprint) => {
    expect(await findPlaces([{ to }], fingerprint)).toEqual([]);
  });

  it('is listed once, the latest first', async () => {
    const places = await findPlaces([{ to: plain }, { to: plain }, { to: withP12 }]);
    expect(places).toMatchObject([{ folder: withP12 }, { folder: plain }]);
  });
});

describe('a client with a new certificate', () => {
  const FOLDER = { client: 'app', folder: '/srv/app', hasP12: false };
  const LOGIN = { client: 'app', login: 'pi4' };
  const COPY = { client: 'app', description: 'app on pi5' };
  const EXPORT = 'etcd-wizard certs export lab --client app --out';
  const profile = profileOf({
    certificates: { clients: [{ commonName: 'root' }, { commonName: 'patroni' }] },
    consumers: [{ kind: 'patroni', connected: true, members: ['pi1'] }],
  });
  const toCluster = (places: ClientPlace[]) => ({ profile, profileArg: 'lab', places });

  it.each<[string, ClientPlace[], unknown[]]>([
    ['its folder is overwritten', [FOLDER], [`${EXPORT} /srv/app --force`]],
    ['its PKCS #12 file is written again', [{ ...FOLDER, hasP12: true }], [`${EXPORT} /srv/app --p12 --force`]],
    ['its host gets the files', [LOGIN], ['etcd-wizard handoff program lab --client app --host pi4']],
    ['an unknown folder is not overwritten', [], [`${EXPORT} ./app`]],
    ['another client’s places stay', [FOLDER, COPY].map((each) => ({ ...each, client: 'b' })), [`${EXPORT} ./app`]],
    ['a copy without a login is named', [COPY], [`${EXPORT} ./app`, expect.stringContaining('app on pi5')]],
  ])('gets commands so that %s', (_title, places, commands) => {
    expect(listClientUpdates(toCluster(places), ['app'])).toEqual(commands);
  });

  it('needs no export if the run installs its files', () => {
    expect(listClientUpdates(toCluster([]), ['patroni'])).toEqual([]);
  });

  it('has only its folders on this computer offered for an export', () => {
    expect(listFolders([LOGIN, FOLDER, COPY])).toEqual([FOLDER]);
    expect(listPlaceUpdates(toCluster([COPY]), ['app'])).toEqual([]);
  });
});
