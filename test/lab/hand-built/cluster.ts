/** A hand-built cluster with mutual TLS, whose files and settings a test can break. */
import { createPrivateKey } from 'node:crypto';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { etcdBinaries } from '../../setup/etcd.ts';
import { type Result, waitFor } from '../../setup/process.ts';
import type { Host } from '../host.ts';
import type { Lab } from '../lab.ts';
import type { Layout, Settings } from './layouts.ts';
import { issue, type Pair, type Request } from './pki.ts';

export type Kind = 'server' | 'peer';

export interface Variant {
  /**
   * Where the signing key is: on the second host, on all, beside the client's CA file, where the doctor cannot find it, in a subfolder
   * on the first host, or nowhere.
   */
  caKey?: 'host' | 'hosts' | 'client' | 'hidden' | 'subfolder' | 'lost';
  /** It is encrypted with {@link PASSPHRASE}. */
  hasPassphrase?: boolean;
  hasIntermediate?: boolean;
  /** One pair for both ports. */
  isShared?: boolean;
  /** The members were started with http peer URLs. */
  hasPlainPeers?: boolean;
  /** Peer URLs have DNS names without reverse records. */
  hasPeerNames?: boolean;
  /** The CA's name constraints, in openssl's syntax. */
  constraints?: string;
  /** The lab's other hosts are left for clients. Default: all. */
  members?: number;
}

export const CLIENT_FILES = ['--cacert', 'tls/ca.pem', '--cert', 'tls/client.pem', '--key', 'tls/client-key.pem'];
export const PASSPHRASE = 'open "sesame" $5';
export const PEER_DOMAIN = 'peers.attic.lan';
const BLANK: Pair = { certificate: '', key: '' };

export class HandBuiltCluster {
  readonly lab: Lab;
  readonly layout: Layout;
  readonly variant: Variant;
  readonly hosts: readonly Host[];
  root = BLANK;
  signer = BLANK;
  readonly #settings = new Map<Host, Settings>();
  readonly #requests = new Map<string, Request>();

  constructor(lab: Lab, layout: Layout, variant: Variant) {
    this.lab = lab;
    this.layout = layout;
    this.variant = variant;
    this.hosts = lab.hosts.slice(0, variant.members);
  }

  /** Replaces whatever an earlier case left, and stores one key. @param prepare runs before the members start */
  async build(prepare?: () => Promise<unknown>): Promise<void> {
    const { lab, layout } = this;
    const { caKey = 'host', hasIntermediate } = this.variant;
    await Promise.all(this.hosts.map(layout.stop));
    this.root = await this.issue({ name: 'etcd-ca', constraints: this.variant.constraints });
    this.signer = hasIntermediate ? await this.issue({ name: 'etcd-issuer', signer: this.root }) : this.root;
    await this.#writeClient();
    const name = hasIntermediate ? 'intermediate' : 'ca';
    for (const host of this.hosts) {
      await host.sh(
        `rm -rf /var/backups/etcd-fix-* /home/pi/etcd-fix-* /etc/etcd* ${layout.folder} /var/lib/etcd; install -d -m 700 -o ${layout.user} /var/lib/etcd`,
      );
      await host.write(this.certificate('ca'), this.root.certificate);
      if (hasIntermediate) await host.write(this.certificate('intermediate'), this.signer.certificate);
      if (caKey === 'hosts' || (caKey === 'host' && host === lab.host(1)))
        await host.write(this.key(name), this.#protect(this.signer), { mode: 0o600 });
      if (caKey === 'subfolder' && host === lab.host(0)) {
        await host.write(this.certificate(`ca/${name}`), this.signer.certificate);
        await host.write(this.key(`ca/${name}`), this.#protect(this.signer), { mode: 0o600 });
      }
      for (const kind of ['server', 'peer'] as const) await this.reissue(host, kind, {});
    }
    await prepare?.();
    await Promise.all(this.hosts.map((host) => layout.start(host, this.settings(host))));
    await waitFor('the new cluster', async () => (await this.countHealthy()) === this.hosts.length, 90_000, 300);
    await waitFor('the first key', async () => (await this.etcdctl(lab.host(0), 'put kept before')).code === 0, 20_000);
  }

  issue(request: Request): Promise<Pair> {
    return issue(join(this.lab.controller.home, 'pki'), request);
  }

  #protect({ key }: Pair): string {
    if (!this.variant.hasPassphrase) return key;
    const options = { type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase: PASSPHRASE } as const;
    return createPrivateKey(key).export(options).toString();
  }

  /** Replaces files in the client's folder on this computer. */
  async writeOwn(files: Record<string, string>): Promise<void> {
    for (const [name, text] of Object.entries(files))
      await writeFile(join(this.lab.controller.home, 'tls', name), text);
  }

  #withChain({ certificate }: Pair, signer: Pair | undefined): string {
    return signer === this.signer && signer !== this.root ? certificate + signer.certificate : certificate;
  }

