/** Whole runs of this feature, for ../runs.system.test.ts. */
import { appendFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { archive, elf, sumOf, usual } from '../../engine/archive/fixtures.ts';
import { type Runs, START } from '../../support/fake-cluster.ts';

const RELEASE = 'etcd-v3.9.1-linux-arm64.tar.gz';

export const runs: Runs = (cluster) => ({
  upgrade: [
    () => {
      cluster.candidate = '3.9.2';
      cluster.refresh();
    },
    'upgrade lab --yes',
    'upgrade lab --yes',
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
});
