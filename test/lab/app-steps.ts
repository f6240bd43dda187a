/** Steps that several journeys through the app share. */

import { dirname } from 'node:path';
import { etcdBinaries } from '../setup/etcd.ts';
import { USERS } from './image.ts';
import type { Lab } from './lab.ts';
import { Screen } from './screen.ts';

/** A terminal on a computer that has etcdctl, which the lab cannot download. */
export async function openWithEtcdctl({ controller }: Lab): Promise<Screen> {
  const { etcdctl } = await etcdBinaries('3.5');
  return Screen.shell(controller, { env: { PATH: `${process.env.PATH}:${dirname(etcdctl)}` } });
}

/** From the completed list of hosts, whose user is pat, to the topology. */
export async function enterSudoPassword(screen: Screen): Promise<void> {
  await screen.shows(/needs a password: press Enter/);
  await screen.press('Enter');
  await screen.shows(/sudo password for pat/);
  await screen.type(USERS.pat.password);
  await screen.shows(/on its own or inside Kubernetes/);
}

/** From the end of the first run: runs the examples that the shell prints, and goes to the home screen. */
export async function expectWorkingShell(screen: Screen, state = '● healthy'): Promise<void> {
  await screen.shows(/✓ \S+ is healthy: [\s\S]*e {2}open a shell/, 120_000);
  await screen.press('e');
  await screen.shows(/Type "exit" to leave/);
  const examples = (await screen.visible()).match(/(?<=^ {2})etcdctl .*/gm) ?? [];
  await screen.type(examples.join(' && '));
  await screen.until(/started[\s\S]*^OK\s+greeting\s+hello/m);
  await screen.type('exit');
  await screen.shows(new RegExp(`${state}[\\s\\S]*esc home`));
  await screen.press('Escape');
  await screen.shows(/New cluster[\s\S]*q quit/);
}
