import { appendFile, mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { createCa } from '../../src/pki/ca.ts';
import { inspectCertificates } from '../../src/pki/certificate.ts';
import { ClientLog } from '../../src/state/client-log.ts';
import { makeAuthority } from '../health/cluster.ts';

const folder = await mkdtemp(join(tmpdir(), 'client-log-'));
afterAll(() => rm(folder, { recursive: true, force: true }));

it('the log of client certificates lists each once with its copies, and survives a line that was cut off', async () => {
  const path = join(await mkdtemp(join(folder, 'run-')), 'issued-clients.ndjson');
  const log = new ClientLog(path);
  expect(await log.read()).toEqual([]);
  const make = (commonName: string) =>
    createCa({ commonName, keyAlgorithm: 'ecdsa-p256', validityDays: 9, now: Date.now() });
  const [one, other] = [await make('one'), await make('other')];
  await log.add(one.certificatePem);
  await log.add(one.certificatePem, './here');
  await appendFile(path, '{"at":"2026-01-01","client":"on');
  // As of a later version.
  await appendFile(path, '{"at":"2026-01-01","client":"one","fingerprint":"x","issuer":"y"}\n{"at":1,"notAfter":1}\n');
  await log.add(one.certificatePem, './there');
  await log.add(one.certificatePem, './here');
  await log.add(`${other.keyPem}${other.certificatePem}`);
  const known = await log.read();
  expect(known.map(({ client, copies }) => [client, ...copies.map(({ to }) => to)])).toEqual([
    ['one', './there', './here'],
    ['other'],
  ]);
});

it('a certificate is logged with its CA’s key and the time of a copy, and an old line gets its serial', async () => {
  const path = join(folder, 'whole.ndjson');
  const { certificatePem } = await (await makeAuthority()).issue({ role: 'client' });
  const [info] = inspectCertificates(certificatePem);
  await new ClientLog(path).add(certificatePem);
  const { serial: _, ...former } = JSON.parse(await readFile(path, 'utf8'));
  await rm(path);
  await appendFile(path, `${JSON.stringify(former)}\n`);
  await new ClientLog(path).add(certificatePem, './here');
  expect(await new ClientLog(path).read()).toMatchObject([
    {
      ...{ serial: info?.serial, issuerKeyId: info?.authorityKeyId ?? 'none' },
      copies: [{ to: './here', at: expect.stringMatching(/^\d{4}-.+Z$/) }],
    },
  ]);
});
