/** A CI job replays a committed file. Each job starts from an old pack and keeps no state. */
import { cp, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { RECORD_FILE } from '../../../src/plan/applied/record.ts';
import { variant } from '../../support/variants.ts';
import { setUpTwoComputers } from './two-computers.ts';

const { cluster, first, addName } = setUpTwoComputers();
const getPath = (name: string) => join(cluster.path, name);
const OUTDATED = '"profile-outdated"';

async function runJob(line: string, code = 0, ...parts: string[]) {
  await rm(getPath('job'), { recursive: true, force: true });
  await cp(getPath('b'), getPath('job'), { recursive: true });
  const env = { XDG_CONFIG_HOME: getPath('job/config'), XDG_STATE_HOME: getPath('job/state') };
  return cluster.expectRun(`${line} --yes --json`, code, parts, { env });
}
const commit = () => cp(getPath('.config/etcd-wizard/profiles/lab.yaml'), getPath('git.yaml'));
const editFile = async (from: RegExp, to: string) =>
  writeFile(getPath('git.yaml'), (await readFile(getPath('git.yaml'), 'utf8')).replace(from, to));
const ZONE = [/name: pi2/, 'name: pi2\n    zone: attic'] as const;

beforeEach(commit);

it('stops before it undoes a change that was made with the saved profile, unless told to', async () => {
  await addName();
  await editFile(...ZONE);
  const output = await runJob('replay ./git.yaml', 1, OUTDATED, '"field":"certificates.extraSans"', '--undo-newer');
  expect(output).not.toContain('profile pull');
  await first('plan ./git.yaml --json', 1, OUTDATED);
  await runJob('replay ./git.yaml --undo-newer', 0, '"from":["etcd.home"],"to":null');
  await runJob('plan ./git.yaml');
});

it('applies an edit and its revert', async () => {
  await editFile(...ZONE);
  await runJob('replay ./git.yaml', 0, '"to":"attic"');
  await commit();
  await runJob('replay ./git.yaml', 0, '"from":"attic"');
});

variant('applies the revert of a change that was made elsewhere and then committed', async () => {
  await addName();
  await commit();
  await runJob('replay ./git.yaml');
  const record = cluster.hosts.pi1.files.get(RECORD_FILE);
  await runJob('replay ./git.yaml');
  expect(cluster.hosts.pi1.files.get(RECORD_FILE)).toBe(record);
  await editFile(/\n {2}extraSans:.*/, '');
  await runJob('replay ./git.yaml', 0, '"from":["etcd.home"],"to":null');
});

variant('stays outdated after a renewal that kept the newer setting', async () => {
  await addName();
  await runJob('certs renew ./git.yaml --all', 0, '"settings-differ"');
  await runJob('plan ./git.yaml', 1, OUTDATED);
});

variant('does not reconnect a program that was disconnected outside of a run', async () => {
  await first('handoff k3s lab --disconnect');
  await runJob('replay ./git.yaml', 1, OUTDATED);
});

variant('takes nothing away if the record has no history, but applies other edits', async () => {
  await addName();
  for (const { files } of [cluster.hosts.pi1, cluster.hosts.pi2, cluster.hosts.pi3]) {
    const file = files.get(RECORD_FILE) ?? expect.fail();
    files.set(RECORD_FILE, { ...file, text: JSON.stringify({ ...JSON.parse(file.text), replaced: undefined }) });
  }
  await runJob('replay ./git.yaml', 1, OUTDATED);
  await commit();
  await editFile(...ZONE);
  await runJob('replay ./git.yaml', 0, '"to":"attic"');
  await editFile(/\n {2}extraSans:.*/, '');
  await runJob('replay ./git.yaml');
});
