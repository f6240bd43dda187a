/** Reads and writes PEM. Reading ignores any text around the blocks, but rejects a damaged block. */

import { WizardError } from '../base/errors.ts';
import { formatBytes } from '../base/format.ts';
import { t } from '../base/language.ts';
import { MAX_BYTES, MAX_COUNT } from '../base/limits.ts';

export interface PemBlock {
  /** Such as `CERTIFICATE`, `PRIVATE KEY`. */
  label: string;
  der: Buffer;
  /** Lines such as `Proc-Type: 4,ENCRYPTED` of old encrypted keys; their `der` is not DER then. */
  headers: string[];
}

const MARKER = /^-----(BEGIN|END) ([A-Z0-9 ]{1,64})-----$/;

/**
 * Reads every block. Tolerates CRLF, a byte-order mark, spaces at line ends and text around blocks, as openssl does.
 * @param what the expected content, for error messages
 * @throws WizardError `bad-input` that names what the text holds instead, or the damaged line
 */
export function readPem(text: string, what = 'certificate'): PemBlock[] {
  if (text.length > MAX_BYTES.pem)
    throw createPemError(
      t`This is too large to be a ${what}: ${Math.ceil(text.length / 1024)} kB.`,
      t`The limit is ${formatBytes(MAX_BYTES.pem)}.`,
    );
  if (text.trim() === '') throw createPemError(t`The ${what} file is empty.`);
  const blocks: PemBlock[] = [];
  let open: OpenBlock | undefined;
  const lines = text.replace(/^\ufeff/, '').split(/\r\n|\n|\r/);
  for (const [index, rawLine] of lines.entries()) {
    const line = rawLine.trim();
    const lineNumber = index + 1;
    assertMarkersApart(line, lineNumber);
    const [, side, label = ''] = MARKER.exec(line) ?? [];
    if (side === 'BEGIN') {
      if (open)
        throw createUnclosedError(
          open,
          t`Another block starts on line ${lineNumber}: the file is truncated or was concatenated incorrectly.`,
        );
      open = { label, line: lineNumber, headers: [], body: [] };
    } else if (side === 'END') {
      blocks.push(closeBlock(open, label, lineNumber));
      open = undefined;
      if (blocks.length > MAX_COUNT.pemBlocks)
        throw createPemError(t`The file contains more than ${MAX_COUNT.pemBlocks} PEM blocks.`);
    } else if (open && line !== '') {
      addLine(open, line);
    }
  }
  if (open) throw createUnclosedError(open, t`The file is truncated.`);
  if (blocks.length === 0) throw createNoBlocksError(text, what);
  return blocks;
}

/** A block whose END line has not been read yet. */
interface OpenBlock {
  label: string;
  /** The number of its BEGIN line. */
  line: number;
  headers: string[];
  body: string[];
}

function addLine(open: OpenBlock, line: string): void {
  if (/^[A-Za-z-]+: /.test(line)) open.headers.push(line);
  else open.body.push(line);
}

/** @param label of the END line */
function closeBlock(open: OpenBlock | undefined, label: string, lineNumber: number): PemBlock {
  if (open?.label !== label)
    throw createPemError(
      t`Line ${lineNumber} has END ${label} without a matching BEGIN line.`,
      t`The file is corrupt or was concatenated incorrectly.`,
    );
  return { label, der: decode(open.body.join(''), label, open.line), headers: open.headers };
}

function assertMarkersApart(line: string, lineNumber: number): void {
  if (/-----END [A-Z0-9 ]{1,64}----------BEGIN /.test(line))
    throw createPemError(
      t`Line ${lineNumber} ends one block and begins the next.`,
      t`The line break between them is missing. This happens when files without a trailing newline are concatenated.`,
    );
}

const createUnclosedError = (open: OpenBlock, why: string): WizardError =>
  createPemError(t`The ${open.label} that starts on line ${open.line} has no END line.`, why);

