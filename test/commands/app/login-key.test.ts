/** The user's SSH key is put on hosts in memory, which may refuse it. */
import { beforeEach, expect, it } from 'vitest';
import { installLoginKey } from '../../../src/commands/app/login-key.ts';
import type { CommandIo } from '../../../src/frontends/io.ts';
import { AcceptedSecrets } from '../../../src/hosts/prompter.ts';
import { controllerPaths } from '../../../src/state/paths.ts';
import { HostedHome } from '../../support/hosted-home.ts';

const home = new HostedHome(['pi1', 'pi2']);
const { pi1, pi2 } = home.hosts;
const environment = { HOME: home.path, PATH: process.env.PATH };
const io = {
  ...{ environment, paths: controllerPaths(environment), secrets: { accepted: new AcceptedSecrets() } },
  signal: new AbortController().signal,
} as unknown as CommandIo;
const questions = { acceptHostKey: async () => true, secret: async () => undefined };

const install = async (): Promise<string> => {
  const hosts = Object.entries(home.hosts).map(([name, { port }], index) => ({
    name,
    address: `10.0.11.${index + 1}`,
    ssh: { host: '127.0.0.1', port, user: 'root' },
  }));
  return home.nameWords(await installLoginKey(io, hosts, questions));
};

beforeEach(() => {
  home.clear();
  pi2.refusesLogins = false;
  for (const host of [pi1, pi2]) host.answer = () => ({});
});

it('says which hosts the key opens from now on, and that it is new', async () => {
  expect(await install()).toBe('From now on your SSH key opens these hosts. It is new: ~/.ssh/id_ed25519.');
  expect(await install()).toBe('From now on your SSH key opens these hosts.');
  pi1.answer = () => ({ code: 1, stderr: 'No space left on device' });
  expect(await install()).toBe('Your SSH key could not be put on pi1. A password is still needed there.');
  pi2.refusesLogins = true;
  expect(await install()).toBe('Your SSH key could not be put on pi1 and pi2. A password is still needed there.');
});
