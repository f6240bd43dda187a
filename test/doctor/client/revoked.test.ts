/** A client whose key the doctor cannot use, against the fake cluster. */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { ADDRESSES, FakeCluster, PORTS } from '../../support/fake-cluster.ts';

const cluster = new FakeCluster('built', { members: ['pi1'] });

it('is not fully checked, and fails once its certificate is revoked', async () => {
  await cluster.configure('certificates: { clients: [{ commonName: root }, { commonName: app }] }');
  await cluster.expectRun('replay lab --yes', 0, []);
  const [script, certificate] = [join(cluster.path, 'list.sh'), join(cluster.path, 'app.pem')];
  const pair = await readFile(join(cluster.state.folder, 'clients/app.pem'));
  const key = createPrivateKey(pair).export({
    type: 'pkcs8',
    format: 'pem',
    cipher: 'aes-256-cbc',
    passphrase: 'secret',
  });
  await writeFile(certificate, `${new X509Certificate(pair)}${key}`);
  const flags = `--cacert ${cluster.state.folder}/ca.pem --cert ${certificate} --pass secret`;
  await writeFile(script, `#!/bin/sh\ncurl ${flags} https://${ADDRESSES.pi1}:${PORTS.client}/health\n`);
  const diagnose = async (...more: string[]) => {
    const { code, stdout } = await cluster.run(['doctor', '--client', script, '--json', ...more]);
    return { code, ...JSON.parse(stdout) };
  };

  expect(await diagnose()).toMatchObject({ code: 0, client: { verdict: 'unchecked' } });
  expect(await diagnose('--strict')).toMatchObject({ code: 6 });
  await cluster.expectRun('certs revoke lab app --yes', 0, []);
  expect(await diagnose()).toMatchObject({ code: 5, findings: [{ id: 'certificate-revoked' }] });

  await writeFile(script, (await readFile(script, 'utf8')).replace('--pass secret', '--key "$UNKNOWN"'));
  expect(await diagnose()).toMatchObject({ code: 5, findings: [{ id: 'certificate-revoked' }] });
});
