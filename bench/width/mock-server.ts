/** A server on loopback that speaks no protocol. */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';

export async function openMockServer(onConnection: (socket: Socket) => void) {
  const server = createServer((socket) => onConnection(socket.on('error', () => {}).resume()));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    port: (server.address() as AddressInfo).port,
    waitForClient: () => once(server, 'connection', { signal: AbortSignal.timeout(30_000) }),
    [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
  };
}
