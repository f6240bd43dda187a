import { appendFile, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { createCa } from '../../src/pki/ca.ts';
import { ClientLog } from '../../src/state/client-log.ts';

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
