/** Unnumbered state folders are migrated without a loss, and stored data of a newer format is left alone. */
import { appendFileSync, cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { ClusterState } from '../../src/state/cluster.ts';
import { sealCluster } from '../../src/state/pack.ts';
import { fakeDisk } from '../state/fake-disk.ts';
import { Home } from '../support/home.ts';

const home = new Home();
const root = join(home.path, '.local/state/etcd-wizard');
const folder = join(root, 'homelab');
const release = join(import.meta.dirname, 'state-f07bf974');
const profile = readFileSync(join(release, 'homelab.yaml'), 'utf8');
const env = { ETCD_WIZARD_PASSPHRASE: 'correct horse' };

const listFiles = (top: string): string[] =>
  readdirSync(top, { recursive: true, withFileTypes: true }).flatMap((each) =>
    each.isFile() ? relative(top, join(each.parentPath, each.name)) : [],
  );
const readFiles = (top: string) =>
  Object.fromEntries(listFiles(top).map((path) => [path, readFileSync(join(top, path), 'utf8')]));
const readRecord = () => JSON.parse(readFileSync(join(folder, 'cluster.json'), 'utf8'));
const changeRecord = (fields: object) =>
  writeFileSync(join(folder, 'cluster.json'), JSON.stringify({ ...readRecord(), ...fields }));
const open = () => new ClusterState(root, 'homelab');
/** Any change of the record saves the migration. */
const save = () => open().saveMemberIds(['ff']);

async function readAll() {
  const { memberIds = [], ...state } = await open().read();
  const installed = await open().installedClients.read();
  return { ...state, memberIds: memberIds.filter((id) => id !== 'ff'), installed };
}

function logCopy(to: string, fingerprint = 'SHA256:01'): void {
  const at = fingerprint === 'SHA256:01' ? '2026-12-01T00:00:00.000Z' : '2026-12-02T00:00:00.000Z';
  const line = { at, client: 'root', fingerprint, issuer: 'CN=ca', notAfter: 1, to };
  appendFileSync(join(folder, 'issued-clients.ndjson'), `${JSON.stringify(line)}\n`);
}

function addProfile(name: string): void {
  const profiles = join(home.path, '.config/etcd-wizard/profiles');
  mkdirSync(profiles, { recursive: true });
  // No member listens on these addresses of this machine.
  const text = profile.replace('"homelab"', `"${name}"`).replaceAll('10.77.0.', '127.77.0.');
  writeFileSync(join(profiles, `${name}.yaml`), text, { mode: 0o600 });
}

beforeEach(() => {
  home.clear();
  home.refuseSsh();
});

const RECORDED = listFiles(import.meta.dirname).filter((path) => /^state-.*[/\\]cluster\.json$/.test(path));

it.each(RECORDED.map(dirname))('%s is not written by reading, and keeps everything when it is saved', async (path) => {
  cpSync(join(import.meta.dirname, path), folder, { recursive: true });
  const { 'cluster.json': record = '', ...otherFiles } = readFiles(folder);
  const before = await readAll();
  expect(readFiles(folder)).toEqual({ 'cluster.json': record, ...otherFiles });

  await save();
  const { memberIds = [], ...fields } = JSON.parse(record);
  expect(readRecord()).toEqual({ ...fields, format: 1, memberIds: [...memberIds, 'ff'] });
  expect(readFiles(folder)).toMatchObject(otherFiles);
  expect(await readAll()).toEqual(before);
});

describe('an unnumbered folder that needs every step', () => {
  const SNAPSHOT = join(folder, 'rescued/homelab-pi1-20270101T100000Z-r7-3c5215cb2fb7.db');
  const certificate = { client: 'root', fingerprint: 'SHA256:01', notAfter: 1 };

  function createFolder(): void {
    rmSync(folder, { recursive: true, force: true });
    cpSync(join(import.meta.dirname, 'state-cf997bfa/rotate-ca'), folder, { recursive: true });
    for (const to of ['k3s on 10.0.40.1', 'pi sur pi1', 'patroni (db1)', 'pi2 上的 pat', 'pi on gone', 'my folder'])
      logCopy(to);
    logCopy('k3s on 10.0.40.1', 'SHA256:02');
    mkdirSync(dirname(SNAPSHOT));
    writeFileSync(SNAPSHOT, '');
    const command = 'etcd-wizard rescue homelab --without pi2 --without pi3';
    changeRecord({
      resolved: { ...readRecord().resolved, revoked: [{ serial: '000AB', at: -1e300, authorities: [] }] },
      restore: { checksum: 'ab', token: 'new', begunAt: 1, command, exchanges: true },
    });
  }
  beforeEach(createFolder);

  it('is read in the present shape', async () => {
    const { resolved, restore, installed } = await readAll();
    expect(resolved?.revoked).toEqual([{ serial: 'AB', at: 0, authorities: [] }]);
    expect(restore?.rescue).toMatchObject({ gone: ['pi2', 'pi3'], survivor: 'pi1', file: SNAPSHOT });
    expect(installed).toEqual([
      { kind: 'k3s', host: '10.0.40.1', certificate: { ...certificate, fingerprint: 'SHA256:02' } },
      { kind: 'etcdctl', host: 'pi2', user: 'pat', certificate },
      { kind: 'patroni', host: 'db1', certificate },
      { kind: 'etcdctl', host: 'pi1', user: 'pi', certificate },
    ]);
  });

  it('continues a rescue with its latest snapshot', async () => {
    // By their names, the earlier ones come before and after it.
    for (const host of ['pi0', 'pi2'])
      writeFileSync(join(folder, `rescued/homelab-${host}-20261231T100000Z-r9-3c5215cb2fb7.db`), '');
    expect((await readAll()).restore?.rescue).toMatchObject({ survivor: 'pi1', file: SNAPSHOT });
  });

  // Each of the two files is written, given its mode and synced, and then its folder is synced.
  it.each([1, 2, 3, 4, 5, 6, 7, 8])('loses nothing if the disk fails at call %i of the migration', async (call) => {
    const before = await readAll();
    const { calls } = await fakeDisk(call);
    await save().catch(() => undefined);
    expect(calls.length).toBeGreaterThanOrEqual(call);
    expect(await readAll()).toEqual(before);
    await save();
    expect(readRecord()).toMatchObject({ format: 1 });
    expect(await readAll()).toEqual(before);
  });

  it('stays the same if it loses its number and is migrated again', async () => {
    await open().installedClients.save([{ kind: 'patroni', host: 'db1', isGone: true }]);
    await save();
    const before = await readAll();
    changeRecord({ format: undefined });
    expect(await readAll()).toEqual(before);
  });
});

it('a program that is recorded under a member’s name gets no second record under its address', async () => {
  cpSync(join(release, 'rotate-ca'), folder, { recursive: true });
  await open().installedClients.save([{ kind: 'prometheus', host: 'pi1', isGone: true }]);
  const before = await readAll();
  logCopy('prometheus on 10.77.0.11');
  expect(await readAll()).toEqual(before);
});

it('a program on a member gets that member’s address, and keeps it once the folder is saved', async () => {
  cpSync(join(release, 'rotate-ca'), folder, { recursive: true });
  writeFileSync(join(folder, 'installed-clients.json'), JSON.stringify([{ kind: 'k3s', host: 'pi1' }]));
  await save();
  expect(await open().installedClients.read()).toContainEqual({ kind: 'k3s', host: 'pi1', address: '10.77.0.11' });
});

it('a newer pack keeps the installations that only this computer knows', async () => {
  const importPack = () => home.run(['profile', 'import', join(release, 'homelab.etcd-wizard'), '--yes'], { env });
  await importPack();
  await open().installedClients.save([{ kind: 'k3s', host: '10.0.40.1' }]);
  const before = await open().installedClients.read();
  expect(await importPack()).toMatchObject({ code: 0 });
  expect(await open().installedClients.read()).toEqual(before);
});

it('an unfinished removal continues without the flag that it ignored', async () => {
  const operation = { kind: 'members', members: ['pi3'], decided: {}, begunAt: 1 };
  const stored = ['remove homelab pi3 --address 10.0.0.3 --despite-faults', 'add homelab pi4 --address 10.0.0.4'];
  const operations = stored.map((words) => ({ ...operation, command: `etcd-wizard member ${words}` }));
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'operations.json'), JSON.stringify(operations));
  expect((await open().operations.read()).map(({ command }) => command)).toEqual([
    'etcd-wizard member remove homelab pi3 --despite-faults',
    'etcd-wizard member add homelab pi4 --address 10.0.0.4',
  ]);
});

