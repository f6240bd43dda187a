/** Debian's Patroni and PostgreSQL on a connected cluster, with a client that writes through whichever node is the primary. */
import { expect } from 'vitest';
import { sleep, waitFor } from '../setup/process.ts';
import type { Host } from './host.ts';
import type { Lab } from './lab.ts';
import { MEMBER_NET } from './network.ts';
import { listSshCommands, pasteCommand, runWizard } from './paste.ts';

export const SERVICE = 'patroni@15-main';
const CONFIG = '/etc/patroni/15-main.yml';

const query = (host: Host, sql: string) =>
  host.exec('cd / && timeout 10 runuser -u postgres -- /usr/lib/postgresql/15/bin/psql -qAt -c "$1"', { args: [sql] });

const hasRole = async (host: Host, role: string): Promise<boolean> =>
  (await host.exec(`busybox wget -qO- http://${host.address}:8008/${role}`)).code === 0;

export class Patroni {
  readonly #lab: Lab;
  readonly hosts: Host[];
  readonly #committed: number[] = [];
  #writing: Promise<void> | undefined;
  #isStopped = false;

  constructor(lab: Lab) {
    this.#lab = lab;
    this.hosts = lab.hosts.filter(({ name }) => name.startsWith('db'));
  }

  /**
   * Applies the fix of Patroni 4.1.1 (its pull request 3562). Without it, the primary demotes itself if it renews its lease
   * in the moment in which that member stops, however the member is stopped.
   */
  async backportRetry(): Promise<void> {
    const file = '/usr/lib/python3/dist-packages/patroni/dcs/etcd3.py';
    for (const host of this.hosts)
      await host.sh(`sed -i "s/= error\\['grpc_code'\\]/= error.get('code') or error['grpc_code']/" ${file}`);
  }

  async connect({ isSynchronous = false } = {}): Promise<void> {
    for (const host of this.hosts)
      await host.sh(`pg_createconfig_patroni --hostip=${host.address} --network=${MEMBER_NET}.0/24 15 main
        sed -i 's/^\\( *\\)loop_wait:.*/\\1loop_wait: 2\\n\\1synchronous_mode: ${isSynchronous}/' ${CONFIG}`);
    const list = this.hosts.map(({ address }) => address).join();
    await this.start(await runWizard(this.#lab, `handoff patroni homelab --hosts ${list} --yes`));
    await this.awaitReplicas();
    if (isSynchronous) await this.findHost('sync');
    expect(await query(await this.findHost('primary'), 'create table rows (n int)')).toMatchObject({ code: 0 });
    this.#writing = this.#write();
    await this.awaitWrites();
  }

  /** Runs the printed commands, and waits for the first host to lead. */
  async start(printed: string): Promise<void> {
    const [first, ...others] = listSshCommands(printed);
    await pasteCommand(this.#lab, first);
    await this.findHost('primary');
    for (const command of others) await pasteCommand(this.#lab, command);
  }

  async #write(): Promise<void> {
    for (let row = 0; !this.#isStopped; row += 1) {
      const { code, stderr } = await query(
        this.hosts[row % this.hosts.length] as Host,
        `insert into rows values (${row})`,
      );
      if (code === 0 && stderr === '') this.#committed.push(row);
      await sleep(150);
    }
  }

  async findHost(role: 'primary' | 'sync'): Promise<Host> {
    let found: Host | undefined;
    const find = async () => {
      for (const host of this.hosts) if (await hasRole(host, role)) found = host;
      return found !== undefined;
    };
    await waitFor(`a ${role} node`, find, 120_000, 500).catch((error: Error) => this.#fail(error));
    return found as Host;
  }

  async #fail({ message }: Error): Promise<never> {
    const logs = await Promise.all(this.hosts.map((host) => host.sh(`journalctl -u ${SERVICE} -n 25`)));
    throw new Error([message, ...logs].join('\n'));
  }

  async awaitReplicas(): Promise<void> {
    const primary = await this.findHost('primary');
    const sql = "select count(*) from pg_stat_replication where state = 'streaming' and application_name like 'db%'";
    const areStreaming = async () => Number((await query(primary, sql)).stdout) === this.hosts.length - 1;
    await waitFor('the replicas stream', areStreaming, 120_000, 500).catch((error: Error) => this.#fail(error));
  }

  async awaitWrites(): Promise<void> {
    const before = this.#committed.length;
    await waitFor('five more rows', () => this.#committed.length >= before + 5, 120_000, 200).catch((error: Error) =>
      this.#fail(error),
    );
  }

  /** Changes with every failover and every restart of the primary. */
  async readTerm(): Promise<string> {
    const sql = 'select left(pg_walfile_name(pg_current_wal_lsn()), 8), pg_postmaster_start_time()';
    return (await query(await this.findHost('primary'), sql)).stdout;
  }

  /** Patroni logs why it demoted the primary. docs/connect-clients.md has the causes that lie in Patroni and etcd. */
  async expectTerm(term: string): Promise<void> {
    const script = `journalctl -u ${SERVICE} -o cat | grep -E 'ERROR|Unknown|[Dd]emot' | cut -c 1-200 | tail -n 25`;
    const logs = await Promise.all(this.hosts.map(async (host) => `${host.name}:\n${await host.sh(script)}`));
    expect(await this.readTerm(), logs.join('\n')).toBe(term);
  }

  /** Stops the primary, and commits rows that it does not have. @returns that host */
  async failOver(): Promise<Host> {
    const former = await this.findHost('primary');
    await former.sh(`systemctl stop ${SERVICE}`);
    await this.awaitWrites();
    return former;
  }

  async expectAllRows(): Promise<void> {
    await this.awaitWrites();
    await this.awaitReplicas();
    const committed = [...this.#committed];
    const { stdout } = await query(await this.findHost('primary'), 'select n from rows');
    const stored = new Set(stdout.trim().split('\n').map(Number));
    expect(committed.filter((row) => !stored.has(row))).toEqual([]);
  }

  /** @returns the command that restores it */
  async saveSnapshot(): Promise<string> {
    const [file] = /\/\S+\.db/.exec(await runWizard(this.#lab, 'snapshot save homelab')) ?? [];
    return `snapshot restore homelab ${file} --yes`;
  }

  /** Erases etcd's data, and waits until the primary has demoted itself. */
  loseEtcd(): Promise<void> {
    const members = this.#lab.hosts.filter((host) => !this.hosts.includes(host));
    const erase = (host: Host) => host.exec('systemctl stop etcd; rm -rf /var/lib/etcd*/homelab/member');
    return this.loseQuorum(() => Promise.all(members.map(erase)));
  }

  /** Takes etcd down in the given way, and waits until the primary has demoted itself. */
  async loseQuorum(strike: () => Promise<unknown>): Promise<void> {
    const primary = await this.findHost('primary');
    await strike();
    const isDemoted = async () => (await query(primary, 'select pg_is_in_recovery()')).stdout === 't\n';
    await waitFor('the primary is read-only', isDemoted, 90_000, 500);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#writing;
  }
}
