/** The fake cluster `lab`: hosts in memory behind real SSH servers, an etcd in memory, and a home that knows them. */

import { randomInt } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { mkdir, readdir, readFile, stat, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { beforeAll, beforeEach } from 'vitest';
import { parse, stringify } from 'yaml';
import { groupBy } from '../../src/base/group.ts';
import { parseEnvironmentFile } from '../../src/etcd/environment-file.ts';
import { RECORD_FILE } from '../../src/plan/applied/record.ts';
import { SHARED_RECORD_FILE } from '../../src/plan/applied/shared-file.ts';
import { readStaticPod } from '../../src/runtimes/static-pod/manifest.ts';
import { findFreePorts } from '../../src/sandbox/ports.ts';
import { ClusterState } from '../../src/state/cluster.ts';
import { makeAuthority } from '../health/cluster.ts';
import type { EtcdTls } from '../health/servers.ts';
import { leafSpec } from '../pki/certificates.ts';
import { type DataDisk, listFacts } from './fake-facts.ts';
import { MANIFEST, WAITING_MANIFEST } from './fake-kubelet.ts';
import { type FakeScript, listScripts, NAMES, type Name, VERSION } from './fake-scripts.ts';
import { cheapenScrypt } from './fast.ts';
import { trustLikeGo } from './go-trust.ts';
import { Home } from './home.ts';
import { MemoryEtcd } from './memory-etcd.ts';
import { type Answer, MemoryHost, type Request } from './memory-host.ts';

export type { Name };

const CONF = '/etc/etcd/etcd.conf';
/** Each worker has its own, because in system tests they are real; see `one-address.ts`. Transcripts show 10.0.11.N. */
const NETWORK = `127.${randomInt(1, 255)}.${randomInt(255)}`;
export const ADDRESSES = Object.fromEntries(NAMES.map((name, index) => [name, `${NETWORK}.${index + 1}`])) as Record<
  Name,
  string
>;
const [ssh = 0, client = 0, peer = 0, spare = 0] = await findFreePorts(4);
/** The same on each host. Transcripts show SSH, 2379, 2380 and 2390. */
export const PORTS = { ssh, client, peer, spare };

/**
 * What each test finds.
 * - `empty`: the saved profile `lab`, and hosts on which nothing has run yet.
 * - `built`: those hosts after `replay lab`. Their scripts start and stop members, as on real hosts.
 * - `serving`: `./lab.yaml`, a CA, clients, and members that answer. The hosts are blank, and the test sets their answers.
 */
type Start = 'empty' | 'built' | 'serving';

interface Options {
  /** Default: pi1 and pi2 if they are `serving`, else pi1 to pi3. */
  members?: readonly Name[];
  /** Common names of the clients of a `serving` cluster. Default: root. */
  clients?: readonly string[];
}

/** Whole runs by name: command lines, and what happens between them. A text that a function returns is part of the transcript. */
export type Runs = (cluster: FakeCluster) => Record<string, readonly (string | (() => unknown))[]>;

/** Part of the script that starts or restarts a member, for `failures` and `interrupt`. */
export const START = 'exec systemctl "$1"';

/** All that runs can change. */
interface Moment {
  /** Files and folders of the home. */
  home: readonly { path: string; mode: number; bytes: Buffer | undefined }[];
  files: ReadonlyMap<Name, MemoryHost['files']>;
  members: MemoryEtcd['members'];
  data: ReadonlySet<Name>;
  running: readonly Name[];
}

/** By members. Quick tests share their modules, so a worker builds each cluster once. */
const built = new Map<string, Moment>();

export class FakeCluster extends Home {
  readonly hosts = Object.fromEntries(NAMES.map((name) => [name, new MemoryHost()])) as Record<Name, MemoryHost>;
  readonly etcd = new MemoryEtcd((member, call) => this.#note(member, call));
  readonly state = new ClusterState(join(this.path, '.local/state/etcd-wizard'), 'lab');
  /** The CA of a `serving` cluster. */
  authority: Awaited<ReturnType<typeof makeAuthority>> | undefined;
  /** Versions of etcd's package. */
  readonly installed = new Map<Name, string>();
  candidate = VERSION;
  packageArch = 'arm64';
  /** Hosts with a member’s data. */
  readonly data = new Set<Name>();
  readonly dataDisks = new Map<Name, DataDisk>();
  /** Parts of scripts that fail, once, by host. */
  readonly failures = new Map<Name, string>();
  /** What happens to members one after another. */
  readonly #order: { name: string; text: string; calls: number }[] = [];
  readonly #members: readonly Name[];
  readonly #profile: string;
  readonly #scripts: readonly FakeScript[] = listScripts(this, {
    start: (name) => this.#start(name),
    note: (name, text) => this.#note(name, text),
  });
  /** The certificate of `serving` members, whose hosts have no files. */
  #pair: EtcdTls | undefined;
  #interruption: { name: Name; part: string; controller: AbortController } | undefined;
  #empty: Moment | undefined;
  #checkpoint: Moment | undefined;

  constructor(start: Start, { members, clients = ['root'] }: Options = {}) {
    super();
    this.#members = members ?? NAMES.slice(0, start === 'serving' ? 2 : 3);
    this.#profile = join(this.path, start === 'serving' ? 'lab.yaml' : '.config/etcd-wizard/profiles/lab.yaml');
    this.words.set(`${NETWORK}.`, '10.0.11.').set(`${ssh}`, 'SSH');
    this.words.set(`${client}`, '2379').set(`${peer}`, '2380').set(`${spare}`, '2390');
    cheapenScrypt();
    beforeAll(async () => {
      for (const name of NAMES) await this.hosts[name].start(ADDRESSES[name], ssh);
      if (this.#members.length > 0) await this.configure();
      this.#empty = await this.#keep();
      this.#checkpoint = this.#empty;
      if (start === 'serving') await this.#seed(clients);
      if (start === 'built') await this.#build();
      await this.#return(this.#checkpoint);
    });
    beforeEach(() => this.reset());
  }

  protected override async stopServers(): Promise<void> {
    await Promise.all([this.etcd.stop(), ...NAMES.map((name) => this.hosts[name].stop())]);
  }

  /**
   * Writes the profile.
   * @param more its other sections, as YAML @param fields more of each host, as YAML
   */
  async configure(more = '', fields: Partial<Record<Name, string>> = {}, members = this.#members): Promise<void> {
    const hosts = members.map((name) => ({ name, ...describeHost(name), ...parse(`{ ${fields[name] ?? ''} }`) }));
    const { etcd, ...sections } = parse(more) ?? {};
    const ports = { clientPort: client, peerPort: peer };
    const profile = {
      schemaVersion: 1,
      name: 'lab',
      hosts,
      etcd: { ...ports, ...etcd },
      snapshots: false,
      ...sections,
    };
    await mkdir(dirname(this.#profile), { recursive: true, mode: 0o700 });
    await writeFile(this.#profile, stringify(profile));
  }

  /** Edits the profile. */
  async edit(from: RegExp, to: string): Promise<void> {
    await writeFile(this.#profile, (await readFile(this.#profile, 'utf8')).replace(from, to));
  }

  /** Adds a host to the profile. */
  addHost = (name: Name): Promise<void> =>
    this.edit(/^etcd:/m, `  - ${JSON.stringify({ name, ...describeHost(name) })}\netcd:`);

  /** A host that was installed anew. */
  async lose(name: Name): Promise<void> {
    await this.etcd.halt(name);
    this.data.delete(name);
    this.hosts[name].files.clear();
    this.#report(name);
  }

  /** Makes it a cluster that was set up without a revocation list, as up to 1.7.0. */
  async dropRevocationLists(): Promise<void> {
    for (const { files } of Object.values(this.hosts)) {
      const conf = files.get(CONF);
      if (conf) files.set(CONF, { ...conf, text: conf.text?.replace(/^.*_CRL_FILE.*\n/gm, '') });
      files.delete('/etc/etcd/revoked.crl');
    }
    const { token = '', versions = {} } = (await this.state.read()).resolved ?? {};
    await this.state.saveResolved({ token, versions });
    this.refresh();
  }

  /** Each test begins with the present state of the home, the hosts and the cluster. */
  async checkpoint(): Promise<void> {
    this.#checkpoint = await this.#keep();
  }

  /** Goes back to the state with which each test begins. */
  reset = (): Promise<void> => this.#return(this.#checkpoint);

  /** Goes back to hosts on which nothing has run. */
  wipe = (): Promise<void> => this.#return(this.#empty);

  /** Starts a member without the help of its host. @param pair absent: without TLS */
  serve = (name: Name, pair?: EtcdTls): Promise<number> =>
    this.etcd.start(name, pair, { host: ADDRESSES[name], port: client, peerPort: peer });

  async #seed(clients: readonly string[]): Promise<void> {
    const authority = await makeAuthority();
    this.authority = authority;
    for (const anchor of ['client', 'peer'] as const)
      await this.state.saveCa(anchor, { certificatePem: authority.caPem });
    for (const commonName of clients) {
      const leaf = await authority.issue({ role: 'client', commonName });
      await this.state.clients.save({ ...leaf, spec: leafSpec({ ...leaf.spec, id: `client/${commonName}` }) });
    }
    const server = await authority.issue({ role: 'server', ipAddresses: Object.values(ADDRESSES) });
    this.#pair = { cert: server.certificatePem, key: server.keyPem };
    await this.checkpoint();
  }

  async #build(): Promise<void> {
    const key = this.#members.join();
    if (!built.has(key)) {
      await this.wipe();
      await this.expectRun('replay lab --accept-new-host-keys --yes', 0, 'lab is healthy');
      built.set(key, await this.#keep());
    }
    this.#checkpoint = built.get(key);
  }

  async #keep(): Promise<Moment> {
    const home = (await readdir(this.path, { recursive: true })).sort().map(async (path) => {
      const stats = await stat(join(this.path, path));
      return { path, mode: stats.mode, bytes: stats.isFile() ? await readFile(join(this.path, path)) : undefined };
    });
    return {
      home: await Promise.all(home),
      files: new Map(NAMES.map((name) => [name, structuredClone(this.hosts[name].files)])),
      members: structuredClone(this.etcd.members),
      data: new Set(this.data),
      running: NAMES.filter(this.etcd.isRunning),
    };
  }

  async #return(moment: Moment | undefined): Promise<void> {
    if (moment === undefined) throw new Error('The fake cluster starts in beforeAll.');
    this.clear();
    for (const { path, mode, bytes } of moment.home)
      if (bytes) writeFileSync(join(this.path, path), bytes, { mode });
      else mkdirSync(join(this.path, path), { mode });
    await this.etcd.reset();
    for (const each of [this.installed, this.failures, this.data, this.dataDisks]) each.clear();
    this.candidate = VERSION;
    for (const name of moment.data) this.data.add(name);
    for (const name of NAMES) {
      const host = this.hosts[name];
      for (const each of [host.files, host.names, host.routes]) each.clear();
      for (const [path, file] of structuredClone(moment.files.get(name) ?? []))
        host.files.set(path, { ...file, ...(file.bytes && { bytes: Buffer.from(file.bytes) }) });
      Object.assign(host, { records: [], refusesLogins: false, network: Object.values(ADDRESSES) });
      host.acceptsLogin = undefined;
      host.connections = 0;
      host.answer = this.#pair ? () => ({}) : (request) => this.#answer(name, request);
    }
    if (this.#pair) for (const name of this.#members) await this.serve(name, this.#pair);
    else {
      this.etcd.members = structuredClone(moment.members);
      for (const name of moment.running) await this.#start(name);
      this.refresh();
    }
    this.takeChanges();
  }

  #note(name: string, text = ''): void {
    this.#order.push({ name, text, calls: this.etcd.calls });
  }

  protected override takeChanges(): string[] {
    const changes = NAMES.map((name) => [name, this.hosts[name].changes.splice(0).join('\n')] as const);
    const groups = groupBy(
      changes.filter(([, text]) => text !== ''),
      ([, text]) => text,
    );
    return [
      ...[...groups].map(
        ([text, same]) => `${same.map(([name]) => name).join(' ')}:\n  ${text.replaceAll('\n', '\n  ')}\n`,
      ),
      // Between members that restart one after another the cluster is asked how it is.
      ...[...groupBy(this.#order.splice(0), ({ text, calls }) => `${calls} ${text}`).values()].map(
        (same) =>
          `${same
            .map(({ name }) => name)
            .sort()
            .join(' ')}: ${same[0]?.text}\n`,
      ),
    ];
  }

  override nameWords(text: string): string {
    return (
      super
        .nameWords(text)
        .replaceAll(/(after|in) \d+ s\b/g, '$1 SECONDS')
        // After a start of all members at once it is the one that was asked first.
        .replaceAll(/\bleader pi\d/g, 'leader ONE')
        .replaceAll(/-[0-9a-f]{12}\.db/g, '-CHECKSUM.db')
        .replaceAll(/\b[0-9a-f]{64}\b/g, 'SHA256')
        .replaceAll(/\d+ (?=keys written)/g, 'MANY ')
        .replaceAll(/\blab-[0-9a-f]{8}\b/g, 'lab-TOKEN')
        .replaceAll(/DATE[ T]\d\d:\d\d/g, 'MOMENT')
    );
  }

  /** The names of the snapshots among a host's backups. */
  listBackups = (name: Name): string[] =>
    [...this.hosts[name].files.keys()].flatMap((path) => /^\/var\/backups\/.*\/([^/]+\.db)$/.exec(path)?.[1] ?? []);

  /** The files below this home that hold a database, also unfinished ones. */
  listLocalDatabases = async (): Promise<string[]> =>
    (await readdir(this.path, { recursive: true })).filter((path) => /\.db$|\.etcd-wizard-snapshot/.test(path));

  /** What the next run finds on the hosts. */
  refresh(): void {
    for (const name of NAMES) this.#report(name);
  }

  /** @returns what a command line comes to if the user interrupts it while that host runs such a script */
  async interrupt(line: string, name: Name, part: string): Promise<string> {
    const controller = new AbortController();
    this.#interruption = { name, part, controller };
    return this.show(line, { signal: controller.signal }).finally(() => {
      this.#interruption = undefined;
    });
  }

  async #answer(name: Name, { script, args, input }: Request): Promise<Answer> {
    if (args[0] === RECORD_FILE && input.length > 0) {
      this.hosts[name].files.set(RECORD_FILE, { text: input.toString(), mode: '0600' });
      return {};
    }
    if (args[0] === SHARED_RECORD_FILE) {
      const { files } = this.hosts[name];
      if (input.length > 0) files.set(SHARED_RECORD_FILE, { text: input.toString(), mode: '0644' });
      return input.length > 0
        ? {}
        : { code: files.has(SHARED_RECORD_FILE) ? 0 : 1, stdout: files.get(SHARED_RECORD_FILE)?.text };
    }
    const { name: host, part: interrupted = '', controller } = this.#interruption ?? {};
    if (host === name && script.includes(interrupted)) controller?.abort();
    const failing = this.failures.get(name);
    if (failing !== undefined && script.includes(failing)) {
      this.failures.delete(name);
      // A restart ends it first.
      if (script.includes('systemctl')) await this.etcd.halt(name);
      this.#report(name);
      return { code: 1, stderr: 'Input/output error\n' };
    }
    const [, run] = this.#scripts.find(([part]) => script.includes(part)) ?? [];
    if (!run) this.hosts[name].changes.push(`run ${[script.trimEnd().split('\n').at(-1), ...args].join(' ')}`);
    const result = (await run?.(name, args, input)) ?? {};
    this.#report(name);
    return typeof result === 'string' ? { stdout: result } : result;
  }

  async #start(name: Name): Promise<void> {
    const { files } = this.hosts[name];
    const settings = readSettings(files);
    const read = (setting: string) => files.get(settings[setting] ?? '')?.text ?? '';
    const readRevoked = () => files.get(settings.ETCD_CLIENT_CRL_FILE ?? '')?.bytes;
    const readTls = (prefix: string) => ({
      readPair: () => ({ cert: read(`ETCD_${prefix}CERT_FILE`), key: read(`ETCD_${prefix}KEY_FILE`) }),
      ca: trustLikeGo(read(`ETCD_${prefix}TRUSTED_CA_FILE`)),
      requestCert: true,
      rejectUnauthorized: true,
      allowHTTP1: true,
    });
    this.data.add(name);
    await this.etcd.halt(name);
    await this.etcd.run(name, this.installed.get(name) ?? VERSION, settings, {
      client: { ...readTls(''), readRevoked },
      peer: readTls('PEER_'),
    });
  }

  /** Writes the facts of a host anew. */
  #report(name: Name): void {
    const { files } = this.hosts[name];
    const settings = readSettings(files);
    this.hosts[name].records = listFacts(files, {
      name,
      address: ADDRESSES[name],
      peers: Object.values(ADDRESSES),
      packageArch: this.packageArch,
      candidate: this.candidate,
      installed: this.installed.get(name) ?? VERSION,
      running: this.etcd.isRunning(name) ? { version: this.etcd.versionOf(name), settings } : undefined,
      dataDir: this.data.has(name) ? (settings.ETCD_DATA_DIR ?? '/var/lib/etcd/lab') : undefined,
      disk: this.dataDisks.get(name),
    });
  }
}

function readSettings(files: MemoryHost['files']): Record<string, string> {
  const pod = readStaticPod((files.get(MANIFEST) ?? files.get(WAITING_MANIFEST))?.text ?? '');
  return pod?.variables ?? parseEnvironmentFile(files.get(CONF)?.text ?? '');
}

/** The address and the login of a host, as a profile has them. */
export const describeHost = (name: Name) => ({ address: ADDRESSES[name], ssh: { user: 'root', port: ssh } });
