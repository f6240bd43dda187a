/** Takes a cluster and its controller back to an earlier state, so that an upgrade or a rescue can be repeated. */
import { CURRENT } from '../../src/etcd/release.ts';
import type { Host } from '../../test/lab/host.ts';
import type { FilledCluster } from './filled-cluster.ts';

const PATHS = `/var/lib/etcd /etc/etcd /var/lib/etcd-wizard ${CURRENT}`;
const STOP = 'systemctl kill -s HUP etcd; systemctl stop etcd';
/** While the lock file exists, the start check does not wait for the other members. */
const START = 'touch /run/etcd-wizard.lock; systemctl start etcd; rm /run/etcd-wizard.lock';

/** @returns what puts the state back, on these hosts or on all */
export async function saveCheckpoint({ lab, exec }: FilledCluster) {
  const whileStopped = async (script: string, hosts: readonly Host[]) => {
    for (const step of [STOP, script, START]) await Promise.all(hosts.map((host) => host.sh(step)));
  };
  await whileStopped(`tar -cPf /var/checkpoint.tar ${PATHS}`, lab.hosts);
  await exec(['tar', '-cf', 'checkpoint.tar', '.config', '.local']);
  return async (hosts = lab.hosts) => {
    await exec(['sh', '-c', 'rm -r .config .local && tar -xf checkpoint.tar']);
    await whileStopped(`rm -r ${PATHS} && tar -xPf /var/checkpoint.tar && sync -f /var/lib/etcd`, hosts);
  };
}
