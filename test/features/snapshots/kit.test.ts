/** Saving and opening a recovery kit, on a fake cluster. */
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { expectMenu, operateInApp } from '../../support/app.ts';
import { FakeCluster } from '../../support/fake-cluster.ts';
import { findFilesWith } from '../../support/find-files.ts';
import { typing } from '../../support/home.ts';
import { variant } from '../../support/variants.ts';

const cluster = new FakeCluster('built', { members: ['pi1'] });
const SECRET = 'the stored secret';
const PASSPHRASE = 'correct horse battery';
const env = { ETCD_WIZARD_PASSPHRASE: PASSPHRASE };
const listKits = () => readdirSync(join(cluster.path, 'kit')).map((name) => `kit/${name}`);
const countPrompts = (transcript: string) => transcript.match(/Passphrase for/g)?.length;

async function saveKit(): Promise<string> {
  cluster.etcd.keys.set('app/password', SECRET);
  writeFileSync(join(cluster.path, 'passphrase'), `${PASSPHRASE}\n`, { mode: 0o600 });
  await cluster.expectRun('snapshot save lab --to kit --with-state --passphrase-file passphrase', 0, []);
  expect(listKits()).toHaveLength(1);
  return listKits()[0] ?? '';
}

async function loseEverything(): Promise<void> {
  cluster.clear('.config', '.local/state/etcd-wizard/lab');
  await cluster.lose('pi1');
}

it('restores on a new computer with one prompt, and leaves no secret in any file', async () => {
  const kit = await saveKit();
  await loseEverything();
  expect(findFilesWith('PRIVATE KEY', [join(cluster.path, 'kit')])).toEqual([]);
  await cluster.expectRun(`profile import ${kit}`, 0, 'snapshot restore lab kit/lab-', typing(PASSPHRASE, 'y'));
  await cluster.expectRun(`snapshot restore lab ${kit} --yes`, 0, []);
  await cluster.expectRun('plan lab', 0, []);
  expect(findFilesWith(SECRET, [cluster.path])).toEqual([]);
  // The import's key has served its purpose.
  await cluster.expectRun(`snapshot restore lab ${kit} --over lab --yes`, 64, '--passphrase-file');
});

it('is listed, shown and read for single keys', async () => {
  const name = (await saveKit()).slice('kit/'.length);
  cluster.etcd.keys.delete('app/password');
  expect(await cluster.show('snapshot list lab')).toMatch(/\.tar\.age .* recovery kit/);
  const shown = await cluster.expectRun(`snapshot show ${name} app/`, 0, 'password', typing('wrong', PASSPHRASE));
  expect(countPrompts(shown)).toBe(2);
  await cluster.expectRun(`snapshot restore-keys lab ${name} --prefix app/ --yes`, 0, [], { env });
  expect(cluster.etcd.keys.get('app/password')).toBe(SECRET);
  expect(findFilesWith(SECRET, [cluster.path])).toEqual([]);
});

variant('asks once in the menu, which opens it to browse and to restore', async () => {
  const kit = await saveKit();
  cluster.etcd.keys.delete('app/password');
  const lines = ['backups', 'restore selected keys', `./${kit}`, PASSPHRASE, '1', 'y', '<'];
  expect(countPrompts(await expectMenu(cluster, lines))).toBe(1);
  expect(cluster.etcd.keys.get('app/password')).toBe(SECRET);
});

variant('restores in the app after an import', async () => {
  const kit = await saveKit();
  await loseEverything();
  await cluster.expectRun(`profile import ${kit} --yes`, 0, [], { env });
  const restore = { kind: 'restore', file: `~/${kit}` } as const;
  expect(await operateInApp(cluster, restore, { accepts: true })).toMatchObject({ outcome: 'healthy' });
});

variant('replaces the snapshot if the user accepts the offer', async () => {
  cluster.etcd.keys.set('app/password', SECRET);
  await cluster.expectRun('snapshot save lab --to kit', 0, [], typing('y', PASSPHRASE, PASSPHRASE));
  expect(listKits()).toEqual([expect.stringMatching(/\.tar\.age$/)]);
  expect(findFilesWith(SECRET, [cluster.path])).toEqual([]);
});

it('is not what a plain "snapshot save" writes', async () => {
  cluster.etcd.keys.set('app/password', SECRET);
  await cluster.expectRun('snapshot save lab --to kit', 0, [], { env });
  expect(findFilesWith(SECRET, [cluster.path])).toEqual([expect.stringMatching(/\.db$/)]);
});

variant('is refused before anything changes if the passphrase is wrong or the file is damaged', async () => {
  const whole = readFileSync(join(cluster.path, await saveKit()));
  const flipped = Buffer.from(whole);
  flipped.writeUInt8(whole.readUInt8(1000) ^ 1, 1000);
  const cases: [Buffer, string, string][] = [
    [whole, 'another passphrase', 'passphrase is wrong'],
    [whole.subarray(0, -1), PASSPHRASE, 'cut off'],
    [whole.subarray(0, 60), PASSPHRASE, 'cut off'],
    [flipped, PASSPHRASE, 'damaged'],
  ];
  const expectRefusals = async (command: string) => {
    for (const [bytes, passphrase, reason] of cases) {
      writeFileSync(join(cluster.path, 'copy'), bytes);
      await cluster.expectRun(command, 65, reason, { env: { ETCD_WIZARD_PASSPHRASE: passphrase } });
      expect(cluster.lastChanges).toBe('');
    }
  };
  await expectRefusals('snapshot restore lab copy --over lab --yes');
  await loseEverything();
  await expectRefusals('profile import copy --yes');
  expect(existsSync(cluster.state.folder)).toBe(false);
});
