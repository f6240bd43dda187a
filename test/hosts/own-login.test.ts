/** When a host counts as this computer. Its address, its host key and the SSH connection are fakes. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import ssh2 from 'ssh2';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { WizardError } from '../../src/base/errors.ts';
import { BastionPool } from '../../src/hosts/bastions.ts';
import { openTransport } from '../../src/hosts/connect.ts';
import * as addresses from '../../src/hosts/own-addresses.ts';
import * as hostKeys from '../../src/hosts/own-host-keys.ts';
import type { SshSettings } from '../../src/profile/schema.ts';
import { Home } from '../support/home.ts';

const home = new Home();
const address = '10.0.11.1';
const [own = '', other = ''] = [1, 2].map(() => ssh2.utils.generateKeyPairSync('ecdsa', { bits: 256 }).public);

beforeEach(() => {
  vi.spyOn(addresses, 'listOwnAddresses').mockReturnValue([address]);
  vi.spyOn(hostKeys, 'readOwnHostKeys').mockResolvedValue([Buffer.from(own.split(' ')[1] ?? '', 'base64')]);
  vi.spyOn(BastionPool.prototype, 'connect').mockRejectedValue(new WizardError('connect', 'Refused.'));
});
afterEach(() => vi.restoreAllMocks());

function open(ssh: SshSettings, knownHosts: string) {
  const ownKnownHosts = join(home.path, 'known_hosts');
  writeFileSync(ownKnownHosts, knownHosts);
  const questions = { acceptHostKey: async () => false, secret: async () => undefined };
  const environment = { HOME: home.path, USER: 'pat', PATH: home.path };
  return openTransport(
    { name: 'pi1', address, ssh },
    { questions, acceptNewHostKeys: false, environment, ownKnownHosts, listWithheld: async () => [] },
  );
}

it.each([
  ['no host key', `10.0.11.2 ${other}\n`],
  ['this computer’s host key', `${address} ${own}\n`],
])('commands run locally if %s is recorded for the address', async (_, knownHosts) => {
  await (await open({}, knownHosts)).close();
  expect(BastionPool.prototype.connect).not.toHaveBeenCalled();
});

it.each<[string, SshSettings, string]>([
  ['behind a bastion', { jump: 'pat@10.0.0.1' }, ''],
  ['on another port', { port: 2222 }, ''],
  ['with another user', { user: 'kim' }, ''],
  ['with another machine’s host key', {}, `${address} ${other}\n`],
])('the same address %s is reached over SSH', async (_, ssh, knownHosts) => {
  await expect(open(ssh, knownHosts)).rejects.toMatchObject({ code: 'connect' });
});

it('an import shows which host is this computer', async () => {
  const hosts = [
    { name: 'pi1', address },
    { name: 'pi2', address: '10.0.11.2' },
  ];
  writeFileSync(join(home.path, 'lab.yaml'), JSON.stringify({ schemaVersion: 1, name: 'lab', hosts }));
  await home.expectRun('profile import lab.yaml --yes', 0, [`${address} this computer`, '10.0.11.2 over ssh']);
});
