/** A whole cluster goes to another computer in one file. */

import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { buildRequest, type MemberOptions } from '../../../src/features/members/run.ts';
import { readProfile } from '../../../src/profile/read.ts';
import { isPacked, openCluster, type PackedCluster, sealCluster } from '../../../src/state/pack.ts';
import { rebuildCommand } from '../../../src/state/rebuild-command.ts';
import { fakeIo } from '../../commands/app/fake-io.ts';
import { cheapenScrypt } from '../../support/fast.ts';
import { Home } from '../../support/home.ts';

cheapenScrypt();

const saved = join(import.meta.dirname, '../../compatibility/state-616d8f1');
const state = '.local/state/etcd-wizard/homelab';

/** With a cluster of 0.1.0 and a file that has a passphrase. */
function newHome(passphrase: string, cluster = false): Home {
  const home = new Home();
  if (cluster) {
    cpSync(join(saved, 'config'), join(home.path, '.config'), { recursive: true });
    cpSync(join(saved, 'state'), join(home.path, '.local/state'), { recursive: true });
  }
  writeFileSync(join(home.path, 'secret'), `${passphrase}\n`, { mode: 0o600 });
  return home;
}
const WITH = ['--passphrase-file', 'secret'];

it('export --with-state and import move a cluster to another computer', async () => {
  const mine = newHome('correct horse', true);
  mkdirSync(join(mine.path, state, 'copies'));
  writeFileSync(join(mine.path, state, 'copies/password'), 'knownToTheSender');
  const exported = await mine.run(['profile', 'export', 'homelab', 'all', '--with-state', ...WITH]);
  expect(exported, exported.stderr).toMatchObject({ code: 0 });
  const file = join(mine.path, 'all');
  expect(statSync(file).mode & 0o777).toBe(0o600);
  const bytes = readFileSync(file);
  expect(isPacked(bytes)).toBe(true);
  const key = readFileSync(join(mine.path, state, 'ca-key.pem'), 'utf8');
  expect(bytes.toString('latin1')).not.toContain(key.split('\n')[1]);

  const other = newHome('correct horse');
  writeFileSync(join(other.path, 'all'), bytes);
  const renamed = await other.run(['profile', 'import', 'all', '--name', 'other', '--yes', ...WITH]);
  expect(renamed).toMatchObject({ code: 64, stderr: expect.stringContaining('must keep the name homelab') });
  expect(existsSync(join(other.path, state))).toBe(false);
  const imported = await other.run(['profile', 'import', 'all', '--yes', ...WITH]);
  expect(imported, imported.stderr).toMatchObject({ code: 0 });
  expect(imported.stderr).toContain('would access:');
  expect(imported.stderr).toContain('Whoever created it can also read future copies');
  expect(readFileSync(join(other.path, state, 'ca-key.pem'), 'utf8')).toBe(key);
  expect(statSync(join(other.path, state, 'ca-key.pem')).mode & 0o777).toBe(0o600);
  expect((await other.run(['profile', 'validate', 'homelab'])).code).toBe(0);
  // Nothing is replaced.
  const again = await other.run(['profile', 'import', 'all', ...WITH]);
  expect(again).toMatchObject({
    code: 65,
    stderr: expect.stringContaining('A saved profile named homelab already exists'),
  });
});

it('import refuses a wrong passphrase and a damaged file, and writes nothing', async () => {
  const mine = newHome('correct horse', true);
  await mine.run(['profile', 'export', 'homelab', 'all', '--with-state', ...WITH]);
  const bytes = readFileSync(join(mine.path, 'all'));
  const other = newHome('wrong horse');
  writeFileSync(join(other.path, 'all'), bytes);
  const refused = await other.run(['profile', 'import', 'all', ...WITH]);
  expect(refused).toMatchObject({
    code: 65,
    stderr: expect.stringMatching(/all could not be opened\.\n.*The passphrase is wrong/),
  });
  expect(existsSync(join(other.path, state))).toBe(false);
  for (const length of [22, 60, bytes.length - 1])
    expect(await openCluster(bytes.subarray(0, length), 'correct horse'), `${length} bytes`).toBeUndefined();
});

it.each(['x', 'seven 7', 'aaaaaaaaaaaa', 'abababababab'])(
  'no new file gets the passphrase "%s"',
  async (passphrase) => {
    const home = newHome(passphrase, true);
    for (const args of [
      ['profile', 'export', 'homelab', 'all', '--with-state', ...WITH],
      ['snapshot', 'save', 'homelab', '--with-state', ...WITH],
      ['replay', 'homelab', '--yes', '--encrypt-ca', '--ca-passphrase-file', 'secret'],
    ])
      expect(await home.run(args)).toMatchObject({ code: 65, stderr: expect.stringContaining('too easy to guess') });
    expect(existsSync(join(home.path, 'all'))).toBe(false);
  },
);

