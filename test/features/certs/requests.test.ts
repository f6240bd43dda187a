/** `certs requests` and `certs import`: what is missing, what came back, what cannot be used. */
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { createAppServices } from '../../../src/commands/app/services.ts';
import { createCsr } from '../../../src/pki/leaf.ts';
import { ClusterState } from '../../../src/state/cluster.ts';
import { fakeIo } from '../../commands/app/fake-io.ts';
import { leafSpec, makeCertificate, NOW, rootSpec } from '../../pki/certificates.ts';
import { Home } from '../../support/home.ts';
import { CA, signBy } from '../../support/vault-replies.ts';

const home = new Home();
const at = (name: string) => join(home.path, name);
const state = new ClusterState(at('.local/state/etcd-wizard'), 'lab');
const SERVER = leafSpec();
const PEER = leafSpec({ id: 'pi1/peer', role: 'peer', dnsNames: [], ipAddresses: ['10.0.11.1'] });

/** Signs a request as it asks, for one year from now. */
async function sign(file: string, { ca = CA, days = 365, names = 'pi1.home,localhost' } = {}): Promise<string> {
  const csr = await readFile(join(state.requests.folder, file), 'utf8');
  const ageMs = Date.now() - NOW;
  const body = { csr, alt_names: names, ip_sans: '10.0.11.1,127.0.0.1,::1', ttl: ageMs / 1000 + days * 86_400 };
  const { data } = await signBy({ ca, aheadMs: ageMs })(body);
  return (data as { certificate: string }).certificate;
}

beforeEach(async () => {
  home.clear();
  await writeFile(at('lab.yaml'), 'schemaVersion: 1\nname: lab\nhosts: [{ name: pi1, address: 10.0.11.1 }]\n');
  await state.saveCa('client', { certificatePem: CA.pem });
});

it('counts what is missing, takes what can be used, and names the rest', async () => {
  const certs = (line: string, code: number, ...parts: string[]) =>
    home.expectRun(`certs ${line.replace(/^\w+/, '$& ./lab.yaml')}`, code, parts);
  await certs('requests', 0, 'No open certificate signing requests.');
  await certs('import none.pem', 65, './lab.yaml has no open certificate signing requests.');
  const requests = await Promise.all([SERVER, PEER, rootSpec].map(createCsr));
  await state.requests.save(requests, { stamp: 'S', profileArg: './lab.yaml' });
  await state.requests.saveClientKey('root', requests[2]?.keyPem ?? '');
  const write = async (name: string, text: string) => writeFile(at(name), text);
  await write('server.pem', await sign('pi1-server.csr', { days: 90 }));
  await write('peer.pem', await sign('pi1-peer.csr'));
  await write('root.pem', await sign('client@root.csr', { names: '' }));
  await write('other.pem', await sign('pi1-peer.csr', { ca: await makeCertificate({ name: 'Other CA' }) }));
  await write('key.pem', `${requests[0]?.keyPem}`);
  await write('notes.txt', 'hello');
  // Somebody saved it there.
  await write('.local/state/etcd-wizard/lab/requests/mail.txt', 'hello');
  await expect(await home.show('certs requests ./lab.yaml')).toMatchFileSnapshot('requests.txt');
  await certs('import none.pem', 65, 'Cannot read none.pem. It does not exist.');
  await certs('import server.pem key.pem', 65, 'Found a private key in key.pem.', 'Nothing was imported.');
  await certs('import other.pem', 65, 'One certificate cannot be used.', 'was signed by "Other CA"');
  await certs(
    'import server.pem other.pem notes.txt',
    65,
    '2 certificates cannot be used.',
    'it is valid for 89 days instead of 365',
  );
  await certs('requests', 0, 'pi1/server here', '2 of 3 certificates are still missing: client/root, pi1/peer.');
  await certs('requests --json', 0, '"requests":[{"id":"client/root","file":"client@root.csr"');
  await certs('import peer.pem --json', 0, '{"folder":"~/.local/state/etcd-wizard/lab/requests"');
  await certs(
    'import root.pem',
    0,
    'All 3 certificates have arrived.',
    'client/root: it can also be used for serverAuth.',
  );
  await certs('requests', 0, 'client/root here');
  // What cannot be used would be reported by every later run.
  expect((await readdir(state.requests.folder)).filter((name) => /\.(?:pem|txt)$/.test(name))).toEqual([
    'README.txt',
    'mail.txt',
    'peer.pem',
    'root.pem',
    'server.pem',
  ]);
});

it('tells the app how many are missing, and takes the files that are typed there', async () => {
  const printed: string[] = [];
  const services = createAppServices(fakeIo(home.path, {}, { out: (line: string) => printed.push(line) }));
  const readProgress = async () => (await services.listCertificates(at('lab.yaml'))).pendingRequests;
  await state.requests.save(await Promise.all([SERVER, PEER].map(createCsr)), { stamp: 'S', profileArg: 'lab' });
  expect(await readProgress()).toBe('2 of 2 certificates are still missing');
  for (const name of ['server', 'peer']) await writeFile(at(`my ${name}.pem`), await sign(`pi1-${name}.csr`));
  await services.importCertificates(at('lab.yaml'), '~/my server.pem, ');
  expect(await readProgress()).toBe('1 of 2 certificates is still missing');
  await services.importCertificates(at('lab.yaml'), '~/my peer.pem');
  expect(await readProgress()).toBe('All 2 certificates from the external CA have arrived; a replay installs them');
  expect(printed).toEqual([]);
});
