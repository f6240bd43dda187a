/**
 * Explains why Go finds fewer PEM blocks in a file than a person would see. The texts are clauses without a full stop,
 * which callers build into their sentences.
 */

import { t } from '../../base/language.ts';
import { isBase64 } from '../../pki/go-pem.ts';

/** A BEGIN mark anywhere on a line. */
const BEGIN_MARK = /-----BEGIN ([A-Z0-9 ]{1,64})-----/g;
/** Damage in a longer file also shows in its first lines. */
const MAX_LINES = 20_000;

/**
 * @param text file content, decoded as latin1
 * @param readableCount number of blocks that Go reads
 * @returns undefined if Go reads every block
 */
export function describePemDamage(text: string, readableCount: number): string | undefined {
  const beginCount = text.match(BEGIN_MARK)?.length ?? 0;
  if (beginCount <= readableCount) return undefined;
  if (/^\xef\xbb\xbf-----BEGIN /.test(text))
    return t`a byte-order mark (UTF-8 BOM) precedes the first line, so Go skips the first block`;
  if (/-----BEGIN [A-Z0-9 ]{1,64}-----\\r?\\?n/.test(text))
    return t`its line breaks are written as "\\n", as in JSON, so Go finds no block`;
  return findDamagedLine(text.split('\n', MAX_LINES));
}

/** A block whose BEGIN line has been read, but not yet its END line. */
interface OpenBlock {
  label: string;
  /** The number of its BEGIN line. */
  number: number;
  body: string[];
}

function findDamagedLine(lines: readonly string[]): string | undefined {
  let openBlock: OpenBlock | undefined;
  for (const [index, raw] of lines.entries()) {
    const line = raw.trim();
    const number = index + 1;
    if (/-----END [A-Z0-9 ]{1,64}-----[ \t]*-----BEGIN /.test(line))
      return t`line ${number} ends one block and starts the next: without a line break between them, Go reads neither`;
    const begin = /-----BEGIN ([A-Z0-9 ]{1,64})-----(.?)/.exec(line);
    const end = /^-----END ([A-Z0-9 ]{0,64})(-*)(.?)/.exec(line);
    if (begin) {
      const problem = describeBeginDamage(openBlock, begin, raw, number);
      if (problem) return problem;
      openBlock = { label: begin[1] ?? '', number, body: [] };
    } else if (end) {
      const [, label = '', dashes = '', nextCharacter = ''] = end;
      const problem = openBlock && describeEndDamage(openBlock, { raw, label, dashes, nextCharacter, number });
      if (problem) return problem;
      openBlock = undefined;
    } else if (openBlock && isBodyLine(line)) openBlock.body.push(line);
  }
  return (
    openBlock &&
    t`the ${openBlock.label} that starts on line ${openBlock.number} has no END line: the file is truncated`
  );
}

/** A line with a colon is a header, such as "Proc-Type: 4,ENCRYPTED". */
const isBodyLine = (line: string): boolean => line !== '' && !line.includes(':');

/** @param begin the match of the BEGIN mark in the trimmed line; its second group is the character after the mark */
function describeBeginDamage(
  openBlock: OpenBlock | undefined,
  begin: RegExpExecArray,
  raw: string,
  number: number,
): string | undefined {
  if (openBlock) return t`the ${openBlock.label} that starts on line ${openBlock.number} has no END line`;
  if (raw.trim().includes('-----END ')) return t`BEGIN and END are on one line (${number}); Go needs separate lines`;
  if (begin[2] !== '') return t`there is extra text after BEGIN on line ${number}, so Go skips the block`;
  if (/^[ \t]/.test(raw))
    return t`line ${number} is indented, as in YAML: Go skips a block unless BEGIN starts the line`;
  if (begin.index > 0) return t`there is text before BEGIN on line ${number}, so Go skips the block`;
  return undefined;
}

function describeEndDamage(
  openBlock: OpenBlock,
  end: { raw: string; label: string; dashes: string; nextCharacter: string; number: number },
): string | undefined {
  if (/^[ \t]/.test(end.raw)) return t`line ${end.number} is indented, so Go cannot find the block’s END`;
  if (end.label !== openBlock.label)
    return t`line ${end.number} ends a ${end.label || t`block`}, but line ${openBlock.number} starts a ${openBlock.label}`;
  if (end.dashes !== '-----' || end.nextCharacter !== '')
    return t`the END line (line ${end.number}) must end with exactly five dashes`;
  const body = openBlock.body.join('').replace(/[ \t]+/g, '');
  if (isBase64(body)) return undefined;
  const hasInvalidCharacters = /[^A-Za-z0-9+/=]/.test(body) || /=[^=]/.test(body);
  return hasInvalidCharacters
    ? t`the text between BEGIN (line ${openBlock.number}) and END is not valid base64: characters were altered`
    : t`the base64 that starts on line ${openBlock.number} is truncated: characters are missing`;
}

/** Describes a text without any PEM block. */
export function describeTextDamage(text: string): string | undefined {
  const trimmed = text.replace(/^\xef\xbb\xbf/, '').trim();
  if (/^\s*<(?:!doctype|html|\?xml)/i.test(trimmed))
    return t`it is a web page, most likely an error page saved by mistake`;
  if (/^[{[]/.test(trimmed)) return t`it is JSON, not PEM`;
  const packed = trimmed.replace(/\s+/g, '');
  // A short word can be valid base64 by chance.
  if (packed.length >= 40 && isBase64(packed)) {
    // In base64, "-----BEGIN" starts with LS0tLS1CRUdJTi, and a DER certificate with MI.
    if (packed.startsWith('LS0tLS1CRUdJTi'))
      return t`the whole file is base64-encoded PEM, as stored in a Kubernetes Secret`;
    return packed.startsWith('MI')
      ? t`it is base64 without BEGIN and END lines`
      : t`it is some other base64-encoded data`;
  }
  // A wrong number of dashes, or a word processor's long ones.
  if (/[-\x80-\xff]\s?BEGIN [A-Z0-9 ]{1,64}[-\x80-\xff]/.test(trimmed))
    return t`the dashes around BEGIN are malformed: it needs five "-" on each side`;
  return undefined;
}

/** Explains why the decoded content of a PEM block is not a certificate, if the mistake is a common one. */
export function describeBlockDamage(der: Buffer): string | undefined {
  if (der.length === 0) return t`there is nothing between BEGIN and END`;
  const start = der.subarray(0, 64).toString('latin1').trimStart();
  if (start.startsWith('-----BEGIN ') || start.startsWith('LS0tLS1CRUdJTi') || /^MI[A-Za-z0-9+/]{6}/.test(start))
    return t`it was base64-encoded twice`;
  if (start.startsWith('<')) return t`there is a web page between BEGIN and END`;
  return undefined;
}