/** Reads every certificate as DER and skips other blocks. @throws WizardError `bad-input` when there is no certificate */
export function readPemCertificates(text: string): [Buffer, ...Buffer[]] {
  const blocks = readPem(text);
  const [first, ...others] = blocks
    .filter(({ label }) => label === 'CERTIFICATE' || label === 'X509 CERTIFICATE')
    .map(({ der }) => der);
  if (first !== undefined) return [first, ...others];
  const label = blocks[0]?.label ?? '';
  if (label.endsWith('PRIVATE KEY'))
    throw createPemError(
      t`This is a private key, not a certificate.`,
      t`The certificate and its key were probably swapped.`,
    );
  if (label.endsWith('CERTIFICATE REQUEST'))
    throw createPemError(
      t`This is a certificate signing request (CSR), not a certificate.`,
      t`A CA must sign it first. Use the certificate that the CA returned.`,
    );
  if (label === 'TRUSTED CERTIFICATE') {
    throw createPemError(t`This certificate is in OpenSSL’s "trusted" format, which etcd cannot read.`, undefined, [
      t`Convert it:`,
      'openssl x509 -in FILE -out FILE.pem',
    ]);
  }
  throw createPemError(t`This is not a certificate: its PEM type is ${label}.`);
}

/** @param label such as `CERTIFICATE` */
export function toPem(label: string, der: Uint8Array): string {
  const lines =
    Buffer.from(der)
      .toString('base64')
      .match(/.{1,64}/g) ?? [];
  return [`-----BEGIN ${label}-----`, ...lines, `-----END ${label}-----`, ''].join('\n');
}

function decode(base64: string, label: string, line: number): Buffer {
  if (!/^[A-Za-z0-9+/]+={0,2}$/.test(base64) || base64.length % 4 !== 0) {
    throw createPemError(
      t`The ${label} that starts on line ${line} is corrupt.`,
      t`The text between BEGIN and END is not valid base64: characters are missing or were changed.`,
    );
  }
  return Buffer.from(base64, 'base64');
}

function createNoBlocksError(text: string, what: string): WizardError {
  // DER of a certificate or key begins with 30 8x. As text the second byte is U+FFFD (UTF-8), or U+0080 and up (latin1).
  if (/^0[\u0080-\u0084\ufffd]/.test(text)) {
    return createPemError(t`This ${what} is in binary (DER) format, but etcd requires PEM.`, undefined, [
      t`Convert it:`,
      `openssl ${what === 'certificate' ? 'x509' : 'pkey'} -inform der -in FILE -out FILE.pem`,
    ]);
  }
  // The base64 of "-----BEGIN": how Kubernetes stores a secret, and `kubectl get -o jsonpath` prints it.
  if (/^\s*LS0tLS1CRUdJTi/.test(text))
    return createPemError(
      t`This ${what} has an extra layer of base64 encoding, as in a Kubernetes secret.`,
      undefined,
      [
        t`Decode it and use the decoded file instead:`,
        // openssl needs -A for base64 on a single line.
        `openssl base64 -d ${text.trim().includes('\n') ? '' : '-A '}-in FILE -out FILE.pem`,
      ],
    );
  if (/^[^\S\n\r]*Certificate:[^\S\n]*\n\s*Data:/m.test(text))
    return createPemError(
      t`This is OpenSSL’s text dump of a certificate. It does not include the certificate itself.`,
      undefined,
      [t`Export the certificate and use that file instead:`, 'openssl x509 -in CERTIFICATE -out FILE.pem'],
    );
  if (/-----BEGIN [A-Z0-9 ]+-----/.test(text))
    return createPemError(
      t`This ${what} has lost its line breaks, or has extra text next to its markers.`,
      t`"-----BEGIN …-----" and "-----END …-----" must each be on their own line.`,
    );
  return createPemError(t`This is not a ${what} in PEM format.`, t`It has no "-----BEGIN …-----" line.`);
}

const createPemError = (what: string, why?: string, next?: string[]): WizardError =>
  new WizardError('bad-input', what, { why, next });
