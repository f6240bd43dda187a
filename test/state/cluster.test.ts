import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { IssuedLeaf } from '../../src/pki/types.ts';
import { ClusterState } from '../../src/state/cluster.ts';
import { writeAtomic } from '../../src/state/files.ts';
import { controllerPaths } from '../../src/state/paths.ts';
import { rootSpec } from '../pki/certificates.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'etcd-wizard-state-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const PEM = (label: string, text: string) =>
  `-----BEGIN ${label}-----\n${Buffer.from(text).toString('base64')}\n-----END ${label}-----\n`;
const leaf = (commonName: string): IssuedLeaf => ({
  spec: { ...rootSpec, id: `client/${commonName}`, commonName },
  certificatePem: PEM('CERTIFICATE', `certificate of ${commonName}`),
  keyPem: PEM('PRIVATE KEY', `key of ${commonName}`),
});
const mode = (path: string) => (statSync(path).mode & 0o777).toString(8);

describe('ClusterState', () => {
  it('reads a missing folder as empty state and does not create it', async () => {
    expect(await new ClusterState(folder, 'homelab').read()).toEqual({ ca: {}, issued: {}, clients: {} });
    expect(readdirSync(folder)).toEqual([]);
  });

  it('keeps what was begun until it is over, and one entry for the same member', async () => {
    const { operations } = new ClusterState(folder, 'homelab');
    const replace = (command: string, ...members: string[]) =>
      operations.begin({ kind: 'members', command, members, begunAt: 7, decided: {} });
    await replace('replace pi3 by pi4', 'pi3', 'pi4');
    await replace('remove pi1', 'pi1');
    await replace('remove pi4', 'pi4');
    await operations.begin({ kind: 'packages', command: 'upgrade', members: [], begunAt: 8, decided: {} });
    const listCommands = async () =>
      (await new ClusterState(folder, 'homelab').read()).operations?.map((each) => each.command);
    expect(await listCommands()).toEqual(['remove pi1', 'remove pi4', 'upgrade']);
    await operations.end(({ kind }) => kind === 'members');
    expect(await listCommands()).toEqual(['upgrade']);
    await operations.end(() => true);
    expect(await listCommands()).toBeUndefined();
  });

  it('restricts keys to 0600 and their folder to 0700, even when the folder was open before', async () => {
    const state = new ClusterState(folder, 'homelab');
    await state.saveCa('client', { certificatePem: PEM('CERTIFICATE', 'ca'), keyPem: PEM('PRIVATE KEY', 'ca') });
    chmodSync(state.folder, 0o755);
    await state.clients.save(leaf('root'));
    expect(mode(state.folder)).toBe('700');
    expect(mode(join(state.folder, 'ca-key.pem'))).toBe('600');
    expect(mode(join(state.folder, 'clients/root.pem'))).toBe('600');
  });

  it('reports a truncated CA certificate by its path, not as a missing client', async () => {
    const state = new ClusterState(folder, 'homelab');
    await state.saveCa('client', { certificatePem: PEM('CERTIFICATE', 'ca'), keyPem: PEM('PRIVATE KEY', 'ca') });
    await state.clients.save(leaf('root'));
    writeFileSync(join(state.folder, 'ca.pem'), PEM('CERTIFICATE', 'ca').slice(0, 30));
    const damaged = { code: 'state', message: `${join(state.folder, 'ca.pem')} is corrupt.` };
    await expect(state.clients.read('root')).rejects.toMatchObject(damaged);
    await expect(state.read()).rejects.toMatchObject(damaged);
  });

  it('reads back what it saved', async () => {
    const state = new ClusterState(folder, 'homelab');
    await state.saveCa('client', { certificatePem: PEM('CERTIFICATE', 'ca'), keyPem: PEM('PRIVATE KEY', 'ca') });
    await state.clients.save(leaf('ops@home'));
    await state.saveResolved({ token: 't', versions: { pi1: '3.5.16' } });
    await state.saveIssued({ 'pi1/server': { certificatePem: 'a', keySha256: '1' } });
    await state.saveIssued({ 'pi2/server': { certificatePem: 'b', keySha256: '2' } });
    await state.markBootstrapped(7);
    await state.markBootstrapped(9);
    const read = await state.read();
    expect(read.ca.client).toEqual({ certificatePem: PEM('CERTIFICATE', 'ca'), hasKey: true });
    expect(read.resolved).toEqual({ token: 't', versions: { pi1: '3.5.16' } });
    expect(Object.keys(read.issued)).toEqual(['pi1/server', 'pi2/server']);
    expect(read.bootstrappedAt, 'the first proof stays').toBe(7);
    expect(read.clients['ops@home']).toBe(leaf('ops@home').certificatePem);
    expect(await state.clients.read('ops@home')).toEqual({
      caPem: PEM('CERTIFICATE', 'ca'),
      certPem: leaf('ops@home').certificatePem,
      keyPem: leaf('ops@home').keyPem,
    });
  });

  it('reports that the key of a CA certificate is missing', async () => {
    const state = new ClusterState(folder, 'homelab');
    await state.saveCa('client', { certificatePem: 'c', keyPem: 'k' });
    rmSync(join(state.folder, 'ca-key.pem'));
    expect((await state.read()).ca.client?.hasKey).toBe(false);
  });

  it.each([
    ['half-written', '{"resolved": {"tok'],
    ['empty', ''],
    ['an array', '[1, 2]'],
  ])('names a damaged cluster.json and the remedy: %s', async (_, text) => {
    const state = new ClusterState(folder, 'homelab');
    await state.saveResolved({ token: 't', versions: {} });
    writeFileSync(join(state.folder, 'cluster.json'), text);
    await expect(state.read()).rejects.toMatchObject({
      code: 'state',
      message: expect.stringContaining('cluster.json is corrupt'),
      next: expect.arrayContaining([expect.stringContaining('mv ')]),
    });
  });

  it('keeps every host’s certificates when hosts finish at the same moment', async () => {
    const state = new ClusterState(folder, 'homelab');
    const names = Array.from({ length: 20 }, (_, index) => `pi${index}/server`);
    await Promise.all(names.map((name) => state.saveIssued({ [name]: { certificatePem: name, keySha256: name } })));
    expect(Object.keys((await state.read()).issued).sort()).toEqual(names.sort());
  });

  it('lists the hosts on which a kind of step was completed', async () => {
    const state = new ClusterState(folder, 'homelab');
    const steps = { 'stop-foreign:pi1:etcd': 'done', 'stop-foreign:pi2:etcd': 'failed', 'stop-member:pi3': 'done' };
    for (const [action, outcome] of Object.entries(steps)) await state.journal({ at: '', action, state: outcome });
    expect(await state.listDone('stop-foreign')).toEqual(['pi1']);
    expect(await state.listDone('stop-member')).toEqual(['pi3']);
  });

  it.runIf(process.platform === 'linux')('reports a full disk as such, also for the journal', async () => {
    const state = new ClusterState(folder, 'homelab');
    mkdirSync(state.folder);
    // Every write to it fails for lack of space.
    symlinkSync('/dev/full', join(state.folder, 'journal.ndjson'));
    await expect(state.journal({ at: '' })).rejects.toMatchObject({ code: 'state', why: 'The disk is full.' });
  });

  it('reads the CAs that were replaced, and nothing else in their folder', async () => {
    const state = new ClusterState(folder, 'homelab');
    const former = join(state.folder, 'former-ca');
    for (const [change, names] of Object.entries({
      '20270101T000000Z': ['ca.pem'],
      '20261201T000000Z': ['peer-ca.pem', 'ca.pem', 'ca-key.pem'],
    }))
      for (const name of names) await writeAtomic(join(former, change, name), `${change} ${name}`, 0o600);
    writeFileSync(join(former, 'notes.txt'), 'mine');
    expect((await state.read()).formerCas).toEqual([
      '20261201T000000Z ca.pem',
      '20261201T000000Z peer-ca.pem',
      '20270101T000000Z ca.pem',
    ]);
  });

  it('keeps the ids of all members until the cluster ends', async () => {
    const state = new ClusterState(folder, 'homelab');
    await state.saveMemberIds(['a', 'b']);
    await state.saveMemberIds(['b', 'c']);
    expect((await state.read()).memberIds).toEqual(['a', 'b', 'c']);
    await state.forgetCluster();
    expect((await state.read()).memberIds).toBeUndefined();
  });

  it('writes nothing when nothing changed', async () => {
    const state = new ClusterState(folder, 'homelab');
    await state.saveResolved({ token: 't', versions: {} });
    const before = statSync(join(state.folder, 'cluster.json'));
    await state.saveResolved({ token: 't', versions: {} });
    expect(statSync(join(state.folder, 'cluster.json')).ino).toBe(before.ino);
  });
});

