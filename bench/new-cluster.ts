/** `replay` of a new cluster, against a hand-written script and against only starting a prepared etcd. */
import { fileURLToPath } from 'node:url';
import { etcdBinaries } from '../test/setup/etcd.ts';
import { alternate, type Row, type Run, ratioRow, timeRow } from './report.ts';
import { type Setup, type SetupOptions, withSetup } from './setup.ts';

const BY_HAND = fileURLToPath(new URL('../../bench/by-hand.sh', import.meta.url));

async function replay({ lab, wizard }: Setup): Promise<Run> {
  return wizard(['replay', await lab.controller.profile(), '--yes', '--json']);
}

async function byHand({ lab, sshConfig, exec }: Setup, until: 'prepared' | 'healthy' = 'healthy'): Promise<Run> {
  const { etcdctl } = await etcdBinaries('3.5');
  const hosts = lab.hosts.map((host) => `${host.name}=${host.address}`);
  return exec(['bash', BY_HAND, until, sshConfig, etcdctl, ...hosts]);
}

async function startOnly(setup: Setup): Promise<Run> {
  await byHand(setup, 'prepared');
  return setup.onHosts('sudo systemctl start etcd');
}

/** Every run gets three new hosts on which Debian's package has started its default etcd. */
export async function newCluster(runs: number, { isPiLike = false }: SetupOptions = {}): Promise<Row[]> {
  const onNewHosts = (work: (setup: Setup) => Promise<Run>) => () =>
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