  async #writeClient(): Promise<void> {
    const folder = join(this.lab.controller.home, 'tls');
    await rm(folder, { recursive: true, force: true });
    await mkdir(folder);
    const client = await this.issue({ name: 'root', signer: this.signer, usages: 'clientAuth' });
    const files = {
      'ca.pem': this.root.certificate,
      'client.pem': this.#withChain(client, this.signer),
      'client-key.pem': client.key,
      ...(this.variant.caKey !== 'lost' && { 'etcd-ca.secret': this.root.key, 'etcd-issuer.secret': this.signer.key }),
      ...(this.variant.caKey === 'client' && { 'ca-key.pem': this.#protect(this.root) }),
    };
    await this.writeOwn(files);
  }

  #stem(name: string): string {
    return join(this.layout.folder, this.variant.isShared && name === 'peer' ? 'server' : name);
  }

  certificate(name: string): string {
    return this.#stem(name) + this.layout.endings[0];
  }

  key(name: string): string {
    return this.#stem(name) + this.layout.endings[1];
  }

  /** Changes add up, so that one certificate can have two faults. */
  async reissue(host: Host, kind: Kind, changes: Partial<Request>): Promise<void> {
    const id = `${host.name}:${this.#stem(kind)}`;
    const sans = [`IP:${host.address}`, 'IP:127.0.0.1', `DNS:${host.name}.${PEER_DOMAIN}`];
    const usual = { name: host.name, signer: this.signer, usages: 'serverAuth,clientAuth', sans };
    const request = { ...usual, ...this.#requests.get(id), ...changes };
    this.#requests.set(id, request);
    const pair = await this.issue(request);
    await host.write(this.certificate(kind), this.#withChain(pair, request.signer));
    await host.write(this.key(kind), pair.key, { mode: 0o600, owner: this.layout.user });
  }

  /** Changes to them apply at the next {@link restart}. */
  settings(host: Host): Settings {
    const { hasPlainPeers, hasPeerNames } = this.variant;
    const scheme = hasPlainPeers ? 'http' : 'https';
    const peerUrl = ({ name, address }: Host) =>
      `${scheme}://${hasPeerNames ? `${name}.${PEER_DOMAIN}` : address}:2380`;
    const settings = this.#settings.get(host) ?? {
      name: host.name,
      'data-dir': '/var/lib/etcd',
      'listen-client-urls': `https://127.0.0.1:2379,https://${host.address}:2379`,
      'advertise-client-urls': `https://${host.address}:2379`,
      'listen-peer-urls': `${scheme}://${host.address}:2380`,
      'initial-advertise-peer-urls': peerUrl(host),
      'initial-cluster': this.hosts.map((each) => `${each.name}=${peerUrl(each)}`).join(','),
      'listen-metrics-urls': this.layout.metricsUrl,
      'cert-file': this.certificate('server'),
      'key-file': this.key('server'),
      'trusted-ca-file': this.certificate('ca'),
      'client-cert-auth': 'true',
      'peer-cert-file': this.certificate('peer'),
      'peer-key-file': this.key('peer'),
      'peer-trusted-ca-file': this.certificate('ca'),
      'peer-client-cert-auth': 'true',
    };
    this.#settings.set(host, settings);
    return settings;
  }

  async restart(hosts: readonly Host[]): Promise<void> {
    await Promise.all(hosts.map(this.layout.stop));
    await Promise.all(hosts.map((host) => this.layout.start(host, this.settings(host))));
  }

  /** Asks the metrics port, which works whatever the certificates are. */
  async countHealthy(): Promise<number> {
    const ask = (host: Host) => host.exec('timeout 2 busybox wget -qO- http://127.0.0.1:2381/health');
    return (await Promise.all(this.hosts.map(ask))).filter(({ code }) => code === 0).length;
  }

  async etcdctl({ address }: Host, command: string): Promise<Result> {
    const { etcdctl } = await etcdBinaries(this.layout.version);
    return this.lab.controller.exec(etcdctl, [
      ...CLIENT_FILES,
      `--endpoints=https://${address}:2379`,
      ...command.split(' '),
    ]);
  }

  /** Checksums of the certificates, keys and configuration files of each host. */
  listContents(): Promise<string[][]> {
    const places = '/etc/etcd* /etc/kubernetes* /etc/default/etcd* /etc/systemd/system/etcd* /var/backups /home/pi';
    const files = `find ${places} -type f -exec md5sum {} +`;
    // What kubeadm replaces is kept in an archive.
    const archived = 'for file in /var/backups/etcd-fix-*/*.tar; do tar -xf "$file" --to-command=md5sum; done';
    const list = async (host: Host) =>
      (await host.sh(`{ ${files}; ${archived}; } 2>/dev/null | cut -c -32`)).split('\n');
    return Promise.all(this.hosts.map(list));
  }
}