describe('writeAtomic', () => {
  it('leaves no temporary file and keeps the old content when the write fails', async () => {
    const path = join(folder, 'file');
    await writeAtomic(path, 'old', 0o600);
    await expect(writeAtomic(join(path, 'below-a-file'), 'new', 0o600)).rejects.toMatchObject({ code: 'state' });
    expect(readFileSync(path, 'utf8')).toBe('old');
    expect(readdirSync(folder)).toEqual(['file']);
  });
});

describe('controllerPaths', () => {
  it.each([
    [{ HOME: '/home/pi' }, '/home/pi/.config/etcd-wizard', '/home/pi/.local/state/etcd-wizard'],
    [{ HOME: '/home/pi', XDG_CONFIG_HOME: '/c', XDG_STATE_HOME: '/s' }, '/c/etcd-wizard', '/s/etcd-wizard'],
    [
      { HOME: '/home/pi', XDG_CONFIG_HOME: 'relative', XDG_STATE_HOME: '' },
      '/home/pi/.config/etcd-wizard',
      '/home/pi/.local/state/etcd-wizard',
    ],
  ])('follows HOME and absolute XDG folders: %j', (environment, config, state) => {
    expect(controllerPaths(environment)).toMatchObject({ config, state, knownHosts: `${state}/known_hosts` });
  });
});
