/** A mirror of etcd's releases on loopback that has only checksum files. */
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { onTestFinished } from 'vitest';

/**
 * Runs until the end of the test.
 * @param otherwise the answer to any other request, or its status; default: status 404
 * @returns the environment that names it
 */
export async function startMirror(versions: readonly string[], otherwise?: string | number) {
  const server = createServer(({ url }, response) => {
    const version = versions.find((each) => url === `/v${each}/SHA256SUMS`);
    const body = version === undefined ? otherwise : `${'a'.repeat(64)}  etcd-v${version}-linux-amd64.tar.gz\n`;
    if (typeof body === 'string') response.end(body);
    else response.writeHead(body ?? 404).end();
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close().closeAllConnections());
  return { ETCD_WIZARD_RELEASES: `http://127.0.0.1:${(server.address() as AddressInfo).port}` };
}
