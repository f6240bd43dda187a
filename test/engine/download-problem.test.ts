import dns from 'node:dns';
import { isIP } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import { findDownloadProblem } from '../../src/engine/archive/download.ts';
import { findFreePorts } from '../../src/sandbox/ports.ts';

it('names the reason and the unused proxy if all addresses of a mirror refuse', async () => {
  const [port] = await findFreePorts(1);
  const addresses = ['127.0.0.1', '::1'].map((address) => ({ address, family: isIP(address) }));
  const resolve = (_name: string, _options: unknown, done: (error: null, found: unknown) => void) =>
    done(null, addresses);
  const lookup = vi.spyOn(dns, 'lookup').mockImplementation(resolve as never);
  onTestFinished(() => lookup.mockRestore());
  const environment = { ETCD_WIZARD_RELEASES: `http://localhost:${port}`, https_proxy: 'http://127.0.0.1:1' };
  const { problem } = await findDownloadProblem('3.6.17', environment, new AbortController().signal);
  expect(problem).toMatch(new RegExp(`ECONNREFUSED 127.0.0.1:${port}.*proxy`));
});
