/** What clients get during and after a move from the two self-signed CAs to one existing CA, on fake hosts. */
import { copyFile, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { listFingerprints } from '../../../../src/features/handoff/connect/copies.ts';
import { exportPrivateKey } from '../../../../src/pki/keys.ts';
import { ROTATION_PHASES } from '../../../../src/plan/controller-state.ts';
import { caExtensions, DAY, makeCertificate } from '../../../pki/certificates.ts';
import { ADDRESSES, PORTS } from '../../../support/fake-cluster.ts';
import { variant } from '../../../support/variants.ts';
import { CERTIFICATE, OTHER, setUpCluster } from '../../handoff/connected-cluster.ts';

const { cluster, read, readCurrent, run, runPartly, connect } = setUpCluster();
const dates = { notBefore: Date.now() - DAY, notAfter: Date.now() + 3000 * DAY };
const own = await makeCertificate({ name: 'Home CA', extensions: caExtensions(), ...dates });
const foreign = await makeCertificate({ name: 'Another etcd', extensions: caExtensions(), ...dates });
const K3S_CA = '/etc/rancher/k3s/etcd/ca.pem';
const SENSOR_CA = '/etc/etcd-clients/lab-sensor/ca.pem';
const readHere = (path: string) => readFile(join(cluster.path, path), 'utf8');
const readCa = async (anchor: 'client' | 'peer') => (await cluster.state.cas.read(anchor))?.certificatePem ?? '';

/** @returns the commands that the result prints */
async function listPrinted(line: string): Promise<string[]> {
  const { code, stdout, stderr } = await cluster.run([...line.split(' '), '--yes', '--json']);
  expect(code, stdout + stderr).toBe(0);
  const { summary = [] } = JSON.parse(stdout.trim().split('\n').at(-1) ?? '');
  return (summary as string[]).flatMap((each) => /^\s*etcd-wizard (.*)/.exec(each)?.[1] ?? []);
}

function writeK3sCa(text: string): void {
  const { files } = cluster.hosts.pi4;
  files.set(K3S_CA, { ...(files.get(K3S_CA) ?? expect.fail()), text });
}

let oldCas: { client: string; peer: string };
/** After each phase and its printed commands: the CAs of K3s, of the program on a host, and of the program here. */
const trusted: string[][][] = [];

beforeAll(async () => {
  await connect(OTHER);
  await run('handoff program lab --client my-app --out files');
  await run(`handoff program lab --client sensor --host ${OTHER}`);
  oldCas = { client: await readCa('client'), peer: await readCa('peer') };
  await writeFile(join(cluster.path, 'home.pem'), own.pem + exportPrivateKey(own.key), { mode: 0o600 });
  const ca = `ca: { source: existing, dedicated: true, existing: { certFile: ${cluster.path}/home.pem } }\n`;
  await cluster.edit(/^ca:\n(?: .*\n)*/m, ca);
  for (const _ of ROTATION_PHASES) {
    const printed = await listPrinted('certs rotate-ca lab');
    for (const line of printed.filter((each) => !each.includes('rotate-ca'))) await listPrinted(line);
    trusted.push([read('pi4', K3S_CA), read('pi4', SENSOR_CA), await readHere('files/ca.pem')].map(listFingerprints));
  }
  await cluster.checkpoint();
});

it('gives no client the peer CA, and leaves each with only the new CA', () => {
  const [both, current] = [listFingerprints(oldCas.client + own.pem), listFingerprints(own.pem)];
  expect(trusted).toEqual([both, both, current].map((cas) => [cas, cas, cas]));
});

variant('renews a client that an earlier release left with the peer CA, and the recorded folder', async () => {
  writeK3sCa(own.pem + oldCas.client + oldCas.peer);
  const printed = await listPrinted('certs renew lab --all');
  await listPrinted(printed.find((each) => each.includes('my-app')) ?? '');
  expect(await readHere('files/my-app.pem')).toBe(await readCurrent('my-app'));
  expect([read('pi4', K3S_CA), read('pi4', CERTIFICATE)]).toEqual([own.pem, await readCurrent()]);
});

variant('keeps a file with another etcd’s CA, and prints the step that frees it', async () => {
  writeK3sCa(own.pem + foreign.pem);
  await runPartly('certs renew lab --all', `mv -i ${K3S_CA}`);
  expect(read('pi4', K3S_CA)).toContain(foreign.pem);
  cluster.hosts.pi4.files.delete(K3S_CA);
  expect(await listPrinted('replay lab')).not.toContain('replay lab');
  expect([read('pi4', K3S_CA), read('pi4', CERTIFICATE)]).toEqual([own.pem, await readCurrent()]);
});

variant(
  'offers a plain export if the folder holds other files by now, or 1.6.0 recorded the host without its login',
  async () => {
    await copyFile(join(cluster.path, 'home.pem'), join(cluster.path, 'files/my-app.pem'));
    const log = join(cluster.state.folder, 'issued-clients.ndjson');
    await writeFile(log, (await readFile(log, 'utf8')).replaceAll(/,"login":"[^"]*"/g, ''));
    const exports = ['my-app', 'sensor'].map((client) => `certs export lab --client ${client} --out ./${client}`);
    expect(await listPrinted('certs renew lab --all')).toEqual(expect.arrayContaining(exports));
    await run('certs renew lab --all', 'yourself: sensor on');
  },
);

it('asks for trust before it prints a command that sends new keys to a host after a theft', async () => {
  await runPartly('certs rotate-ca lab --stolen --to self-signed', 'only on hosts that you trust');
});

it('lets the doctor repair a program in its recorded folder', async () => {
  const at = (file: string) => join(cluster.path, 'files', file);
  await writeFile(at('ca.pem'), oldCas.client);
  const files = `--cacert ${at('ca.pem')} --cert ${at('my-app.pem')} --key ${at('my-app-key.pem')}`;
  await writeFile(at('job.sh'), `etcdctl --endpoints https://${ADDRESSES.pi1}:${PORTS.client} ${files} get a\n`);
  await run(`doctor --client ${at('job.sh')} --fix`);
  expect(await readHere('files/ca.pem')).toBe(own.pem);
});
