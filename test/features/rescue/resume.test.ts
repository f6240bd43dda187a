/** A rescue that was interrupted, and hosts that come back. The hosts and etcd are fakes. */
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { makeAuthority } from '../../health/cluster.ts';
import { etcdServer } from '../../health/servers.ts';
import { ADDRESSES, PORTS, START } from '../../support/fake-cluster.ts';
import { variant, variants } from '../../support/variants.ts';
import { Disaster, RESCUE } from './disaster.ts';

const cluster = new Disaster();
const STOP = 'disable --now';
const PLACE = 'the new data is not there';
const readRecord = async () => (await cluster.state.read()).restore;

async function interruptAt(script: string): Promise<void> {
  // Only a running member is stopped.
  await (script === STOP ? cluster.switchOff('pi2', 'pi3') : cluster.loseMajority());
  await cluster.interrupt(RESCUE, 'pi1', script);
  await cluster.stopMembers('pi1');
  expect(await readRecord()).toMatchObject({ exchanges: true });
}

/** Moves the snapshot to where releases up to 2.0.0 saved it. @returns its path */
async function moveToStateFolder(): Promise<string> {
  const [name = ''] = cluster.listBackups('pi1');
  const [onHost, folder] = [`/var/backups/etcd-snapshots/lab/${name}`, join(cluster.state.folder, 'rescued')];
  const path = join(folder, name.replace('lab-', 'lab-pi1-'));
  await mkdir(folder);
  await writeFile(path, cluster.hosts.pi1.files.get(onHost)?.bytes ?? '');
  cluster.hosts.pi1.files.delete(onHost);
  return path;
}

describe('a rescue’s snapshot', () => {
  it('is on the host, and never on this computer, also after an interruption', async () => {
    await interruptAt(PLACE);
    expect(await cluster.listLocalDatabases()).toEqual([]);
    expect(await cluster.try('rescue lab --yes')).toMatchObject({ code: 0, snapshot: undefined });
    expect(await cluster.listLocalDatabases()).toEqual([]);
    expect(cluster.listBackups('pi1')).toHaveLength(1);
  });

  it('has to be stored before any data is touched', async () => {
    await cluster.loseMajority();
    cluster.failures.set('pi1', '.arriving');
    expect(await cluster.try(RESCUE)).toMatchObject({ code: 1, changed: [], snapshot: undefined });
    expect(await readRecord()).toBeUndefined();
    expect(await cluster.listLocalDatabases()).toEqual([]);
  });

  variant('is taken from the state folder if release 2.0.0 began the rescue, and stays there', async () => {
    await interruptAt(PLACE);
    const [file, record] = [await moveToStateFolder(), await readRecord()];
    await cluster.state.saveRestore(record?.rescue && { ...record, rescue: { ...record.rescue, file } });
    expect(await cluster.try('rescue lab --yes')).toMatchObject({ code: 0, output: expect.stringContaining(file) });
    expect(await cluster.listLocalDatabases()).toHaveLength(1);
  });
});

