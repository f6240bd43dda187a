/** Which data a rescue restores, and what it does for the programs in it. The hosts and etcd are fakes. */

import { createHash } from 'node:crypto';
import { cp, mkdir, readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { CHECKSUM_BYTES } from '../../../src/etcd/snapshot-file.ts';
import { RECORD_FILE } from '../../../src/plan/applied/record.ts';
import { variant, variants } from '../../support/variants.ts';
import { Disaster, RESCUE } from './disaster.ts';

const cluster = new Disaster();
const STRANGERS = [71n, 72n, 73n];

describe('a rescue', () => {
  it.each([...variants(['pi1', 30, 20]), ['pi2', 20, 30]])(
    'takes the disk that is furthest ahead: %s',
    async (member, first, second) => {
      await cluster.stopMembers('pi1', 'pi2');
      await cluster.switchOff('pi3');
      cluster.disks.set('pi1', { revision: first }).set('pi2', { revision: second });
      const { snapshot } = await cluster.try('rescue lab --without pi3 --over lab --yes');
      expect(snapshot).toMatchObject({ member, revision: 30, fromDisk: true });
    },
  );

  variant.each([
    ['pi1', 41, 40],
    ['pi2', 40, 41],
  ])('takes the disk with the higher Raft index at equal revisions: %s', async (member, first, second) => {
    await cluster.stopMembers('pi1', 'pi2');
    await cluster.switchOff('pi3');
    cluster.disks.set('pi1', { revision: 30, raftIndex: first }).set('pi2', { revision: 30, raftIndex: second });
    const { snapshot } = await cluster.try('rescue lab --without pi3 --over lab --yes');
    expect(snapshot).toMatchObject({ member, revision: 30, fromDisk: true });
  });

  it('passes over a disk from before the last restore, although its revision is higher', async () => {
    await cluster.stopMembers('pi1', 'pi2');
    await cluster.switchOff('pi3');
    cluster.disks.set('pi1', { revision: 30 }).set('pi2', { revision: 20 });
    const { pi1 } = cluster.hosts;
    const { answer } = pi1;
    // Its configuration lacks the cluster's token.
    pi1.answer = (request) => (request.script.includes('grep -qsF') ? { code: 1 } : answer(request));
    const { snapshot } = await cluster.try('rescue lab --without pi3 --over lab --yes');
    expect(snapshot).toMatchObject({ member: 'pi2', revision: 20 });
  });

  variant('reads the disk of a running learner', async () => {
    await cluster.switchOff('pi2', 'pi3');
    Object.assign(cluster.etcd.members[0] ?? {}, { isLearner: true });
    expect(await cluster.try(RESCUE)).toMatchObject({ code: 0, snapshot: { fromDisk: true } });
  });

  it.each([
    ['is full', 73, []],
    ['is damaged', 70, ['snapshot list lab']],
  ])('recommends a backup only if the survivor’s disk is damaged: it %s', async (_, code, next) => {
    await cluster.loseMajority();
    cluster.disks.set('pi1', { code, stderr: '@! it failed\n' });
    expect(await cluster.try(RESCUE)).toMatchObject({ code: 1, next, changed: [] });
  });

  it('refuses another cluster’s data on the survivor, keeps no trace of it, and goes on if told to', async () => {
    await cluster.loseMajority();
    cluster.disks.set('pi1', { revision: 30, memberIds: STRANGERS });
    const before = await cluster.state.read();
    const { code, changed, next } = await cluster.try(RESCUE);
    expect({ code, changed }).toEqual({ code: 65, changed: [] });
    expect(await cluster.listRescued()).toEqual([]);
    expect(await cluster.state.read()).toEqual(before);
    expect(await cluster.try(`${next.at(-1)} --yes`)).toMatchObject({ code: 0 });
  });

  it('sets Patroni’s leader key aside and bumps the revision, as a restore does', async () => {
    cluster.etcd.keys.set('/service/db/initialize', '7000000000000000001').set('/service/db/leader', 'db1');
    await cluster.loseMajority();
    const { pi1 } = cluster.hosts;
    const { answer } = pi1;
    let upload = { args: [''], text: '' };
    pi1.answer = (request) => {
      if (request.script.includes('etcd made no data')) upload = { args: request.args, text: request.input.toString() };
      return answer(request);
    };
    const { findings } = await cluster.try(RESCUE);
    expect(findings).toContain('patroni-election');
    expect(upload.args).toContain('--bump-revision');
    expect(upload.text).toContain('/service/db~leader');
  });
});

variant('a rescue with a profile from before a restore leads through a pull', async () => {
  const folders = ['.config', '.local'].map((name) => join(cluster.path, name));
  for (const folder of folders) await cp(folder, `${folder}.kit`, { recursive: true });
  await cluster.expectRun(`snapshot restore lab ${await cluster.saveBackup({ revision: 5 })} --over lab --yes`, 0, []);
  const token = (await cluster.state.read()).resolved?.token;
  const founder = createHash('sha1').update(`https://pi1:2380${token}`).digest().readBigUInt64BE();
  cluster.disks.set('pi1', { revision: 30, memberIds: [founder, 72n, 73n] });
  for (const folder of folders) await cp(`${folder}.kit`, folder, { recursive: true });
  await cluster.loseMajority();

  const { code, next } = await cluster.try(RESCUE);
  expect({ code, first: next[0] }).toEqual({ code: 65, first: 'profile pull lab' });
  await cluster.expectRun(`${next[0]} --yes`, 0, 'etcd-wizard doctor lab');
  await cluster.expectRun(`${next[1]} --yes`, 0, 'restored to revision 30');
});

describe('a rescue with a backup', () => {
  const rescueWith = async (...backup: Parameters<Disaster['saveBackup']>) => {
    await cluster.saveBackup(...backup);
    await cluster.loseMajority();
    const { code, findings, output } = await cluster.try(RESCUE);
    const revision = Number(/restored to revision (\d+)/.exec(output)?.[1]);
    return { code, revision, findings: findings.filter((id) => id.startsWith('backup')) };
  };

  it('that is ahead restores that one, and keeps no copy of the older data', async () => {
    expect(await rescueWith({ revision: 10 })).toEqual({ code: 0, revision: 10, findings: ['backup-ahead'] });
    expect(await cluster.listRescued()).toEqual([]);
  });

  variant('takes the furthest one, even if another has a later date', async () => {
    await cluster.saveBackup({ revision: 20 }, { day: 2 });
    expect(await rescueWith({ revision: 30 })).toMatchObject({ code: 0, revision: 30 });
  });

  variant('is not misled by the earlier members that a restore with etcd 3.4 leaves in the data', async () => {
    const token = (await cluster.state.read()).resolved?.token;
    const founder = createHash('sha1').update(`https://pi1:2380${token}`).digest().readBigUInt64BE();
    cluster.disks.set('pi1', { revision: 9, memberIds: [founder] });
    expect(await rescueWith({ revision: 57 })).toEqual({ code: 0, revision: 9, findings: ['backup-unused'] });
  });

  variant('that is not ahead restores the survivor’s data, whatever the file’s name says', async () => {
    expect(await rescueWith({ revision: 8 }, { named: 57 })).toEqual({ code: 0, revision: 9, findings: [] });
  });

  variant('from before a restore names it, and restores the survivor’s data', async () => {
    const end = await rescueWith({ revision: 57, memberIds: STRANGERS });
    expect(end).toEqual({ code: 0, revision: 9, findings: ['backup-unused'] });
  });

  it('that is damaged restores the survivor’s data, but exits with 4', async () => {
    const name = await cluster.saveBackup({ revision: 57 });
    await writeFile(join(cluster.path, name), cluster.formatData({ revision: 57 }).subarray(0, 5000));
    // A later one from another history must not hide it.
    await cluster.saveBackup({ revision: 60, memberIds: STRANGERS }, { day: 2 });
    expect(await rescueWith({ revision: 1 })).toEqual({ code: 4, revision: 9, findings: ['backup-unused'] });
  });
});

describe('a rescue replaces the CA', () => {
  const listSteps = async () => {
    await cluster.lose('pi2');
    await cluster.stopMembers('pi1');
    await cluster.switchOff('pi3');
    const { code, output } = await cluster.try('rescue lab --dry-run');
    return { code, hasNewCa: output.includes('"kind":"rotate-ca"') };
  };

  it('if its key is gone and a host needs certificates', async () => {
    for (const name of ['ca-key.pem', 'peer-ca-key.pem']) await rm(join(cluster.state.folder, name));
    expect(await listSteps()).toEqual({ code: 2, hasNewCa: true });
  });

  variant('only on request if its files were on a lost host', async () => {
    const existing = '{ certFile: ~/ca.pem, keyFile: ~/key.pem, host: pi3 }';
    await cluster.edit(/fingerprint: .*/, `source: existing\n  existing: ${existing}`);
    for (const name of ['ca-key.pem', 'peer-ca-key.pem', 'last-applied.json'])
      await rm(join(cluster.state.folder, name));
    cluster.hosts.pi1.files.delete(RECORD_FILE);
    await cluster.lose('pi2');
    await cluster.stopMembers('pi1');
    await cluster.switchOff('pi3');
    const { code, changed, findings, next } = await cluster.try('rescue lab --without pi3 --yes');
    expect({ code, changed }).toEqual({ code: 1, changed: [] });
    expect(findings).toContain('ca-file-missing');
    await cluster.expectRun(`${next.at(-1)} --yes`, 0, 'certs export lab');
    await cluster.expectRun('plan lab', 0, []);
  });

  it('not because the profile names another one', async () => {
    await cluster.edit(/fingerprint: .*/, `fingerprint: SHA256:${'A'.repeat(43)}`);
    expect(await listSteps()).toEqual({ code: 1, hasNewCa: false });
  });
});

describe('"snapshot save"', () => {
  variant('says whether it had to read a disk', async () => {
    expect((await cluster.try('snapshot save lab')).snapshot).toMatchObject({ fromDisk: false, hasQuorum: true });
    await cluster.stopMembers('pi1', 'pi2', 'pi3');
    expect((await cluster.try('snapshot save lab')).snapshot).toMatchObject({ fromDisk: true, hasQuorum: false });
  });

  it('does not take the members on a disk for the cluster’s own', async () => {
    await cluster.stopMembers('pi1', 'pi2', 'pi3');
    cluster.disks.set('pi1', { revision: 30, memberIds: STRANGERS });
    const { snapshot } = await cluster.try('snapshot save lab');
    expect(await cluster.try(`snapshot restore lab ${snapshot?.file} --yes`)).toMatchObject({ code: 65 });
  });
});

it.each([
  ['another cluster’s card is refused', STRANGERS, 65],
  ...variants(['the cluster’s own card is restored', undefined, 0]),
])('%s', async (_, memberIds, code) => {
  const folder = join(cluster.path, 'card/member/snap');
  await mkdir(folder, { recursive: true });
  await writeFile(join(folder, 'db'), cluster.formatData({ revision: 9, memberIds }).subarray(0, -CHECKSUM_BYTES));
  expect(await cluster.try('snapshot restore lab card --over lab --yes')).toMatchObject({ code });
  expect((await readdir(cluster.path)).filter((name) => name.endsWith('.db'))).toEqual([]);
});
