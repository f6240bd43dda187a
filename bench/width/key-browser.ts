/** The first page of a folder of keys and a filter, on the command line and in the app, against etcdctl. */
import { hash, randomUUID } from 'node:crypto';
import { alternate, type Row, timeRow } from '../report.ts';
import { timeInDashboard } from './dashboard.ts';
import { type FilledCluster, withFilledCluster } from './filled-cluster.ts';
import { featureRows, floorRow } from './rows.ts';

/** etcd allows 128 operations on each path through nested transactions. */
const BRANCHES = 50;
const KEYS_PER_REQUEST = BRANCHES ** 2;
/** One in about 300 names contains it, so a page takes 30,000 names. */
const FILTER = 'abc';
const SEED = randomUUID();

/** Random names in one folder. etcdctl cannot nest transactions, so curl sends them. */
async function putKeys({ lab, etcdctl }: FilledCluster, from: number, to: number): Promise<void> {
  const toPut = (index: number) => {
    const name = hash('md5', `${SEED}/${index}`).slice(0, 16);
    return { request_put: { key: btoa(`/data/${name}`), value: btoa(name) } };
  };
  const list = <T>(create: (index: number) => T) => ({
    success: Array.from({ length: BRANCHES }, (_, at) => create(at)),
  });
  const args = [
    '-fsS',
    '-o',
    '/dev/null',
    '-d',
    '@-',
    ...etcdctl.slice(3),
    `https://${lab.host(0).address}:2379/v3/kv/txn`,
  ];
  for (let first = from; first < to; first += KEYS_PER_REQUEST) {
    const request = list((branch) => ({ request_txn: list((leaf) => toPut(first + branch * BRANCHES + leaf)) }));
    const { code, stderr } = await lab.controller.exec('curl', args, { input: JSON.stringify(request) });
    if (code !== 0) throw new Error(`the keys could not be written: ${stderr}`);
  }
}

const timeBrowser = (cluster: FilledCluster) => timeInDashboard(cluster, [['/', 'All keys']]);

async function measureKeys(cluster: FilledCluster, runs: number) {
  const { measure, exec, etcdctl } = cluster;
  const listKeys = [...etcdctl, 'get', '--prefix', '/data/', '--keys-only', '--limit'];
  return alternate(runs, {
    page: () => measure('keys', 'homelab', '/data/'),
    plainPage: () => exec([...listKeys, '100']),
    filter: () => measure('keys', 'homelab', '/data/', '--filter', FILTER),
    plainFilter: () => exec(['sh', '-c', `"$@" 30000 | grep -m 100 ${FILTER}`, 'sh', ...listKeys]),
    app: () => timeBrowser(cluster),
  });
}

export const keyBrowser = (runs: number, usualCount: number): Promise<Row[]> =>
  withFilledCluster({}, async (cluster) => {
    await cluster.exec([...cluster.etcdctl, 'put', '/data/first', '']);
    const single = await alternate(runs, {
      command: () => cluster.measure('keys', 'homelab', '/data/'),
      app: () => timeBrowser(cluster),
    });
    const measureSize = async (from: number, to: number) => {
      await putKeys(cluster, from, to);
      return { size: `${to.toLocaleString('en')} keys`, ...(await measureKeys(cluster, runs)) };
    };
    const [usual, tenfold] = [await measureSize(0, usualCount), await measureSize(usualCount, 10 * usualCount)];
    const listRows = (feature: string, tool: string, job: 'page' | 'filter' | 'app') => {
      const baseline = job === 'filter' ? 'plainFilter' : 'plainPage';
      const toTiming = (times: typeof usual) => ({ size: times.size, wizard: times[job], plain: times[baseline] });
      const floor = floorRow(
        `${usual.size}: that command, and the wizard with a single key`,
        [job === 'app' ? single.app : single.command, usual[baseline]],
        usual[baseline],
      );
      return [...featureRows(feature, tool, toTiming(usual), toTiming(tenfold)), floor];
    };
    return [
      ...listRows('`keys`, the first page', '`etcdctl get --keys-only --limit`', 'page'),
      ...listRows('`keys --filter`', 'that command with grep', 'filter'),
      ...listRows('`/` in the app', '`etcdctl get --keys-only --limit`', 'app'),
      timeRow(`baseline: that command, ${usual.size}`, usual.plainPage),
    ];
  });
