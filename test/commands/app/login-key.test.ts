/** The user's SSH key is put on hosts in memory, which may refuse it. */

import { expect, it } from 'vitest';
import { installLoginKey } from '../../../src/commands/app/login-key.ts';
import { AcceptedSecrets } from '../../../src/hosts/prompter.ts';
import { describeHost, FakeCluster } from '../../support/fake-cluster.ts';
import { fakeIo } from './fake-io.ts';

const home = new FakeCluster('serving');
const { pi1, pi2 } = home.hosts;
const io = fakeIo(home.path, { PATH: process.env.PATH ?? '' }, { secrets: { accepted: new AcceptedSecrets() } });
const questions = { acceptHostKey: async () => true, secret: async () => undefined };

const install = async (): Promise<string> => {
  const hosts = (['pi1', 'pi2'] as const).map((name) => ({ name, ...describeHost(name) }));
  return home.nameWords(await installLoginKey(io, hosts, questions));
};

it('says which hosts the key opens from now on, and that it is new', async () => {
  expect(await install()).toBe('You can now log in to these hosts with your SSH key. New key: ~/.ssh/id_ed25519.');
  expect(await install()).toBe('You can now log in to these hosts with your SSH key.');
  pi1.answer = () => ({ code: 1, stderr: 'No space left on device' });
  expect(await install()).toBe('Could not install your SSH key on pi1, so a password is still required.');
  pi2.refusesLogins = true;
  expect(await install()).toBe('Could not install your SSH key on pi1 and pi2, so a password is still required.');
});