describe('an interrupted rescue', () => {
  variant('reads the survivor again if its data is still in place', async () => {
    await interruptAt(STOP);
    cluster.disks.set('pi1', { revision: 40 });
    expect(await cluster.try('rescue lab --yes')).toMatchObject({ code: 0, snapshot: { revision: 40 } });
  });

  variant('keeps its snapshot if only some survivors still have their own data', async () => {
    const command = 'rescue lab --without pi3 --over lab --yes';
    await cluster.stopMembers('pi1', 'pi2');
    await cluster.switchOff('pi3');
    cluster.disks.set('pi1', { revision: 40 }).set('pi2', { revision: 20 });
    cluster.failures.set('pi2', ' is there already');
    expect(await cluster.try(command)).toMatchObject({ code: 4, snapshot: { revision: 40 } });
    // The move on pi2 has failed. pi1 has the restored data.
    cluster.aside.delete('pi2');
    expect([...cluster.aside.keys()]).toEqual(['pi1']);
    expect([...cluster.data]).toEqual(expect.arrayContaining(['pi1', 'pi2']));
    expect(await cluster.try(command)).toMatchObject({ code: 0, snapshot: undefined });
    expect(await cluster.listRescued()).toEqual([expect.stringContaining('-r40-')]);
  });

  variant.each([['its data was replaced', PLACE], ...variants(['it was started', START])])(
    'goes on without being told the lost hosts again, after %s',
    async (_, script) => {
      await interruptAt(script);
      expect(await cluster.try('rescue lab --yes')).toMatchObject({ code: 0 });
      expect(await readRecord()).toBeUndefined();
      expect(await cluster.listRescued()).toHaveLength(1);
    },
  );

  variant('goes by its stored fields, whatever its command says', async () => {
    await interruptAt(PLACE);
    const record = await readRecord();
    await cluster.state.saveRestore(record && { ...record, command: 'go on' });
    expect(await cluster.try('rescue lab --yes')).toMatchObject({ code: 0 });
  });

  it('ends if the others have quorum again, so that the survivor can be repaired', async () => {
    cluster.aside.set('pi1', ['20200101T000000Z']);
    await interruptAt(STOP);
    await cluster.serveBehindPi1('pi2', { hasQuorum: true });
    expect(await cluster.try('rescue lab --dry-run')).toMatchObject({ code: 1 });
    expect(await readRecord()).toBeDefined();
    expect(await cluster.try('rescue lab --yes')).toMatchObject({ code: 1, next: [], changed: [] });
    expect(await readRecord()).toBeUndefined();
  });

  it('then has the survivor join again if its data was already replaced', async () => {
    await interruptAt(PLACE);
    await cluster.serveBehindPi1('pi2', { hasQuorum: true });
    expect(await cluster.try('rescue lab --yes')).toMatchObject({ code: 1, next: ['member replace lab pi1'] });
  });

  it('does not take an unfinished restore for its own', async () => {
    await cluster.loseMajority();
    const command = 'etcd-wizard snapshot restore lab x.db';
    await cluster.state.saveRestore({ checksum: '', token: 'lab-x', begunAt: 0, command, exchanges: true });
    expect(await cluster.try(RESCUE)).toMatchObject({ code: 1, next: ['snapshot restore lab x.db'], changed: [] });
    expect(await readRecord()).toBeDefined();
  });

  it('leaves the record of a restore alone when it refuses', async () => {
    const command = 'etcd-wizard snapshot restore lab x.db';
    await cluster.state.saveRestore({ checksum: '', token: 'lab-x', begunAt: 0, command });
    expect(await cluster.try(RESCUE)).toMatchObject({ code: 1, changed: [] });
    expect(await readRecord()).toBeDefined();
  });

  variant.each([
    ['the member was stopped', STOP],
    ['its data was moved aside', ' is there already'],
  ])('of release 1.4.0 is finished with newly restored data, after %s', async (_, script) => {
    await interruptAt(script);
    await moveToStateFolder();
    // 1.4.0 wrote the same record without this field.
    const record = await readRecord();
    await cluster.state.saveRestore(record && { ...record, rescue: undefined });
    const { code, output } = await cluster.try('rescue lab --yes');
    expect(code).toBe(0);
    expect(output).toContain('"kind":"snapshot-restore"');
    expect((await cluster.state.read()).resolved?.token).not.toBe(record?.token);
  });
});

describe('after a rescue', () => {
  async function servePeerPort(pair: { cert: string; key: string }): Promise<void> {
    const server = await etcdServer(pair, undefined, { host: ADDRESSES.pi2, port: PORTS.peer });
    onTestFinished(() => server.close());
  }
  async function rescue(): Promise<void> {
    await cluster.loseMajority();
    expect(await cluster.try(RESCUE)).toMatchObject({ code: 0 });
  }
  const diagnose = async () => JSON.parse((await cluster.try('doctor lab')).output);

  variant('an old member that runs again is the doctor’s first finding', async () => {
    await rescue();
    await serveOldMember();
    const { findings } = await diagnose();
    const commands = [`etcd-wizard member add lab pi2=${ADDRESSES.pi2}`];
    expect(findings[0]).toMatchObject({ id: 'host-returned', hosts: ['pi2'], fix: { commands } });
  });

  async function serveOldMember(): Promise<void> {
    const read = (file: string) => cluster.hosts.pi2.files.get(`/etc/etcd/ssl/${file}`)?.text ?? '';
    await servePeerPort({ cert: read('peer.pem'), key: read('peer-key.pem') });
  }

  it('an old member that runs again fails health', async () => {
    await rescue();
    expect(await cluster.try('health lab --once')).toMatchObject({ code: 0 });
    await serveOldMember();
    const { code, output } = await cluster.try('health lab --once');
    expect({ code, ...JSON.parse(output) }).toMatchObject({ code: 3, state: 'degraded', returnedHosts: ['pi2'] });
  });

  variant('another cluster’s etcd at a lost host’s address is only a warning', async () => {
    await rescue();
    const { certificatePem, keyPem } = await (await makeAuthority()).issue({ role: 'server' });
    await servePeerPort({ cert: certificatePem, key: keyPem });
    const { findings, warnings } = await diagnose();
    expect(findings).not.toContainEqual(expect.objectContaining({ id: 'host-returned' }));
    expect(warnings).toContainEqual(expect.stringContaining('member add lab pi2'));
    expect(await cluster.try('health lab --once')).toMatchObject({ code: 0 });
  });

  variant('a host that is added again gets its DNS names back', async () => {
    await cluster.edit(/name: pi3\n/, 'name: pi3\n    dnsNames: [etcd3.home, pi3.home]\n');
    await cluster.lose('pi2');
    await cluster.lose('pi3');
    await cluster.stopMembers('pi1');
    expect(await cluster.try('rescue lab --without pi3 --yes')).toMatchObject({ code: 0 });
    expect(await cluster.try('member add lab pi3 --yes')).toMatchObject({ code: 0 });
    const path = (await cluster.run(['profile', 'path', 'lab'])).stdout.trim();
    expect(await readFile(path, 'utf8')).toMatch(/etcd3\.home.*pi3\.home/s);
  });
});
