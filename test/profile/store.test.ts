import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { ProfileFile } from '../../src/profile/schema.ts';
import { isPath, ProfileStore } from '../../src/profile/store.ts';
import { DraftStore } from '../../src/wizard/drafts.ts';

const LAB: ProfileFile = { schemaVersion: 1, name: 'lab', hosts: [{ name: 'pi1', address: '10.0.11.1' }] };
const mode = (path: string) => statSync(path).mode & 0o777;

let root: string;
let store: ProfileStore;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'profiles-'));
  store = new ProfileStore(join(root, 'etcd-wizard'));
});
afterEach(() => rmSync(root, { recursive: true, force: true }));
const saveText = (name: string, text: string | Buffer, rights = 0o600): string => {
  mkdirSync(store.folder, { recursive: true });
  writeFileSync(join(store.folder, `${name}.yaml`), text, { mode: rights });
  return join(store.folder, `${name}.yaml`);
};
const TEXT =
  '# mine\nschemaVersion: 1\nname: lab # its name\nhosts:\n  - { name: pi1, address: 10.0.11.1 } # kitchen\n';

describe('ProfileStore.save', () => {
  it('writes a file with mode 0600 in a folder with mode 0700, whatever the umask', async () => {
    const before = process.umask(0);
    try {
      const path = await store.save(LAB);
      expect(path).toBe(join(root, 'etcd-wizard/profiles/lab.yaml'));
      expect([mode(path), mode(store.folder), mode(join(root, 'etcd-wizard'))]).toEqual([0o600, 0o700, 0o700]);
      expect(readdirSync(store.folder)).toEqual(['lab.yaml']);
    } finally {
      process.umask(before);
    }
  });

  it('refuses an existing name unless replace is set, and then keeps the comments', async () => {
    saveText('lab', TEXT);
    await expect(store.save(LAB)).rejects.toMatchObject({ code: 'bad-input', exitCode: 65 });
    expect(readFileSync(store.path('lab'), 'utf8')).toBe(TEXT);
    await store.save({ ...LAB, topology: 'external' }, { replace: true });
    expect(readFileSync(store.path('lab'), 'utf8')).toBe(`${TEXT}topology: external\n`);
  });

  it('refuses an invalid profile and names every problem', async () => {
    const bad = { ...LAB, name: '../../x', topology: 'inside' } as unknown as ProfileFile;
    await expect(store.save(bad)).rejects.toMatchObject({
      code: 'bad-profile',
      why: expect.stringMatching(/name \(line \d+\).*\n.*topology/),
    });
    expect(existsSync(join(root, 'x.yaml'))).toBe(false);
    expect(existsSync(store.folder)).toBe(false);
  });

  it.each(['../../x', 'a/b', '..', '', 'A', 'a.b', '-a', 'x'.repeat(64), 'a\nb'])('refuses the name %j', (name) => {
    expect(() => store.path(name)).toThrow(/neither a saved profile nor a path/);
  });
});

describe('ProfileStore.load', () => {
  it('loads the same profile by name and by path', async () => {
    const path = saveText('lab', TEXT);
    const byName = await store.load('lab');
    const byPath = await store.load(path);
    expect(byName.profile).toEqual(byPath.profile);
    expect([byName.stored, byPath.stored]).toEqual([true, false]);
    expect(byName.text).toBe(TEXT);
  });

  it.each([
    ['lab', false],
    ['./lab', true],
    ['lab.yaml', true],
    ['lab.YML', true],
    ['/x/lab', true],
  ])('treats %s as a path: %s', (reference, expected) => {
    expect(isPath(reference)).toBe(expected);
  });

  it('removes other users’ access to a saved profile', async () => {
    const path = saveText('lab', TEXT, 0o644);
    chmodSync(path, 0o644);
    chmodSync(store.folder, 0o755);
    await store.load('lab');
    expect([mode(path), mode(store.folder)]).toEqual([0o600, 0o700]);
  });

  it.each([
    ['a half-written file', 'schemaVersion: 1\nhosts: [', /not valid YAML/],
    ['an empty file', '', /is empty/],
    ['a list', '- 1\n', /a problem/],
    ['bytes', Buffer.from([0x7f, 0x45, 0x4c, 0x46, 0, 1, 2]), /not a text file/],
    ['more than a megabyte', 'x'.repeat(2 ** 20 + 1), /^Could not read /],
    ['another cluster’s profile', TEXT.replace('name: lab', 'name: other'), /a different name/],
  ])('reports %s and leaves it unchanged', async (_title, content, message) => {
    const path = saveText('lab', content);
    await expect(store.load('lab')).rejects.toMatchObject({
      code: 'bad-profile',
      message: expect.stringMatching(message),
    });
    expect(readFileSync(path).equals(Buffer.from(content))).toBe(true);
  });

  it.each([
    ['gone', 'There is no saved profile named gone.'],
    ['./gone.yaml', /gone\.yaml does not exist/],
  ])('reports that %s does not exist', async (reference, message) => {
    await expect(store.load(reference)).rejects.toMatchObject({
      code: 'no-such-profile',
      exitCode: 65,
      message: expect.stringMatching(message),
    });
    expect(existsSync(store.folder)).toBe(false);
  });

  it('says that sudo hides the user’s profiles', async () => {
    const getuid = vi.spyOn(process as { getuid(): number }, 'getuid').mockReturnValue(0);
    vi.stubEnv('HOME', userInfo().homedir).stubEnv('SUDO_USER', 'pi');
    onTestFinished(() => {
      getuid.mockRestore();
      vi.unstubAllEnvs();
    });
    await expect(store.load('lab')).rejects.toMatchObject({ why: expect.stringContaining('sudo') });
  });

  it('refuses a folder', async () => {
    await expect(store.load(root)).rejects.toMatchObject({ code: 'bad-profile' });
  });

  it('lists unusable profiles with their problem and skips other files', async () => {
    saveText('lab', TEXT);
    saveText('broken', 'name: [');
    writeFileSync(join(store.folder, 'notes.txt'), '');
    writeFileSync(join(store.folder, '.lab.yaml.tmp'), '');
    expect(await store.list()).toEqual([
      {
        name: 'broken',
        path: store.path('broken'),
        hosts: 0,
        topology: '',
        problem: expect.stringContaining('not valid YAML'),
      },
      { name: 'lab', path: store.path('lab'), hosts: 1, topology: 'external' },
    ]);
  });
});

