/** `new` at a terminal that cannot move its cursor: from answers to the first run, whose host refuses the login. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { listFacts } from '../../support/fake-facts.ts';
import { FakeVault } from '../../support/fake-vault.ts';
import { HostedHome } from '../../support/hosted-home.ts';

const home = new HostedHome(['pi1']);
const vault = new FakeVault();

beforeAll(async () => {
  await vault.start();
  home.words.set(vault.address, 'http://VAULT');
});
afterAll(vault.stop);
beforeEach(() => {
  home.hosts.pi1.refusesLogins = true;
  home.clear();
  vault.reset();
});

const answer = (answers: object) => {
  const ssh = { user: 'root', host: '127.0.0.1', port: home.hosts.pi1.port };
  const hosts = [{ name: 'pi1', address: '10.0.11.1', ssh }];
  return writeFile(join(home.path, 'answers.json'), JSON.stringify({ name: 'garage', hosts, ...answers }));
};

const create = (options: string, ...lines: string[]) =>
  home.show(`new --answers answers.json --accept-new-host-keys ${options}`.trim(), {
    ...{ isTyped: true, input: `${lines.join('\n')}\n` },
    env: { VAULT_ADDR: vault.address, VAULT_TOKEN: 'root' },
  });

it('lets the user repeat a run that failed, and change an answer', async () => {
  await answer({});
  const shown = [
    await create('', 'q'),
    await create('', '', 'r', 'e', '1', 'attic', '', ''),
    await home.show('profile list'),
  ];
  await expect(shown.join('\n')).toMatchFileSnapshot('plain.txt');
});

it('sets Vault up before the first run, or says how to do it later', async () => {
  await answer({ caSource: 'vault', vaultAddress: vault.address, vaultPlainHttp: true, vaultReady: 'prepare' });
  const shown = [await create('', '', 'n')];
  home.clear('.config');
  vault.rights.set('', ['read']);
  shown.push(await create('', '', 'y'));
  home.clear('.config');
  vault.rights.clear();
  shown.push(await create('', '', 'y', 'y', 'n'));
  home.clear('.config');
  shown.push(await create('', '', 'y', 'y'), await create('--name attic --yes'));
  // Without the review and the steps, which other tests show.
  const text = shown.join('\n').replaceAll(/^New cluster\n(?:.*\n)*?.*q to leave> $|^\+ (?:.+\n)+\n/gm, '');
  await expect(text).toMatchFileSnapshot('plain-vault.txt');
});

it('tests each host as soon as it is typed, and asks for another user only at a terminal', async () => {
  const { pi1 } = home.hosts;
  pi1.records = listFacts(pi1.files, {
    ...{ name: 'pi1', address: '10.0.11.7', peers: [], candidate: '3.5.16', installed: '3.5.16' },
    ...{ running: undefined, dataDir: undefined },
  });
  await answer({});
  // This accepts the key of the host.
  await create('--yes');
  const edit = async (isTyped: boolean, ...lines: string[]) => {
    home.clear('.config/etcd-wizard/profiles');
    const state = { version: 1, answered: ['name'], typed: {}, current: 'hosts' };
    const hosts = [
      { name: 'pi1', address: '10.0.11.1', dnsNames: [], ssh: { user: 'root', host: '127.0.0.1', port: pi1.port } },
    ];
    const draft = JSON.stringify({ ...state, answers: { name: 'garage', hosts } });
    await writeFile(join(home.path, '.local/state/etcd-wizard/wizard-draft.json'), draft);
    const shown = await home.show('new --plain', { isTyped, input: `${['y', 't 1', ...lines].join('\n')}\n` });
    return shown.slice(shown.indexOf('  Checking'), shown.lastIndexOf('  1. '));
  };
  const shown = [await edit(true, ''), await edit(false)];
  pi1.refusesLogins = false;
  shown.push(await edit(true));
  await expect(shown.join('\n').replaceAll(/[+−]SECONDS/g, 'SKEW')).toMatchFileSnapshot('plain-probes.txt');
});
