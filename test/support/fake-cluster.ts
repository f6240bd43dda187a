/** Hosts in memory whose etcd begins and ends with their service: whole runs change them as they change real ones. */
import { randomInt } from 'node:crypto';
import { cp, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll } from 'vitest';
import { groupBy } from '../../src/base/group.ts';
import { SWITCH_SCRIPT } from '../../src/engine/apply/archive.ts';
import SEND_SCRIPT from '../../src/engine/apply/archive-send.sh';
import { parseEnvironmentFile } from '../../src/etcd/environment-file.ts';
import {
  CURRENT,
  getChecksumFile,
  getLinkTarget,
  getProgramLink,
  PROGRAM_FOLDER,
  PROGRAMS,
} from '../../src/etcd/release.ts';
import DISK_SCRIPT from '../../src/hosts/scripts/disk.sh';
import { findFreePorts } from '../../src/sandbox/ports.ts';
import { listFacts } from './fake-facts.ts';
import { HostedHome } from './hosted-home.ts';
import { MemoryEtcd } from './memory-etcd.ts';
import type { Answer, MemoryHost, Request } from './memory-host.ts';

const NAMES = ['pi1', 'pi2', 'pi3', 'pi4'] as const;
type Name = (typeof NAMES)[number];

/** Nowhere installed: a snapshot is tried out on this machine if it has the same etcd. */
const VERSION = '3.9.1';
const CONF = '/etc/etcd/etcd.conf';
/** Other test files run at the same time: each has addresses of its own, all on loopback. */
const NETWORK = `127.${randomInt(1, 255)}.${randomInt(255)}`;
const ADDRESSES = Object.fromEntries(NAMES.map((name, index) => [name, `${NETWORK}.${index + 1}`])) as Record<
  Name,
  string
>;

/** All that runs can change. */
export interface Moment {
  /** Copy of the home. */
  folder: string;
  files: ReadonlyMap<Name, MemoryHost['files']>;
  members: MemoryEtcd['members'];
  data: ReadonlySet<Name>;
  running: readonly Name[];
}

