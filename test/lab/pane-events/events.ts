/** What happens to a cluster under an open pane. Before each event, pi1 leads. */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { must } from '../../setup/process.ts';
import { ageHost } from '../expire.ts';
import { cable, hang } from '../faults.ts';
import type { Host } from '../host.ts';
import { runWizard } from '../paste.ts';
import { dropPackets, QUOTA_BYTES, type Scene } from './scene.ts';

type Undo = () => Promise<unknown>;

export interface PaneEvent {
  name: string;
  cause(scene: Scene): Promise<Undo>;
  shows: RegExp;
  /** The members that then accept a write from a new etcdctl. */
  writable: string[];
  /** Whether the others still do while the leader is frozen. Only for a claim that nothing else proves. */
  survivesLeader?: boolean;
  /** Not among the recent events, not even after the recovery. */
  neverRecords?: RegExp;
}

const ALL = ['pi1', 'pi2', 'pi3'];
const TWO = ['pi1', 'pi2'];
export const HEALTHY = /healthy +3 of 3 up, tolerates 1 failure/;
const THIRD_DOWN = /degraded +2 of 3 up, no fault tolerance.*pi3 +✗ down/s;
const CUT_APART = /degraded +3 of 3 up, no fault tolerance.*pi2 cannot reach the peer port of pi3/s;
const OUTAGE = /lost quorum|went down|stopped responding|became the leader|up again/;
const NOTHING: Undo = async () => {};

async function onEach(hosts: readonly Host[], cause: (host: Host) => Promise<Undo>): Promise<Undo> {
  const undos = await Promise.all(hosts.map(cause));
  return () => Promise.all(undos.map((undo) => undo()));
}

async function runScript(host: Host, script: string, undo: string): Promise<Undo> {
  await host.sh(script);
  return () => host.sh(undo);
}

const changeFiles = (host: Host, script: string): Promise<Undo> =>
  runScript(host, `cp -aT /etc/etcd /root/kept; ${script}`, 'cp -aT /root/kept /etc/etcd');

async function pullCable(host: Host): Promise<Undo> {
  await cable(host, 'down');
  return () => cable(host, 'up');
}

const cutFollowers = ({ lab }: Scene): Promise<Undo> => dropPackets(lab.host(1), `ip saddr ${lab.host(2).address}`);

