/** The folder of requests, with openssl as the desk that signs. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { readSignedCertificates } from '../../../src/engine/signed-certificates.ts';
import { createCsr } from '../../../src/pki/leaf.ts';
import { ClusterState } from '../../../src/state/cluster.ts';
import { leafSpec, rootSpec } from '../../pki/certificates.ts';
import { Desk } from './desk.ts';

let folder: string;
let state: ClusterState;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'requests-'));
  state = new ClusterState(folder, 'homelab');
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const peer = leafSpec({ id: 'pi1/peer', role: 'peer' });
const run = (stamp: string) => ({ stamp, profileArg: './homelab.yaml' });
const listFiles = () => readdirSync(state.requests.folder).sort();
const pathOf = (name: string) => join(state.requests.folder, name);

it('the request folder keeps returned certificates until they are installed, then archives them', async () => {
  const desk = new Desk(folder);
  const ca = desk.ca('Corporate Root');
  const made = await Promise.all([leafSpec(), peer].map(createCsr));
  await state.saveCa('client', { certificatePem: ca.pem });
  await state.requests.save(made, run('S1'));
  const before = await state.requests.signature();
  expect((await readSignedCertificates(state, Date.now())).certificates).toEqual({});
  expect(await state.requests.add('/tmp/x/cert.pem', Buffer.from(desk.sign(made[0]?.csrPem ?? '', ca)))).toBe(
    'cert.pem',
  );
  expect(await state.requests.signature()).not.toBe(before);
  const second = Buffer.from(desk.sign(made[1]?.csrPem ?? '', ca));
  expect(await state.requests.add('/tmp/y/cert.pem', second), 'nothing is overwritten').toBe('1-cert.pem');
  expect(await state.requests.add('/tmp/y/cert.pem', second), 'nor taken twice').toBe('1-cert.pem');
  for (let attempt = 0; attempt < 2; attempt += 1) {
    const { requests, refused } = await readSignedCertificates(state, Date.now());
    expect(refused).toEqual([]);
    expect(Object.values(requests).map(({ certificatePem }) => certificatePem !== undefined)).toEqual([true, true]);
  }
  await state.requests.archive(['pi1/server'], run('S2'));
  expect(listFiles()).toEqual(['1-cert.pem', 'README.txt', 'cert.pem', 'done', 'index.json', 'pi1-peer.csr']);
  await state.requests.archive(['pi1/peer'], run('S3'));
  expect(listFiles()).toEqual(['done', 'index.json']);
  expect(readdirSync(pathOf('done/S3')).sort()).toEqual(['1-cert.pem', 'cert.pem', 'pi1-peer.csr']);
  expect(Object.keys((await state.read()).requests ?? {})).toEqual([]);
});

it('the openssl commands in the README sign every request as written', async () => {
  const desk = new Desk(folder);
  const ca = desk.ca('Root');
  const made = await Promise.all(
    [leafSpec(), peer, rootSpec, leafSpec({ id: 'pi2/server', host: 'pi2', keyAlgorithm: 'rsa-2048' })].map(createCsr),
  );
  await state.saveCa('client', { certificatePem: ca.pem });
  await state.requests.saveClientKey('root', made[2]?.keyPem ?? '');
  await state.requests.save(made, run('S1'));
  const readme = readFileSync(pathOf('README.txt'), 'utf8');
  const recipes = [...readme.matchAll(/( {4}for csr in[\s\S]*?\n {4}done\n)/g)].map(([text]) => text);
  const openssl = recipes.filter((text) => text.includes('openssl x509'));
  expect(openssl).toHaveLength(2);
  for (const recipe of openssl) {
    const script = recipe.replaceAll('CA-KEY.pem', ca.key).replaceAll('CA.pem', ca.cert);
    execFileSync('sh', ['-ec', script], { cwd: state.requests.folder, stdio: 'pipe' });
    const { certificates, refused, notes } = await readSignedCertificates(state, Date.now());
    expect({ refused, notes }).toEqual({ refused: [], notes: [] });
    expect(Object.keys(certificates).sort()).toEqual(['client/root', 'pi1/peer', 'pi1/server', 'pi2/server']);
    for (const name of listFiles().filter((each) => each.endsWith('.pem'))) rmSync(pathOf(name));
  }
});