it('import opens a file with a short passphrase', async () => {
  const mine = newHome('x', true);
  const profile = readFileSync(join(mine.path, '.config/etcd-wizard/profiles/homelab.yaml'), 'utf8');
  writeFileSync(join(mine.path, 'all'), await sealCluster({ name: 'homelab', profile, files: {} }, 'x'));
  rmSync(join(mine.path, '.config'), { recursive: true });
  rmSync(join(mine.path, '.local'), { recursive: true });
  const imported = await mine.run(['profile', 'import', 'all', '--yes', ...WITH]);
  expect(imported, imported.stderr).toMatchObject({ code: 0 });
});

it('snapshot save --with-state asks for the passphrase before it contacts a host', async () => {
  const saved = await newHome('correct horse', true).run(['snapshot', 'save', 'homelab', '--with-state', '--json']);
  expect(saved).toMatchObject({ code: 64, stdout: expect.stringContaining('--passphrase-file FILE') });
  expect(saved.stdout).not.toContain('connecting');
});

it('export writes the plain profile without --with-state, and says that a passphrase was not used', async () => {
  const home = newHome('correct horse', true);
  const plain = await home.run(['profile', 'export', 'homelab']);
  const given = await home.run(['profile', 'export', 'homelab', ...WITH]);
  expect(given).toMatchObject({ code: 0, stdout: plain.stdout, stderr: expect.stringContaining('was not used') });
});

it('export --with-state says that nothing is recorded of a cluster yet', async () => {
  const home = newHome('correct horse', true);
  rmSync(join(home.path, state), { recursive: true });
  const exported = await home.run(['profile', 'export', 'homelab', 'all', '--with-state', ...WITH]);
  expect(exported).toMatchObject({ code: 65, stderr: expect.stringContaining('no CA or records for homelab') });
  expect(existsSync(join(home.path, 'all'))).toBe(false);
});

it('import refuses a pipe at once', async () => {
  const home = new Home();
  execFileSync('mkfifo', [join(home.path, 'pipe')]);
  expect(await home.run(['profile', 'import', 'pipe'])).toMatchObject({
    code: 65,
    stderr: expect.stringContaining('not a regular file'),
  });
});

/** A cluster of 0.1.0 as a stranger would pack it. */
async function importChanged(change: Partial<PackedCluster>, files: Record<string, unknown> = {}, flags = ['--yes']) {
  const read = (path: string) => readFileSync(join(saved, path));
  const home = newHome('correct horse');
  const packed: PackedCluster = {
    name: 'homelab',
    profile: read('config/etcd-wizard/profiles/homelab.yaml').toString(),
    ...change,
    files: {
      ...Object.fromEntries(['ca.pem', 'ca-key.pem'].map((name) => [name, read(`state/etcd-wizard/homelab/${name}`)])),
      ...Object.fromEntries(Object.entries(files).map(([name, value]) => [name, Buffer.from(JSON.stringify(value))])),
    },
  };
  writeFileSync(join(home.path, 'all'), await sealCluster(packed, 'correct horse'));
  return { home, result: await home.run(['profile', 'import', 'all', ...flags, ...WITH]) };
}

it('import refuses the CA of a cluster with the profile of another one, and writes nothing', async () => {
  const { home, result } = await importChanged({ name: 'other' });
  expect(result).toMatchObject({
    code: 65,
    stderr: expect.stringContaining('all contains the profile for homelab but the CA for other'),
  });
  for (const path of ['.local', '.config']) expect(existsSync(join(home.path, path)), path).toBe(false);
});

it('import leaves a CA alone whose profile is gone', async () => {
  const { home } = await importChanged({});
  rmSync(join(home.path, '.config'), { recursive: true });
  const key = readFileSync(join(home.path, state, 'ca-key.pem'), 'utf8');
  const refused = await home.run(['profile', 'import', 'all', '--yes', ...WITH]);
  expect(refused).toMatchObject({
    code: 65,
    stderr: expect.stringContaining(`Its CA is in ${join(home.path, state)}.`),
  });
  expect(refused.stderr).toContain('A cluster named homelab already exists on this computer.');
  expect(readFileSync(join(home.path, state, 'ca-key.pem'), 'utf8')).toBe(key);
});