export const EVENTS: PaneEvent[] = [
  {
    name: 'the members cannot read their keys',
    cause: ({ lab }) => onEach(lab.hosts, (host) => changeFiles(host, 'chown -R pi:pi /etc/etcd')),
    shows: /all checks failed.*New connections to pi1 fail/s,
    writable: [],
    neverRecords: /lost quorum|lost contact|went down|became the leader/,
  },
  {
    name: 'a firewall admits only established connections',
    cause: ({ lab }) =>
      onEach(lab.hosts, (host) => dropPackets(host, 'iifname "eth0" tcp dport 2379 tcp flags & (syn | ack) == syn')),
    shows: /cannot reach pi1, pi2, pi3 directly/,
    writable: [],
    neverRecords: OUTAGE,
  },
  {
    name: 'a certificate expires',
    async cause({ lab }) {
      const undo = await changeFiles(lab.host(2), 'true');
      await ageHost(lab.host(2), join(lab.controller.home, '.local/state/etcd-wizard/homelab'), { days: 1, past: 2 });
      return undo;
    },
    shows: /degraded +2 of 3 up.*pi3 +✗ down.*expired/s,
    writable: TWO,
  },
  {
    name: 'a certificate is emptied',
    cause: ({ lab }) => changeFiles(lab.host(2), ': >/etc/etcd/ssl/server.pem'),
    shows: THIRD_DOWN,
    writable: TWO,
  },
  { name: 'two followers are cut apart', cause: cutFollowers, shows: CUT_APART, writable: ALL, survivesLeader: false },
  {
    name: 'this computer loses its network',
    cause: ({ lab }) => dropPackets(lab, ''),
    shows: /status of 3 members unknown.*pi1 +unknown.*This computer lost contact/s,
    writable: [],
    neverRecords: new RegExp(`${OUTAGE.source}|cannot reach`),
  },
  { name: 'one cable is pulled', cause: ({ lab }) => pullCable(lab.host(2)), shows: THIRD_DOWN, writable: TWO },
  {
    name: 'two cables are pulled',
    cause: ({ lab }) => onEach(lab.hosts.slice(1), pullCable),
    shows: /no quorum +1 of 3 up.*lost quorum/s,
    writable: [],
  },
  {
    name: 'a member’s peer traffic is blocked',
    cause: ({ lab }) => dropPackets(lab.host(2), 'tcp sport 2380 drop; tcp dport 2380'),
    shows: /degraded +3 of 3 up, no fault tolerance.*pi3 .*no leader/s,
    writable: TWO,
  },
  {
    name: 'the leader changes',
    cause: (scene) => scene.makeLeader(scene.lab.host(1)).then(() => NOTHING),
    shows: /healthy.*pi2 became the leader/s,
    writable: ALL,
    neverRecords: /went down/,
  },
  {
    name: 'the pane is suspended',
    async cause({ pane }) {
      const parent = `${await pane.commandPid()}`;
      await must('pkill', ['-STOP', '-P', parent]);
      await sleep(22_000);
      await must('pkill', ['-CONT', '-P', parent]);
      await sleep(5000);
      return NOTHING;
    },
    shows: HEALTHY,
    writable: ALL,
    neverRecords: new RegExp(`${OUTAGE.source}|lost contact`),
  },
  {
    name: 'the database reaches its quota',
    async cause(scene) {
      const value = 'x'.repeat(120_000);
      for (let bytes = 0; bytes < 2 * QUOTA_BYTES; bytes += value.length)
        if ((await scene.etcdctl([scene.lab.host(0)], 'put', 'large', value)).stderr.includes('space exceeded')) break;
      return () => runWizard(scene.lab, 'defrag homelab --yes');
    },
    shows: /degraded.*NOSPACE/s,
    writable: [],
  },
  {
    name: 'a member is frozen',
    cause: ({ lab }) => hang(lab.host(2), 'etcd'),
    shows: /degraded +2 of 3 up.*pi3 +✗ down.*accepts connections/s,
    writable: TWO,
  },
  {
    name: 'a member is wiped',
    async cause({ lab }) {
      await lab.host(2).sh('systemctl stop etcd; rm -rf /var/lib/etcd/*; systemctl start --no-block etcd');
      return () => runWizard(lab, 'member replace homelab pi3 --yes');
    },
    shows: THIRD_DOWN,
    writable: TWO,
  },
  {
    name: 'a host is reflashed',
    async cause({ lab }) {
      await lab.host(2).reflash();
      return () => runWizard(lab, 'member replace homelab pi3 --yes');
    },
    shows: THIRD_DOWN,
    writable: TWO,
  },
  {
    // etcd writes into space that it has reserved.
    name: 'a disk fills up',
    async cause(scene) {
      const script = `set -e; systemctl stop etcd; cp -a /var/lib/etcd /root/data
        mount -t tmpfs -o size=256m tmpfs /var/lib/etcd; cp -aT /root/data /var/lib/etcd; systemctl start etcd`;
      await scene.lab.host(2).sh(script);
      await scene.pane.shows(HEALTHY);
      // Later events need the data on a disk again, because a replay refuses tmpfs.
      const undo = `set -e; rm /var/lib/etcd/full; systemctl stop etcd; rm -r /root/data; cp -a /var/lib/etcd /root/data
        umount /var/lib/etcd; rm -r /var/lib/etcd; mv /root/data /var/lib/etcd; systemctl start etcd`;
      return runScript(scene.lab.host(2), '! cat /dev/zero >/var/lib/etcd/full', undo);
    },
    shows: HEALTHY,
    survivesLeader: true,
    writable: ALL,
  },
  {
    name: 'all members are stopped',
    cause: ({ lab }) =>
      onEach(lab.hosts, (host) => runScript(host, 'systemctl stop etcd', 'systemctl start --no-block etcd')),
    shows: /no quorum +0 of 3 up.*lost quorum/s,
    writable: [],
    neverRecords: /lost contact/,
  },
  {
    name: 'two followers restart while they are cut apart',
    async cause(scene) {
      const undo = await cutFollowers(scene);
      for (const host of scene.lab.hosts.slice(1)) await host.sh('systemctl restart etcd');
      return undo;
    },
    shows: CUT_APART,
    writable: ALL,
    survivesLeader: false,
  },
  {
    name: 'only one follower can connect to the other',
    cause: ({ lab }) => dropPackets(lab.host(2), `ip saddr ${lab.host(1).address} tcp dport 2380`),
    shows: CUT_APART,
    writable: ALL,
    survivesLeader: false,
  },
  {
    name: 'a member stops while this computer is offline',
    async cause({ lab, pane }) {
      const reconnect = await dropPackets(lab, '');
      await pane.shows(/lost contact/);
      const undo = await runScript(lab.host(2), 'systemctl stop etcd', 'systemctl start etcd');
      await reconnect();
      return undo;
    },
    shows: THIRD_DOWN,
    writable: TWO,
    neverRecords: /lost quorum|pi[12] (?:went down|stopped|is up)/,
  },
];
