/** A cluster on lab hosts with a client that keeps writing, and a model of what the cluster should be like. */

import { readFile, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect } from 'vitest';
import { parse, stringify } from 'yaml';
import type { ProfileFile } from '../../../src/profile/schema.ts';
import { DEFAULT_ETCD, etcdBinaries } from '../../setup/etcd.ts';
import { type Result, type Running, start, waitFor } from '../../setup/process.ts';
import { release } from '../../setup/release.ts';
import { findRestic } from '../../setup/restic.ts';
import { type CaChoice, OwnersCa } from '../choices/owners-ca.ts';
import type { Host } from '../host.ts';
import { extraRepository, USERS } from '../image.ts';
import { Lab } from '../lab.ts';
import { serveReleases } from '../mirror.ts';
import { Votes } from './votes.ts';

export const STATE = '.local/state/etcd-wizard/homelab';
const PROFILE = '.config/etcd-wizard/profiles/homelab.yaml';
const TOKEN = 'tk_AgQdq7mVBoFD37zQVN29RhuMzNIz2';
const PACKAGES = ['curl', 'restic'];

/** The default release, or Debian 12's package. */
type Install = 'archive' | 'package';

export class Cluster {
  readonly lab: Lab;
  readonly ca: OwnersCa;
  /** Phases of CA rotations so far. */
  phases = 0;
  /** For the command: restic reads the copies, and sudo asks for a password. */
  readonly env: Record<string, string>;
  members: Host[];
  /** The features that are switched on. */
  readonly features = { users: false, alerts: false, snapshots: false, copies: false };
  /** Files with revoked certificates and their keys. */
  revoked: string[] = [];
  readonly acknowledged: string[] = [];
  readonly votes = new Votes();
  /** How the cluster was first set up. */
  install: Install = 'archive';
  /** The one host whose package gets upgraded. With more, the others could not join again. */
  upgraded: Host | undefined;
  /** What all members run, if it comes from a release archive. */
  version: string | undefined;
  readonly #etcdctl: string;
  readonly #alertService: Running;
  #writer: Promise<void> | undefined;
  #isWriting = false;
  #writes = 0;

  private constructor(lab: Lab, ca: OwnersCa, etcdctl: string, restic: string) {
    this.lab = lab;
    this.ca = ca;
    this.env = {
      PATH: `${restic}:${process.env.PATH}`,
      ETCD_WIZARD_SUDO_PASSWORD: USERS.pat.password,
      ...ca.variables,
    };
    this.members = lab.hosts.slice(0, 3);
    this.#etcdctl = etcdctl;
    const script = fileURLToPath(new URL('../fake-ntfy.mjs', import.meta.url));
    const messages = join(lab.controller.home, 'messages');
    const [command, args] = lab.controller.command(process.execPath, [script, lab.address, '8080', messages]);
    this.#alertService = start('setpriv', ['--pdeathsig', 'KILL', command, ...args], { timeoutMs: 0, env: { TOKEN } });
  }

  /** Four hosts for members and one for copies. The profile is saved, and nothing is applied yet. */
  static async start(install: Install, hasDropbear: boolean, choice: CaChoice): Promise<Cluster> {
    const pis = ['pi1', 'pi2', 'pi3', 'pi4'];
    const lab = await Lab.start({ hosts: [...pis, 'nas'], dropbear: hasDropbear ? pis : [], changesAddresses: true });
    const ca = await OwnersCa.start(lab, choice);
    const cluster = new Cluster(lab, ca, (await etcdBinaries('3.5')).etcdctl, (await findRestic('bookworm')) ?? '');
    for (const name of PACKAGES) await symlink(await extraRepository('bookworm', name), join(lab.www, name));
    await Promise.all(lab.hosts.map(addRepositories));
    for (const [name, secret] of Object.entries({ token: TOKEN, passphrase: 'correct horse' }))
      await writeFile(join(lab.controller.home, name), secret, { mode: 0o600 });
    cluster.install = install;
    if (install === 'archive') {
      Object.assign(cluster.env, await serveReleases(lab, DEFAULT_ETCD));
      cluster.version = (await release(DEFAULT_ETCD)).version;
    }
    const profile = await lab.controller.profile({
      hosts: cluster.members.map(({ name, address }) => ({ name, address, ssh: { user: 'pat' } })),
      etcd: { install, version: cluster.version, extraArgs: { 'quota-backend-bytes': 12 * 2 ** 20 } },
      ca: ca.describe(lab.controller.home),
      certificates: { clients: [{ commonName: 'root' }, { commonName: 'laptop' }] },
    });
    await cluster.run('profile', 'import', profile, '--yes');
    if (choice === 'vault') await cluster.run('vault', 'prepare', 'homelab', '--yes');
    return cluster;
  }

  async stop(): Promise<void> {
    await this.stopWriting();
    this.#alertService.child.kill('SIGKILL');
    await this.ca.stop();
    await this.lab.stop();
  }

  /** The host for members that has none. */
  get spare(): Host | undefined {
    return this.lab.hosts.slice(0, 4).find((host) => !this.members.includes(host));
  }

  /** Runs a command that must succeed. @returns its standard output */
  async run(...args: string[]): Promise<string> {
    const result = await this.lab.run(args, { env: this.env });
    expect(result, `${args.join(' ')}\n${result.stdout}${result.stderr}`).toMatchObject({ code: 0 });
    return result.stdout;
  }

  async editProfile(edit: (profile: ProfileFile) => void): Promise<void> {
    const path = join(this.lab.controller.home, PROFILE);
    const profile: ProfileFile = parse(await readFile(path, 'utf8'));
    edit(profile);
    await writeFile(path, stringify(profile));
  }

  async reflash(host: Host): Promise<void> {
    await this.votes.read(host);
    await host.reflash();
    await addRepositories(host);
  }

  /** @param options.pair file with a certificate and its key; default: root's current one */
  etcdctl(
    args: readonly string[],
    { pair = `${STATE}/clients/root.pem`, hosts = this.members, input = '' } = {},
  ): Promise<Result> {
    const endpoints = hosts.map(({ address }) => `https://${address}:2379`).join(',');
    const flags = [`--endpoints=${endpoints}`, `--cacert=${STATE}/ca.pem`, `--cert=${pair}`, `--key=${pair}`];
    return this.lab.controller.exec(this.#etcdctl, [...flags, '--command-timeout=3s', ...args], { input });
  }

  async waitForMembers(): Promise<void> {
    await waitFor('all members serve', async () => (await this.etcdctl(['endpoint', 'health'])).code === 0, 90_000);
  }

  startWriting(): void {
    this.#isWriting = true;
    this.#writer ??= (async () => {
      while (this.#isWriting) {
        const key = `written/${++this.#writes}`;
        if ((await this.etcdctl(['put', key, 'x'])).code === 0) this.acknowledged.push(key);
        await new Promise((resolve) => setTimeout(resolve, 500));
      }
    })();
  }

  async stopWriting(): Promise<void> {
    this.#isWriting = false;
    await this.#writer;
    this.#writer = undefined;
  }
}

const addRepositories = (host: Host) =>
  host.sh(
    'for name; do sed "s/debian/$name/;q" /etc/apt/sources.list; done >/root/list; cat /root/list >>/etc/apt/sources.list',
    {
      args: PACKAGES,
    },
  );