it('import shows the CA that signs until a change of CAs is over, and asks for it', async () => {
  const certificatePem = readFileSync(join(saved, 'state/etcd-wizard/homelab/ca.pem'), 'utf8');
  const vault = { address: 'https://vault.example:8200', roles: { server: 'a', peer: 'a', client: 'a' } };
  const rotation = {
    phase: 'trust',
    since: 1797707557384,
    cas: { client: { from: { certificatePem }, to: { certificatePem, keyFile: 'ca-key.pem' } } },
    signer: { source: 'vault', vault },
  };
  const consent = { origin: 'https://vault.example:8200' };
  const files = { 'rotation.json': rotation, 'vault.json': consent };
  const asked = await importChanged({}, files, []);
  expect(asked.result).toMatchObject({
    code: 64,
    stderr: expect.stringContaining('Allow that CA to sign until then?'),
  });
  expect(asked.result.stderr).toContain('Vault      https://vault.example:8200');
  expect(existsSync(join(asked.home.path, state))).toBe(false);
  const { home } = await importChanged({}, files);
  expect(existsSync(join(home.path, state, 'rotation.json'))).toBe(true);
  expect(existsSync(join(home.path, state, 'vault.json'))).toBe(false);
});

it.each<MemberOptions>([
  { verb: 'add', member: 'pi4', address: 'pi@10.77.0.15:2222', dnsName: 'pi4.home' },
  { verb: 'add', member: 'pi4', address: 'pi@[fd00::15]:2222', dnsName: 'pi4.home' },
  { verb: 'replace', member: 'pi1', address: '10.77.0.15', name: 'pi4', dnsName: 'pi4.home' },
  { verb: 'remove', member: 'pi1' },
  { verb: 'update', member: undefined, address: ['pi1=10.77.0.15', 'pi2=10.77.0.16'] },
])('the command that goes on with member $verb travels: $address', async (change) => {
  const path = join(saved, 'config/etcd-wizard/profiles/homelab.yaml');
  const loaded = { ...readProfile(readFileSync(path, 'utf8'), path), path, stored: true };
  const build = async (reference: string, more: { takeOver?: string[]; despiteFaults?: boolean } = {}) =>
    (await buildRequest(fakeIo(saved), loaded, reference, { ...change, ...more })).operation?.command ?? '';
  const rebuild = (command: string) => rebuildCommand(command, `member ${change.verb}`, 'homelab');
  const plain = await build('homelab');
  expect(rebuild(plain)).toBe(plain);
  expect(rebuild(await build("it's mine", { takeOver: ['pi1', 'pi4'], despiteFaults: true }))).toBe(plain);
});

it('import shows the CA of a packed cluster', async () => {
  const { result } = await importChanged({});
  expect(result.stderr).toMatch(/^ {2}CA {9}CN=.* {2}SHA256:8B:07:.*$/m);
});

const CHANGED = 'An editor or email client modified it in transit. Copy it as a binary file.';
const packed = (mark: string) => Buffer.concat([Buffer.from(`etcd-wizard ${mark}`), Buffer.alloc(99, 0xfe)]);
it.each<[how: string, bytes: Buffer, why: string]>([
  ['has a later format', packed('cluster 2\n'), 'A newer etcd-wizard created it'],
  ['has Windows’ line ends', packed('cluster 1\r\n'), CHANGED],
  ['has line ends of CR', packed('cluster 1\r'), CHANGED],
  ['has a byte-order mark', Buffer.concat([Buffer.from('\ufeff'), packed('cluster 1\n')]), CHANGED],
  ['is UTF-16', Buffer.from(`\ufeff${packed('cluster 1\n').toString('latin1')}`, 'utf16le'), CHANGED],
  ['is written in base64', Buffer.from(packed('cluster 1\n').toString('base64')), CHANGED],
])('import names the cause if a packed file %s', async (_how, bytes, why) => {
  const home = newHome('correct horse');
  writeFileSync(join(home.path, 'all'), bytes);
  const refused = await home.run(['profile', 'import', 'all', '--yes', ...WITH]);
  expect(refused).toMatchObject({ code: 65, stderr: expect.stringContaining(why) });
});

it('export --with-state asks before it replaces a file, and takes no empty passphrase', async () => {
  const mine = newHome('correct horse', true);
  const type = (input: string, ...more: string[]) =>
    mine.run(['profile', 'export', 'homelab', 'all', '--with-state', ...more], {
      isTyped: true,
      input,
      env: { TERM: 'dumb' },
    });
  writeFileSync(join(mine.path, 'all'), 'mine');
  expect((await type('n\n')).stderr).toContain('Replace');
  expect((await type('\n', '--yes')).code).not.toBe(0);
  const mistyped = { isTyped: true, input: 'correct horse\ncorrect house\n' };
  const { stderr } = await mine.run(['profile', 'export', 'homelab', 'all', '--with-state', '--yes'], mistyped);
  expect(stderr).toMatch(/Confirm passphrase: .*✗ The passphrases do not match\. Nothing was written\.\n$/s);
  expect(readFileSync(join(mine.path, 'all'), 'utf8')).toBe('mine');
  await type('', '--yes', '--json', ...WITH);
  expect(isPacked(readFileSync(join(mine.path, 'all')))).toBe(true);
});
