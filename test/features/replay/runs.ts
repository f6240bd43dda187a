import { vi } from 'vitest';
import { WAIT_MS } from '../../setup/limits.ts';
import { type FakeCluster, type Runs, START } from '../../support/fake-cluster.ts';

/** A failed start ends the wait for the other members, so pi2 fails only after they have started. */
function failAfterOthersStart(cluster: FakeCluster): void {
  const host = cluster.hosts.pi2;
  const { answer } = host;
  const haveOthersStarted = () => cluster.messages.match(/done +pi[13] +start the member/g)?.length === 2;
  cluster.failures.set('pi2', START);
  host.answer = async (request) => {
    if (request.script.includes(START)) {
      host.answer = answer;
      await vi.waitUntil(haveOthersStarted, { timeout: WAIT_MS });
    }
    return answer(request);
  };
}

export const runs: Runs = (cluster) => ({
  'replay that is interrupted by a failure': [
    () => cluster.wipe(),
    () => cluster.show('replay lab --accept-new-host-keys', { isTyped: true, input: 'n\n' }),
    () => failAfterOthersStart(cluster),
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
