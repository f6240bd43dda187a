/** `upgrade` from 3.5 to 3.6, `member add` and `defrag`. An upgrade cannot be undone, so the baselines get a cluster of their own. */
import { sleep } from '../../test/setup/process.ts';
import { release } from '../../test/setup/release.ts';
import { type Row, type Run, ratioRow, timeRow } from '../report.ts';
import { applySettings } from './apply-settings.ts';
import { timeInDashboard } from './dashboard.ts';
import { type FilledCluster, timeStep, withFilledCluster } from './filled-cluster.ts';
import { featureRows, floorRow } from './rows.ts';
import { runByHand } from './upkeep-by-hand.ts';

const CLUSTER = { spareHosts: 1, etcd: '3.5-latest' } as const;
/** etcd accepts a new member only once the others have been connected for five seconds. */
const CONNECTED_MS = 6000;

const QUOTA = ['etcd', 'extraArgs', 'quota-backend-bytes'];

async function readSizes({ exec, etcdctl }: FilledCluster): Promise<{ dbSize: number; dbSizeInUse: number }[]> {
  const { stdout } = await exec([...etcdctl, 'endpoint', 'status', '--cluster', '-w', 'json']);
  return JSON.parse(stdout).map(({ Status }: { Status: unknown }) => Status);
}

/** The wizard leaves less than 100 MB unreclaimed, unless the database has reached 80 % of its quota. */
async function tightenQuota(cluster: FilledCluster): Promise<void> {
  const smallest = Math.min(...(await readSizes(cluster)).map(({ dbSize }) => dbSize));
  if (smallest < 200e6) await applySettings(cluster, QUOTA, Math.floor(smallest * 1.24));
}

/** The prefix of 11 of the 20 folders. */
const HALF = '/data/1';

/** Returns when the members report more than half of their database as unused. */
async function deleteKeys(cluster: FilledCluster, prefix: string): Promise<void> {
  const { exec, etcdctl } = cluster;
  const run = (...args: string[]) => exec([...etcdctl, '--command-timeout=120s', ...args]);
  const { header } = JSON.parse((await run('del', '--prefix', prefix, '-w', 'json')).stdout);
  await run('compact', '--physical', String(header.revision));
  // The followers compact at their own pace, and count the free pages only after later commits.
  for (let tries = 0; tries < 300; tries++) {
    await run('put', 'commit', '');
    if ((await readSizes(cluster)).every(({ dbSize, dbSizeInUse }) => dbSizeInUse < dbSize / 2)) return;
    await sleep(200);
  }
  throw new Error('the deleted keys freed too little space');
}

/** From the new member's start until it reports ready. It is etcd's own time, and often has a wait of 7 seconds. */
async function timeJoin({ lab }: FilledCluster): Promise<Run> {
  const readMs = async (event: string) =>
    Number(await lab.host(3).sh(`systemctl show etcd --value -p ${event}TimestampMonotonic`)) / 1000;
  return { elapsedMs: (await readMs('ActiveEnter')) - (await readMs('ExecMainStart')) };
}

async function measureWizard(cluster: FilledCluster, megabytes: number) {
  const { lab, measure, fillTo } = cluster;
  await fillTo(megabytes);
  const upgrade = await measure('upgrade', 'homelab', '--to', (await release('3.6')).version, '--json');
  await sleep(CONNECTED_MS);
  const add = await measure('member', 'add', 'homelab', 'pi4', '--address', lab.host(3).address);
  const join = await timeJoin(cluster);
  await tightenQuota(cluster);
  await deleteKeys(cluster, HALF);
  const defragPlan = await cluster.wizard(['defrag', 'homelab', '--dry-run'], 2);
  const defrag = await measure('defrag', 'homelab');
  if (!defrag.stdout.includes('Reclaimed')) throw new Error(`nothing was defragmented:\n${defrag.stdout}`);
  return { upgrade, add, join, defragPlan, defrag };
}

