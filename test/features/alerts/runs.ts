/** Whole runs of this feature, for ../runs.system.test.ts. */
import { readdir } from 'node:fs/promises';
import type { Runs } from '../../support/fake-cluster.ts';

export const runs: Runs = (cluster) => ({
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
  notify: ['notify lab --to command:/usr/local/bin/tell --yes', 'notify lab --off --yes'],
});
