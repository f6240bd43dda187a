/** Exit codes and `--json` output on a fake cluster: every released field is still there with its type, and every fixed value. */
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, it } from 'vitest';
import { FakeCluster } from '../support/fake-cluster.ts';
import { variant, variants } from '../support/variants.ts';
import { type Breaks, JsonOutput } from './json-output.ts';

const output = new JsonOutput('output-f07bf974/operations-output.ndjson');
const cluster = new FakeCluster('built');

const BREAKS: Readonly<Record<string, Breaks>> = {
  // A new cluster has a revocation list from the start, so a revocation creates no file and changes no setting.
  'certs revoke lab app --yes': {
    fields: [
      '<plan>.plan.actions[]<files>.files[].change = create',
      '<plan>.plan.actions[]<files>.files[].content<text>.kind: string',
      '<plan>.plan.actions[]<files>.files[].content<text>.kind = text',
      '<plan>.plan.actions[]<files>.files[].content<text>.text: string',
      '<plan>.plan.actions[]<files>.files[].before: string',
    ],
  },
  // Backups are on by default, so this cluster's profile has `snapshots: false` in place of no value.
  'snapshot schedule lab --yes': { fields: ['<plan>.plan.changes[].from: null'] },
  // A finding has one id, which here is `host-reinstalled`.
  'doctor lab': { fields: ['findings[].id = member-down', /^findings\[\]\.variant\b/] },
  // A restore raises the revision, so the note about watchers is gone.
  'snapshot restore lab SNAPSHOT --over lab --yes': {
    fields: [
      '<plan>.plan.findings[].id = watchers-miss-changes',
      '<plan>.plan.findings[].severity = note',
      '<plan>.plan.findings[].remedy[]: string',
    ],
  },
};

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
  ['snapshot schedule lab --yes', 'snapshot list lab', 'drill lab --dry-run', 'upgrade lab --dry-run'],
  ['snapshot save lab --to saved', 'snapshot show SNAPSHOT', 'snapshot restore lab SNAPSHOT --over lab --yes'],
  ...variants(['restart lab --yes', 'member remove lab pi3 --yes', 'uninstall lab --dry-run']),
])('keeps the released fields and exit codes of %s and the commands after it', async (...lines) => {
  for (const line of lines) await check(line);
});

variant('keeps the released fields and exit codes after a host has lost its member', async () => {
  await cluster.lose('pi3');
  for (const line of ['health lab', 'doctor lab', 'plan lab', 'certs list lab', 'member replace lab pi3 --yes'])
    await check(line, 'lost member');
});
