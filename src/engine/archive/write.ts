/** Writes tar archives: a small compressed one in memory, or a stream of large files. */
import { pipeline } from 'node:stream/promises';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { pack } from 'tar-stream';

/**
 * Builds a small archive in memory. Every file gets mode 0600.
 * @param files contents by path
 * @param modifiedAt epoch milliseconds
 */
export async function buildTarGz(files: ReadonlyMap<string, string>, modifiedAt: number): Promise<Buffer> {
  const stream = pack();
  for (const [name, text] of files) stream.entry({ name, mode: 0o600, mtime: new Date(modifiedAt) }, text);
  stream.finalize();
  const chunks: Buffer[] = [];
  for await (const chunk of stream) chunks.push(Buffer.from(chunk as Uint8Array));
  return promisify(gzip)(Buffer.concat(chunks));
}

export interface StreamedFile {
  name: string;
  size: number;
  read(): AsyncIterable<Buffer>;
}

/** Streams files as a tar archive, with little memory however large they are. */
export async function* streamTar(files: readonly StreamedFile[]): AsyncGenerator<Buffer> {
  const archive = pack();
  const fill = async () => {
    for (const { name, size, read } of files) {
      // This throws if the receiver has stopped, so it comes before the file is opened.
      const entry = archive.entry({ name, size, mode: 0o600 });
      await pipeline(read(), entry);
    }
    archive.finalize();
  };
  fill().catch((error: Error) => archive.destroy(error));
  for await (const part of archive) yield Buffer.from(part as Uint8Array);
}
