/** A client's longest gap during a restore, a rescue, a restart and an upgrade, against scripts that skip every check. */
import { fileURLToPath } from 'node:url';
import { release } from '../../test/setup/release.ts';
import { alternate, type Row, type Run, ratioRow, timeRow } from '../report.ts';
import { saveCheckpoint } from './checkpoint.ts';
import { closedRow, type Gap, gapRows, measureGap } from './client-gap.ts';
import { type FilledCluster, withFilledCluster } from './filled-cluster.ts';
import { floorRow } from './rows.ts';

const BY_HAND = fileURLToPath(new URL('../../bench/width/outage-by-hand.sh', import.meta.url));
const MEGABYTES = 30;

const byHand = ({ exec, sshConfig }: FilledCluster, ...args: string[]) => exec(['bash', BY_HAND, sshConfig, ...args]);
const durableByHand = ({ exec, sshConfig }: FilledCluster, ...args: string[]) =>
  exec(['env', 'DURABLE=1', 'bash', BY_HAND, sshConfig, ...args]);

const DURABLE = 'a script that also survives a power cut';

/** @param prepare runs before each run, and is not measured */
function compare(
  cluster: FilledCluster,
  runs: number,
  { wizard, script }: Record<'wizard' | 'script', () => Promise<unknown>>,
  prepare?: () => Promise<unknown>,
) {
  const measure = (work: () => Promise<unknown>) => async () => {
    await prepare?.();
    return measureGap(cluster, 'put', work);
  };
  return alternate(runs, { wizard: measure(wizard), script: measure(script) });
}

/** Restarts the leader, which is the worst case. */
async function compareRestarts(cluster: FilledCluster, runs: number) {
  const { lab, exec, etcdctl, measure } = cluster;
  let leader = lab.host(0);
  const findLeader = async () => {
    const statuses: { Endpoint: string; Status: { leader: number; header: { member_id: number } } }[] = JSON.parse(
      (await exec([...etcdctl, 'endpoint', 'status', '-w', 'json'])).stdout,
    );
    const endpoint = statuses.find(({ Status }) => Status.leader === Status.header.member_id)?.Endpoint;
    leader = lab.hosts.find(({ address }) => endpoint?.includes(`/${address}:`)) ?? leader;
  };
  const wizard = () => measure('restart', 'homelab', leader.name);
  return compare(cluster, runs, { wizard, script: () => byHand(cluster, 'restart', leader.address) }, findLeader);
}

/** The script switches to the programs that the wizard's first run has unpacked. */
async function compareUpgrades(cluster: FilledCluster, runs: number) {
  const { version } = await release('3.7');
  const wizard = () => cluster.measure('upgrade', 'homelab', '--to', version);
  const script = async () => {
    for (const { address } of cluster.lab.hosts) await byHand(cluster, 'restart', address, `etcd-v${version}`);
  };
  const reset = await saveCheckpoint(cluster);
  const gaps = await compare(cluster, runs, { wizard, script }, reset);
  await reset();
  return gaps;
}

async function compareRestores(cluster: FilledCluster, runs: number) {
  const { lab, exec, etcdctl, measure } = cluster;
  await exec([...etcdctl.with(2, `https://${lab.host(0).address}:2379`), 'snapshot', 'save', 'file.db']);
  const args = ['restore', 'file.db', ...lab.hosts.map(({ name, address }) => `${name}=${address}`)];
  const measureWrites = (work: () => Promise<unknown>) => () => measureGap(cluster, 'put', work);
  return alternate(runs, {
    wizard: measureWrites(() => measure('snapshot', 'restore', 'homelab', 'file.db', '--over', 'homelab')),
    script: measureWrites(() => byHand(cluster, ...args)),
    durable: measureWrites(() => durableByHand(cluster, ...args)),
  });
}

export const outageOfThree = (): Promise<Row[]> =>
  withFilledCluster({}, async (cluster) => {
    await cluster.fillTo(MEGABYTES);
    const restarts = await compareRestarts(cluster, 5);
    const upgrades = await compareUpgrades(cluster, 3);
    const restores = await compareRestores(cluster, 11);
    return [
      ...gapRows('restart of the leader of three', restarts),
      ...gapRows('upgrade of three members', upgrades),
      ...gapRows('restore of three members', restores),
      floorRow(DURABLE, [restores.durable], restores.script),
      closedRow(restores),
    ];
  });

export const outageOfOne = (): Promise<Row[]> =>
  withFilledCluster({ members: 1 }, async (cluster) => {
    await cluster.fillTo(MEGABYTES);
    const restarts = await compareRestarts(cluster, 9);
    const upgrades = await compareUpgrades(cluster, 5);
    return [
      ...gapRows('restart of a cluster of one', restarts),
      closedRow(restarts),
      ...gapRows('upgrade of a cluster of one', upgrades),
      closedRow(upgrades),
    ];
  });

/** Writes fail from the loss of the hosts until the rescue ends. The survivor answers serializable reads until it stops. */
export const outageOfRescue = (): Promise<Row[]> =>
  withFilledCluster({}, async (cluster) => {
    const { lab } = cluster;
    const [survivor, second, third] = [lab.host(0), lab.host(1), lab.host(2)];
    await cluster.fillTo(MEGABYTES);
    const reset = await saveCheckpoint(cluster);
    await Promise.all([second.kill(), third.kill()]);
    const loseQuorum = async () => {
      await second.boot();
      await second.settled();
      await reset([survivor, second]);
      await second.kill();
    };
    const rescue = ['rescue', 'homelab', '--without', second.name, '--without', third.name];
    await loseQuorum();
    const checks = await cluster.wizard([...rescue, '--dry-run'], 2);
    const measure = (work: () => Promise<unknown>) => async (): Promise<Gap & { write: Run }> => {
      await loseQuorum();
      const { promise: ended, resolve } = Promise.withResolvers<unknown>();
      const [read, write] = await Promise.all([
        measureGap(cluster, 'get', () => ended, [survivor]),
        measureGap(cluster, 'put', () => work().finally(() => resolve(undefined))),
      ]);
      return { ...read, write };
    };
    const args = ['rescue', `${survivor.name}=${survivor.address}`];
    const gaps = await alternate(7, {
      wizard: measure(() => cluster.measure(...rescue)),
      script: measure(() => byHand(cluster, ...args)),
      durable: measure(() => durableByHand(cluster, ...args)),
    });
    const [wizard, script] = [gaps.wizard.map(({ write }) => write), gaps.script.map(({ write }) => write)];
    return [
      ...gapRows('rescue, for a reader', gaps),
      floorRow(DURABLE, [gaps.durable], gaps.script),
      closedRow(gaps),
      timeRow('baseline: rescue by hand, from the command to the first write', script),
      timeRow('**rescue**, from the command to the first write', wizard),
      ratioRow('… against the by-hand script', wizard, script, 1.25),
      floorRow('`--dry-run`: waiting for the lost hosts, and reading the survivor', [[checks]], script),
    ];
  });
