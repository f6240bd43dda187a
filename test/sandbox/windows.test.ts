/** Getting etcdctl on Windows. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { sha256 } from '../../src/base/sha256.ts';
import { fetchArchive } from '../../src/sandbox/archive.ts';
import { adviseOnInstalling } from '../../src/sandbox/install-advice.ts';
import { createFolder } from '../create-folder.ts';
import { pretendPlatform } from '../setup/platform.ts';

const folder = createFolder();

it('unpacks the amd64 archive with the tar of Windows, also on ARM', async () => {
  const sums = `${sha256(Buffer.from('zip'))}  etcd-v3.6.17-windows-amd64.zip\n`;
  const server = createServer(({ url }, response) => response.end(url?.endsWith('.zip') ? 'zip' : sums));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close().closeAllConnections());
  // Here, a path with backslashes is the name of a program on the PATH.
  const bin = join(folder, 'bin');
  mkdirSync(bin);
  writeFileSync(join(bin, 'D:\\Win\\System32\\tar.exe'), '#!/bin/sh\n', { mode: 0o755 });
  vi.stubEnv('PATH', bin);
  vi.stubEnv('SystemRoot', 'D:\\Win');
  onTestFinished(() => void vi.unstubAllEnvs());
  pretendPlatform('win32');
  const { arch } = process;
  Object.defineProperty(process, 'arch', { value: 'arm64' });
  onTestFinished(() => void Object.defineProperty(process, 'arch', { value: arch }));
  const release = { baseUrl: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, version: '3.6.17' };
  const { signal } = new AbortController();
  const program = await fetchArchive(folder, { release, emit() {}, signal, program: 'etcdctl' });
  expect(program).toBe(join(folder, 'etcd-v3.6.17-windows-amd64/etcdctl.exe'));
});

it.each(['linux', 'darwin', 'win32'] as const)('advises apt-get only on Linux: %s', (platform) => {
  pretendPlatform(platform);
  for (const program of ['etcd', 'etcdctl'] as const)
    expect(adviseOnInstalling(program).join(' ').includes('apt-get')).toBe(platform === 'linux');
});
