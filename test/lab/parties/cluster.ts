/** The cluster of one setup of the table, its two computers, and what happens to its hosts. */
import { appendFile, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'vitest';
import { parse, stringify } from 'yaml';
import { DEFAULT_ETCD } from '../../setup/etcd.ts';
import { OwnersCa } from '../choices/owners-ca.ts';
import type { Controller } from '../controller.ts';
import type { Host } from '../host.ts';
import { Lab } from '../lab.ts';
import { switchOff, switchOn } from '../neglect.ts';
import { type Holder, type Login, PKI } from './holders.ts';
import type { Combination } from './pairs.ts';
import { type Files, Tools } from './tools.ts';

export const TIMEOUT_MS = 900_000;
const RENEW = '/etc/etcd-wizard/renewal/renew.sh';

interface ProfileFile {
  certificates: { clients: { commonName: string }[] };
  consumers: (string | { kind: string })[];
}

export async function record(text: string): Promise<void> {
  const transcript = process.env.ETCD_WIZARD_TEST_TRANSCRIPT;
  if (transcript) await appendFile(transcript, `${new Date().toISOString()} ${text}\n`);
}

export class Computer {
  readonly #name: string;
  readonly #controller: Controller;

  constructor(name: string, controller: Controller) {
    this.#name = name;
    this.#controller = controller;
  }

  /** Another exit code fails the row, but its files are still tried. */
  async run(line: string, codes = [0]): Promise<{ code: number | null; stdout: string }> {
    const result = await this.#controller.run([...line.split(' '), '--yes'], { timeoutMs: TIMEOUT_MS });
    const transcript = `${this.#name}$ etcd-wizard ${line}\n${result.stdout}${result.stderr}[exit ${result.code}]`;
    await record(transcript);
    const isInRow = expect.getState().currentTestName !== undefined;
    (isInRow ? expect.soft : expect)(codes, transcript).toContain(result.code);
    return result;
  }

  /** Adds fields to clients, and replays. */
  editClients(fields: Record<string, object>): Promise<void> {
    return this.#replayEdit(({ certificates }) => {
      for (const client of certificates.clients) Object.assign(client, fields[client.commonName]);
    });
  }

  limit(prefixesByClient: Record<string, string[]>): Promise<void> {
    const toFields = (prefixes: string[]) => ({ access: prefixes.map((prefix) => ({ prefix, may: 'write' })) });
    const fields = Object.entries(prefixesByClient).map(([name, prefixes]) => [name, toFields(prefixes)]);
    return this.editClients(Object.fromEntries(fields));
  }

  /** @param names of clients and of programs */
  dropFromProfile(names: readonly string[]): Promise<void> {
    return this.#replayEdit((file) => {
      file.certificates.clients = file.certificates.clients.filter(({ commonName }) => !names.includes(commonName));
      file.consumers = file.consumers.filter((each) => !names.includes(typeof each === 'string' ? each : each.kind));
    });
  }

  async restore(snapshot: string): Promise<void> {
    await this.run(`snapshot restore homelab ${snapshot} --over homelab`);
  }

  async #replayEdit(edit: (file: ProfileFile) => void): Promise<void> {
    const path = join(this.#controller.home, '.config/etcd-wizard/profiles/homelab.yaml');
    const file = parse(await readFile(path, 'utf8'));
    edit(file);
    await writeFile(path, stringify(file));
    await this.run('replay homelab');
  }
}

export class Cluster {
  readonly tools: Tools;
  members: readonly Host[];
  /** From before the first row. */
  snapshot = '';
  readonly #lab: Lab;
  readonly #computers: Record<Combination['computer'], Computer>;
  readonly #exported = new Map<string, Files>();
  #ca: OwnersCa | undefined;
  #acting: Computer;

