/** Whose certificate `doctor --client --fix` hands out on a fake cluster. */
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { makeAuthority } from '../../../health/cluster.ts';
import { ADDRESSES, FakeCluster, PORTS } from '../../../support/fake-cluster.ts';
import { typing } from '../../../support/home.ts';
import { variant, variants } from '../../../support/variants.ts';

const cluster = new FakeCluster('serving', { clients: ['root', 'dns', 'client-local'] });
const CLIENTS = '[{ commonName: root }, { commonName: dns, access: [{ prefix: /skydns/, may: read }] }]';

async function forge(commonName: string): Promise<string> {
  const { certificatePem } = await (await makeAuthority()).issue({ role: 'client', commonName });
  const path = join(cluster.path, 'forged.pem');
  await writeFile(path, certificatePem);
  return path;
}

const listWritten = async () => (await readdir(cluster.path)).filter((name) => name.startsWith('etcd-'));

/** CoreDNS on this computer, without a CA file that exists. */
async function writeCorefile(certificate: string, key = 'lost-key.pem'): Promise<void> {
  const tls = `${certificate} ${key} lost-ca.pem`;
  const corefile = `. {\n  etcd {\n    endpoint https://${ADDRESSES.pi1}:${PORTS.client}\n    tls ${tls}\n  }\n}\n`;
  await writeFile(join(cluster.path, 'Corefile'), corefile);
}

async function importProfile(clients: string): Promise<void> {
  await cluster.configure(`certificates: { clients: ${clients} }`);
  await cluster.expectRun('profile import lab.yaml --yes', 0, []);
}

const FIX = 'doctor --client Corefile --fix --yes';

it.each<[string, () => string | Promise<string>]>([
  ['root’s certificate', () => cluster.state.clients.paths('root').cert],
  ['another CA’s certificate for a known name', () => forge('dns')],
  ['no certificate', () => 'lost.pem'],
])('where clients are limited, a program without a key and with %s gets nothing', async (_, findCertificate) => {
  await importProfile(CLIENTS);
  await writeCorefile(await findCertificate());
  await cluster.expectRun(FIX, 65, []);
  expect(await listWritten()).toEqual([]);
});

it('a program with a client’s certificate and key gets that client’s files', async () => {
  await importProfile(CLIENTS);
  const { cert, key } = cluster.state.clients.paths('dns');
  await writeCorefile(cert, key);
  await cluster.expectRun(FIX, 0, []);
  expect(await listWritten()).toEqual(['etcd-lab-dns']);
});

it.each([
  ['y', 0, ['etcd-lab-dns']],
  ['n', 5, []],
])('one answer (%s) decides on both the files and the edits', async (answer, expected, written) => {
  await importProfile(CLIENTS);
  const { cert, key } = cluster.state.clients.paths('dns');
  await writeCorefile(cert, key);
  const { code, stdout, stderr } = await cluster.run(['doctor', '--client', 'Corefile', '--fix'], typing(answer));
  expect([code, await listWritten()], stderr + stdout).toEqual([expected, written]);
  expect(stderr.match(/\[y\/N]/g)).toHaveLength(1);
  const ca = join(cluster.path, 'etcd-lab-dns', 'ca.pem');
  expect(stdout.match(/^Plan for/gm)).toHaveLength(1);
  expect(stdout).toMatch(/edit \S+Corefile/);
  expect((await readFile(join(cluster.path, 'Corefile'), 'utf8')).includes(ca)).toBe(answer === 'y');
});

it.each([
  [['--yes'], 'y', ['etcd-lab-dns']],
  [['--yes'], 'n', []],
  [[], 'y', []],
])('piped answers with %j and "%s" for the plan install %j', async (flags, answer, written) => {
  await importProfile(CLIENTS);
  const { cert, key } = cluster.state.clients.paths('dns');
  await writeCorefile(cert, key);
  const file = join(cluster.path, 'Corefile');
  const input = `${['Test a client', 'Another client', file, 'Repair the client', answer].join('\n')}\n`;
  const { code, stdout, stderr } = await cluster.run(['doctor', '--plain', ...flags], { input });
  expect([code === 0, await listWritten()], stderr + stdout).toEqual([flags.length > 0, written]);
  expect((await readFile(file, 'utf8')).includes('lost-ca.pem')).toBe(written.length === 0);
});

variant('names the folder after the cluster if its profile is given by path', async () => {
  await importProfile(CLIENTS);
  const { cert, key } = cluster.state.clients.paths('dns');
  await writeCorefile(cert, key);
  await cluster.expectRun('doctor ./lab.yaml --client Corefile --fix --yes', 0, []);
  expect(await listWritten()).toEqual(['etcd-lab-dns']);
});