export class FakeCluster extends HostedHome<Name> {
  protected override readonly kinds = /^(?:[✓✗] (?:done|failed) +|([✓…] \w+ +|))(.*)/;
  readonly etcd = new MemoryEtcd((member, call) => this.#note(member, call));
  /** Versions of etcd's package. */
  readonly installed = new Map<Name, string>();
  candidate = VERSION;
  /** Hosts with a member’s data. */
  readonly data = new Set<Name>();
  /** What happens to members one after another. */
  readonly #order: { name: string; text: string; calls: number }[] = [];
  /** Parts of scripts that fail, once, by host. */
  readonly failures = new Map<Name, string>();
  readonly #profile = join(this.path, '.config/etcd-wizard/profiles/lab.yaml');
  #interruption: { name: Name; part: string; controller: AbortController } | undefined;
  /** For another setting. */
  freePort = 0;
  #ports = { clientPort: 0, peerPort: 0 };

  constructor() {
    super(NAMES, ADDRESSES);
    this.words.set(NETWORK, '10.0.11');
    beforeAll(async () => {
      const [clientPort = 0, peerPort = 0, freePort = 0] = await findFreePorts(3);
      this.freePort = freePort;
      this.#ports = { clientPort, peerPort };
      this.words.set(`${clientPort}`, '2379').set(`${peerPort}`, '2380').set(`${freePort}`, '2390');
      for (const name of NAMES) {
        const host = this.hosts[name];
        host.network = Object.values(ADDRESSES);
        host.answer = (request) => this.#answer(name, request);
      }
      this.refresh();
      await this.configure();
    });
    afterAll(() => this.etcd.stop());
  }

  /** Adds a host to the profile. */
  addHost = (name: Name): Promise<void> => this.edit(/^etcd:/m, `${this.#describe(name)}etcd:`);

  /** Edits the profile. */
  async edit(from: RegExp, to: string): Promise<void> {
    await writeFile(this.#profile, (await readFile(this.#profile, 'utf8')).replace(from, to));
  }

  /** A host that was installed anew. */
  async lose(name: Name): Promise<void> {
    await this.etcd.halt(name);
    this.data.delete(name);
    this.hosts[name].files.clear();
    this.#report(name);
  }

  /** Keeps the present state of the home, the hosts and the cluster. */
  async keep(): Promise<Moment> {
    const folder = await mkdtemp(join(tmpdir(), 'etcd-wizard-kept-'));
    afterAll(() => rm(folder, { recursive: true, force: true }));
    await cp(this.path, folder, { recursive: true });
    return {
      folder,
      files: new Map(NAMES.map((name) => [name, structuredClone(this.hosts[name].files)])),
      members: structuredClone(this.etcd.members),
      data: new Set(this.data),
      running: NAMES.filter(this.etcd.isRunning),
    };
  }

  async return({ folder, files, members, data, running }: Moment): Promise<void> {
    await this.etcd.stop();
    this.#order.length = 0;
    for (const name of await readdir(this.path)) await rm(join(this.path, name), { recursive: true });
    await cp(folder, this.path, { recursive: true });
    this.etcd.members = structuredClone(members);
    this.etcd.leader = 1n;
    this.etcd.keys.clear();
    this.installed.clear();
    this.failures.clear();
    this.candidate = VERSION;
    this.data.clear();
    for (const name of data) this.data.add(name);
    for (const name of NAMES) {
      this.hosts[name].files.clear();
      for (const [path, file] of structuredClone(files.get(name) ?? [])) this.hosts[name].files.set(path, file);
      if (running.includes(name)) await this.#start(name);
      this.#report(name);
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

  /** Saves the profile `lab`. */
  async configure(members: readonly Name[] = ['pi1', 'pi2', 'pi3'], more = ''): Promise<void> {
    const { clientPort, peerPort } = this.#ports;
    const etcd = `etcd: { clientPort: ${clientPort}, peerPort: ${peerPort} }\n`;
    const hosts = members.map((name) => this.#describe(name)).join('');
    await mkdir(dirname(this.#profile), { recursive: true, mode: 0o700 });
    await writeFile(this.#profile, `schemaVersion: 1\nname: lab\nhosts:\n${hosts}${etcd}${more}\n`);
  }

  #describe = (name: Name): string =>
    `  - { name: ${name}, address: ${ADDRESSES[name]}, ssh: { user: root, port: ${this.hosts[name].port} } }\n`;

  /** What scripts do, by a part of each. */
  readonly #scripts: readonly (readonly [part: string, run: (name: Name, args: string[]) => unknown])[] = [
    [
      'exec systemctl "$1" -- "$2"',
      async (name, [verb]) => {
        // New members start together, in any order.
        if (verb === 'start') this.hosts[name].changes.push('start');
        else this.#note(name, verb);
        await this.#start(name);
      },
    ],
    ['exec systemctl stop', (name) => this.#halt(name, 'stop')],
    ['systemctl --no-reload disable --now', (name) => this.#halt(name, 'stop for good')],
    [
      ' is there already',
      (name, [from = '', to = '']) => {
        const { files, changes } = this.hosts[name];
        changes.push(`move ${from} to ${to}`);
        for (const path of [...files.keys()]) if (path === from || path.startsWith(`${from}/`)) files.delete(path);
        if (from.startsWith('/var/lib/etcd')) this.data.delete(name);
      },
    ],
    [
      'DEBIAN_FRONTEND',
      (name, packages) => {
        this.hosts[name].changes.push(`install ${packages.join(' ')}`);
        this.installed.set(name, this.candidate);
      },
    ],
    [
      'etcd made no data from it',
      (name, [folder = '', token = '', , , , ...flags]) => {
        this.hosts[name].changes.push(`restore into ${folder}: ${flags.join(' ')}`);
        this.hosts[name].files.set(`${folder}/ready`, { text: token });
      },
    ],
    [
      'the new data is not there',
      (name, [folder = '', dataDir = '']) => {
        this.hosts[name].changes.push(`put ${folder} into ${dataDir}`);
        this.hosts[name].files.delete(`${folder}/ready`);
        this.data.add(name);
        // Restored data has a cluster of its own.
        this.etcd.members = [];
      },
    ],
    [
      SEND_SCRIPT,
      (name, [root = '', release = '', sum = '', , , top = '']) => {
        this.hosts[name].changes.push(`send ${top}`);
        this.hosts[name].files.set(`${root}/${release}/archive.sha256`, { text: `${sum}  ${top}.tar.gz\n` });
      },
    ],
    [SWITCH_SCRIPT, (name, [, release = '']) => this.#switch(name, release)],
    [
      'echo @stopped',
      async (name) => {
        this.#note(name, 'pause');
        await this.etcd.halt(name);
        await this.#start(name);
        return '@stopped\n@started\n';
      },
    ],
    [DISK_SCRIPT, () => 'copied, 0.002 s\n'.repeat(9)],
    ['"missing $missing"', () => `version ${VERSION}\nfolder /var/tmp\n`],
    [
      'etcd could not restore it',
      (name) => {
        this.hosts[name].changes.push('try the snapshot out');
        return 'hash 9 [{"HashKV":{"header":{"revision":9},"hash":77}}]\n';
      },
    ],
    ['systemctl show', () => 'ActiveState=failed\nSubState=failed\nResult=exit-code\nNRestarts=5\n'],
    [
      'cat -- "$1"',
      (name, [path = '']) => {
        const file = this.hosts[name].files.get(path);
        return file ? { stdout: file.text } : { code: 1 };
      },
    ],
    ['starts_at_boot', () => undefined],
    ['journalctl', () => undefined],
  ];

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

  async #answer(name: Name, { script, args }: Request): Promise<Answer> {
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
    const result = (await run?.(name, args)) ?? {};
    this.#report(name);
    return typeof result === 'string' ? { stdout: result } : result;
  }

  #switch(name: Name, release: string): void {
    const { changes, files } = this.hosts[name];
    changes.push(`switch to ${release}`);
    this.installed.set(name, release.replace('etcd-v', ''));
    files.set(CURRENT, { text: '', target: release });
    files.set(getChecksumFile(CURRENT), files.get(`${PROGRAM_FOLDER}/${release}/archive.sha256`) ?? { text: '' });
    for (const program of PROGRAMS) files.set(getProgramLink(program), { text: '', target: getLinkTarget(program) });
  }

  async #halt(name: Name, verb: string): Promise<void> {
    this.hosts[name].changes.push(verb);
    await this.etcd.halt(name);
  }

  async #start(name: Name): Promise<void> {
    const { files } = this.hosts[name];
    const settings = parseEnvironmentFile(files.get(CONF)?.text ?? '');
    const read = (setting: string) => files.get(settings[setting] ?? '')?.text ?? '';
    const revoked = files.get(settings.ETCD_CLIENT_CRL_FILE ?? '')?.bytes;
    const readTls = (prefix: string) => ({
      readPair: () => ({ cert: read(`ETCD_${prefix}CERT_FILE`), key: read(`ETCD_${prefix}KEY_FILE`) }),
      ca: read(`ETCD_${prefix}TRUSTED_CA_FILE`),
      requestCert: true,
      rejectUnauthorized: true,
      allowHTTP1: true,
    });
    this.data.add(name);
    await this.etcd.halt(name);
    await this.etcd.run(name, this.installed.get(name) ?? VERSION, settings, {
      client: { ...readTls(''), revoked },
      peer: readTls('PEER_'),
    });
  }

  /** Writes the facts of a host anew. */
  #report(name: Name): void {
    const { files } = this.hosts[name];
    const settings = parseEnvironmentFile(files.get(CONF)?.text ?? '');
    this.hosts[name].records = listFacts(files, {
      ...{ name, address: ADDRESSES[name], peers: Object.values(ADDRESSES), candidate: this.candidate },
      installed: this.installed.get(name) ?? VERSION,
      running: this.etcd.isRunning(name) ? { version: this.etcd.versionOf(name), settings } : undefined,
      dataDir: this.data.has(name) ? settings.ETCD_DATA_DIR : undefined,
    });
  }
}
