/** Explains why Go finds fewer PEM blocks in a file than a reader would. Sentences without a full stop. */
import { t } from '../../base/language.ts';
import { isBase64 } from '../../pki/go-pem.ts';

/** A BEGIN mark anywhere on a line. */
const BEGIN_MARK = /-----BEGIN ([A-Z0-9 ]{1,64})-----/g;
/** Damage in a longer file also shows in its first lines. */
const MAX_LINES = 20_000;

/**
 * @param text file content, decoded as latin1
 * @param read number of blocks that Go reads
 * @returns undefined if Go reads every block
 */
export function describePemDamage(text: string, read: number): string | undefined {
  const seen = text.match(BEGIN_MARK)?.length ?? 0;
  if (seen <= read) return undefined;
  if (/^\xef\xbb\xbf-----BEGIN /.test(text))
    return t`a byte-order mark (UTF-8 BOM) precedes the first line, so Go skips the block that begins there`;
  if (/-----BEGIN [A-Z0-9 ]{1,64}-----\\r?\\?n/.test(text))
    return t`its line breaks are written as "\\n", as in JSON, so Go finds no block`;
  return findDamagedLine(text.split('\n', MAX_LINES));
}

function findDamagedLine(lines: readonly string[]): string | undefined {
  let open: { label: string; number: number; body: string[] } | undefined;
  for (const [index, raw] of lines.entries()) {
    const line = raw.trim();
    const number = index + 1;
    if (/-----END [A-Z0-9 ]{1,64}-----[ \t]*-----BEGIN /.test(line))
      return t`line ${number} ends one block and begins the next: two blocks are glued together, and Go reads neither`;
    const begin = /-----BEGIN ([A-Z0-9 ]{1,64})-----(.?)/.exec(line);
    const end = /^-----END ([A-Z0-9 ]{0,64})(-*)(.?)/.exec(line);
    if (begin) {
      if (open) return t`the END line of the ${open.label} that begins on line ${open.number} is missing`;
      if (line.includes('-----END ')) return t`BEGIN and END are on one line (${number}); Go needs separate lines`;
      if (begin[2] !== '') return t`there is more text after BEGIN on line ${number}, so Go skips the block`;
      if (/^[ \t]/.test(raw))
        return t`line ${number} is indented, as in YAML: Go skips blocks whose BEGIN does not start the line`;
      if (begin.index > 0) return t`there is text before BEGIN on line ${number}, so Go skips the block`;
      open = { label: begin[1] ?? '', number, body: [] };
    } else if (end) {
      const problem = open
        ? describeEndDamage(open, { raw, label: end[1] ?? '', dashes: end[2] ?? '', more: end[3] ?? '', number })
        : undefined;
      if (problem) return problem;
      open = undefined;
    } else if (open && line !== '' && !line.includes(':')) open.body.push(line);
  }
  return (
    open && t`the END line of the ${open.label} that begins on line ${open.number} is missing: the file is cut off`
  );
}

function describeEndDamage(
  open: { label: string; number: number; body: string[] },
  end: { raw: string; label: string; dashes: string; more: string; number: number },
): string | undefined {
  if (/^[ \t]/.test(end.raw)) return t`line ${end.number} is indented, so Go does not find the END of the block`;
  if (end.label !== open.label)
    return t`line ${end.number} ends a ${end.label || t`block`}, but what begins on line ${open.number} is a ${open.label}`;
  if (end.dashes !== '-----' || end.more !== '')
    return t`the END line ${end.number} does not end with five dashes and nothing else`;
  const body = open.body.join('').replace(/[ \t]+/g, '');
  if (isBase64(body)) return undefined;
  const odd = /[^A-Za-z0-9+/=]/.test(body) || /=[^=]/.test(body);
  return odd
    ? t`the text between BEGIN (line ${open.number}) and END is not base64: characters were changed`
    : t`the base64 that begins on line ${open.number} is cut off: characters are missing`;
}

/** Describes a text without any PEM block. */
export function describeTextDamage(text: string): string | undefined {
  const bare = text.replace(/^\xef\xbb\xbf/, '').trim();
  if (/^\s*<(?:!doctype|html|\?xml)/i.test(bare))
    return t`it is a web page, most likely an error message that was saved in its place`;
  if (/^[{[]/.test(bare)) return t`it is JSON, not PEM`;
  const packed = bare.replace(/\s+/g, '');
  if (packed.length >= 40 && isBase64(packed)) {
    if (packed.startsWith('LS0tLS1CRUdJTi'))
      return t`the whole file is base64 of a PEM text, as a Kubernetes Secret holds it`;
    return packed.startsWith('MI')
      ? t`it is base64 without the lines BEGIN and END`
      : t`it is base64 of something else`;
  }
  // A wrong number of dashes, or a word processor's long ones.
  if (/[-\x80-\xff]\s?BEGIN [A-Z0-9 ]{1,64}[-\x80-\xff]/.test(bare))
    return t`the dashes around BEGIN are damaged: it needs five "-" on each side`;
  return undefined;
}

export function describeBlockDamage(der: Buffer): string | undefined {
  if (der.length === 0) return t`there is nothing between BEGIN and END`;
  const start = der.subarray(0, 64).toString('latin1').trimStart();
  if (start.startsWith('-----BEGIN ') || start.startsWith('LS0tLS1CRUdJTi') || /^MI[A-Za-z0-9+/]{6}/.test(start))
    return t`base64 was applied twice`;
  if (start.startsWith('<')) return t`there is a web page between BEGIN and END`;
  return undefined;
}
