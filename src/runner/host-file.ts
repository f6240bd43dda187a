import { resolve } from 'node:path';
import { decodeAnyText } from '../base/decode-text.ts';
import { t } from '../base/language.ts';
import { readRegularFile, UnreadableFileError } from '../base/regular-file.ts';
import { expandHome } from '../state/paths.ts';

/** A list of hosts has at most 256 kB of text, and twice that in UTF-16. */
const MAX_BYTES = 512 * 1024;

/** @returns why it cannot be read, as a sentence */
export async function readHostFile(path: string, home?: string): Promise<{ text: string } | { problem: string }> {
  try {
    const { bytes } = await readRegularFile(resolve(expandHome(path, home)), MAX_BYTES);
    return { text: decodeAnyText(bytes) };
  } catch (thrown) {
    if (!(thrown instanceof UnreadableFileError)) throw thrown;
    return { problem: t`The host list file cannot be read. ${thrown.message}` };
  }
}
