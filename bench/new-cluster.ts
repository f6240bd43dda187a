/** `replay` of a new cluster, against a hand-written script and against only starting a prepared etcd. */
import { fileURLToPath } from 'node:url';
import { CLI } from '../test/lab/cli.ts';
import { USERS } from '../test/lab/image.ts';
import { serveReleases } from '../test/lab/mirror.ts';
import { DEFAULT_ETCD, etcdBinaries } from '../test/setup/etcd.ts';
import { release } from '../test/setup/release.ts';
import { findPrevious, previousRow } from './previous.ts';
import { alternate, limitRow, type Row, type Run, ratioRow, timeRow } from './report.ts';
import { type Setup, type SetupOptions, withSetup } from './setup.ts';
import { countSudoChecks } from './sudo-checks.ts';

const BY_HAND = fileURLToPath(new URL('../../bench/by-hand.sh', import.meta.url));
const PEAK_MEMORY = fileURLToPath(new URL('../../bench/peak-memory.cjs', import.meta.url));

async function replay({ lab, wizard }: Setup, cli?: string): Promise<Run> {
  return wizard(['replay', await lab.controller.profile({ snapshots: {} }), '--yes', '--json'], 0, cli);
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
  const released = await findPrevious();
  const { wizard, previous, script, bare } = await alternate(runs, {
    wizard: onNewHosts(replay),
    previous: onNewHosts((setup) => replay(setup, released)),
    script: onNewHosts(byHand),
    bare: onNewHosts(startOnly),
  });
  return [
    timeRow('baseline: the by-hand script', script),
    timeRow('baseline: the bare start', bare),
    timeRow('**new cluster of three, etcd already installed**', wizard),
    ratioRow('… against the by-hand script', wizard, script),
    ratioRow('… against the bare start', wizard, bare, isPiLike ? undefined : 2),
    previousRow(wizard, previous),
  ];
}

/** What a new user gets: hosts without etcd whose sudo asks for a password, and a release archive that is not cached. */
export async function defaultPath(runs: number, { isPiLike = false }: SetupOptions = {}): Promise<Row[]> {
  const { version, name } = await release(DEFAULT_ETCD);
  const onNewHosts =
    <T>(work: (setup: Setup) => Promise<T>) =>
    () =>
      withSetup({ etcd: 'raspberry-pi', isPiLike }, async (setup) => {
        const mirror = await serveReleases(setup.lab, DEFAULT_ETCD);
        Object.assign(setup.env, mirror, {
          ETCD_WIZARD_SUDO_PASSWORD: USERS.pi.password,
          SUDO_PASSWORD: USERS.pi.password,
          ARCHIVE_URL: `${mirror.ETCD_WIZARD_RELEASES}/v${version}/${name}.tar.gz`,
        });
        return work(setup);
      });
  let peakKb = 0;
  const install = async ({ lab, exec }: Setup, cli = CLI) => {
    const profile = await lab.controller.profile({ etcd: { install: 'archive', version }, snapshots: {} });
    const result = await exec([process.execPath, '-r', PEAK_MEMORY, cli, 'replay', profile, '--yes', '--json']);
    if (cli === CLI) peakKb = Math.max(peakKb, Number(/^VmHWM:\s*(\d+)/m.exec(result.stderr)?.[1]));
    return result;
  };
  // In an untimed run, because counting starts a program for each check.
  const countChecks = onNewHosts(async (setup) => {
    const readCounts = await countSudoChecks(setup.lab.hosts);
    await install(setup);
    return limitRow('… sudo password checks per host', Math.max(...(await readCounts())), 7);
  });
  const released = await findPrevious();
  const { wizard, previous, script } = await alternate(runs, {
    wizard: onNewHosts(install),
    previous: onNewHosts((setup) => install(setup, released)),
    script: onNewHosts(byHand),
  });
  return [
    timeRow('baseline: the by-hand script with the archive', script),
    timeRow('**new cluster of three, from the release archive**', wizard),
    ratioRow('… against that script', wizard, script, isPiLike ? undefined : 0.65),
    previousRow(wizard, previous),
    ...(isPiLike ? [] : [await countChecks()]),
    { what: '… peak memory', measured: `${Math.round((peakKb * 1024) / 1e6)} MB` },
  ];
}
