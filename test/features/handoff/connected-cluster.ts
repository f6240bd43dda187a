/** A fake cluster to which tests connect K3s. */
import { expect } from 'vitest';
import { ADDRESSES, FakeCluster, type Name, PORTS } from '../../support/fake-cluster.ts';

export const OTHER = `root@${ADDRESSES.pi4}:${PORTS.ssh}`;
export const CERTIFICATE = '/etc/rancher/k3s/etcd/client.pem';
export const DROP_IN = '/etc/rancher/k3s/config.yaml.d/90-etcd-wizard.yaml';

export function setUpCluster() {
  const cluster = new FakeCluster('built');
  const read = (host: Name, path: string) => cluster.hosts[host].files.get(path)?.text;
  const readCurrent = async (client = 'k3s') => (await cluster.state.clients.read(client))?.certPem ?? expect.fail();
  const run = (line: string, ...parts: string[]) => cluster.expectRun(`${line} --yes --accept-new-host-keys`, 0, parts);
  /** For a run that leaves part of its work undone. */
  const runPartly = (line: string, ...parts: string[]) =>
    cluster.expectRun(`${line} --yes --accept-new-host-keys`, 4, parts);
  const connect = (hosts: string, ...parts: string[]) => run(`handoff k3s lab --hosts ${hosts} --no-check`, ...parts);
  return { cluster, read, readCurrent, run, runPartly, connect };
}
