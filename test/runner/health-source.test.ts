import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { listMembers } from '../../src/etcd/members.ts';
import { openTransport } from '../../src/hosts/connect.ts';
import { buildConnectOptions } from '../../src/runner/connect-options.ts';
import { SshTunnels } from '../../src/runner/ssh-tunnels.ts';
import { RequestHome } from '../features/request-home.ts';
import { plainServer } from '../health/servers.ts';
import { MemoryHost } from '../support/memory-host.ts';

const home = new RequestHome();
const host = new MemoryHost();
beforeAll(() => host.start());
afterAll(() => host.stop());

it('a tunnel accepts no new host key, tries again when asked, and is kept until it is closed', async () => {
  const { profile } = await home.load('', {
    hosts: `hosts: [{ name: pi1, address: 10.0.11.1, ssh: { host: 127.0.0.1, port: ${host.port} } }]`,
  });
  const io = home.io({ signal: new AbortController().signal });
  const tunnels = new SshTunnels(io, profile);
  await expect(tunnels.open('pi1')).rejects.toMatchObject({ code: 'host-key-unknown' });

  const questions = { acceptHostKey: async () => true, secret: async () => undefined };
  for (const each of profile.hosts)
    await (await openTransport(each, buildConnectOptions(io, questions, io.signal))).close();
  tunnels.forgetRefusals();
  const server = await plainServer((socket) => socket.end('client port'));
  host.routes.set('10.0.11.1:2379', server.port);
  const answers = listMembers(profile).map(async (member) => text(await tunnels.dialer(member)()));
  expect(await Promise.all(answers).finally(server.close)).toEqual(['client port']);

  const transport = await tunnels.open('pi1');
  expect(await tunnels.open('pi1')).toBe(transport);
  // As after a reboot of the host.
  await transport.close();
  const reopened = await tunnels.open('pi1');
  expect(reopened).not.toBe(transport);
  await tunnels.close();
  expect(await tunnels.open('pi1')).toBe(reopened);
  await expect(reopened.exec('true')).rejects.toMatchObject({ code: 'connect' });
});
