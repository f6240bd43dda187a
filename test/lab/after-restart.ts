/** A writer that records what a cluster acknowledged, and the errors that stop a run. */
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'vitest';
import { etcdBinaries } from '../setup/etcd.ts';
import { waitFor } from '../setup/process.ts';
import { USERS } from './image.ts';
import type { Lab } from './lab.ts';

const STATE = '.local/state/etcd-wizard/homelab';
const PAIR = `${STATE}/clients/root.pem`;
const SAVED_FILES = [`--cacert=${STATE}/ca.pem`, `--cert=${PAIR}`, `--key=${PAIR}`];

const WRITER = `prefix=$1; shift; n=0
while [ ! -e stop ]; do n=$((n+1)); "$0" "$@" put "$prefix/$n" x >/dev/null 2>&1 && echo "$prefix/$n" >>acknowledged; sleep 0.05; done`;

let writers = 0;

export class Writer {
  readonly #lab: Lab;
  readonly #flags: string[];
  #running: Promise<unknown> | undefined;

  /** @param files of the client; default: those of the saved cluster */
  constructor(lab: Lab, files = SAVED_FILES) {
    this.#lab = lab;
    const endpoints = lab.hosts.map(({ address }) => `https://${address}:2379`);
    this.#flags = [`--endpoints=${endpoints}`, ...files, '--dial-timeout=1s', '--command-timeout=2s'];
  }

  /** Returns once enough keys are there that an empty store cannot be mistaken for this one. */
  async start(): Promise<this> {
    await rm(this.#path('stop'), { force: true });
    await writeFile(this.#path('acknowledged'), '');
    const { etcdctl } = await etcdBinaries('3.5');
    const args = ['-c', WRITER, etcdctl, `write-${++writers}`, ...this.#flags];
    this.#running = this.#lab.controller.exec('sh', args, { timeoutMs: 900_000 });
    await waitFor('the first writes', async () => (await this.listAcknowledged()).length > 30, 60_000);
    return this;
  }

  async stop(): Promise<void> {
    await writeFile(this.#path('stop'), '');
    await this.#running;
  }

  async listAcknowledged(): Promise<string[]> {
    return (await readFile(this.#path('acknowledged'), 'utf8')).split('\n').filter(Boolean);
  }

  /** Stops writing. @param keys default: all that were acknowledged */
  async listLost(keys?: readonly string[]): Promise<string[]> {
    await this.stop();
    const { etcdctl } = await etcdBinaries('3.5');
    const read = () => this.#lab.controller.exec(etcdctl, [...this.#flags, 'get', 'write-', '--prefix', '--keys-only']);
    await waitFor('the cluster answers', async () => (await read()).code === 0, 30_000);
    const present = new Set((await read()).stdout.split('\n'));
    return (keys ?? (await this.listAcknowledged())).filter((key) => !present.has(key));
  }

  #path(name: string): string {
    return join(this.#lab.controller.home, name);
  }
}

/** Runs a command line that has to end with that exit code. @returns all of its output */
export async function expectExit(lab: Lab, line: string, code: number): Promise<string> {
  const env = { ETCD_WIZARD_SUDO_PASSWORD: USERS.pat.password };
  const result = await lab.run(line.split(' '), { env, timeoutMs: 400_000 });
  const output = result.stdout + result.stderr;
  expect(result.code, `${line}\n${output}`).toBe(code);
  return output;
}
