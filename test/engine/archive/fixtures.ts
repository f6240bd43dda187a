/** Release archives as they should not be, too: made entry by entry, since no tar writes most of them. */
import { createHash } from 'node:crypto';
import { gzipSync } from 'node:zlib';
import { pack } from 'tar-stream';

export interface Entry {
  name: string;
  content?: Buffer | string;
  type?: 'file' | 'directory' | 'symlink' | 'link' | 'fifo' | 'character-device';
  linkname?: string;
}

/** `e_machine` of ELF by GOARCH. */
const MACHINES = { amd64: 62, arm64: 183, ppc64le: 21, riscv64: 243 } as const;

/** The beginning of a program for that processor. */
export function elf(arch: keyof typeof MACHINES | 's390x' | 'arm' | '386', size = 4096): Buffer {
  const bytes = Buffer.alloc(size);
  bytes.write('\x7fELF', 'latin1');
  const wide = arch !== 'arm' && arch !== '386';
  bytes[4] = wide ? 2 : 1;
  bytes[5] = arch === 's390x' ? 2 : 1;
  if (arch === 's390x') bytes.writeUInt16BE(22, 18);
  else bytes.writeUInt16LE(arch === 'arm' ? 40 : arch === '386' ? 3 : MACHINES[arch], 18);
  return bytes;
}

export const TOP = 'etcd-v3.5.33-linux-amd64';

/** What etcd's own holds, as far as anybody looks at it. */
export const usual = (top = TOP, program = elf('amd64')): Entry[] => [
  { name: `${top}/`, type: 'directory' },
  { name: `${top}/Documentation/README.md`, content: '# etcd\n' },
  { name: `${top}/etcd`, content: program },
  { name: `${top}/etcdctl`, content: program },
  { name: `${top}/etcdutl`, content: program },
  { name: `${top}/README.md`, content: '# etcd\n' },
];

export async function archive(entries: readonly Entry[]): Promise<Buffer> {
  const stream = pack();
  for (const { name, content = '', type = 'file', linkname } of entries)
    stream.entry({ name, type, mode: 0o755, ...(linkname !== undefined && { linkname }) }, content);
  stream.finalize();
  const chunks: Buffer[] = [];
  for await (const chunk of stream as AsyncIterable<Buffer>) chunks.push(Buffer.from(chunk));
  return gzipSync(Buffer.concat(chunks));
}

export const sumOf = (bytes: Buffer): string => createHash('sha256').update(bytes).digest('hex');
