/** The time from Ctrl-C in a terminal to the end of a command that waits or computes. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { CLI } from '../../test/lab/cli.ts';
import { must, sleep } from '../../test/setup/process.ts';
import { Pty } from '../pty.ts';
import { limitRow, type Row } from '../report.ts';
import { openMockServer } from './mock-server.ts';
import { buildPatroniFile } from './readers.ts';

const RUNS = 2;
const MAX_DELAY_MS = 1000;
/** The program has started by then, and has not finished the largest client file. */
const START_MS = 500;

export async function ctrlC(folder: string): Promise<Row[]> {
  await using server = await openMockServer(() => {});
  const url = `https://127.0.0.1:${server.port}`;
  const [profile, client, pipe] = [join(folder, 'lab.yaml'), join(folder, 'patroni.yml'), join(folder, 'pipe')];
  const ssh = { host: '127.0.0.1', port: server.port, user: 'pi' };
  const hosts = [{ name: 'pi1', address: '192.0.2.1', ssh }];
  const vault = { address: url, auth: 'token', mount: 'pki', roles: { server: 'a', peer: 'a', client: 'a' } };
  await writeFile(profile, JSON.stringify({ schemaVersion: 1, name: 'lab', hosts, ca: { source: 'vault', vault } }));
  await writeFile(client, buildPatroniFile(server.port, 30_000));
  await must('mkfifo', [pipe]);
  const env = { HOME: folder, PATH: process.env.PATH ?? '', TERM: 'xterm', LANG: 'C.UTF-8', VAULT_TOKEN: 'mock-token' };
  const cases: [what: string, args: string[], waitUntilBusy: () => Promise<unknown>][] = [
    ['parsing a 500 kB client file', ['doctor', '--client', client], () => sleep(START_MS)],
    ['waiting for standard input', ['doctor', '--explain', '-'], () => sleep(START_MS)],
    ['waiting for a pipe', ['doctor', '--explain-file', pipe], () => sleep(START_MS)],
    ['a hung SSH host, on the run screen', ['replay', profile], server.waitForClient],
    ['a hung etcd', ['health', '--once', '--endpoints', url], server.waitForClient],
    ['a hung etcd, on the run screen', ['defrag', '--endpoints', url], server.waitForClient],
    ['a hung Vault', ['vault', 'check', profile], server.waitForClient],
  ];
  const rows: Row[] = [];
  for (const [what, args, waitUntilBusy] of cases) {
    let slowestMs = 0;
    for (let run = 0; run < RUNS; run++) {
      const terminal = new Pty([process.execPath, CLI, ...args], env);
      try {
        await waitUntilBusy();
        slowestMs = Math.max(slowestMs, (await terminal.interrupt()).elapsedMs);
      } finally {
        await terminal.close();
      }
    }
    rows.push(limitRow(`Ctrl-C: ${what}`, slowestMs, MAX_DELAY_MS, 'ms'));
  }
  return rows;
}
