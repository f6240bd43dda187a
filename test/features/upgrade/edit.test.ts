import { describe, expect, it } from 'vitest';
import { withRelease } from '../../../src/features/upgrade/edit.ts';
import type { ProfileFile } from '../../../src/profile/schema.ts';

const url = (version: string, arch: string) =>
  `https://example.net/etcd/v${version}/etcd-v${version}-linux-${arch}.tar.gz`;
const file = (archives: NonNullable<ProfileFile['etcd']>['archives'], version?: string): ProfileFile => ({
  schemaVersion: 1,
  name: 'homelab',
  hosts: [],
  etcd: { install: 'archive', archives, ...(version !== undefined && { version }) },
});
const sha256 = 'ab'.repeat(32);

describe('withRelease', () => {
  it('puts the other version into the sources of the profile, without their checksums', () => {
    const before = file(
      [
        { arch: 'amd64', url: url('3.4.9', 'amd64'), sha256 },
        { arch: 'arm64', path: '/srv/etcd-v3.4.9-linux-arm64.tar.gz', sha256 },
      ],
      '3.4.9',
    );
    expect(withRelease(before, { to: '3.5.33', archives: [] }).etcd).toEqual({
      install: 'archive',
      version: '3.5.33',
      archives: [
        { arch: 'amd64', url: url('3.5.33', 'amd64') },
        { arch: 'arm64', path: '/srv/etcd-v3.5.33-linux-arm64.tar.gz' },
      ],
    });
  });

  it('takes named archives, and their version', () => {
    const before = file([{ arch: 'amd64', url: url('3.4.9', 'amd64') }], '3.4.9');
    const given = [url('3.5.33', 'arm64'), '/srv/etcd-v3.5.33-linux-amd64.tar.gz'];
    expect(withRelease(before, { archives: given }).etcd).toMatchObject({
      version: '3.5.33',
      archives: [
        { arch: 'arm64', url: given[0] },
        { arch: 'amd64', path: given[1] },
      ],
    });
  });

  it('names the archive that has no version', () => {
    const why = 'The name of the profile’s archive, /srv/etcd.tgz, does not include a version.';
    const before = file([{ arch: 'amd64', path: '/srv/etcd.tgz' }]);
    expect(() => withRelease(before, { to: '3.5.33', archives: [] })).toThrow(expect.objectContaining({ why }));
  });

  it.each<[string, ProfileFile['etcd']]>([
    ['a package', { install: 'package', token: 't' }],
    ['nothing about the source', { token: 't' }],
    ['a version of etcd’s own releases', { install: 'archive', version: '3.5.16', token: 't' }],
    ['archives that were not used', { install: 'package', archives: [{ arch: 'amd64', path: '/a.tgz' }], token: 't' }],
  ])('names etcd’s own release in a profile with %s', (_, etcd) => {
    const before: ProfileFile = { schemaVersion: 1, name: 'homelab', hosts: [], etcd };
    expect(withRelease(before, { to: '3.5.36', archives: [] }).etcd).toEqual({
      install: 'archive',
      version: '3.5.36',
      token: 't',
    });
    expect(() => withRelease(before, { archives: [] })).toThrow(/is unknown/);
  });

  it.each([
    ['no version', undefined, [], /is unknown/],
    ['a version that is none', 'latest', [], /"latest" is not a valid etcd version/],
    ['a source without a version', '3.5.33', [], /is unknown/],
    [
      'an archive of unknown processors',
      undefined,
      ['./etcd.tar.gz'],
      /^The name \.\/etcd\.tar\.gz does not include a CPU architecture/,
    ],
  ])('refuses %s', (_, to, archives, words) => {
    const before = file([{ arch: 'amd64', url: 'https://example.net/etcd.tar.gz' }]);
    expect(() => withRelease(before, { to, archives })).toThrow(words);
  });
});
