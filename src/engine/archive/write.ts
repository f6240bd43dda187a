/** Writes a small compressed tar archive in memory. */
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