async function measureApp(cluster: FilledCluster, megabytes: number): Promise<Run> {
  await applySettings(cluster, QUOTA, 2 ** 31);
  await deleteKeys(cluster, '/data/');
  await cluster.fillTo(megabytes);
  await tightenQuota(cluster);
  await deleteKeys(cluster, HALF);
  return timeInDashboard(cluster, [
    ['D', 'to apply'],
    ['y', 'Reclaimed'],
  ]);
}

async function measureByHand(cluster: FilledCluster, megabytes: number) {
  const { lab, env, exec, etcdctl, fillTo } = cluster;
  const { version, name } = await release('3.6');
  await fillTo(megabytes);
  const upgradeSnapshot = await runByHand(cluster, 'snapshot-by-restart');
  const upgrade = await runByHand(cluster, 'upgrade', `${env.ETCD_WIZARD_RELEASES}/v${version}/${name}.tar.gz`);
  await sleep(CONNECTED_MS);
  const add = await runByHand(cluster, 'add', lab.host(3).address);
  const join = await timeJoin(cluster);
  const addSnapshot = await runByHand(cluster, 'snapshot-by-requests');
  await deleteKeys(cluster, HALF);
  const defrag = await exec([...etcdctl, '--command-timeout=120s', 'defrag', '--cluster']);
  return { upgrade: [upgrade, upgradeSnapshot], add: [add, addSnapshot], join, defrag: [defrag] };
}

const sum = (runs: readonly Run[]): Run => ({ elapsedMs: runs.reduce((total, run) => total + run.elapsedMs, 0) });

const subtract = (run: Run, part: Run): Run => ({ elapsedMs: run.elapsedMs - part.elapsedMs });

export async function upkeep(usualMb: number): Promise<Row[]> {
  const measureSize = async (megabytes: number) => ({
    size: `${megabytes} MB`,
    ...(await withFilledCluster(CLUSTER, async (cluster) => ({
      wizard: await measureWizard(cluster, megabytes),
      app: megabytes === usualMb ? [await measureApp(cluster, megabytes)] : [],
    }))),
    byHand: await withFilledCluster(CLUSTER, (cluster) => measureByHand(cluster, megabytes)),
  });
  const [usual, tenfold] = [await measureSize(usualMb), await measureSize(10 * usualMb)];
  const listRows = (job: 'upgrade' | 'add' | 'defrag', feature: string, tool: string) => {
    const toTiming = ({ size, wizard, byHand }: typeof usual) => ({
      size,
      wizard: [wizard[job]],
      plain: [sum(byHand[job])],
    });
    return featureRows(feature, tool, toTiming(usual), toTiming(tenfold));
  };
  const requestRows = [usual, tenfold].flatMap(({ size, wizard, byHand }) => {
    const requests = timeStep(wizard.upgrade, 'raft-snapshot');
    const rest = subtract(wizard.upgrade, requests);
    return [
      timeRow(`… floor, ${size}: the 100,000 requests that cause a Raft snapshot`, [requests]),
      ratioRow('… without them, against that script without its extra restarts', [rest], byHand.upgrade.slice(0, 1), 2),
    ];
  });
  const joinRows = [usual, tenfold].flatMap(({ size, wizard, byHand }) => [
    timeRow(`… floor, ${size}: etcd’s own time to join`, [wizard.join]),
    timeRow('… that time in the script’s run', [byHand.join]),
    ratioRow('… both without it', [subtract(wizard.add, wizard.join)], [subtract(sum(byHand.add), byHand.join)], 2),
  ]);
  return [
    ...listRows('upgrade', '`upgrade` from 3.5 to 3.6', 'a rolling upgrade by hand'),
    ...requestRows,
    ...listRows('add', '`member add`', 'a by-hand script'),
    ...joinRows,
    ...listRows('defrag', '`defrag`', '`etcdctl defrag --cluster`'),
    timeRow(`… in the app, ${usual.size}`, usual.app),
    ratioRow('… against `etcdctl defrag --cluster`', usual.app, usual.byHand.defrag, 2),
    floorRow(
      `${usual.size}: that command, and \`--dry-run\`, which checks the health and the free space`,
      [usual.byHand.defrag, [usual.wizard.defragPlan]],
      usual.byHand.defrag,
    ),
  ];
}
