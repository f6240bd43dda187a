/** Reads a file with a list of hosts, which the user imports in the wizard. */

import { resolve } from 'node:path';
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';
import { t } from '../base/language.ts';
import { MAX_BYTES } from '../base/limits.ts';
import { readRegularFile, UnreadableFileError } from '../base/regular-file.ts';
import { expandHome } from '../state/paths.ts';
import { TOO_LONG } from '../wizard/host-lists/text.ts';

/** UTF-16 takes two bytes per character. */
const MAX_FILE_BYTES = 2 * MAX_BYTES.hostList;

/**
 * Spreadsheets export Windows-1252, which has only isolated letters beyond ASCII. In any other legacy encoding they stay
 * U+FFFD, so that no member is named after a wrong guess. Detectors take such short lists for Latin-1, whatever their script.
 */
function decodeHostList(bytes: Uint8Array): string {
  const text = legacyHookDecode(bytes);
  if (/[^\0-\x7f\ufffd]/.test(text) || !text.includes('\ufffd')) return text;
  const western = legacyHookDecode(bytes, 'windows-1252');
  return /[^\0-\x7f]{3}|[ƒ‚]/.test(western) ? text : western;
}

/** @returns the file's text, or a sentence that says why it cannot be read */
export async function readHostFile(path: string, home?: string): Promise<{ text: string } | { problem: string }> {
  try {
    const { bytes } = await readRegularFile(resolve(expandHome(path, home)), MAX_FILE_BYTES);
    return { text: decodeHostList(bytes) };
  } catch (thrown) {
    if (!(thrown instanceof UnreadableFileError)) throw thrown;
    if (thrown.failure === 'huge') return { problem: TOO_LONG };
    return { problem: t`The host list file cannot be read. ${thrown.message}` };
  }
}
