/** Reads the files and variables of the client, also damaged ones, and keeps secrets out of the evidence. */

import { userInfo } from 'node:os';
import { dirname } from 'node:path';
import { describe, expect, it } from 'vitest';
import { readLocalClientFiles } from '../../../src/doctor/gather/client.ts';
import { makeAuthority } from '../../health/cluster.ts';
import { createWorkspace } from '../../pki/openssl.ts';

const authority = await makeAuthority();
const { certificatePem, keyPem } = await authority.issue({ role: 'client', commonName: 'root' });
const { write } = createWorkspace();
const files = {
  cacert: write('ca.pem', authority.caPem),
  cert: write('root.pem', certificatePem),
  key: write('root-key.pem', keyPem),
};

describe('readClientFiles', () => {
  it('takes paths from flags or ETCDCTL variables, and keeps the key out of the evidence', async () => {
    const { evidence, credentials } = await readLocalClientFiles(
      { cacert: files.cacert },
      { ETCDCTL_CACERT: '/x', ETCDCTL_CERT: files.cert, ETCDCTL_KEY: files.key },
    );
    expect(evidence).toMatchObject({
      ca: {
        path: files.cacert,
        exists: true,
        form: 'pem',
        mode: 0o600,
        owner: userInfo().username,
        certificates: [{ commonName: 'test-ca', isCa: true }],
      },
      certificate: { path: files.cert, certificates: [{ commonName: 'root' }] },
      key: { path: files.key, key: { encrypted: false, algorithm: 'ecdsa-p256' } },
    });
    expect(evidence.key?.key?.publicKey).toBe(evidence.certificate?.certificates[0]?.publicKey);
    expect(JSON.stringify(evidence)).not.toContain(keyPem.split('\n')[1]);
    expect(credentials).toEqual({ caPem: authority.caPem, certPem: certificatePem, keyPem });
  });

  it('accepts PEM text instead of a file', async () => {
    const { evidence: told } = await readLocalClientFiles(
      { cert: { pem: certificatePem, path: 'the bundle "root"' } },
      {},
    );
    expect(told).toEqual({
      certificate: expect.objectContaining({ path: 'the bundle "root"', exists: true }),
      environment: {},
    });
  });

  it('reports missing files, folders and devices', async () => {
    const { evidence: told } = await readLocalClientFiles(
      { cacert: '/nowhere/ca.pem', cert: '/tmp', key: '/dev/zero' },
      {},
    );
    expect(told.ca).toMatchObject({ exists: false, certificates: [] });
    expect(told.ca).not.toHaveProperty('unreadable');
    expect(told.certificate).toMatchObject({ exists: true, unreadable: 'It is a folder, not a file.' });
    expect(told.key).toMatchObject({ exists: true, unreadable: 'It is not a regular file.' });
    const { credentials } = await readLocalClientFiles({ cert: '/nowhere' }, {});
    expect(credentials).toEqual({ certPem: '', keyPem: '' });
  });

  it('reports variables that affect etcdctl, without their secrets', async () => {
    const { evidence } = await readLocalClientFiles(
      {},
      {
        ETCDCTL_ENDPOINTS: 'https://10.0.0.1:2379',
        ETCDCTL_USER: 'root:very-secret',
        ETCDCTL_PASSWORD: 'very-secret',
        ETCDCTL_CACERT: '-----BEGIN very-secret',
        https_proxy: 'http://me:very-secret@proxy:3128',
        NO_PROXY: '10.0.0.0/8',
        GODEBUG: 'x509ignoreCN=0',
        SSL_CERT_FILE: '/x',
        AWS_SECRET: 'very-secret',
        HOME: '/root',
        HTTP_PROXY: '',
      },
    );
    expect(evidence.environment).toEqual({
      ETCDCTL_ENDPOINTS: 'https://10.0.0.1:2379',
      ETCDCTL_USER: 'set',
      ETCDCTL_PASSWORD: 'set',
      ETCDCTL_CACERT: 'set',
      https_proxy: 'http://…@proxy:3128',
      NO_PROXY: '10.0.0.0/8',
      GODEBUG: 'x509ignoreCN=0',
      SSL_CERT_FILE: '/x',
    });
  });
});

it('dials with the CA of the variable and with a PEM text', async () => {
  const { credentials } = await readLocalClientFiles(
    { cert: { pem: certificatePem, path: 'a' } },
    { ETCDCTL_CACERT: files.cacert },
  );
  expect(credentials).toEqual({ caPem: authority.caPem, certPem: certificatePem, keyPem: '' });
});

it('only a folder is reported as one', async () => {
  const { evidence } = await readLocalClientFiles({ cacert: dirname(files.cacert), cert: `${files.cert}.gone` }, {});
  expect([evidence.ca?.damage, evidence.certificate?.damage]).toEqual(['it is a directory', undefined]);
});