describe('ProfileStore.record', () => {
  const withToken = (file: ProfileFile): ProfileFile => ({ ...file, etcd: { ...file.etcd, token: 'lab-1' } });

  it('changes a saved profile only when a value changed and keeps its comments', async () => {
    const path = saveText('lab', TEXT);
    expect(await store.record(await store.load('lab'), withToken)).toBe(true);
    expect(readFileSync(path, 'utf8')).toBe(`${TEXT}etcd:\n  token: lab-1\n`);
    const { ino, mtimeMs } = statSync(path);
    expect(await store.record(await store.load('lab'), withToken)).toBe(false);
    expect(statSync(path)).toMatchObject({ ino, mtimeMs });
  });

  it('never changes a profile that was loaded by path', async () => {
    const path = join(root, 'given.yaml');
    writeFileSync(path, TEXT);
    expect(await store.record(await store.load(path), withToken)).toBe(false);
    expect(readFileSync(path, 'utf8')).toBe(TEXT);
  });

  it('writes through a symbolic link and keeps the link', async () => {
    mkdirSync(store.folder, { recursive: true });
    writeFileSync(join(root, 'real.yaml'), TEXT);
    symlinkSync(join(root, 'real.yaml'), store.path('lab'));
    await store.record(await store.load('lab'), withToken);
    expect(readFileSync(join(root, 'real.yaml'), 'utf8')).toContain('lab-1');
    expect(readFileSync(store.path('lab'), 'utf8')).toContain('lab-1');
  });
});

describe('DraftStore', () => {
  const draft = {
    version: 1,
    answers: { name: 'lab', hosts: [{ name: 'pi1', address: '10.0.11.1', dnsNames: [], ssh: {} }] },
    answered: ['name'],
    typed: { hosts: '10.0.' },
    current: 'hosts',
  } as const;

  it.each([
    '',
    '{',
    'null',
    '{"version":2}',
    JSON.stringify({ ...draft, answers: { hosts: 'x' } }),
    JSON.stringify({ ...draft, answers: { vaultAddress: 1 } }),
    JSON.stringify({ ...draft, answers: { archives: 'x' } }),
    JSON.stringify({ ...draft, answers: { archives: [{ arch: 'arm64' }] } }),
    JSON.stringify({ ...draft, answers: { hosts: [{ ...draft.answers.hosts[0], arch: 1 }] } }),
  ])('ignores the invalid draft %s', async (text) => {
    const drafts = new DraftStore(root);
    writeFileSync(drafts.path, text);
    expect(await drafts.load()).toBeUndefined();
  });
});

describe('a store that is in disorder', () => {
  const refusal = (code: string, path: string, why: string) => ({
    code,
    message: `Could not read ${path}.`,
    why: expect.stringContaining(why),
    next: ['Check its permissions:', `ls -ld ${path}`],
  });

  it('does not blame permissions for a folder that is given as a profile', async () => {
    await expect(store.load(root)).rejects.toMatchObject({
      code: 'bad-profile',
      next: [expect.stringContaining('YAML')],
    });
  });

  it('names a file in place of its folder', async () => {
    mkdirSync(join(store.folder, '..'), { recursive: true });
    writeFileSync(store.folder, '');
    await expect(store.names()).rejects.toMatchObject(refusal('state', store.folder, 'ENOTDIR'));
  });
});
