/** Whole runs of this feature, for ../runs.system.test.ts. */
import { readdir } from 'node:fs/promises';
import type { Runs } from '../../support/fake-cluster.ts';

export const runs: Runs = (cluster) => ({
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
  'snapshot schedule': [
    'snapshot schedule lab --every 12h --copy-to /mnt/disk --yes',
    'snapshot schedule lab --off --yes',
  ],
});
