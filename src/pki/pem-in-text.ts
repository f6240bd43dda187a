/** Restores PEM and base64 that other programs or mails have reformatted. */

const MARK = /(-----(?:BEGIN|END) [A-Z0-9 ]{1,64}-----)/;
const JOINED = /-----END [A-Z0-9 ]{1,64}----------BEGIN /;
const HEADER = /^[A-Za-z-]+: /;
/** A SEQUENCE of 128 bytes or more, as every certificate and key, or "-----BEGIN", in base64. */
const BASE64 = /^(?:MI|LS0tLS1CRUdJTi)[A-Za-z0-9+/]{100,}={0,2}$/;

/**
 * Puts each PEM marker on its own line: Vault prints PEM in a table or in JSON, mails quote it, forms drop its line
 * breaks. Intact PEM is unchanged.
 */
export function restoreMarks(text: string): string {
  const isWhole = text.split(/\r\n|\n|\r/).every((line) => {
    const parts = line.trim().split(MARK);
    return parts.length === 1 || (parts.length === 3 && parts[0] === '' && parts[2] === '');
  });
  // A line break is missing between two files: the reader names that line.
  if ((isWhole && !text.includes('=3D')) || JOINED.test(text)) return text;
  return unescapeBreaks(text)
    .split(MARK)
    .map((part, index, parts) => (parts[index - 1]?.startsWith('-----BEGIN ') ? cleanBody(part) : part))
    .join('\n');
}

const cleanBody = (body: string): string =>
  body
    .split('\n')
    // Quote marks, tags of a web page, and "=" as the source of a mail has it.
    .map((line) => line.replace(/^[>\s]+|<\/?[a-z][^<>]{0,80}>/gi, '').replace(/=3D/g, '='))
    .map((line) => (HEADER.test(line) ? line : line.replace(/\s/g, '')))
    .join('\n');

const unescapeBreaks = (text: string): string => text.replace(/\\r|\\n/g, '\n');

/** Finds base64 without PEM markers, as in a mail, a CA's JSON or a Kubernetes secret. */
export const findBase64 = (text: string): Buffer[] =>
  unescapeBreaks(text)
    .replace(/^[> \t]+/gm, '')
    .split(/\r?\n\s*\n|[^A-Za-z0-9+/=\s]/)
    .map((part) => part.replace(/\s/g, ''))
    .filter((part) => BASE64.test(part))
    .map((part) => Buffer.from(part, 'base64'));
