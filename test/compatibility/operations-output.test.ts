/** Exit codes and `--json` output on a fake cluster: every released field is still there with its type, and every fixed value. */
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, it } from 'vitest';
import { fakeReboots } from '../features/restart/fake-reboots.ts';
import { FakeCluster } from '../support/fake-cluster.ts';
import { variant, variants } from '../support/variants.ts';
import { type Breaks, JsonOutput } from './json-output.ts';

const output = new JsonOutput('output-b2427efa/operations-output.ndjson');
const cluster = new FakeCluster('built');

/** By command line. */
const BREAKS: Readonly<Record<string, Breaks>> = {};

/** @param situation distinguishes the recordings of one command */
async function check(line: string, situation = ''): Promise<void> {
  const findSnapshot = () => `saved/${readdirSync(join(cluster.path, 'saved')).find((name) => name.endsWith('.db'))}`;
  const words = line.split(' ').map((word) => (word === 'SNAPSHOT' ? findSnapshot() : word));
  const { code, stdout } = await cluster.run([...words, '--json']);
  output.check(`${line}${situation && ` (${situation})`}`, code, stdout, BREAKS[line]);
}

beforeEach(() => writeFileSync(join(cluster.path, 'secret'), 'correct horse battery\n', { mode: 0o600 }));

it.each([
  ['plan lab', 'health lab', 'doctor lab', 'certs list lab', 'defrag lab --usage', 'defrag lab --dry-run'],
  ['profile list', 'profile show lab', 'profile path lab', 'profile validate lab', 'profile pull lab --yes'],
  ['profile export lab pack.etcd-wizard --with-state --passphrase-file secret', 'profile delete lab --yes'],
  [
    'handoff etcdctl lab --no-check',
    'handoff kubeadm lab --no-check',
    'handoff dns lab',
    'handoff ansible lab --out a',
  ],
  ['handoff k3s lab --hosts pi1 --no-check --yes', 'handoff k3s lab --disconnect --dry-run'],
  ['certs export lab --client root --out root', 'certs renew lab --due', 'certs renew lab --all --yes'],
  ...variants([
    'certs rotate-ca lab --dry-run',
    'handoff program lab --client app --out app --yes',
    'certs revoke lab app --yes',
  ]),
  ...variants([
    'handoff program lab --client web --out web --yes',
    'handoff limit lab web --prefix /web/ --yes',
    'handoff list lab',
    'handoff remove lab web --yes',
  ]),
  ['snapshot save lab --to kits --with-state --passphrase-file secret'],
  ['snapshot schedule lab --yes', 'snapshot list lab', 'drill lab --dry-run', 'upgrade lab --dry-run'],
  ['snapshot save lab --to saved', 'snapshot show SNAPSHOT', 'snapshot restore lab SNAPSHOT --over lab --yes'],
  ...variants(['restart lab --yes', 'member remove lab pi3 --yes', 'uninstall lab --dry-run']),
])('keeps the released fields and exit codes of %s and the commands after it', async (...lines) => {
  for (const line of lines) await check(line);
});

variant('keeps the released fields and exit codes of a reboot', async () => {
  fakeReboots(cluster).pendingUpdates.add('pi2');
  for (const line of ['restart lab --reboot --dry-run', 'restart lab pi2 --reboot --yes']) await check(line);
});

variant('keeps the released fields and exit codes after a host has lost its member', async () => {
  await cluster.lose('pi3');
  for (const line of ['health lab', 'doctor lab', 'plan lab', 'certs list lab', 'member replace lab pi3 --yes'])
    await check(line, 'lost member');
});