describe('a newer format', () => {
  async function expectRefused(command: string): Promise<void> {
    const before = readFiles(home.path);
    const words = command.split(' ').map((word) => (word === 'PACK' ? join(release, 'homelab.etcd-wizard') : word));
    const { code, stdout, stderr } = await home.run([...words, '--yes'], { env });
    expect(stdout + stderr).toContain('newer version');
    expect(code).not.toBe(0);
    expect(readFiles(home.path)).toEqual(before);
  }

  describe('of a state folder', () => {
    beforeEach(() => {
      addProfile('homelab');
      cpSync(join(release, 'rotate-ca'), folder, { recursive: true });
      changeRecord({ format: 2, resolved: 'another shape' });
    });

    it.each([
      'plan homelab',
      'replay homelab',
      'health homelab --once',
      'doctor homelab',
      'certs list homelab',
      'certs export homelab --client root --out root',
      'certs renew homelab --all',
      'certs revoke homelab backup --remove',
      'certs rotate-ca homelab',
      'member remove homelab pi3',
      'handoff etcdctl homelab',
      'snapshot save homelab',
      'snapshot schedule homelab --keep 3',
      'rescue homelab',
      'uninstall homelab --confirm homelab',
      'profile pull homelab',
      'profile delete homelab',
      'profile export homelab copy --with-state',
      'profile import PACK',
    ])('is refused by %s, and nothing is written', expectRefused);

    it('leaves the other clusters usable', async () => {
      addProfile('attic');
      cpSync(join(release, 'rotate-ca'), join(root, 'attic'), { recursive: true });
      const { code, stdout } = await home.run(['profile', 'list']);
      expect({ code, stdout }).toMatchObject({ code: 0, stdout: expect.stringMatching(/attic.*homelab/s) });
      expect(await home.run(['certs', 'export', 'attic', '--client', 'root', '--out', 'root'])).toMatchObject({
        code: 0,
      });
    });

    it('is refused by a program that has opened the folder before', async () => {
      changeRecord({ format: 1, resolved: {} });
      const state = open();
      changeRecord({ format: 2 });
      await expect(state.read()).rejects.toMatchObject({ code: 'state' });
      await expect(state.saveUninstall('uninstall')).rejects.toMatchObject({ code: 'state' });
      expect(readRecord()).not.toHaveProperty('uninstall');
    });
  });

  it('of a pack is refused', async () => {
    const files = { 'cluster.json': Buffer.from('{"format":2,"resolved":[]}') };
    writeFileSync(join(home.path, 'pack'), await sealCluster({ name: 'homelab', profile, files }, 'correct horse'));
    await expectRefused('profile import pack');
  });

  it('of a repair record is refused', async () => {
    mkdirSync(root, { recursive: true });
    writeFileSync(join(root, 'repair-20280101-000000.json'), '{"format":2}');
    await expectRefused('doctor --undo');
  });
});
