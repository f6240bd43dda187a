/** Free ports on loopback. */

import { createServer, type Server } from 'node:net';
import { t } from '../base/language.ts';

/** Below 32768, where Linux starts to assign ports to outgoing connections, which could take the port before etcd starts. */
const RANGE = { from: 20_000, to: 32_700 } as const;
const ATTEMPTS = 200;

/**
 * Where the next search begins. A port is free again until etcd has started, so programs that search at the same time begin a
 * hundred ports apart.
 */
let next = (process.pid * 100) % (RANGE.to - RANGE.from);

/** Different free TCP ports on 127.0.0.1. All are held during the search. @throws Error if hardly any port is free */
export async function findFreePorts(count: number): Promise<number[]> {
  const held: Server[] = [];
  try {
    for (let attempt = 0; held.length < count; attempt++) {
      if (attempt >= count + ATTEMPTS) throw new Error(t`could not find ${count} free ports on 127.0.0.1`);
      const server = await listen(RANGE.from + next);
      next = (next + 1) % (RANGE.to - RANGE.from);
      if (server !== undefined) held.push(server);
    }
    return held.map((server) => (server.address() as { port: number }).port);
  } finally {
    await Promise.all(held.map((server) => new Promise((resolve) => server.close(resolve))));
  }
}

/** Undefined if the port is in use. */
function listen(port: number): Promise<Server | undefined> {
  return new Promise((resolve) => {
    const server = createServer().once('error', () => resolve(undefined));
    server.listen(port, '127.0.0.1', () => resolve(server));
  });
}
