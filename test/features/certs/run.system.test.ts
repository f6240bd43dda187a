/** `certs export`: what is written, with which modes, what is refused, and that openssl opens it; `certs list` without hosts. */
import { mkdir, readdir, readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { createCa, openCa } from '../../../src/pki/ca.ts';
import { createAuthority } from '../../../src/pki/signing-authority.ts';
import { ClusterState } from '../../../src/state/cluster.ts';
import { leafSpec } from '../../pki/certificates.ts';
import { openssl } from '../../pki/openssl.ts';
import { Home } from '../../support/home.ts';

const home = new Home();
const at = (name: string) => join(home.path, name);
const CLIENT = 'ann.b:c@d';

const exported = (out: string, ...more: string[]) =>
  home.run(['certs', 'export', './lab.yaml', '--client', CLIENT, '--out', out, ...more]);

beforeAll(async () => {
  const host = '{ name: pi1, address: "fd00::11", clientPort: 12379 }';
  const clients = `certificates: { clients: [{ commonName: root }, { commonName: "${CLIENT}" }] }`;
  await writeFile(at('lab.yaml'), `schemaVersion: 1\nname: lab\nhosts:\n  - ${host}\n${clients}\n`);
  await writeFile(at('password'), 'p12 "word" ü\n', { mode: 0o600 });
  const state = new ClusterState(at('.local/state/etcd-wizard'), 'lab');
  const ca = await createCa({ commonName: 'lab CA', keyAlgorithm: 'ecdsa-p256', validityDays: 10, now: Date.now() });
  await state.saveCa('client', ca);
  const authority = createAuthority({ client: openCa(ca), peer: openCa(ca) }, Date.now);
  const spec = {
    id: `controller/${CLIENT}`,
    role: 'client' as const,
    commonName: CLIENT,
    dnsNames: [],
    ipAddresses: [],
  };
  const [leaf] = await authority.issue([leafSpec({ ...spec, validityDays: 5 })]);
  if (leaf === undefined) throw new Error('no certificate');
  await state.clients.save(leaf);
});

describe('certs export', () => {
  it('writes certificate, CA and private key (0600), and prints a quoted command that uses them', async () => {
    const result = await exported('a folder/new');
    expect(result.code, result.stderr).toBe(0);
    const folder = at('a folder/new');
    expect((await readdir(folder)).sort()).toEqual([`${CLIENT}-key.pem`, `${CLIENT}.pem`, 'ca.pem'].sort());
    const mode = async (file: string) => (await stat(join(folder, file))).mode & 0o777;
    expect(await mode(`${CLIENT}-key.pem`)).toBe(0o600);
    expect(await mode('ca.pem')).toBe(0o644);
    expect(
      openssl(['verify', '-x509_strict', '-CAfile', join(folder, 'ca.pem'), join(folder, `${CLIENT}.pem`)]).code,
    ).toBe(0);
    // To be pasted as it stands: quoted, and an IPv6 address in brackets.
    expect(result.stderr).toContain(`'https://[fd00::11]:12379'`);
    expect(result.stderr).toContain(`'${join(folder, 'ca.pem')}'`);
  });

  it('writes a PKCS #12 file that openssl opens, and replaces it only with --force', async () => {
    const result = await exported('p12', '--p12-password-file', 'password');
    expect(result.code, result.stderr).toBe(0);
    const file = at(`p12/${CLIENT}.p12`);
    expect((await stat(file)).mode & 0o777).toBe(0o600);
    const open = openssl(['pkcs12', '-in', file, '-nodes', '-passin', 'env:P'], '', { P: 'p12 "word" ü' });
    expect(open.code, open.text).toBe(0);
    expect(open.text).toContain('BEGIN PRIVATE KEY');
    expect(open.text.match(/BEGIN CERTIFICATE/g)).toHaveLength(2);
    expect(openssl(['pkcs12', '-in', file, '-nodes', '-passin', 'pass:wrong']).code).not.toBe(0);
    expect((await exported('p12', '--p12-password-file', 'password')).code).toBe(65);
    expect((await exported('p12', '--p12-password-file', 'password', '--force')).code).toBe(0);
  });

  it('refuses an impossible folder, a client without a certificate, and an unknown client', async () => {
    await writeFile(at('file'), '');
    const blocked = await exported('file/x');
    expect(blocked.code).toBe(1);
    expect(blocked.stderr).toContain(at('file/x'));
    expect(blocked.stderr).toContain('Next:');
    const root = await home.run(['certs', 'export', './lab.yaml', '--client', 'root', '--out', 'x']);
    expect(root.code).toBe(1);
    expect(root.stderr).toContain('etcd-wizard replay ./lab.yaml');
    const absent = await home.run(['certs', 'export', './lab.yaml', '--client', '../../etc/passwd', '--out', 'x']);
    expect(absent.code).toBe(65);
    await mkdir(at('x'), { recursive: true });
    expect(await readdir(at('x'))).toEqual([]);
  });
});

describe('certificate commands with an unreachable host', () => {
  /** Nothing listens there. */
  const CLOSED = 1;
  const ROOT = {
    id: 'client/root',
    role: 'client' as const,
    commonName: 'root',
    validityDays: 5,
    dnsNames: [],
    ipAddresses: [],
  };
  let renewRoot: () => Promise<void>;
  beforeAll(async () => {
    const hosts = `hosts:\n  - { name: pi1, address: 127.0.0.1, ssh: { port: ${CLOSED}, user: pi } }\n`;
    await writeFile(at('far.yaml'), `schemaVersion: 1\nname: far\n${hosts}`);
    const state = new ClusterState(at('.local/state/etcd-wizard'), 'far');
    const [client, peer] = await Promise.all(
      ['far etcd client CA', 'far etcd peer CA'].map((commonName) =>
        createCa({ commonName, keyAlgorithm: 'ecdsa-p256', validityDays: 3650, now: Date.now() }),
      ),
    );
    if (client === undefined || peer === undefined) throw new Error('no CA');
    await state.saveCa('client', client);
    await state.saveCa('peer', peer);
    const authority = createAuthority({ client: openCa(client), peer: openCa(peer) }, Date.now);
    const ipAddresses = ['127.0.0.1'];
    const issued = await authority.issue([
      leafSpec({
        id: 'pi1/server',
        role: 'server',
        commonName: 'pi1',
        validityDays: 5,
        ipAddresses,
        dnsNames: ['pi1.lan'],
      }),
      leafSpec({
        id: 'pi1/peer',
        role: 'peer',
        anchor: 'peer',
        commonName: 'pi1',
        validityDays: 5,
        ipAddresses,
        dnsNames: [],
      }),
      leafSpec({ id: 'pi1/client', role: 'client', commonName: 'pi1', validityDays: 5, dnsNames: [], ipAddresses: [] }),
    ]);
    renewRoot = async () => {
      for (const leaf of await authority.issue([leafSpec(ROOT)])) await state.clients.save(leaf);
    };
    await renewRoot();
    await state.saveIssued(
      Object.fromEntries(issued.map(({ spec, certificatePem }) => [spec.id, { certificatePem, keySha256: '' }])),
    );
  });

  it('certs list prints the recorded certificates, marks them, and exits with 6', async () => {
    const { code, stdout, stderr } = await home.run(['certs', 'list', './far.yaml']);
    expect({ code, stderr }).toMatchObject({ code: 6, stderr: expect.stringContaining('pi1 could not be checked') });
    expect(stdout).toMatch(/pi1 +server +4 days \(as recorded\) +\S+ +far etcd client CA +127\.0\.0\.1 pi1\.lan\n/);
    expect(stdout).toMatch(/pi1 +peer +4 days \(as recorded\) +\S+ +far etcd peer CA/);
    expect(stdout).toMatch(/controller +client root +4 days +/);
  });

  it('certs list --ics writes a reminder, which replaces an older one and no other file', async () => {
    const list = (file: string) => home.run(['certs', 'list', './far.yaml', '--ics', file]);
    for (const _ of [1, 2]) {
      const { code, stderr } = await list('far.ics');
      expect(code).toBe(6);
      expect(stderr).toContain(`is in ${at('far.ics')}. Open it with your calendar.`);
    }
    expect(await readFile(at('far.ics'), 'utf8')).toContain('etcd-wizard certs renew ./far.yaml');
    await writeFile(at('mine.ics'), 'BEGIN:VCALENDAR\r\n');
    expect((await list('mine.ics')).code).toBe(65);
    expect(await readFile(at('mine.ics'), 'utf8')).toBe('BEGIN:VCALENDAR\r\n');
  });

  it('certs list names copies of client certificates, also of replaced ones', async () => {
    const list = async () => {
      const { stdout } = await home.run(['certs', 'list', './far.yaml', '--json']);
      return (JSON.parse(stdout) as { clients: Record<string, unknown>[] }).clients;
    };
    await home.run(['certs', 'export', './far.yaml', '--client', 'root', '--out', 'copy']);
    const copies = [{ to: at('copy'), at: expect.any(String) }];
    const issuer = 'far etcd client CA';
    expect(await list()).toMatchObject([
      { client: 'root', daysLeft: 4, issuer, isCurrent: true, isCurrentCa: true, copies },
    ]);
    await renewRoot();
    expect(await list()).toMatchObject([
      { isCurrent: false, copies },
      { isCurrent: true, copies: [] },
    ]);
    const { stdout } = await home.run(['certs', 'list', './far.yaml']);
    expect(stdout).toMatch(new RegExp(`^root +4 days left +\\S+ +${issuer} +replaced +${at('copy')}$`, 'm'));
  });

  it('certs renew fails and names the host', async () => {
    const { code, stderr } = await home.run(['certs', 'renew', './far.yaml', '--yes', '--all']);
    expect(code).toBe(1);
    expect(stderr).toContain('pi1');
    expect(stderr).toContain('etcd-wizard plan ./far.yaml');
  });
});
