/** What a host is sent to install files. */
import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { buildBundleStream, getUnpackFolder } from '../../src/hosts/bundle-stream.ts';
import type { FileBundle } from '../../src/hosts/transport.ts';

const file = (path: string, more: object = {}) => ({ path, mode: 0o640, content: Buffer.from(`of ${path}`), ...more });
const empty: FileBundle = { folders: [], files: [], versioned: [] };

/** Names and texts of a tar archive without extensions. */
function unpack(stream: Buffer): Record<string, string> {
  const found: Record<string, string> = {};
  for (let at = 0; stream[at]; ) {
    const size = Number.parseInt(stream.toString('latin1', at + 124, at + 135), 8);
    found[stream.toString('latin1', at, at + 100).replace(/\0+$/, '')] = stream.toString(
      'utf8',
      at + 512,
      at + 512 + size,
    );
    at += 512 + Math.ceil(size / 512) * 512;
  }
  return found;
}

it('a bundle lists versions first, files by mode and owner, and what is removed last', async () => {
  const root = { owner: 'root', group: 'root' };
  const etcd = { owner: 'etcd', group: 'etcd', mode: 0o600 };
  const entries = unpack(
    await buildBundleStream({
      backupFolder: '/var/backups/etcd',
      folders: [
        { path: '/etc/etcd', mode: 0o755, ...root },
        { path: '/srv', mode: 0o700, group: 'etcd' },
      ],
      files: [
        file('/etc/etcd/b', etcd),
        file('/etc/etcd/a', root),
        file('/etc/etcd/c', etcd),
        file('/etc/copy', { content: { sha256: 'ab'.repeat(32), copyOf: '/etc/etcd/a' } }),
      ],
      versioned: [
        { folder: '/etc/etcd/ssl', version: 'v1', mode: 0o750, ...root, files: [file('/etc/etcd/ssl/ca.pem')] },
      ],
      remove: ['/etc/old'],
      after: 'systemctl daemon-reload',
    }),
  );
  const { manifest, sums, ...contents } = entries;
  expect(manifest?.split('\n')).toEqual([
    'copy\ts2/copy\t/etc/etcd/a',
    'backup\t/var/backups/etcd',
    'folder\t0755\troot\troot\t/etc/etcd',
    'folder\t0700\t-\tetcd\t/srv',
    'set\ts0\tversion\t/etc/etcd/ssl',
    'version\tv1\t0750\troot\troot',
    'own\t0640\t-\t-',
    'file\tca.pem',
    'set\ts1\tfiles\t/etc/etcd',
    'own\t0600\tetcd\tetcd',
    'file\tb',
    'file\tc',
    'own\t0640\troot\troot',
    'file\ta',
    'set\ts2\tfiles\t/etc',
    'own\t0640\t-\t-',
    'file\tcopy',
    'end',
    'remove\t/etc/old',
    '',
  ]);
  expect(contents).toEqual({
    after: 'systemctl daemon-reload',
    's0/ca.pem': 'of /etc/etcd/ssl/ca.pem',
    's1/b': 'of /etc/etcd/b',
    's1/c': 'of /etc/etcd/c',
    's1/a': 'of /etc/etcd/a',
  });
  expect(sums?.match(/(?<= {2}).+/g)).toEqual(['manifest', ...Object.keys(contents), 's2/copy']);
});

it.each([
  [
    'the first version',
    { versioned: [{ folder: '/v', version: 'a', mode: 0o700, files: [] }], files: [file('/f/a')] },
    '/v',
  ],
  ['the first file', { files: [file('/f/a')], folders: [{ path: '/d', mode: 0o700 }] }, '/f'],
  ['the first folder', { folders: [{ path: '/d', mode: 0o700 }], backupFolder: '/b' }, '/d'],
  ['the backups', { backupFolder: '/b' }, '/b'],
  ['nothing', {}, '/'],
])('a bundle is unpacked beside %s', (_, bundle, expected) => {
  expect(getUnpackFolder({ ...empty, ...bundle })).toBe(expected);
});

describe('a bundle is refused', () => {
  it.each<[string, Partial<FileBundle>]>([
    ['a relative path', { files: [file('etc/a')] }],
    ['a path with ".."', { files: [file('/etc/../a')] }],
    ['a folder with a slash at its end', { folders: [{ path: '/etc/', mode: 0o700 }] }],
    ['a line break', { remove: ['/etc/a\nb'] }],
    ['a name of 81 characters', { files: [file(`/etc/${'a'.repeat(81)}`)] }],
    ['a name of its own', { files: [file('/etc/.etcd-wizard.x')] }],
    ['an odd owner', { files: [file('/etc/a', { owner: 'a b' })] }],
    ['an odd version', { versioned: [{ folder: '/v', version: '../x', mode: 0o700, files: [] }] }],
    ['a file elsewhere', { versioned: [{ folder: '/v', version: 'a', mode: 0o700, files: [file('/w/a')] }] }],
    ['no checksum', { files: [file('/etc/a', { content: { sha256: 'x', copyOf: '/etc/b' } })] }],
  ])('with %s', async (_, bundle) => {
    await expect(buildBundleStream({ ...empty, ...bundle })).rejects.toMatchObject({ code: 'bad-input' });
  });

  it('with nothing that is longer than a tar of busybox can read', async () => {
    const longest = 'a'.repeat(80);
    expect(Object.keys(unpack(await buildBundleStream({ ...empty, files: [file(`/etc/${longest}`)] })))).toContain(
      `s0/${longest}`,
    );
  });
});

it('a bundle has the sums of its entries and of copies, and private entries of root without a time', async () => {
  const sha256 = 'ab'.repeat(32);
  const files = [
    file('/a/one', { owner: 'etcd' }),
    file('/a/two', { content: { copyOf: '/b/old', sha256 }, group: 'adm' }),
  ];
  const stream = await buildBundleStream({ ...empty, files });
  const { sums, manifest = '' } = unpack(stream);
  const sum = (text: string) => createHash('sha256').update(text).digest('hex');
  expect(sums).toBe(`${sum(manifest)}  manifest\n${sum('of /a/one')}  s0/one\n${sha256}  s0/two\n`);
  expect(manifest.match(/^own.*/gm)).toEqual(['own\t0640\t-\tadm', 'own\t0640\tetcd\tetcd']);
  const [mode, uid, gid, time] = [100, 108, 116, 136].map((at) => stream.toString('latin1', at, at + 7));
  expect([mode, uid, gid, time].map((field = '') => Number.parseInt(field, 8))).toEqual([0o600, 0, 0, 0]);
});

it.each<[Partial<FileBundle>, string]>([
  [
    { files: [file('/a/b', { content: { copyOf: 'old', sha256: 'ab'.repeat(32) } })] },
    '"old" is not an absolute, normal path that can be used on a host',
  ],
  [
    { versioned: [{ folder: '/ssl', version: 'v1', mode: 0o700, files: [file('/a/b')] }] },
    '"/a/b" does not lie in /ssl',
  ],
])('a refusal names the value and its fault (%#)', async (bundle, message) => {
  await expect(buildBundleStream({ ...empty, ...bundle })).rejects.toMatchObject({ message });
});

it('a bundle without files is unpacked in its first folder, or in that of its backups', () => {
  const backup = { ...empty, backupFolder: '/backup' };
  const folders = ['/a', '/b'].map((path) => ({ path, mode: 0o700 }));
  expect([{ ...backup, folders }, backup].map(getUnpackFolder)).toEqual(['/a', '/backup']);
});