  private constructor(lab: Lab, second: Controller) {
    this.#lab = lab;
    this.#computers = { first: new Computer('first', lab.controller), second: new Computer('second', second) };
    this.#acting = this.#computers.first;
    this.members = lab.hosts.slice(0, 3);
    this.tools = new Tools(lab.controller, this.#toPath('root/ca.pem'));
  }

  static async start(setup: Combination['setup'], hosts: string[], connections: string[]): Promise<Cluster> {
    const lab = await Lab.start({ hosts, etcd: setup === 'Vault' ? '3.5' : DEFAULT_ETCD });
    const second = await lab.newController('second');
    const cluster = new Cluster(lab, second);
    try {
      await cluster.#build(setup, second);
      await cluster.#connect(connections);
      return cluster;
    } catch (error) {
      await cluster.stop();
      throw error;
    }
  }

  async stop(): Promise<void> {
    await this.#ca?.stop();
    await this.#lab.stop();
  }

  async #build(setup: Combination['setup'], second: Controller): Promise<void> {
    const { controller } = this.#lab;
    if (setup === 'Vault') this.#ca = await OwnersCa.start(this.#lab, 'vault');
    for (const { variables } of [controller, second]) Object.assign(variables, this.#ca?.variables);
    const clients = ['root', 'laptop', 'desktop', 'operator'].map((commonName) => ({ commonName }));
    const profile = await controller.profile({
      hosts: this.members.map(({ name, address }) => ({ name, address, ssh: { user: 'pi' } })),
      runtime: 'systemd',
      ca: this.#ca?.describe(controller.home),
      certificates: { clients, ...(setup === 'kubeadm layout' && { directory: PKI }) },
    });
    const { first } = this.#computers;
    await first.run(`profile import ${profile}`);
    if (setup === 'Vault') await first.run('vault prepare homelab');
    await first.run('replay homelab');
    for (const name of ['root', 'laptop', 'desktop']) await this.#export(name);
    const pack = `${this.#toPath('pack')} --passphrase-file ${this.#toPath('passphrase')}`;
    await writeFile(this.#toPath('passphrase'), 'correct horse battery staple\n', { mode: 0o600 });
    await first.run(`profile export homelab ${pack} --with-state`);
    await this.#computers.second.run(`profile import ${pack}`);
  }

  async #connect(connections: string[]): Promise<void> {
    const { first } = this.#computers;
    await Promise.all(this.#lab.hosts.map(addPostgresAccount));
    for (const [kind, names = ''] of connections.map((each) => each.split(' '))) {
      const hosts = names.split(',').map((name) => this.#findHost(name));
      const list = hosts.map((host) => (this.members.includes(host) ? host.name : `pi@${host.address}`));
      await first.run(`handoff ${kind} homelab --hosts ${list.join()}`);
    }
    const { stdout } = await first.run('snapshot save homelab');
    this.snapshot = /\/\S+\.db/.exec(stdout)?.[0] ?? expect.fail(stdout);
  }

  /** The user changes computers, and catches up there as the manual says. */
  async switchTo(name: Combination['computer']): Promise<Computer> {
    const computer = this.#computers[name];
    if (computer !== this.#acting) await computer.run('profile pull homelab');
    this.#acting = computer;
    return computer;
  }

  /**
   * Copies a holder's present files.
   * @param exportsAgain a client on a computer otherwise keeps its last export
   */
  async copyFiles({ source }: Holder, exportsAgain = false): Promise<Files> {
    if ('client' in source) {
      const kept = exportsAgain ? undefined : this.#exported.get(source.client);
      return { ...(kept ?? (await this.#export(source.client))), ...(source.login && { login: source.login }) };
    }
    const host = this.#findHost(source.host);
    const { username, password } = source.settings ? parse(await host.read(source.settings)).etcd3 : ({} as Login);
    const files = await this.tools.save(await host.read(source.cert), await host.read(source.key));
    return { ...files, ...(password && { login: { username, password } }) };
  }

  async #export(client: string): Promise<Files> {
    const folder = this.#toPath(client);
    await this.#acting.run(`certs export homelab --client ${client} --out ${folder} --force`);
    const read = (suffix: string) => readFile(join(folder, client + suffix), 'utf8');
    const files = await this.tools.save(await read('.pem'), await read('-key.pem'));
    this.#exported.set(client, files);
    return files;
  }

  /** Runs etcdctl with root's certificate. */
  async askAsRoot(args: string[], input?: string): Promise<string> {
    const root = this.#exported.get('root') ?? expect.fail('root is not exported');
    const { code, stdout, stderr } = await this.tools.etcdctl(root, this.members, args, 30, input);
    expect(code, stderr).toBe(0);
    return stdout;
  }

  async addUser({ username, password }: Login, prefix: string): Promise<void> {
    await this.askAsRoot(['user', 'add', username, '--interactive=false'], `${password}\n`);
    await this.askAsRoot(['role', 'add', username]);
    await this.askAsRoot(['role', 'grant-permission', '--prefix=true', username, 'readwrite', prefix]);
    await this.askAsRoot(['user', 'grant-role', username, username]);
  }

  /** A fake of `kubeadm join --control-plane`, which writes the first host's pair over that of the joining host. */
  async joinControlPlanes(): Promise<void> {
    const [first, ...others] = this.members;
    for (const path of ['crt', 'key'].map((suffix) => `${PKI}/apiserver-etcd-client.${suffix}`)) {
      const input = await first?.read(path);
      for (const host of others) await host.sh(`cat >${path}`, { input: input ?? '' });
    }
  }

  /**
   * Exit code 4 leaves work to the printed commands: a program stays in the profile until it is disconnected, and two members
   * cannot restart with a quorum.
   */
  async removeMember(computer: Computer, name: string): Promise<void> {
    const { code, stdout } = await computer.run(`member remove homelab ${name}`, [0, 4]);
    this.members = this.members.filter((host) => host.name !== name);
    if (code !== 4) return;
    const disconnect = /handoff \S+ homelab --disconnect \S+/.exec(stdout)?.[0];
    if (disconnect) await computer.run(disconnect, [0, 4]);
    await computer.run('replay homelab');
  }

  async replaceReinstalledMember(computer: Computer, name: string): Promise<void> {
    const host = this.#findHost(name);
    await host.reflash();
    await addPostgresAccount(host);
    await computer.run(`member replace homelab ${name}`);
  }

  /** The successor takes the member's name, and with it the name of its Vault login. */
  async replaceLostMember(computer: Computer, name: string, successorName: string): Promise<void> {
    const [lost, successor] = [this.#findHost(name), this.#findHost(successorName)];
    await lost.sh(`${RENEW} check`);
    await switchOff(lost);
    await computer.run(`member replace homelab ${name} --address ${successor.address}`);
    this.members = this.members.map((host) => (host === lost ? successor : host));
    await successor.sh(`${RENEW} check`);
  }

  async bringBackToRenew(name: string): Promise<void> {
    const host = this.#findHost(name);
    await switchOn(host);
    // The certificates live for five years.
    const clock = '#!/bin/sh\n[ "$*" != +%s ] || set -- -d "4 years" +%s\nexec /bin/date "$@"\n';
    await host.write('/usr/local/sbin/date', clock, { mode: 0o755 });
    const { code, stdout, stderr } = await host.exec(RENEW, { timeoutMs: TIMEOUT_MS });
    await record(`${name}$ ${RENEW}\n${stdout}${stderr}[exit ${code}]`);
    // A renewal that never reaches Vault would prove nothing.
    expect.soft(stderr, 'Vault’s answer to the login').toContain('(400)');
  }

  #findHost(name: string): Host {
    return this.#lab.hosts.find((host) => host.name === name) ?? expect.fail(`no host ${name}`);
  }

  #toPath(name: string): string {
    return join(this.#lab.controller.home, name);
  }
}

/** Patroni's files belong to that group. */
const addPostgresAccount = (host: Host) => host.sh('useradd --system --user-group postgres');
