/** Saving, showing, restoring and testing snapshots of 30 and 300 MB, beside etcd's own tools. */
import { rm } from 'node:fs/promises';
import { delimiter, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { CLI } from '../../test/lab/cli.ts';
import { Pty } from '../pty.ts';
import { alternate, type Row, type Run } from '../report.ts';
import { type FilledCluster, timeStep, withFilledCluster } from './filled-cluster.ts';
import { limitedMemoryRow } from './memory-limit.ts';
import { featureRows, floorRow, type Timing } from './rows.ts';

const locate = (script: string) => fileURLToPath(new URL(`../../bench/width/${script}`, import.meta.url));
const SAVE = ['snapshot', 'save', 'homelab', '--to', 'saved'];
const KIT = [...SAVE, '--with-state'];
const VERIFIED_HERE = 'Verified: this computer';
const SAVE_AND_RESTORE = '`etcdctl snapshot save` and `etcdutl snapshot restore`';
/** The third word of SSH_CONNECTION is the host's address. */
const TEST_ON_HOST = `set -e -- $SSH_CONNECTION; work=$(mktemp -d -p /var/tmp)
etcdctl --endpoints https://$3:2379 --cacert root/ca.pem --cert root/root.pem --key root/root-key.pem snapshot save $work/file.db
etcdutl snapshot restore $work/file.db --data-dir $work/data; rm -r $work`;

/** @param proof part of the output, which shows that no work was skipped */
async function measureWizard({ lab, measure }: FilledCluster, args: string[], proof: string) {
  const result = await measure(...args);
  await rm(join(lab.controller.home, 'saved'), { recursive: true, force: true });
  if (!result.stdout.includes(proof)) throw new Error(`${args.join(' ')} did not print "${proof}":\n${result.stdout}`);
  return result;
}

/** From the key that starts the backup to its summary. */
async function saveInApp({ lab, env }: FilledCluster): Promise<Run> {
  const { home } = lab.controller;
  const prefix = ['env', '-C', home, 'ip', 'netns', 'exec', lab.ns];
  const app = new Pty([process.execPath, CLI], lab.controller.env({ ...env, NO_COLOR: '1' }), prefix);
  try {
    await app.shows('3 of 3');
    await app.press('b');
    await app.shows('Back up now');
    await app.press('\x1b[B');
    const began = await app.shows('Back up now');
    await app.press('\r');
    return { elapsedMs: (await app.shows(VERIFIED_HERE)).elapsedMs - began.elapsedMs };
  } finally {
    await app.close();
    await lab.controller.exec('find', ['.', '-maxdepth', '1', '-name', 'homelab-*.db', '-delete']);
  }
}

function measureFiles(cluster: FilledCluster, runs: number) {
  const { lab, exec, etcdctl } = cluster;
  const oneMember = etcdctl.with(2, `https://${lab.host(1).address}:2379`);
  const byHand = (task: string) => () => exec(['bash', locate('snapshots-by-hand.sh'), task, ...oneMember]);
  return alternate(runs, {
    plainSave: byHand('save'),
    plainCompare: byHand('compare'),
    save: () => measureWizard(cluster, SAVE, VERIFIED_HERE),
    app: () => saveInApp(cluster),
    plainKit: byHand('kit'),
    kit: () => measureWizard(cluster, KIT, VERIFIED_HERE),
    plainShow: () => exec(['etcdutl', 'snapshot', 'status', 'by-hand.db']),
    show: () => measureWizard(cluster, ['snapshot', 'show', 'by-hand.db'], '/data/'),
    start: () => cluster.wizard(['--version']),
    logins: () => cluster.onHosts('true'),
  });
}

/** Most of a drill is its fixed pauses, so its restores are also timed alone. They start together. */
async function measureDrill(cluster: FilledCluster) {
  const plainTests = [await cluster.onHosts(TEST_ON_HOST)];
  const drill = await measureWizard(cluster, ['drill', 'homelab', '--json'], '"verified":true');
  return { drill: [drill], tests: [timeStep(drill, 'drill-restore')], plainTests };
}

function measureRestores(cluster: FilledCluster, runs: number) {
  const { lab, exec, sshConfig } = cluster;
  const members = lab.hosts.map(({ name, address }) => `${name}=${address}`);
  return alternate(runs, {
    plainRestore: () => exec(['bash', locate('outage-by-hand.sh'), sshConfig, 'restore', 'by-hand.db', ...members]),
    restore: () => cluster.measure('snapshot', 'restore', 'homelab', 'by-hand.db', '--over', 'homelab'),
    checks: () => cluster.measure('replay', 'homelab'),
  });
}

async function measureSize(cluster: FilledCluster, megabytes: number, runs: number) {
  await cluster.fillTo(megabytes);
  const files = await measureFiles(cluster, runs);
  return { ...files, ...(await measureDrill(cluster)), ...(await measureRestores(cluster, runs)) };
}

type Runs = Awaited<ReturnType<typeof measureSize>>;

export const snapshots = (): Promise<Row[]> =>
  withFilledCluster({}, async (cluster) => {
    cluster.env.PATH = [dirname(cluster.etcdctl[0] ?? ''), process.env.PATH].join(delimiter);
    cluster.env.ETCD_WIZARD_PASSPHRASE = 'a long passphrase for the kit';
    for (const { address } of cluster.lab.hosts)
      await cluster.exec(['scp', '-rF', cluster.sshConfig, 'root', `${address}:`]);
    const usual = await measureSize(cluster, 30, 3);
    const tenfold = await measureSize(cluster, 300, 1);
    const listRows = (feature: string, tool: string, wizard: keyof Runs, plain?: keyof Runs) => {
      const toTiming = (size: string, runs: Runs): Timing => ({
        size,
        wizard: runs[wizard],
        plain: plain && runs[plain],
      });
      return featureRows(feature, tool, toTiming('30 MB', usual), toTiming('300 MB', tenfold));
    };
    const listFloors = (what: string, parts: (keyof Runs)[], plain: keyof Runs) =>
      Object.entries({ [`30 MB: ${what}`]: usual, '300 MB': tenfold }).map(([size, runs]) =>
        floorRow(
          size,
          parts.map((part) => runs[part]),
          runs[plain],
        ),
      );
    return [
      ...listRows('`snapshot save`', SAVE_AND_RESTORE, 'save', 'plainSave'),
      await limitedMemoryRow(cluster, SAVE, VERIFIED_HERE),
      ...listFloors(
        'the wizard’s start, ssh logins, and the same checks by hand',
        ['start', 'logins', 'plainCompare'],
        'plainSave',
      ),
      ...listRows('“Back up now” in the app', 'the same tools', 'app', 'plainSave'),
      ...listRows('recovery kit', 'the same tools, tar and age', 'kit', 'plainKit'),
      await limitedMemoryRow(cluster, KIT, VERIFIED_HERE),
      ...listRows('`snapshot show`', '`etcdutl snapshot status`', 'show', 'plainShow'),
      ...listFloors('the wizard’s start and that command', ['start', 'plainShow'], 'plainShow'),
      ...listRows('`snapshot restore`', 'ssh and etcdutl on all hosts in parallel', 'restore', 'plainRestore'),
      ...listFloors(
        'that script, `snapshot show`, and a replay with nothing to do',
        ['plainRestore', 'show', 'checks'],
        'plainRestore',
      ),
      ...listRows('`drill`', '', 'drill'),
      ...listRows('the drill’s restores', 'a save and a restore on all hosts in parallel', 'tests', 'plainTests'),
    ];
  });
