/** Patroni's password on a computer that lacks it, or has an old one. Hosts and etcd are fake. */
import { rm } from 'node:fs/promises';
import { afterEach, beforeAll, expect, it, vi } from 'vitest';
import { Message } from '../../../src/etcd/protobuf.ts';
import { EndpointClient } from '../../../src/etcd-client/endpoint.ts';
import { describeHost, FakeCluster } from '../../support/fake-cluster.ts';

const cluster = new FakeCluster('built');
const { clients } = cluster.state;
const { pi4 } = cluster.hosts;
const SECTION = '/etc/patroni/etcd-lab/etcd3.yml';

const run = (line: string, code = 0) => cluster.expectRun(`${line} --yes --accept-new-host-keys`, code, []);
const readInstalled = () => /password: (.*)/.exec(pi4.files.get(SECTION)?.text ?? '')?.[1];
const forget = () => rm(clients.getPasswordPath('patroni'));
const limit = () =>
  cluster.edit(/anonymous: true/, 'anonymous: true\n      access: [{ prefix: /service/, may: write }]');

/** @returns the passwords that etcd is given for Patroni */
function watchAddedUsers(): string[] {
  const passwords: string[] = [];
  const { askAuth } = EndpointClient.prototype;
  vi.spyOn(EndpointClient.prototype, 'askAuth').mockImplementation(function (this: EndpointClient, ...call) {
    const request = new Message(call[1]);
    if (call[0] === 'UserAdd' && request.text(1) === 'patroni') passwords.push(request.text(2));
    return askAuth.apply(this, call);
  });
  return passwords;
}

let password = '';
beforeAll(async () => {
  await cluster.configure(
    'certificates: { clients: [{ commonName: root }, { commonName: patroni, anonymous: true }] }',
  );
  await run(
    `handoff patroni lab --hosts root@${describeHost('pi4').address}:${describeHost('pi4').ssh.port} --no-check`,
  );
  password = (await clients.findPassword('patroni')) ?? '';
  expect(readInstalled()).toBe(password);
  await cluster.checkpoint();
});
afterEach(() => void vi.restoreAllMocks());

it('is not created by a plan or by printed settings', async () => {
  await forget();
  await run('plan lab');
  await run('handoff patroni lab --no-check');
  expect(await clients.findPassword('patroni')).toBeUndefined();
});

it.each(['replay lab', 'handoff patroni lab --install --no-check'])('is taken from the host by %s', async (line) => {
  await forget();
  await run(line);
  expect([readInstalled(), await clients.findPassword('patroni')]).toEqual([password, password]);
});

it('stays on the host if this computer has another one', async () => {
  await clients.replacePassword('patroni', 'outdated');
  await run('replay lab');
  expect([readInstalled(), await clients.findPassword('patroni')]).toEqual([password, password]);
});

it('reaches etcd with the first limit', async () => {
  await forget();
  await limit();
  const given = watchAddedUsers();
  await run('replay lab');
  expect(given).toEqual([password]);
});

it('stops the first limit while only an unreachable host has it', async () => {
  await forget();
  await limit();
  pi4.refusesLogins = true;
  const given = watchAddedUsers();
  await cluster.expectRun('replay lab --yes', 1, 'clients/patroni.password');
  expect([given, await clients.findPassword('patroni')]).toEqual([[], undefined]);
});
