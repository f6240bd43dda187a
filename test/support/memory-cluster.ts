/** A home that knows a cluster on hosts in memory, whose etcd answers. */
import { cp, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach } from 'vitest';
import { ClusterState } from '../../src/state/cluster.ts';
import { makeAuthority } from '../health/cluster.ts';
import { leafSpec } from '../pki/certificates.ts';
import { HostedHome } from './hosted-home.ts';
import { MemoryEtcd } from './memory-etcd.ts';

const MEMBERS = ['pi1', 'pi2'] as const;

/** Each test begins with the same home, hosts and members. Its host `other` is no member. */
export class MemoryCluster extends HostedHome<'pi1' | 'pi2' | 'other'> {
  readonly state = new ClusterState(join(this.path, '.local/state/etcd-wizard'), 'lab');
  readonly etcd = new MemoryEtcd((member, call) => this.hosts[member as 'pi1'].changes.push(`etcd: ${call}`));

  /** Signs for its members and clients; after the hooks that go before all tests. */
  authority: Awaited<ReturnType<typeof makeAuthority>> | undefined;

  /** @param clients common names of those whose certificates are there */
  constructor(clients: readonly string[] = ['root']) {
    super([...MEMBERS, 'other']);
    const ports: number[] = [];
    let kept = '';
    beforeAll(async () => {
      kept = await mkdtemp(join(tmpdir(), 'etcd-wizard-kept-'));
      const authority = await makeAuthority();
      this.authority = authority;
      for (const anchor of ['client', 'peer'] as const)
        await this.state.saveCa(anchor, { certificatePem: authority.caPem });
      for (const commonName of clients) {
        const leaf = await authority.issue({ role: 'client', commonName });
        await this.state.clients.save({ ...leaf, spec: leafSpec({ ...leaf.spec, id: `client/${commonName}` }) });
      }
      const server = await authority.issue({ role: 'server', ipAddresses: ['127.0.0.1'] });
      for (const name of MEMBERS) {
        const port = await this.etcd.start(name, { cert: server.certificatePem, key: server.keyPem });
        this.words.set(`${port}`, `ETCD-${name}`);
        ports.push(port);
      }
      await cp(this.path, kept, { recursive: true });
    });
    beforeEach(async () => {
      this.clear();
      await cp(kept, this.path, { recursive: true });
      this.etcd.reset();
      for (const host of Object.values(this.hosts)) {
        for (const each of [host.files, host.names, host.routes]) each.clear();
        Object.assign(host, { records: [], answer: () => ({}), refusesLogins: false });
        for (const port of ports) host.routes.set(`127.0.0.1:${port}`, port);
      }
      await this.configure();
    });
    afterAll(async () => {
      await this.etcd.stop();
      await rm(kept, { recursive: true });
    });
  }

  /**
   * Writes `lab.yaml`.
   * @param more lines of the profile @param fields more of each member
   */
  async configure(more = '', fields: Partial<Record<(typeof MEMBERS)[number], string>> = {}): Promise<void> {
    const hosts = MEMBERS.map((name, index) => {
      const ports = `clientPort: ${new URL(this.etcd.members[index]?.clientUrl ?? '').port}, peerPort: ${2380 + index}, ssh: { port: ${this.hosts[name].port} }`;
      return `  - { name: ${name}, address: 127.0.0.1, ${ports}, ${fields[name] ?? ''} }\n`;
    });
    await writeFile(join(this.path, 'lab.yaml'), `schemaVersion: 1\nname: lab\nhosts:\n${hosts.join('')}${more}\n`);
  }
}
