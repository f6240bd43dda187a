/** `certs requests` and `certs import` on this machine alone: what is taken, what is refused, what is said. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { createCsr } from '../../../src/pki/leaf.ts';
import { ClusterState } from '../../../src/state/cluster.ts';
import { leafSpec } from '../../pki/certificates.ts';
import { Desk, type DeskCa } from '../../state/requests/desk.ts';
import { Home } from '../../support/home.ts';

const home = new Home();
const at = (...names: string[]) => join(home.path, ...names);
const folder = (...names: string[]) => at('.local/state/etcd-wizard/lab/requests', ...names);
let desk: Desk;
let ca: DeskCa;

beforeAll(async () => {
  writeFileSync(at('lab.yaml'), 'schemaVersion: 1\nname: lab\nhosts: [{ name: pi1, address: 10.0.11.1 }]\n');
  writeFileSync(at('none.yaml'), 'schemaVersion: 1\nname: none\nhosts: [{ name: pi1, address: 10.0.11.1 }]\n');
  mkdirSync(at('desk'));
  desk = new Desk(at('desk'));
  ca = desk.ca('Corporate Root');
  const state = new ClusterState(at('.local/state/etcd-wizard'), 'lab');
  await state.saveCa('client', { certificatePem: ca.pem });
  const specs = [leafSpec(), leafSpec({ id: 'pi1/peer', role: 'peer' })];
  await state.requests.save(await Promise.all(specs.map(createCsr)), { stamp: 'S', profileArg: './lab.yaml' });
});
const csr = (name: string) => readFileSync(folder(name), 'utf8');

describe('certs import', () => {
  const refusals: [name: string, make: () => string, message: RegExp][] = [
    [
      'a file with a private key',
      () => desk.sign(csr('pi1-server.csr'), ca) + readFileSync(ca.key, 'utf8'),
      /Found a private key in .*\n.*never left their hosts/,
    ],
    [
      'an unsigned request',
      () => csr('pi1-server.csr'),
      /One certificate cannot be used\.\n.*This is still an unsigned CSR/,
    ],
    [
      'a certificate of another CA',
      () => desk.sign(csr('pi1-server.csr'), desk.ca('Other')),
      /pi1\/server cannot be used: .*signed by "Other"/,
    ],
    ['a file without a certificate', () => 'hello\n', /no "-----BEGIN …-----" line/],
  ];
  it.each(refusals)('refuses %s with exit code 65, and stores nothing', async (_, make, message) => {
    const before = readdirSync(folder());
    writeFileSync(at('x.pem'), make());
    const { code, stderr } = await home.run(['certs', 'import', './lab.yaml', 'x.pem']);
    expect(code).toBe(65);
    expect(stderr).toMatch(message);
    expect(stderr).not.toContain('PRIVATE KEY');
    expect(readdirSync(folder())).toEqual(before);
  });

  it('refuses the original request file, and keeps it', async () => {
    const before = readdirSync(folder());
    const { code, stderr } = await home.run(['certs', 'import', './lab.yaml', join(folder(), 'pi1-server.csr')]);
    expect(code).toBe(65);
    expect(stderr).toContain('This is still an unsigned CSR.');
    expect(readdirSync(folder())).toEqual(before);
  });

  it('stores valid certificates, lists missing ones, and finally prints the next command', async () => {
    writeFileSync(at('one.pem'), desk.sign(csr('pi1-server.csr'), ca, { days: 90 }));
    const one = await home.run(['certs', 'import', './lab.yaml', 'one.pem']);
    expect(one.code, one.stderr).toBe(0);
    expect(one.stdout).toContain('1 of 2 certificates is still missing: pi1/peer.');
    expect(one.stderr).toMatch(/^pi1\/server: it is valid for \d+ days instead of 365/);
    writeFileSync(at('two.der'), desk.pkcs7([desk.sign(csr('pi1-peer.csr'), ca)], 'DER'));
    const two = await home.run(['certs', 'import', './lab.yaml', 'one.pem', 'two.der']);
    expect(two.code, two.stderr).toBe(0);
    expect(two.stdout).toContain('All 2 certificates have arrived. Next:\n  etcd-wizard replay ./lab.yaml\n');
    expect(readdirSync(folder()).filter((name) => /one|two/.test(name))).toEqual(['one.pem', 'two.der']);
  });
});
