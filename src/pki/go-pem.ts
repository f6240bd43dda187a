/**
 * Decodes PEM like Go (encoding/pem, Decode), and therefore like etcd and its clients: malformed blocks are skipped
 * silently, so a CA file of damaged blocks yields no trusted CA. openssl and src/pki are more tolerant.
 */

import type { PemBlock } from './pem.ts';

const BEGIN = '-----BEGIN ';
const END = '-----END ';
const DASHES = '-----';

/** @param text decoded as latin1 */
export function decodePemBlocks(text: string): PemBlock[] {
  const blocks: PemBlock[] = [];
  let offset = 0;
  for (;;) {
    const labelStart = text.startsWith(BEGIN, offset) ? offset + BEGIN.length : findNextLabel(text, offset);
    if (labelStart === undefined) break;
    const result = readBlockAt(text, labelStart);
    if (result.block) blocks.push(result.block);
    offset = result.rest;
  }
  return blocks;
}

/** BEGIN counts only at the start of a line. */
function findNextLabel(text: string, from: number): number | undefined {
  const found = text.indexOf(`\n${BEGIN}`, from);
  return found < 0 ? undefined : found + 1 + BEGIN.length;
}

/** Reads a line without trailing whitespace, and the offset of the next one. */
function readLineAt(text: string, from: number): { line: string; next: number } {
  const end = text.indexOf('\n', from);
  const stop = end < 0 ? text.length : end;
  let contentEnd = end > from && text[stop - 1] === '\r' ? stop - 1 : stop;
  while (contentEnd > from && (text[contentEnd - 1] === ' ' || text[contentEnd - 1] === '\t')) contentEnd--;
  return { line: text.slice(from, contentEnd), next: end < 0 ? stop : stop + 1 };
}

/**
 * @param from offset after "-----BEGIN "
 * @returns the block unless it is malformed, and in `rest` the offset at which to continue
 */
function readBlockAt(text: string, from: number): { block?: PemBlock; rest: number } {
  const first = readLineAt(text, from);
  if (!first.line.endsWith(DASHES)) return { rest: first.next };
  const label = first.line.slice(0, -DASHES.length);
  const headers: string[] = [];
  let bodyStart = first.next;
  for (;;) {
    if (bodyStart >= text.length) return { rest: text.length };
    const { line, next } = readLineAt(text, bodyStart);
    if (!line.includes(':')) break;
    headers.push(line);
    bodyStart = next;
  }
  // A dash is no base64, so the first one has to begin the END line. A search for that line could run through many blocks.
  const endMarkerStart = text.indexOf('-', bodyStart);
  // Only a block without headers may have END on its next line.
  const startsLine = endMarkerStart === bodyStart ? headers.length === 0 : text[endMarkerStart - 1] === '\n';
  if (!startsLine || !text.startsWith(END, endMarkerStart)) return { rest: bodyStart };
  const trailer = readLineAt(text, endMarkerStart + END.length);
  const der = trailer.line === `${label}${DASHES}` ? decodeBase64(text.slice(bodyStart, endMarkerStart)) : undefined;
  return der === undefined ? { rest: bodyStart } : { block: { label, der, headers }, rest: trailer.next };
}

/** Go's decoder ignores line breaks; encoding/pem also removes spaces. */
function decodeBase64(text: string): Buffer | undefined {
  const compact = text.replace(/[ \t\r\n]+/g, '');
  return isBase64(compact) ? Buffer.from(compact, 'base64') : undefined;
}

/** Complete groups of four, with nothing after the padding. */
export const isBase64 = (text: string): boolean => text.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(text);
