/** Whole runs on a cluster in memory: what they show, and all that they do to hosts and members. */
import { appendFile, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, beforeEach, expect, it } from 'vitest';
import { archive, elf, sumOf, usual } from '../engine/archive/fixtures.ts';
import { FakeCluster, type Moment } from '../support/fake-cluster.ts';

const cluster = new FakeCluster();
const { pi2, pi3 } = cluster.hosts;
const RELEASE = 'etcd-v3.9.1-linux-arm64.tar.gz';
const START = 'exec systemctl "$1"';
let empty: Moment;
let healthy: Moment;

beforeAll(async () => {
  empty = await cluster.keep();
  await cluster.show('replay lab --accept-new-host-keys --yes');
  healthy = await cluster.keep();
}, 300_000);
beforeEach(() => cluster.return(healthy));

/** Command lines, and what happens between them. */
type Step = string | (() => unknown);

const RUNS: Readonly<Record<string, readonly Step[]>> = {
  'replay that is interrupted by a failure': [
    () => cluster.return(empty),
    () => cluster.show('replay lab --accept-new-host-keys', { isTyped: true, input: 'n\n' }),
    () => cluster.failures.set('pi2', START),
    'replay lab --yes',
    'replay lab --yes',
    'replay lab --yes',
  ],
  'replay of changed hosts': [
    () => {
      const conf = pi2.files.get('/etc/etcd/etcd.conf');
      if (conf) conf.text += 'ETCD_SNAPSHOT_COUNT="7"\n';
      pi3.refusesLogins = true;
    },
    'replay lab --yes',
    () => {
      pi3.refusesLogins = false;
    },
    'replay lab --yes',
  ],
  restart: [() => cluster.interrupt('restart lab --yes', 'pi3', START), 'restart lab --yes'],
  'member add': [() => cluster.addHost('pi4'), 'member add lab pi4 --yes --accept-new-host-keys'],
  'member remove': ['member remove lab pi1 --yes', 'member remove lab pi9 --yes'],
  'member replace': [() => cluster.lose('pi2'), 'replay lab --yes', 'member replace lab pi2 --yes'],
  'certs rotate-ca': ['certs rotate-ca lab --yes', 'certs rotate-ca lab --yes', 'certs rotate-ca lab --yes'],
  'certs renew': ['certs renew lab --all --yes'],
  'certs revoke': ['certs revoke lab root --yes'],
  upgrade: [
    () => {
      cluster.candidate = '3.9.2';
      cluster.refresh();
    },
    'upgrade lab --yes',
    'upgrade lab --yes',
  ],
  'snapshot restore': [
    'snapshot save lab',
    async () => {
      const [file = ''] = (await readdir(cluster.path)).filter((name) => name.endsWith('.db'));
      return [
        await cluster.show(`snapshot restore lab ${file} --yes`),
        await cluster.show(`snapshot restore lab ${file} --over lab --yes`),
      ].join('\n');
    },
    'replay lab --yes',
  ],
  'snapshot restore whose timers fail': [
    async () => {
      await cluster.show('notify lab --to command:/usr/local/bin/tell --yes');
      await cluster.show('snapshot save lab');
      for (const name of ['pi1', 'pi2', 'pi3'] as const) await cluster.lose(name);
      cluster.failures.set('pi2', 'watch.sh first');
      const [file = ''] = (await readdir(cluster.path)).filter((name) => name.endsWith('.db'));
      await cluster.show(`snapshot restore lab ${file} --yes`);
    },
    'certs list lab',
    'notify lab --off --yes',
  ],
  'upgrade to a release that does not start': [
    async () => {
      for (const version of ['3.9.1', '3.9.2']) {
        const top = `etcd-v${version}-linux-arm64`;
        const bytes = await archive(usual(top, elf('arm64')));
        await writeFile(join(cluster.path, `${top}.tar.gz`), bytes);
        await appendFile(join(cluster.path, 'SHA256SUMS'), `${sumOf(bytes)}  ${top}.tar.gz\n`);
      }
    },
    `upgrade lab --archive ./${RELEASE} --yes`,
    () => cluster.failures.set('pi2', START),
    `upgrade lab --archive ./${RELEASE.replace('3.9.1', '3.9.2')} --yes`,
  ],
  drill: ['drill lab --yes'],
  'snapshot schedule': [
    'snapshot schedule lab --every 12h --copy-to /mnt/disk --yes',
    'snapshot schedule lab --off --yes',
  ],
  notify: ['notify lab --to command:/usr/local/bin/tell --yes', 'notify lab --off --yes'],
  'member update': [
    () => cluster.edit(/peerPort: \d+/, `peerPort: ${cluster.freePort}`),
    'replay lab --yes',
    'member update lab --yes',
  ],
  'uninstall while a host is off': [
    () => {
      pi3.refusesLogins = true;
    },
    'uninstall lab --confirm lab --yes',
    () => {
      pi3.refusesLogins = false;
    },
    'uninstall lab --yes',
  ],
  'certs rotate-ca at once': ['certs rotate-ca lab --stolen --yes'],
  uninstall: ['uninstall lab --yes', 'uninstall lab --confirm other --yes', 'uninstall lab --confirm lab --yes'],
};

// After a change of what runs show or do: npx vitest run test/features/runs -u
it.each(Object.entries(RUNS))('%s', async (name, steps) => {
  const shown: string[] = [];
  for (const step of steps) {
    const text = typeof step === 'string' ? await cluster.show(step) : await step();
    if (typeof text === 'string') shown.push(text);
  }
  await expect(shown.join('\n')).toMatchFileSnapshot(`runs/${name.replaceAll(' ', '-')}.txt`);
});
