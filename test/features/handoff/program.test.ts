/** `handoff program`, on a cluster in memory. */
import { X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { FakeCluster } from '../../support/fake-cluster.ts';

const cluster = new FakeCluster('built');

it('adds a client, writes its files, and does the same when it runs again', async () => {
  const command = 'handoff program lab --client my-app --out files --yes';
  await cluster.expectRun(command, 0, ['files/my-app-key.pem', 'endpoint health']);
  const certificate = await readFile(join(cluster.path, 'files/my-app.pem'), 'utf8');
  expect(new X509Certificate(certificate).subject).toContain('CN=my-app');
  await cluster.expectRun(command, 0, []);
  expect(await readFile(join(cluster.path, 'files/my-app.pem'), 'utf8')).toBe(certificate);
});

it.each([
  ['an invalid name', '--client ../app', 64],
  ['a prefix for a client that exists', '--client root --prefix /app/', 65],
  ['both a folder and a host', '--client app --out files --host pi1', 64],
])('refuses %s', async (_, options, code) => {
  await cluster.expectRun(`handoff program lab ${options} --yes`, code, []);
});
