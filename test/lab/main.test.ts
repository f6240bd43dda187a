/** `npm run lab`, as a developer uses it. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { quote } from '../../src/base/quote.ts';
import { sleep } from '../setup/process.ts';
import { Screen } from './screen.ts';
import { remainsOf, staleLabs } from './stale.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));

let home: string;
let screen: Screen;
beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'lab-'));
  const env = (more: Record<string, string> = {}) => ({
    PATH: process.env.PATH ?? '',
    HOME: process.env.HOME ?? '',
    TERM: 'xterm-256color',
    ...more,
  });
  screen = await Screen.shell({ home, env, command: (command, args) => [command, [...args]] });
});
afterEach(async () => {
  await screen.close();
  await rm(home, { recursive: true });
});

const startLab = (hosts: number) => screen.type(`cd ${quote(root)}; npm run --silent lab -- --hosts ${hosts}`);

it('npm run lab opens a shell with etcd-wizard and a host and removes everything on exit', async () => {
  await startLab(1);
  await screen.until(/hosts +pi1 [\s\S]*^lab:~# /m, 90_000);
  await screen.type('etcd-wizard --version; ssh pi@pi1 hostname; ip netns identify; sleep 1000 &');
  await screen.until(/^\d+\.\d+\.\d+(\+[\w-]+)?\npi1\newl\d+$/m);
  const id = /^ewl\d+$/m.exec(await screen.text())?.[0] ?? '';
  expect(await remainsOf(id)).not.toEqual([]);
  await screen.type('exit');
  await screen.until(/^Removing the hosts…\n\$ /m);
  expect(await remainsOf(id)).toEqual([]);
});

it('npm run lab removes everything after Ctrl-C while the hosts start', async () => {
  // One host may be up within two seconds; nine are still booting then.
  await startLab(9);
  await screen.until(/^Starting the hosts/m, 90_000);
  await sleep(2_000);
  await screen.press('C-c');
  await screen.until(/^\^C\n\$ /m);
  expect(await staleLabs()).toEqual([]);
});