variant('an undo says that the installed key stays, and how to revoke it', async () => {
  await importProfile(CLIENTS);
  const { cert, key } = cluster.state.clients.paths('dns');
  await writeCorefile(cert, key);
  await cluster.expectRun(FIX, 0, []);
  await cluster.expectRun('doctor --undo --yes', 0, ['dns-key.pem', 'etcd-wizard certs revoke lab dns --remove']);
  expect(await readdir(join(cluster.path, 'etcd-lab-dns'))).toContain('dns-key.pem');
});

it.each([CLIENTS, ...variants('[{ commonName: root }, { commonName: dns }]')])(
  'a program with only a client’s certificate gets its files with --replace, not with --yes: %s',
  async (clients) => {
    await importProfile(clients);
    const { cert } = cluster.state.clients.paths('dns');
    await writeCorefile(cert);
    await cluster.expectRun(FIX, 5, []);
    expect(await listWritten()).toEqual([]);
    await cluster.expectRun(`${FIX} --replace ${cert}`, 0, []);
    expect(await listWritten()).toEqual(['etcd-lab-dns']);
  },
);

it('a program with another CA’s certificate does not get a client of its own with --yes', async () => {
  await importProfile('[{ commonName: root }, { commonName: dns }]');
  await writeCorefile(await forge('root'));
  await cluster.expectRun(FIX, 5, []);
  expect(await listWritten()).toEqual([]);
});

it.each([true, false])('source code gets files only if none beside it work (they do: %s)', async (hasCa) => {
  await importProfile('[{ commonName: root }, { commonName: dns }]');
  const { cert, key } = cluster.state.clients.paths('dns');
  const { ca } = await cluster.state.read();
  await writeFile(join(cluster.path, 'found.pem'), (hasCa && ca.client?.certificatePem) || '');
  const files = `ca_cert="lost.pem", cert_cert="${cert}", cert_key="${key}"`;
  const call = `etcd3.client(host="${ADDRESSES.pi1}", port=${PORTS.client}, ${files})`;
  await writeFile(join(cluster.path, 'app.py'), `import etcd3\netcd = ${call}\n`);
  const { code, stdout, stderr } = await cluster.run(['doctor', '--client', 'python app.py', '--fix', '--yes']);
  const result = [code, stdout.includes('found.pem'), await listWritten()];
  expect(result, stderr + stdout).toEqual([5, hasCa, hasCa ? [] : ['etcd-lab-dns']]);
});

variant('an unknown program gets all three files, each with its role', async () => {
  await importProfile('[{ commonName: root }, { commonName: client-local }]');
  const file = join(cluster.path, 'app.conf');
  await writeFile(file, `APP_ETCD_URL=https://${ADDRESSES.pi1}:${PORTS.client}\n`);
  const { code, stdout, stderr } = await cluster.run(['doctor', '--client', file, '--fix', '--yes', '--replace', file]);
  expect(code, stderr + stdout).toBe(5);
  expect(stdout.match(/(?:CA file|certificate|key) \S+\.pem/g), stderr + stdout).toHaveLength(3);
});

variant.each<[string, string[], string[]]>([
  ['the client that the user chooses and agrees to', ['nosuch', 'dns', 'y', 'y'], ['etcd-lab-dns']],
  ['nothing if the user declines the chosen client’s rights', ['root', 'n', 'y'], []],
  ['nothing if the user only presses Enter', ['', 'y', 'y'], []],
])('in a terminal, a program of unknown identity gets %s', async (_, typed, written) => {
  await importProfile(CLIENTS);
  await writeCorefile('lost.pem');
  const { code, stderr } = await cluster.run(['doctor', '--client', 'Corefile', '--fix'], typing(...typed));
  expect([code, await listWritten()], stderr).toEqual([written.length > 0 ? 0 : 5, written]);
});

it('goes on from etcd’s own settings to a saved cluster’s repair in a terminal, but not with --yes', async () => {
  await importProfile(CLIENTS);
  await writeFile(
    join(cluster.path, 'etcd.env'),
    'ETCD_DATA_DIR=/var/lib/etcd\nETCD_LISTEN_PEER_URLS=https://0.0.0.0:2380\n',
  );
  const args = ['doctor', 'lab', '--client', 'etcd.env', '--fix'];
  const scripted = await cluster.run([...args, '--yes']);
  expect(scripted.code, scripted.stderr).toBe(65);
  expect(scripted.stderr).toContain('etcd-wizard doctor lab --fix');
  expect(scripted.stderr).not.toContain('pi1');
  const typed = await cluster.run(args, typing('n'));
  expect(typed.stderr).toContain('pi1  SSH');
});
