/** Debian 12's Dropbear, which DietPi uses, behind a link with some latency. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { openTransport } from '../../src/hosts/connect.ts';
import type { Transport } from '../../src/hosts/transport.ts';
import { scripted } from '../hosts/world.ts';
import { Lab } from './lab.ts';

const LATENCY_MS = 20;

let lab: Lab;
let relay: Server;
let transport: Transport;

beforeAll(async () => {
  lab = await Lab.start({ hosts: 1, etcd: 'none', dropbear: ['pi1'] });
  const { home } = lab.controller;
  relay = createServer({ noDelay: true }, (socket) => {
    const link = spawn(...lab.controller.command('busybox', ['nc', lab.host(0).address, '22']));
    socket.on('data', (bytes) => setTimeout(() => link.stdin.write(bytes), LATENCY_MS));
    socket.on('close', () => link.kill());
    // Either end may close first.
    for (const stream of [socket, link.stdin]) stream.on('error', () => socket.destroy());
    link.stdout.pipe(socket);
  });
  await once(relay.listen(0, '127.0.0.1'), 'listening');
  const { port } = relay.address() as AddressInfo;
  transport = await openTransport(
    { name: 'pi1', address: '127.0.0.1', ssh: { port, user: 'pi' } },
    {
      questions: scripted().questions,
      acceptNewHostKeys: true,
      environment: { HOME: home, PATH: process.env.PATH },
      ownKnownHosts: join(home, 'known_hosts'),
      listWithheld: async () => [],
    },
  );
});

afterAll(async () => {
  await transport?.close();
  relay?.close();
  await lab?.stop();
});

it('runs each command exactly once, with its input, while others start and end', async () => {
  const numbers = Array.from({ length: 60 }, (_, index) => String(index));
  const results = await Promise.all(
    numbers.map((number, index) =>
      transport.exec('echo "$1" >>/tmp/ran; cat; sleep "$2"', {
        args: [number, String((index % 7) / 100)],
        input: Buffer.from(number),
      }),
    ),
  );
  expect(results.map(({ code, stdout }) => `${code} ${stdout}`)).toEqual(numbers.map((number) => `0 ${number}`));
  expect((await lab.host(0).sh('sort -n /tmp/ran')).trim().split('\n')).toEqual(numbers);
});
