/** A saved cluster's settings and its editor in the plain-text menu, on fake hosts. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { parse } from 'yaml';
import { listReviewRows, startWizard } from '../../../src/wizard/reducer.ts';
import { FIXED, openSettings } from '../../../src/wizard/settings.ts';
import { expectMenu } from '../../support/app.ts';
import { FakeCluster } from '../../support/fake-cluster.ts';
import { typing } from '../../support/home.ts';
import { variant } from '../../support/variants.ts';

const cluster = new FakeCluster('built');
const readProfile = () => readFile(join(cluster.path, '.config/etcd-wizard/profiles/lab.yaml'), 'utf8');

let flagsRow = '';
beforeEach(async () => {
  const state = startWizard({ takenNames: [], fixed: FIXED }, openSettings(parse(await readProfile())));
  const rows = listReviewRows(state).filter(({ editable }) => editable);
  flagsRow = String(rows.findIndex(({ id }) => id === 'etcdFlags') + 1);
});

it('keeps the changed settings after a declined plan, and saves them with the confirmed one', async () => {
  await expectMenu(cluster, ['settings', flagsRow, 'snapshot-count=5000', '', 'n', '', 'y']);
  expect(await readProfile()).toContain('snapshot-count: 5000');
  await cluster.expectRun('plan lab', 0, 'nothing to do');
});

it.each(['q', '<'])('saves nothing if the user leaves the settings with %s', async (key) => {
  const before = await readProfile();
  await expectMenu(cluster, ['settings', flagsRow, 'snapshot-count=5000', '', 'n', key, 'y'], 'Discard');
  expect(await readProfile()).toBe(before);
});

variant('keeps the changes if the user does not want to discard them', async () => {
  await expectMenu(cluster, ['settings', flagsRow, 'snapshot-count=5000', '<', 'n', '', 'y']);
  expect(await readProfile()).toContain('snapshot-count: 5000');
});

variant('returns to the settings if the hosts’ etcd lacks a flag', async () => {
  const lines = ['settings', flagsRow, 'debug=true', '', flagsRow, 'snapshot-count=5000', '', 'y'];
  await cluster.expectRun('--plain', 0, 'does not recognize etcd.extraArgs.debug', typing('lab', ...lines, '<', 'q'));
  expect(parse(await readProfile()).etcd.extraArgs).toEqual({ 'snapshot-count': 5000 });
});

it.runIf(process.platform === 'linux')('shows the plan after the editor has saved a change', async () => {
  const env = { EDITOR: "sed -i 's/^etcd:/&\\n  extraArgs: { snapshot-count: 5000 }/'" };
  await cluster.expectRun('--plain', 0, 'Apply this plan?', {
    ...typing('lab', 'profile', 'edit', 'y', '<', '<', 'q'),
    env,
  });
  await cluster.expectRun('plan lab', 0, 'nothing to do');
});
