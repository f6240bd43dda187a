/** A running cluster that was built by other means, on hosts in memory: one unit on each host starts etcd. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach } from 'vitest';
import { encodeMessage } from '../../../src/etcd/protobuf.ts';
import { answerCall, etcdServer, type Running, STATUS } from '../../health/servers.ts';
import { process, record, text, unit } from '../../hosts/discovery/report.ts';
import { HostedHome } from '../../support/hosted-home.ts';

const ADDRESSES = { pi1: '127.0.0.1', pi2: '127.0.0.2' };
type Name = keyof typeof ADDRESSES;

export const KUBEADM_PKI = '/etc/kubernetes/pki/etcd';

interface EtcdOptions {
  flags?: readonly string[];
  scheme?: 'http' | 'https';
  /** Of clients; hosts reach the etcd that `serve` begins at 2379, too. */
  port?: number;
}

export class ForeignCluster extends HostedHome<Name> {
  readonly #open: Running[] = [];

  constructor() {
    super(['pi1', 'pi2'], ADDRESSES);
    beforeEach(() => {
      this.clear();
      for (const host of Object.values(this.hosts)) {
        host.files.clear();
        host.routes.clear();
        host.records = [];
        host.refusesLogins = false;
        // Scripts that print a file, whose path is an argument or the input.
        host.answer = ({ args, input }) => {
          const file = host.files.get(input.toString().trim() || (args[0] ?? ''));
          return file ? { stdout: file.text } : { code: 1 };
        };
      }
    });
    afterEach(() => Promise.all(this.#open.splice(0).map((etcd) => etcd.close())));
  }

  login = (name: Name): string => `root@${ADDRESSES[name]}:${this.hosts[name].port}`;

  /** Adopts it by its first host. */
  adopt = (options = ''): Promise<string> =>
    this.show(`adopt ${this.login('pi1')} --accept-new-host-keys ${options}`.trim());

  showProfile = async (name: string): Promise<string> =>
    this.nameWords(await readFile(join(this.path, `.config/etcd-wizard/profiles/${name}.yaml`), 'utf8'));

  /** Begins to answer with a list of members, names by address. */
  async serve(
    listed: Readonly<Record<string, string>>,
    { pair, port }: { pair?: { cert: string; key: string }; port?: number } = {},
  ): Promise<number> {
    const scheme = pair ? 'https' : 'http';
    const members = (own: number) =>
      Object.entries(listed).map(([address, name], index) => {
        const [peer, client] = [`${scheme}://${address}:2380`, `${scheme}://${address}:${port ?? own}`];
        return encodeMessage({ 2: encodeMessage({ 1: BigInt(index + 1), 2: name, 3: peer, 4: client }) });
      });
    const etcd: Running = await etcdServer(pair, (stream, path) =>
      answerCall(stream, path.endsWith('/Status') ? encodeMessage(STATUS) : Buffer.concat(members(etcd.port))),
    );
    this.#open.push(etcd);
    for (const host of Object.values(this.hosts))
      host.routes.set('127.0.0.1:2379', etcd.port).set(`127.0.0.1:${etcd.port}`, etcd.port);
    return etcd.port;
  }

  /** Starts an etcd by a unit. */
  start(name: Name, { flags = [], scheme = 'http', port = 2379 }: EtcdOptions = {}): void {
    const url = `${scheme}://${ADDRESSES[name]}`;
    const argv = [
      ...[`--name=${name}`, '--data-dir=/var/lib/etcd', `--advertise-client-urls=${url}:${port}`],
      `--listen-client-urls=${url}:${port}`,
      ...[`--initial-advertise-peer-urls=${url}:2380`, `--listen-peer-urls=${url}:2380`],
    ];
    this.hosts[name].records = [
      ...process({ pid: 7, service: 'etcd', argv: [...argv, ...flags] }),
      ...unit('etcd', '[Service]\nExecStart=/usr/bin/etcd\n', { MainPID: 7 }),
      record('ip', [`2: eth0    inet ${ADDRESSES[name]}/24 scope global eth0`]),
      record('init', ['systemd']),
    ];
  }

  /** Starts an etcd in kubeadm's static pod. */
  startPod(
    name: Name,
    { image = 'registry.k8s.io/etcd:3.5.24-0', data = '/var/lib/etcd', pki = KUBEADM_PKI, isControlPlane = false } = {},
  ): void {
    const url = `https://${ADDRESSES[name]}`;
    const argv = [
      ...[`--name=${name}`, '--data-dir=/var/lib/etcd', '--client-cert-auth=true'],
      ...[`--advertise-client-urls=${url}:2379`, `--listen-client-urls=${url}:2379`],
      ...[`--initial-advertise-peer-urls=${url}:2380`, `--listen-peer-urls=${url}:2380`],
      ...[`--cert-file=${pki}/server.crt`, `--key-file=${pki}/server.key`, `--trusted-ca-file=${pki}/ca.crt`],
      `--peer-trusted-ca-file=${pki}/ca.crt`,
    ];
    const manifest = '/etc/kubernetes/manifests/etcd.yaml';
    this.hosts[name].records = [
      ...process({ pid: 7, container: 'f00', user: 'root', argv }),
      record('manifest', [manifest]),
      text(
        manifest,
        `apiVersion: v1\nkind: Pod\nmetadata: { name: etcd }\nspec:\n  containers:
  - { command: [etcd, ${argv.join(', ')}], image: ${image}, volumeMounts: [{ mountPath: /var/lib/etcd, name: data }] }
  volumes: [{ hostPath: { path: ${data} }, name: data }]\n`,
      ),
      record('ip', [`2: eth0    inet ${ADDRESSES[name]}/24 scope global eth0`]),
      record('init', ['systemd']),
    ];
    if (isControlPlane) this.hosts[name].files.set('/etc/kubernetes/manifests/kube-apiserver.yaml', { text: '' });
  }
}
