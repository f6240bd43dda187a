/** The lab for trying the wizard by hand, as a person with a few new machines would: `npm run lab`. */
import { mkdir, writeFile } from 'node:fs/promises';
import { delimiter, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { quoteAll } from '../../src/base/quote.ts';
import { etcdBinaries } from '../setup/etcd.ts';
import { type EtcdVariant, type Init, USERS } from './image.ts';
import { Lab, type LabOptions } from './lab.ts';

const USAGE = `Usage: npm run lab [-- OPTION…]
  --hosts N    1 to 9 hosts; default 3
  --etcd WHAT  none: not installed (default); present: installed, not running;
               package-default: running as Debian's package starts it;
               raspberry-pi: not installed, on hosts like Raspberry Pi OS;
               ubuntu: not installed, on hosts like Ubuntu 26.04
  --init WHAT  systemd (default) or openrc`;
const ETCD: readonly EtcdVariant[] = ['none', 'present', 'package-default', 'raspberry-pi', 'ubuntu'];
const INIT: readonly Init[] = ['systemd', 'openrc'];

/** @throws Error naming the option that is wrong */
function readOptions(args: string[]): LabOptions & { hosts: number } {
  const option = (value: string) => ({ type: 'string', default: value }) as const;
  const { values } = parseArgs({
    args,
    options: { hosts: option('3'), etcd: option('none'), init: option('systemd') },
  });
  const etcd = ETCD.find((each) => each === values.etcd);
  const init = INIT.find((each) => each === values.init);
  if (!/^[1-9]$/.test(values.hosts)) throw new Error(`--hosts must be a number from 1 to 9, not "${values.hosts}"`);
  if (etcd === undefined) throw new Error(`--etcd must be one of ${ETCD.join(', ')}, not "${values.etcd}"`);
  if (init === undefined) throw new Error(`--init must be one of ${INIT.join(', ')}, not "${values.init}"`);
  return { hosts: Number(values.hosts), etcd, init };
}

/** Puts `etcd-wizard`, etcd's own programs and an ssh that uses the lab's key on the PATH. @returns the PATH */
async function installCommands(home: string): Promise<string> {
  const bin = join(home, 'bin');
  await mkdir(bin);
  const install = (name: string, ...command: string[]): Promise<void> =>
    writeFile(join(bin, name), `#!/bin/sh\nexec ${quoteAll(command)} "$@"\n`, { mode: 0o755 });
  // The build itself, not a copy: `npm run build` in another window is in effect here at once.
  await install('etcd-wizard', process.execPath, fileURLToPath(new URL('../../dist/cli.js', import.meta.url)));
  // OpenSSH takes the home folder from the user database, not from HOME.
  const ssh = join(home, '.ssh');
  await writeFile(join(ssh, 'config'), `IdentityFile "${ssh}/id_ed25519"\nUserKnownHostsFile "${ssh}/known_hosts"\n`);
  for (const name of ['ssh', 'scp', 'sftp']) await install(name, `/usr/bin/${name}`, '-F', join(ssh, 'config'));
  const { etcd } = await etcdBinaries('3.5');
  return [bin, process.env.PATH, dirname(etcd)].join(delimiter);
}

function greeting({ hosts }: Lab): string {
  const first = hosts[0];
  const last = hosts.at(-1);
  const range = first === last ? first?.address : `${first?.address} to ${last?.address}`;
  return `
  hosts   ${hosts.map(({ name }) => name).join(', ')} (${range})
  logins  pi (password: ${USERS.pi.password}), root (by key only),
          pat (password: ${USERS.pat.password}; sudo asks for it)
          All of them accept the SSH key of this shell: ssh pi@pi1
  start   etcd-wizard
  leave   exit (removes the hosts and everything that you made here)
`;
}

/** In raw mode Ctrl-C is a character like any other and cannot end the commands that clean up. */
function ignoreKeys(): void {
  if (!process.stdin.isTTY) return;
  process.stdin.setRawMode(true);
  process.stdin.resume();
}

async function main(options: LabOptions, stop: AbortSignal): Promise<void> {
  console.log('Starting the hosts (some minutes the first time, then seconds)…');
  const lab = await Lab.start({ ...options, signal: stop });
  try {
    const { home } = lab.controller;
    await writeFile(join(home, '.bashrc'), "PS1='lab:\\w\\$ '\n");
    const { TERM = 'dumb', COLORTERM = '' } = process.env;
    const env = { PATH: await installCommands(home), TERM, COLORTERM };
    console.log(greeting(lab));
    await lab.attach('bash', [], env, stop);
    ignoreKeys();
  } finally {
    console.log('Removing the hosts…');
    await lab.stop();
  }
}

if (process.argv.includes('--help')) {
  console.log(USAGE);
  process.exit(0);
}
let options: LabOptions;
try {
  options = readOptions(process.argv.slice(2));
} catch (error) {
  console.error(`${(error as Error).message}\n${USAGE}`);
  process.exit(64);
}
const stop = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
  process.on(signal, () => {
    if (signal === 'SIGINT') ignoreKeys();
    stop.abort();
  });
}
try {
  await main(options, stop.signal);
  process.exit(0);
} catch (error) {
  // Whatever failed after a signal was interrupted by it.
  if (stop.signal.aborted) process.exit(130);
  console.error(`The lab failed: ${(error as Error).message}`);
  process.exit(1);
}
