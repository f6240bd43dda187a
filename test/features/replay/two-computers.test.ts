/** `two-computers.system.test.ts` has the other cases. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { RECORD_FILE } from '../../../src/plan/applied/record.ts';
import { readLastApplied, saveLastApplied } from '../../../src/state/last-applied.ts';
import { operateInApp } from '../../support/app.ts';
import { variant } from '../../support/variants.ts';
import { setUpTwoComputers } from './two-computers.ts';

const { cluster, first, second, addName } = setUpTwoComputers();
const getSecondProfile = () => join(cluster.path, 'b/config/etcd-wizard/profiles/lab.yaml');
const editSecond = async (from: RegExp, to: string) =>
  writeFile(getSecondProfile(), (await readFile(getSecondProfile(), 'utf8')).replace(from, to));

it('stops before it undoes a change, and takes it over without losing its own edits and logins', async () => {
  await addName();
  await editSecond(/user: root/, 'user: operator');
  await editSecond(/name: pi2/, 'name: pi2\n    zone: attic');
  await second('replay lab --json', 1, '"profile-outdated"', '"field":"certificates.extraSans"');
  await second('profile pull lab');
  await second('replay lab --json', 0, '"changes":[{"field":"hosts.pi2.zone","from":null,"to":"attic"}]');
  expect(await readFile(getSecondProfile(), 'utf8')).toContain('operator');

  await first('plan lab --json', 1, '"profile-outdated"');
  expect(await operateInApp(cluster, { kind: 'pull' }, { accepts: true })).toMatchObject({ outcome: 'saved' });
  expect(await readFile(join(cluster.path, '.config/etcd-wizard/profiles/lab.yaml'), 'utf8')).not.toContain('operator');
  await first('plan lab');
});

variant('records the change of a run that was killed after its last action', async () => {
  const { hosts, state } = cluster;
  const record = hosts.pi1.files.get(RECORD_FILE) ?? expect.fail();
  const seen = (await readLastApplied(state)) ?? expect.fail();
  await addName();
  for (const host of [hosts.pi1, hosts.pi2, hosts.pi3]) host.files.set(RECORD_FILE, record);
  await saveLastApplied(state, seen);
  await first('replay lab');
  expect(hosts.pi1.files.get(RECORD_FILE)).toBe(record);

  const command = 'etcd-wizard replay lab';
  await state.operations.begin({ kind: 'replay', members: [], decided: {}, command, begunAt: Date.now() });
  await first('replay lab');
  await second('plan lab --json', 1, '"profile-outdated"');
});
