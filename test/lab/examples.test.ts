/** The example profiles that no other file here replays, as they are but for addresses and the version that the lab has. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { etcdBinaries } from '../setup/etcd.ts';
import { must } from '../setup/process.ts';
import { hasKubelet, installKubelet } from './kubelet.ts';
import { Lab } from './lab.ts';
import { expectHealthy, expectNothingToDo } from './outcome.ts';

let lab: Lab | undefined;
afterEach(async () => await lab?.stop());

/** From nothing to health, and then nothing to do. */
async function expectHealthyCluster(file: string, change: (text: string) => string): Promise<void> {
  if (lab === undefined) throw new Error('there is no lab');
  const example = await readFile(join(import.meta.dirname, '../../profiles', file), 'utf8');
  let index = 0;
  const text = change(example).replace(/(?<=address: )\S+/g, () => lab?.hosts[index++]?.address ?? '');
  await writeFile(join(lab.controller.home, file), text);
  const first = await lab.run(['replay', `./${file}`, '--yes']);
  expect(first, first.stdout + first.stderr).toMatchObject({ code: 0 });
  await expectHealthy(lab, `./${file}`);
  await expectNothingToDo(lab, `./${file}`);
}

it('three-pis.yaml builds a healthy cluster', async () => {
  lab = await Lab.start({ hosts: 3, etcd: 'none' });
  await expectHealthyCluster('three-pis.yaml', (text) => text);
});

it.skipIf(!hasKubelet)('guide-001-static-pods.yaml builds a healthy cluster', async () => {
  const { etcd } = await etcdBinaries('3.5');
  const version = /etcd Version: (\S+)/.exec(await must(etcd, ['--version']))?.[1] ?? '';
  lab = await Lab.start({ hosts: ['infra0', 'infra1', 'infra2'], etcd: '3.5' });
  await Promise.all(lab.hosts.map((host) => installKubelet(host, `registry.k8s.io/etcd:${version}-0`)));
  await expectHealthyCluster('guide-001-static-pods.yaml', (text) =>
    text.replaceAll('user: ubuntu', 'user: pi').replace(/version: ".*"/, `version: "${version}"`),
  );
});
