import { type Runs, START } from '../../support/fake-cluster.ts';

export const runs: Runs = (cluster) => ({
  'replay that is interrupted by a failure': [
    () => cluster.wipe(),
    () => cluster.show('replay lab --accept-new-host-keys', { isTyped: true, input: 'n\n' }),
    () => cluster.failures.set('pi2', START),
    'replay lab --yes',
    'replay lab --yes',
    'replay lab --yes',
  ],
  'replay of changed hosts': [
    () => {
      const conf = cluster.hosts.pi2.files.get('/etc/etcd/etcd.conf');
      if (conf) conf.text += 'ETCD_SNAPSHOT_COUNT="7"\n';
      cluster.hosts.pi3.refusesLogins = true;
    },
    'replay lab --yes',
    () => {
      cluster.hosts.pi3.refusesLogins = false;
    },
    'replay lab --yes',
  ],
});
