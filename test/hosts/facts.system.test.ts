import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { chmodSync, mkdirSync, readdirSync, rmSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import { arch, release, uptime } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { gatherFacts } from '../../src/hosts/facts.ts';
import { createLocalTransport } from '../../src/hosts/local.ts';
import type { Transport } from '../../src/hosts/transport.ts';
import { fakeTransport } from '../support/fake-transport.ts';
import { createFolderPerTest, folder, prependPath, shells } from './shells.ts';

const root = process.getuid?.() === 0;
let restore: () => void;
createFolderPerTest();
beforeEach(() => {
  // An etcd that is there: the package's candidate, slow to find out, is then not asked for.
  restore = wrapped('etcd', 'echo "etcd Version: 3.5.16"; echo "Git SHA: x"');
});
afterEach(() => restore());

const at = (name: string) => join(folder, name);
const local = (): Transport => createLocalTransport('pi1');
const sum = (content: string) => createHash('sha256').update(content).digest('hex');

/** A program in front of PATH, replaced by a script. */
function wrapped(name: string, script: string): () => void {
  mkdirSync(at('wrapped'), { recursive: true });
  writeFileSync(at(`wrapped/${name}`), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  return prependPath(at('wrapped'));
}

describe.each(shells())('gatherFacts under $name', ({ name: shell, use }) => {
  let undo: () => void;
  beforeEach(() => {
    undo = use();
  });
  afterEach(() => undo());

  it('returns the source address for each route, and the names of an address', async () => {
    const facts = await gatherFacts(local(), {
      routes: ['127.0.0.1', '::1', '127.0.0.9'],
      reverse: ['127.0.0.1', '192.0.2.7'],
    });
    const family = facts.addresses.some(({ address }) => address === '::1') ? { '::1': '::1' } : {};
    expect(facts.sources).toMatchObject({ '127.0.0.1': '127.0.0.1', ...family });
    expect(facts.reverse).toEqual({ '127.0.0.1': expect.arrayContaining(['localhost']), '192.0.2.7': [] });
  });

  it('ends the report after the lookups if only those are wanted', async () => {
    const questions = { names: ['localhost'], routes: ['127.0.0.1'], reverse: ['127.0.0.1'], mounts: ['/'] };
    const whole = await gatherFacts(local(), questions);
    const facts = await gatherFacts(local(), { ...questions, onlyLookups: true });
    const { resolves, sources, reverse, init } = whole;
    expect(facts).toMatchObject({ resolves, sources, reverse, init, etcd: undefined, mounts: [] });
  });

  it('follows links to a folder on a disk that is not mounted, and ends a loop of links', async () => {
    for (const [link = '', target = ''] of [
      ['to-disk', 'via'],
      ['via', at('ssd/etcd')],
      ['loop', 'loop'],
    ])
      symlinkSync(target, at(link));
    const { mounts, mountPoints } = await gatherFacts(local(), { mounts: [at('to-disk/lab'), at('loop/lab')] });
    expect(mounts.map(({ realPath }) => realPath)).toEqual([at('ssd/etcd/lab'), undefined]);
    expect(mountPoints?.mounted).toContain(mounts[0]?.point);
  });

  it('returns system, hardware, mounts, services and clock difference', async () => {
    const facts = await gatherFacts(local(), {
      names: ['localhost'],
      mounts: [at('not/there'), '/'],
      services: ['etcd'],
    });
    expect(facts).toMatchObject({ host: 'pi1', uid: process.getuid?.(), userlandBits: 64 });
    expect(facts.kernelArch).toBe(arch() === 'arm64' ? 'aarch64' : 'x86_64');
    expect(facts.kernel).toBe(release());
    expect(Math.abs((facts.bootedAt ?? 0) - (Date.now() - uptime() * 1000))).toBeLessThan(60_000);
    expect(facts.os.id).toMatch(/^[a-z]+$/);
    expect(facts.etcd).toEqual(shell === 'busybox' ? undefined : { path: at('wrapped/etcd'), version: '3.5.16' });
    expect(facts.cores).toBeGreaterThan(0);
    expect(facts.memoryBytes).toBeGreaterThan(1e8);
    expect(facts.resolves.localhost).toEqual(expect.arrayContaining([expect.stringMatching(/^(127\.0\.0\.1|::1)$/)]));
    expect(facts.addresses).toContainEqual({ interface: 'lo', address: '127.0.0.1', dynamic: false });
    expect(facts.mounts).toHaveLength(2);
    expect(facts.mounts[0]).toMatchObject({
      path: at('not/there'),
      availableBytes: expect.any(Number),
      fsType: expect.stringMatching(/^[a-z0-9]+$/),
    });
    expect(facts.mounts[0]?.sizeBytes).toBeGreaterThan(1e6);
    expect(facts.sources, 'not asked').toBeUndefined();
    expect(facts.services.etcd).toMatchObject({ name: 'etcd', enabled: false });
    expect(Math.abs(facts.clock.skewMs), 'the same clock').toBeLessThanOrEqual(facts.clock.errorMs + 1);
    expect(facts.clock.errorMs >= 500, 'whole seconds only under busybox').toBe(
      shell === 'busybox' || facts.clock.errorMs >= 500,
    );
  });

  it('returns the content of public files, only the checksum of secrets, and the target of links', async () => {
    const odd = at("odd 'name' $(x) *;\"");
    writeFileSync(odd, 'hostile\nend\t\nuid\t0\n@etcd-wizard-facts\n\x1b[31m\0\tü');
    writeFileSync(at('key'), 'the secret');
    writeFileSync(at('large'), 'x'.repeat(262_145));
    // As `cp -p` and archives do.
    utimesSync(at('large'), 1, 1);
    symlinkSync('key', at('link'));
    symlinkSync('gone\nuid\t12345\nend\t', at('dangling'));
    chmodSync(at('key'), 0o400);
    const questions = {
      files: [odd, at('large'), at('missing'), at('dangling'), folder],
      secrets: [at('key'), at('link')],
    };
    const { files, uid } = await gatherFacts(local(), questions);
    expect(uid).toBe(process.getuid?.());
    expect(files[odd]).toMatchObject({ kind: 'file', sha256: expect.stringMatching(/^[0-9a-f]{64}$/) });
    expect(files[odd]?.content).toBe('hostile\nend\t\nuid\t0\n@etcd-wizard-facts\n\x1b[31m\0\tü');
    expect(files[at('key')]).toMatchObject({ mode: 0o400, size: 10, sha256: sum('the secret'), kind: 'file' });
    expect(files[at('link')]).toMatchObject({ target: 'key', sha256: sum('the secret'), mode: 0o400 });
    expect(files[at('dangling')]).toMatchObject({ kind: 'link', target: 'gone\nuid\t12345\nend\t' });
    expect(files[at('large')]).toMatchObject({ size: 262_145, sha256: sum('x'.repeat(262_145)) });
    expect(files[at('large')]?.changedAt).toBeGreaterThan(Date.now() - 600_000);
    expect(files[at('large')]).not.toHaveProperty('content');
    expect(files[folder]).toMatchObject({ kind: 'folder', mode: 0o700 });
    expect(files[at('missing')]).toBeUndefined();
    expect(JSON.stringify(files)).not.toContain('the secret');
  });

  it('distinguishes data directories that are empty, hold a WAL, or are missing', async () => {
    for (const name of ['empty/lost+found', 'used/member/wal', 'other/member/wal', 'a b*/member/wal'])
      mkdirSync(at(name), { recursive: true });
    for (const name of ['used', 'a b*'])
      writeFileSync(at(`${name}/member/wal/0000000000000000-0000000000000000.wal`), '');
    // A run that was killed while it measured the disk.
    writeFileSync(at('empty/.etcd-wizard.fsync.1'), '');
    const dataDirs = ['empty', 'used', 'other', 'a b*', 'missing'].map(at);
    const facts = await gatherFacts(local(), { dataDirs });
    const seen = dataDirs.map((path) => facts.dataDirs[path]).map((dir) => [dir?.exists, dir?.empty, dir?.hasWal]);
    expect(seen).toEqual([
      [true, true, false],
      [true, false, true],
      [true, false, false],
      [true, false, true],
      [false, false, false],
    ]);
  });

  it('ignores a login banner, and measures a wrong clock', async () => {
    const banner = 'Welcome!\nend\t\nuid\t0\n@etcd-wizard-look root uid=0(root)\n';
    const noisy: Transport = {
      ...local(),
      exec: async (script, options) =>
        local().exec(`printf '%s' "$BANNER" ; ${script}`.replace('"$BANNER"', `'${banner}'`), options),
    };
    const unwrap = wrapped('date', 'exec /usr/bin/date -d "now + 90 seconds" "$@"');
    try {
      const facts = await gatherFacts(noisy, {});
      expect(Math.abs(facts.clock.skewMs - 90_000)).toBeLessThanOrEqual(facts.clock.errorMs + 1);
      expect(facts.uid).toBe(process.getuid?.());
    } finally {
      unwrap();
    }
  });

  it('writes nothing on the host', async () => {
    writeFileSync(at('mark'), '');
    mkdirSync(at('temporary'));
    // A folder of its own: in /tmp others are at work.
    vi.stubEnv('TMPDIR', at('temporary'));
    await gatherFacts(local(), { files: [at('x')], dataDirs: [folder], mounts: [folder] });
    vi.unstubAllEnvs();
    const changed = ['/run', '/etc', '-xdev', '-newer', at('mark'), '-name', '*etcd-wizard*'];
    expect(execFileSync('/usr/bin/find', changed).toString()).toBe('');
    expect(readdirSync(at('temporary'))).toEqual([]);
  });
});

it('gatherFacts keeps files apart if one grows while the host reads them', async () => {
  writeFileSync(at('first'), 'one');
  writeFileSync(at('second'), 'two');
  wrapped('od', `printf more >>'${at('first')}'; exec /usr/bin/od "$@"`);
  const { files } = await gatherFacts(local(), { files: [at('first'), at('second')] });
  expect(files[at('first')]).toMatchObject({ content: 'onemore', sha256: sum('onemore') });
  expect(files[at('second')]).toMatchObject({ content: 'two' });
});

it('gatherFacts returns the installable package where etcd is missing', async () => {
  restore();
  wrapped('apt-cache', 'printf "etcd-server:\\n  Installed: (none)\\n  Candidate: 3.5.16-4\\n"');
  rmSync(at('wrapped/etcd'));
  restore = prependPath(at('wrapped'));
  wrapped('dpkg-query', 'printf "installed\\tdpkg\\tinstalled\\t1.21.22\\tarm64\\n"');
  const facts = await gatherFacts(local(), { installs: true });
  expect(facts.package).toEqual({ manager: 'apt', name: 'etcd-server', candidate: '3.5.16-4' });
  expect((await gatherFacts(local(), {})).package, 'slow to find out').toEqual({ manager: 'apt' });
  expect(facts.packageArch).toBe('arm64');
});

it.each([
  ['a file', { files: ['relative'] }],
  ['a file', { files: ['/a\nend'] }],
  ['a name', { names: ['-x'] }],
  ['a service', { services: ['a b'] }],
])('gatherFacts refuses %s with an invalid name: %j', async (_, questions) => {
  await expect(gatherFacts(local(), { ...questions })).rejects.toMatchObject({ code: 'bad-input' });
});

it('gatherFacts reports the output of a host that does not run Linux', async () => {
  const odd = fakeTransport('pi1', () => ({ code: 127, stdout: 'RouterOS', stderr: 'bad command name' }));
  await expect(gatherFacts(odd, {})).rejects.toMatchObject({
    code: 'remote',
    host: 'pi1',
    evidence: ['bad command name', 'RouterOS'],
  });
});

describe.runIf(root)('gatherFacts as an ordinary user', () => {
  /** Runs everything as `nobody`, as an SSH login would; sudo is a stand-in with the answers of the real one. */
  const asNobody = (privileged: Transport['exec']): Transport => {
    const transport = { ...local(), kind: 'ssh' as const };
    transport.exec = (script, options = {}) =>
      options.privileged
        ? privileged(script, options)
        : local().exec(
            `exec setpriv --reuid=65534 --regid=65534 --clear-groups -- sh -c "$0" sh "$@"`
              .replace('"$0"', '"$1"')
              .replace('"$@"', '"$2" "$3" "$4" "$5"'),
            { ...options, args: [script, ...(options.args ?? [])] },
          );
    return transport;
  };
  const never = async () => {
    throw new Error('not asked for');
  };
  const questions = () => ({
    files: [at('open')],
    secrets: [at('closed/key')],
    dataDirs: [at('closed/data')],
  });
  let unwrap: () => void = () => {};
  beforeEach(() => {
    mkdirSync(at('closed/data'), { recursive: true });
    writeFileSync(at('closed/key'), 'secret');
    writeFileSync(at('open'), 'open');
    chmodSync(at('closed'), 0o700);
    chmodSync(folder, 0o755);
  });
  afterEach(() => unwrap());

  it('marks files that it may not read as unreadable, not as missing', async () => {
    const transport = asNobody(never);
    transport.privilege = 'none';
    const facts = await gatherFacts(transport, questions());
    expect(facts).toMatchObject({ user: 'nobody', uid: 65534, privilege: 'none' });
    expect(facts.files[at('open')]).toMatchObject({ content: 'open' });
    expect(facts.files[at('closed/key')]).toMatchObject({ unreadable: true });
    expect(facts.dataDirs[at('closed/data')]).toMatchObject({ unreadable: true });
  });

  it('asks once for the sudo password, and then reads the files as root', async () => {
    unwrap = wrapped('sudo', 'echo "sudo: a password is required" >&2; exit 1');
    const asked: string[] = [];
    const transport = asNobody((script, options) => {
      asked.push(options?.label ?? '');
      return local().exec(script, { ...options, privileged: false });
    });
    const facts = await gatherFacts(transport, questions());
    expect(asked).toEqual(['gather facts']);
    expect(transport.privilege).toBe('sudo-password');
    expect(facts).toMatchObject({ user: 'nobody', uid: 65534, privilege: 'sudo-password' });
    expect(facts.files[at('closed/key')]).toMatchObject({ sha256: sum('secret') });
    expect(facts.dataDirs[at('closed/data')]).toMatchObject({ exists: true, empty: true });
  });

  it.each(['sudo', 'doas'])('uses %s without a password in the same round trip', async (tool) => {
    // The real ones become root; the stand-in cannot, but passes input and status on as they do.
    if (tool === 'doas') wrapped('sudo', 'exit 1');
    unwrap = wrapped(tool, '[ "$1" != -k ] || shift; shift; exec "$@"');
    const transport = asNobody(never);
    const facts = await gatherFacts(transport, questions());
    expect(facts).toMatchObject({ privilege: tool, user: 'nobody', uid: 65534 });
    expect(facts.files[at('open')]).toMatchObject({ content: 'open' });
  });
});
