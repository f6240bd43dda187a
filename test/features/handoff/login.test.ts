/** `handoff patroni --install` where etcd has Patroni's user already; the answers about users are fake. */
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { encodeMessage, Message } from '../../../src/etcd/protobuf.ts';
import { EndpointClient } from '../../../src/etcd-client/endpoint.ts';
import { describeHost, FakeCluster } from '../../support/fake-cluster.ts';

const cluster = new FakeCluster('serving', { clients: ['root', 'patroni'] });
/** The role that marks users whose password a replay has made. */
const LOGIN = 'etcd-wizard-:login';
const INSTALL = 'handoff patroni ./lab.yaml --install --accept-new-host-keys';

/** @returns the calls that change a password, each with user and password */
function fakeUsers(isPasswordKnown: boolean): string[] {
  const changes: string[] = [];
  const { askAuth } = EndpointClient.prototype;
  vi.spyOn(EndpointClient.prototype, 'askAuth').mockImplementation(async function (
    this: EndpointClient,
    method,
    bytes,
  ) {
    const request = new Message(bytes);
    // Members in memory refuse every login.
    if (method === 'Authenticate' && !isPasswordKnown) return askAuth.call(this, method, bytes);
    if (method === 'UserChangePassword') changes.push(`${request.text(1)} ${request.text(2)}`);
    const names: Record<string, string> = { UserList: 'patroni', UserGet: LOGIN };
    return new Message(encodeMessage({ 2: names[method] }));
  });
  return changes;
}

beforeEach(() =>
  cluster.configure(`consumers: [{ kind: patroni, hosts: [${JSON.stringify(describeHost('pi3'))}] }]
certificates: { clients: [{ commonName: root }, { commonName: patroni, anonymous: true }] }`),
);
afterEach(() => void vi.restoreAllMocks());

it('changes another password to that of this computer, only after confirmation', async () => {
  const changes = fakeUsers(false);
  const declined = await cluster.show(INSTALL, { isTyped: true, input: 'n\n' });
  expect(declined).toContain('Copy these files and change the password of etcd user patroni? [y/N]');
  expect(changes).toEqual([]);
  await cluster.show(`${INSTALL} --yes`);
  expect(changes).toEqual([`patroni ${await cluster.state.clients.findPassword('patroni')}`]);
});

it('leaves a password alone that works', async () => {
  const changes = fakeUsers(true);
  expect(await cluster.show(INSTALL, { isTyped: true, input: 'y\n' })).toContain('Copy these files? [y/N]');
  expect(changes).toEqual([]);
});
