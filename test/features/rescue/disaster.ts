/** Lost hosts, stopped members and their disks in the fake cluster. */
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { beforeEach, onTestFinished } from 'vitest';
import { splitShellWords } from '../../../src/base/shell-words.ts';
import { formatSnapshotName } from '../../../src/etcd/snapshot-file.ts';
import SURVEY from '../../../src/features/rescue/survey.sh';
import READ_DATABASE from '../../../src/hosts/scripts/read-database.sh';
import type { PreflightFinding } from '../../../src/plan/finding.ts';
import { splitPlan } from '../../../src/plan/losses.ts';
import { ADDRESSES, FakeCluster, type Name, PORTS } from '../../support/fake-cluster.ts';
import { NAMES, printBlocks, VERSION } from '../../support/fake-scripts.ts';
import { MemoryEtcd } from '../../support/memory-etcd.ts';
import type { Answer } from '../../support/memory-host.ts';

export const RESCUE = 'rescue lab --without pi2 --without pi3 --yes';

interface Data {
  revision: number;
  /** Of a disk. Default: 9. */
  raftIndex?: number;
  /** Default: those of the cluster. */
  memberIds?: bigint[];
}

export interface Outcome {
  code: number | null;
  /** Of the last plan. */
  findings: string[];
  /** Its losses, in the order in which they are shown. */
  losses: PreflightFinding[];
  /** The commands that an error recommends. */
  next: string[];
  /** The `snapshot` event. */
  snapshot: Record<string, unknown> | undefined;
  /** The hosts on which a member was stopped, or data was moved or restored. */
  changed: string[];
  output: string;
}

export class Disaster extends FakeCluster {
  /** What reading a stopped member's disk gives. */
  readonly disks = new Map<Name, Data | Answer>();
  /** The stamps of the data directories that were moved aside. */
  readonly aside = new Map<Name, string[]>();
  readonly #off = new Set<Name>();

  constructor(start: 'built' | 'empty' = 'built') {
    super(start);
    beforeEach(() => {
      this.disks.clear();
      this.aside.clear();
      for (const name of NAMES) this.#answerForDisk(name);
      onTestFinished(() => this.reinstallLostHosts());
    });
  }

  async reinstallLostHosts(): Promise<void> {
    for (const name of this.#off) {
      await this.lose(name);
      await this.hosts[name].start(ADDRESSES[name], PORTS.ssh);
    }
    this.#off.clear();
  }

  #answerForDisk(name: Name): void {
    const host = this.hosts[name];
    const { answer } = host;
    host.answer = (request) => {
      const { script, args } = request;
      const aside = this.aside.get(name) ?? [];
      if (script.includes(' is there already')) this.aside.set(name, [...aside, args[1]?.split('.before-')[1] ?? '']);
      if (script === SURVEY)
        return { stdout: [this.data.has(name) ? 'data' : '', ...aside.map((each) => `aside ${each}`)].join('\n') };
      if (!script.includes('@status') && script !== READ_DATABASE) return answer(request);
      const disk = this.data.has(name) ? (this.disks.get(name) ?? { revision: this.etcd.revision }) : { code: 72 };
      if (!('revision' in disk)) return disk;
      if (script === READ_DATABASE) return printBlocks(this.formatData(disk), args);
      const { revision, raftIndex = 9 } = disk;
      const status = [{ Status: { header: { revision }, raftIndex, version: VERSION } }];
      return { stderr: `@status ${JSON.stringify(status)}\n`, stdout: this.formatData(disk) };
    };
  }

  formatData({ revision, memberIds }: Data): Buffer {
    const etcd = new MemoryEtcd();
    etcd.members = this.etcd.members.map((member, index) => ({ ...member, id: memberIds?.[index] ?? member.id }));
    etcd.revision = revision;
    for (const [key, value] of this.etcd.keys) etcd.keys.set(key, value);
    return etcd.formatSnapshot();
  }

  /** A backup in the current folder. `named` is the revision in its name. @returns its name */
  async saveBackup(data: Data, { named = data.revision, day = 1 } = {}): Promise<string> {
    const name = formatSnapshotName('lab', new Date(Date.UTC(2026, 0, day)), named, '0'.repeat(12));
    await writeFile(join(this.path, name), this.formatData(data));
    return name;
  }

  async stopMembers(...names: Name[]): Promise<void> {
    for (const name of names) await this.etcd.halt(name);
    this.refresh();
  }

  /** Only SSH is gone. */
  async stopSsh(...names: Name[]): Promise<void> {
    for (const name of names) {
      this.#off.add(name);
      await this.hosts[name].stop();
    }
  }

  async switchOff(...names: Name[]): Promise<void> {
    await this.stopMembers(...names);
    await this.stopSsh(...names);
  }

  /** The survivor is stopped, too: while it runs without a leader, each plan first waits for an election. */
  async loseMajority(): Promise<void> {
    await this.stopMembers('pi1');
    await this.switchOff('pi2', 'pi3');
  }

  /** A fake of a member that only pi1 can reach, as behind a VPN. */
  async serveBehindPi1(name: Name, { hasQuorum }: { hasQuorum: boolean }): Promise<void> {
    const read = (file: string) => this.hosts[name].files.get(`/etc/etcd/ssl/${file}`)?.text;
    const body = JSON.stringify({ etcdserver: VERSION, health: String(hasQuorum) });
    const server = createServer({ cert: read('server.pem'), key: read('server-key.pem') }, (_, reply) =>
      reply.end(body),
    );
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    onTestFinished(() => void server.close().closeAllConnections());
    const { pi1 } = this.hosts;
    pi1.network = pi1.network.filter((address) => address !== ADDRESSES[name]);
    pi1.routes.set(`${ADDRESSES[name]}:${PORTS.client}`, (server.address() as AddressInfo).port);
  }

  /** The snapshots that a rescue has left on pi1 or in the state folder. */
  async listRescued(): Promise<string[]> {
    return [...this.listBackups('pi1'), ...(await this.listLocalDatabases()).filter((path) => path.includes('/'))];
  }

  /** Runs a command line with `--json`. */
  async try(line: string): Promise<Outcome> {
    this.takeChanges();
    const { code, stdout } = await this.run([...splitShellWords(line, () => undefined), '--json']);
    const documents = stdout.split('\n').flatMap((each) => (each === '' ? [] : JSON.parse(each)));
    const plan = documents.map((each) => each.plan ?? each).findLast((each) => each.actions);
    const error = documents.findLast((each) => each.error)?.error;
    const changed = NAMES.filter((name) =>
      this.hosts[name].changes.some((each) => /^(?:stop|move|restore)/.test(each)),
    );
    return {
      code,
      findings: plan?.findings.map(({ id }: PreflightFinding) => id) ?? [],
      losses: plan ? splitPlan({ ...plan, changes: [] }).losses : [],
      next: error?.next.flatMap((each: string) => /^etcd-wizard (.*)/.exec(each)?.[1] ?? []) ?? [],
      snapshot: documents.find(({ type }) => type === 'snapshot'),
      changed,
      output: stdout,
    };
  }
}
