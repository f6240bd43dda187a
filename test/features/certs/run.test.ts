/** `certs export`, and the options of `certs renew` that do not go together. */
import { readdir, readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { toPem } from '../../../src/pki/pem.ts';
import { openPkcs12 } from '../../../src/pki/pkcs12-reader.ts';
import { MemoryCluster } from '../../support/memory-cluster.ts';

const cluster = new MemoryCluster();
const at = (name: string) => join(cluster.path, name);
const EXPORT = 'certs export ./lab.yaml --client root --out root';

it('replaces other content only with --force, and writes nothing without the password of a .p12 file', async () => {
  const shown = [await cluster.show(`${EXPORT} --p12`)];
  await expect(readdir(at('root'))).rejects.toMatchObject({ code: 'ENOENT' });
  shown.push(await cluster.show(EXPORT), await cluster.show(`${EXPORT} --json`));
  await writeFile(at('root/root-key.pem'), 'mine');
  await writeFile(at('root/root.p12'), 'mine');
  shown.push(await cluster.show(EXPORT), await cluster.show(`${EXPORT} --force --json`));
  shown.push(await cluster.show(`${EXPORT} --p12`));
  await cluster.configure('certificates: { clients: [{ commonName: app }, { commonName: backup }] }');
  shown.push(await cluster.show(EXPORT), await cluster.show(EXPORT.replace('root', 'app')));
  await expect(shown.join('\n')).toMatchFileSnapshot('export.txt');
});

it('writes a .p12 file with the password of a file, and keeps keys from other users', async () => {
  await writeFile(at('password'), 'Quitte-7-Kiesel\n', { mode: 0o600 });
  await cluster.show(`${EXPORT} --p12-password-file password`);
  const modes = (await readdir(at('root'))).sort().map(async (name) => {
    return `${name} ${((await stat(at(`root/${name}`))).mode & 0o777).toString(8)}`;
  });
  expect(await Promise.all(modes)).toEqual(['ca.pem 644', 'root-key.pem 600', 'root.p12 600', 'root.pem 644']);
  const { certificates, keys } = openPkcs12(await readFile(at('root/root.p12')), 'Quitte-7-Kiesel');
  const { certPem, caPem, keyPem } = (await cluster.state.clients.read('root')) ?? {};
  expect(certificates.map((der) => toPem('CERTIFICATE', der))).toEqual([certPem, caPem]);
  expect(keys.map((key) => key.export({ type: 'pkcs8', format: 'pem' }))).toEqual([keyPem]);
  expect((await cluster.state.clientLog.read())[0]?.copies).toMatchObject([{ to: at('root') }]);
});

it.each(['--all --due', '--dry-run --due', '--all --timer', '--due --timer', '--remove', '--due --remove'])(
  'renew refuses %s',
  async (options) => {
    const { code, stdout } = await cluster.run(`certs renew ./lab.yaml --json ${options}`.split(' '));
    expect([code, JSON.parse(stdout).error]).toEqual([
      64,
      {
        ...{ code: 'usage', what: '--due and --timer stand alone; --remove belongs to --timer.', evidence: [] },
        next: ['See how they are used:', 'etcd-wizard certs renew --help'],
      },
    ]);
  },
);
