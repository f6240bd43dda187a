/** `replay` of a new cluster, against a hand-written script and against only starting a prepared etcd. */
import { fileURLToPath } from 'node:url';
import { etcdBinaries } from '../test/setup/etcd.ts';
import { alternate, median, type Row, ratioRow, timeRow } from './report.ts';
import { type Setup, type SetupOptions, withSetup } from './setup.ts';

const BY_HAND = fileURLToPath(new URL('../../bench/by-hand.sh', import.meta.url));
/** The first election takes a random time, so each run starts the members several times. */
const STARTS = 3;

async function replay({ lab, wizard }: Setup): Promise<number> {
  return (await wizard(['replay', await lab.controller.profile(), '--yes', '--json'])).elapsedMs;
}

async function byHand({ lab, sshConfig, exec }: Setup, until: 'prepared' | 'healthy' = 'healthy'): Promise<number> {
  const { etcdctl } = await etcdBinaries('3.5');
  const hosts = lab.hosts.map((host) => `${host.name}=${host.address}`);
  return (await exec(['bash', BY_HAND, until, sshConfig, etcdctl, ...hosts])).elapsedMs;
}

async function startOnly(setup: Setup): Promise<number> {
  await byHand(setup, 'prepared');
  const times: number[] = [];
  for (let start = 0; start < STARTS; start += 1) {
    await Promise.all(setup.lab.hosts.map((host) => host.sh('systemctl stop etcd; rm -rf /var/lib/etcd/default.etcd')));
    times.push(await setup.onHosts('sudo systemctl start etcd'));
  }
  return median(times);
}

/** Every run gets three new hosts on which Debian's package has started its default etcd. */
export async function newCluster(runs: number, { isPiLike = false }: SetupOptions = {}): Promise<Row[]> {
  const onNewHosts = (work: (setup: Setup) => Promise<number>) => () =>
    withSetup({ etcd: 'package-default', isPiLike }, work);
  const { wizard, script, bare } = await alternate(runs, {
    wizard: onNewHosts(replay),
    script: onNewHosts(byHand),
    bare: onNewHosts(startOnly),
  });
  return [
    timeRow('baseline: the by-hand script', script),
    timeRow('baseline: the bare start', bare),
    timeRow('**new cluster of three**', wizard),
    ratioRow('… against the by-hand script', wizard, script, isPiLike ? undefined : 0.27),
    ratioRow('… against the bare start', wizard, bare, isPiLike ? undefined : 2),
  ];
}
