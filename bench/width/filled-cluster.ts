/** A saved cluster `homelab` in the lab, installed from the release archive and filled with data. */
import { createHash, randomInt } from 'node:crypto';
import { fileURLToPath } from 'node:url';
import { CLI } from '../../test/lab/cli.ts';
import { serveReleases } from '../../test/lab/mirror.ts';
import { DEFAULT_ETCD, type EtcdVersion, etcdBinaries } from '../../test/setup/etcd.ts';
import type { Result } from '../../test/setup/process.ts';
import { release } from '../../test/setup/release.ts';
import type { Run } from '../report.ts';
import { type Setup, withSetup } from '../setup.ts';

const PEAK_MEMORY = fileURLToPath(new URL('../../bench/peak-memory.cjs', import.meta.url));
const TLS = ['--cacert', 'root/ca.pem', '--cert', 'root/root.pem', '--key', 'root/root-key.pem'];
/** etcd's default limit of operations in a transaction. */
const KEYS_PER_TRANSACTION = 128;
const SEED = Number(process.env.ETCD_WIZARD_TEST_SEED ?? randomInt(2 ** 31));

export interface FilledCluster extends Setup {
  /** The program with all endpoints and root's certificate, which is in `root/` of the controller's home. */
  etcdctl: string[];
  /** Adds keys until the database has this size. */
  fillTo(megabytes: number): Promise<void>;
  /** Runs `etcd-wizard ARGS… --yes`, which has to succeed. */
  measure(...args: string[]): Promise<Result & Run & { peakMb: number }>;
}

interface Options {
  /** Default 3. */
  members?: number;
  /** Further hosts, which are not in the profile. */
  spareHosts?: number;
  etcd?: EtcdVersion;
}

export function withFilledCluster<T>(
  { members = 3, spareHosts = 0, etcd = DEFAULT_ETCD }: Options,
  work: (cluster: FilledCluster) => Promise<T>,
): Promise<T> {
  return withSetup({ hosts: members + spareHosts, etcd: 'none' }, async (setup) => {
    const { lab, exec } = setup;
    Object.assign(setup.env, await serveReleases(lab, '3.5-latest', '3.6', '3.7'));
    const hosts = lab.hosts.slice(0, members);
    const profile = await lab.controller.profile({
      hosts: hosts.map(({ name, address }) => ({ name, address, ssh: { user: 'pi' } })),
      etcd: { install: 'archive', version: (await release(etcd)).version },
    });
    const measure: FilledCluster['measure'] = async (...args) => {
      const result = await exec([process.execPath, '-r', PEAK_MEMORY, CLI, '--yes', ...args]);
      return { ...result, peakMb: (Number(/^VmHWM:\s*(\d+)/m.exec(result.stderr)?.[1]) * 1024) / 1e6 };
    };
    await measure('profile', 'import', profile);
    await measure('replay', 'homelab');
    await measure('certs', 'export', 'homelab', '--client', 'root', '--out', 'root');
    const endpoints = hosts.map(({ address }) => `https://${address}:2379`).join(',');
    const etcdctl = [(await etcdBinaries(etcd)).etcdctl, '--endpoints', endpoints, ...TLS];
    return work({ ...setup, etcdctl, measure, fillTo: createFiller(setup, etcdctl) });
  });
}

/** The longest step of this kind, in the output of a run with `--json`. */
export function timeStep({ stdout }: Result, kind: string): Run {
  const events: { kind?: string; elapsedMs?: number }[] = stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  const times = events.flatMap((event) => (event.kind === kind ? (event.elapsedMs ?? []) : []));
  if (times.length === 0) throw new Error(`the run had no step "${kind}"`);
  return { elapsedMs: Math.max(...times) };
}

function createFiller({ lab, exec }: Setup, etcdctl: readonly string[]): FilledCluster['fillTo'] {
  let count = 0;
  const readMegabytes = async () => {
    const [first] = JSON.parse((await exec([...etcdctl, 'endpoint', 'status', '-w', 'json'])).stdout);
    return first.Status.dbSize / 1e6;
  };
  return async (megabytes) => {
    for (let missing = megabytes - (await readMegabytes()); missing > 0; missing = megabytes - (await readMegabytes()))
      // A transaction adds less than 1 MB.
      for (let sent = 0; sent < missing; sent += 1) {
        const puts = Array.from({ length: KEYS_PER_TRANSACTION }, () => formatPut(count++));
        const [program = '', ...args] = etcdctl;
        const input = `\n${puts.join('\n')}\n\n\n`;
        const { code, stderr } = await lab.controller.exec(program, [...args, '--command-timeout=60s', 'txn'], {
          input,
        });
        if (code !== 0) throw new Error(`the cluster could not be filled: ${stderr}`);
      }
  };
}

/** Values of 0.1 to 8 kB, which compress little, under names that are not in the order of their revisions. */
function formatPut(index: number): string {
  const hash = (outputLength: number) => createHash('shake128', { outputLength }).update(`${SEED}/${index}`).digest();
  const id = hash(8);
  const value = hash(75 + (id.readUInt16BE() % 6000)).toString('base64');
  return `put /data/${id.readUInt8(2) % 20}/${id.toString('hex')} ${value}`;
}
