/** Writes and reads tar archives as streams, with little memory however large their files are. */
import { pipeline } from 'node:stream/promises';
import { extract, pack } from 'tar-stream';

export interface StreamedFile {
  name: string;
  size: number;
  read(): AsyncIterable<Buffer>;
}

export async function* streamTar(files: readonly StreamedFile[]): AsyncGenerator<Buffer, void> {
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
  yield* archive as AsyncIterable<Buffer>;
}

/** The caller reads each file to its end. @throws the error of `source`, or one for an invalid archive */
export async function* readTar(
  source: AsyncIterable<Uint8Array>,
): AsyncGenerator<{ name: string; size: number; parts: AsyncIterable<Buffer> }, void> {
  const archive = extract();
  const feeding = pipeline(source, archive);
  // The loop reports a failure first.
  feeding.catch(() => undefined);
  for await (const entry of archive)
    yield { name: entry.header.name, size: entry.header.size ?? 0, parts: entry as AsyncIterable<Buffer> };
  await feeding;
}
