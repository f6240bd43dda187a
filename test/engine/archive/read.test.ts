import { gunzipSync, gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { readArchive } from '../../../src/engine/archive/read.ts';
import { readElfArch } from '../../../src/etcd/arch.ts';
import { archive, type Entry, elf, TOP, usual } from './fixtures.ts';

const read = (bytes: Buffer, arch = 'amd64') => readArchive(bytes, arch);

describe('a release archive', () => {
  it('has its folder, version and programs read', async () => {
    expect(await read(await archive(usual()))).toEqual({
      top: TOP,
      version: '3.5.33',
      programs: ['etcd', 'etcdctl', 'etcdutl'],
      unpackedBytes: 3 * 4096,
    });
    const older = usual('etcd-v3.4.9-linux-arm64', elf('arm64')).filter(({ name }) => !name.endsWith('etcdutl'));
    expect(await read(await archive(older), 'arm64')).toMatchObject({
      version: '3.4.9',
      programs: ['etcd', 'etcdctl'],
    });
  });

  it.each(['3.3.27', '3.4.45'])(
    'is accepted with the many documents and the symlink of the official %s',
    async (version) => {
      const top = `etcd-v${version}-linux-amd64`;
      const entries: Entry[] = [
        ...['etcd', 'etcdctl'].map((name) => ({ name: `${top}/${name}`, content: elf('amd64') })),
        { name: `${top}/Documentation/`, type: 'directory' },
        { name: `${top}/Documentation/README.md`, type: 'symlink', linkname: 'docs.md' },
        ...Array.from({ length: 230 }, (_, at) => ({
          name: `${top}/Documentation/op-guide/${at}.md`,
          content: 'text',
        })),
      ];
      expect(await read(await archive(entries))).toMatchObject({ version, programs: ['etcd', 'etcdctl'] });
    },
  );

  const plus = (entry: Entry): Entry[] => [...usual(), entry];
  const without = (program: string): Entry[] => usual().filter(({ name }) => name !== `${TOP}/${program}`);
  const REFUSED: [what: string, entries: Entry[], why: RegExp][] = [
    [
      'a path that climbs out',
      plus({ name: `${TOP}/../../etc/cron.d/x`, content: 'x' }),
      /outside the extraction directory/,
    ],
    ['an absolute path', plus({ name: '/etc/cron.d/x', content: 'x' }), /"\/etc\/cron.d\/x", a path outside/],
    [
      'a program that is a link',
      [...without('etcd'), { name: `${TOP}/etcd`, type: 'symlink', linkname: '/bin/sh' }],
      /contains a symlink/,
    ],
    [
      'a hard link that overwrites a program',
      plus({ name: `${TOP}/./etcd`, type: 'link', linkname: '/etc/shadow' }),
      /contains a link \("etcd-v.*\/etcd"\)/,
    ],
    [
      'a device below a program’s name',
      plus({ name: `${TOP}/etcd/x`, type: 'character-device' }),
      /contains a character-device/,
    ],
    ['no etcd', without('etcd'), /top-level directory does not contain etcd\./],
    ['a folder for etcd', [...without('etcd'), { name: `${TOP}/etcd/`, type: 'directory' }], /does not contain etcd/],
    ['a file in etcd', [...without('etcd'), { name: `${TOP}/etcd/x`, content: elf('amd64') }], /does not contain etcd/],
    ['no etcdctl', without('etcdctl'), /does not contain etcdctl/],
    ['no files', [], /does not contain etcd or etcdctl/],
    [
      'etcd deeper down',
      [...without('etcd'), { name: `${TOP}/bin/etcd`, content: elf('amd64') }],
      /does not contain etcd/,
    ],
    ['etcd twice', plus({ name: `${TOP}/etcd`, content: elf('amd64') }), /contains etcd twice/],
    [
      'programs in two folders',
      [...without('etcd'), { name: 'other/etcd', content: elf('amd64') }],
      /are not in a single directory/,
    ],
    [
      'a script for etcd',
      [...without('etcd'), { name: `${TOP}/etcd`, content: '#!/bin/sh\n' }],
      /Its etcd is not a Linux binary/,
    ],
    ['programs for arm64', usual(TOP, elf('arm64')), /Its etcd is built for arm64, but the profile specifies amd64/],
    ['programs for 32-bit ARM', usual(TOP, elf('arm')), /is built for arm, but the profile specifies amd64/],
    [
      'one program for another processor',
      [...without('etcdutl'), { name: `${TOP}/etcdutl`, content: elf('s390x') }],
      /Its etcdutl is built for s390x/,
    ],
    [
      'names that begin with ./',
      usual(`./${TOP}`),
      /^Its file names \("\.\/etcd-v3.*\/etcd"\) do not match an etcd release\.$/,
    ],
    ['a folder’s name that is an option', usual('-rf'), /are not in a single directory/],
  ];
  it.each(REFUSED)('is refused with %s', async (_, entries, why) => {
    await expect(read(await archive(entries))).rejects.toMatchObject({
      code: 'bad-input',
      why: expect.stringMatching(why),
    });
  });

  it.each<[string, (whole: Buffer) => Buffer, RegExp]>([
    ['cut off', (whole) => whole.subarray(0, whole.length / 2), /truncated/],
    ['cut off inside the tar', () => gzipSync(Buffer.alloc(300, 'x')), /truncated|cannot be read/],
    ['a web page', () => Buffer.from('<!DOCTYPE html><p>Not found'), /not a gzip archive/],
    ['empty', () => Buffer.alloc(0), /truncated|does not contain etcd/],
  ])('is refused when it is %s', async (_, spoil, why) => {
    const whole = await archive(usual(TOP, Buffer.concat([elf('amd64'), Buffer.from('a program '.repeat(2000))])));
    await expect(read(spoil(whole))).rejects.toMatchObject({ code: 'bad-input', why: expect.stringMatching(why) });
  });
});

describe('an archive that holds too much', () => {
  const why = 'It is far larger than an etcd release: the limit is 1.0 GiB and 10000 files.';

  it('is refused by the size that an entry announces, before it is unpacked', async () => {
    const header = gunzipSync(await archive([{ name: 'huge' }])).subarray(0, 512);
    const announce = (size: number) => {
      header.write(size.toString(8).padStart(11, '0'), 124);
      const sum = header.fill(' ', 148, 156).reduce((total, byte) => total + byte, 0);
      header.write(`${sum.toString(8).padStart(6, '0')}\0`, 148);
      return read(gzipSync(header));
    };
    await expect(announce(2 ** 30 + 1)).rejects.toMatchObject({ why });
    await expect(announce(2 ** 30)).rejects.toMatchObject({ why: 'It is truncated.' });
  });

  it('is refused from 10,001 entries on', async () => {
    const header = gunzipSync(await archive([{ name: 'empty' }])).subarray(0, 512);
    const repeat = (count: number) => read(gzipSync(Buffer.alloc(count * 512, header)));
    await expect(repeat(10_001)).rejects.toMatchObject({ why });
    await expect(repeat(10_000)).rejects.toMatchObject({
      why: 'Its top-level directory does not contain etcd or etcdctl.',
    });
  });
});

describe('the processor of a program', () => {
  it.each(['amd64', 'arm64', 'ppc64le', 's390x', 'riscv64', 'arm', '386'] as const)(
    'is read from the ELF header: %s',
    (arch) => {
      expect(readElfArch(elf(arch, 20))).toBe(arch);
    },
  );
  it('is "unknown" for other types of ELF, and undefined for other files', () => {
    const sparc = elf('amd64', 20);
    sparc.writeUInt16LE(43, 18);
    expect(readElfArch(sparc)).toBe('unknown');
    expect(readElfArch(elf('amd64', 20).subarray(0, 19))).toBeUndefined();
    expect(readElfArch(Buffer.from('#!/bin/sh\necho etcd Version'))).toBeUndefined();
  });
});
