/** Reads and writes PEM. Reading tolerates anything around the blocks and nothing wrong inside them. */

import { WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';

export interface PemBlock {
  /** Such as `CERTIFICATE`, `PRIVATE KEY`. */
  label: string;
  der: Buffer;
  /** Lines such as `Proc-Type: 4,ENCRYPTED` of old encrypted keys; their `der` is not DER then. */
  headers: string[];
}

/** A system's bundle of trusted certificates holds about 150 in 250 kB. */
const MAX_BYTES = 1024 * 1024;
const MAX_BLOCKS = 1000;
const MARKER = /^-----(BEGIN|END) ([A-Z0-9 ]{1,64})-----$/;

/**
 * Reads every block. Tolerates CRLF, a byte-order mark, spaces at line ends and text around blocks, as openssl does.
 * @throws WizardError `bad-input` that names what the text holds instead, or the damaged line
 */
export function readPem(text: string, what = 'certificate'): PemBlock[] {
  if (text.length > MAX_BYTES)
    throw createPemError(
      t`This is too large for a ${what}: ${Math.ceil(text.length / 1024)} kB.`,
      t`At most ${MAX_BYTES / 1024} kB are read.`,
    );
  if (text.trim() === '') throw createPemError(t`The ${what} file is empty.`);
  const blocks: PemBlock[] = [];
  let open: { label: string; line: number; headers: string[]; body: string[] } | undefined;
  for (const [index, raw] of text
    .replace(/^\ufeff/, '')
    .split(/\r\n|\n|\r/)
    .entries()) {
    const line = raw.trim();
    const [, side, label = ''] = MARKER.exec(line) ?? [];
    if (/-----END [A-Z0-9 ]{1,64}----------BEGIN /.test(line))
      throw createPemError(
        t`Line ${index + 1} ends one block and begins the next.`,
        t`A line break is missing between them, as when files without a last line break are put together.`,
      );
    if (side === undefined) {
      if (open && line !== '') (/^[A-Za-z-]+: /.test(line) ? open.headers : open.body).push(line);
      continue;
    }
    if (side === 'BEGIN') {
      if (open)
        throw createPemError(
          t`The ${open.label} that begins on line ${open.line} has no end.`,
          t`Another block begins on line ${index + 1}: the file is cut off or was put together wrongly.`,
        );
      open = { label, line: index + 1, headers: [], body: [] };
    } else {
      if (open?.label !== label)
        throw createPemError(
          t`Line ${index + 1} ends a ${label} that was never begun.`,
          t`The file is damaged or was put together wrongly.`,
        );
      blocks.push({ label, der: decode(open.body.join(''), label, open.line), headers: open.headers });
      open = undefined;
      if (blocks.length > MAX_BLOCKS) throw createPemError(t`The file holds more than ${MAX_BLOCKS} PEM blocks.`);
    }
  }
  if (open)
    throw createPemError(t`The ${open.label} that begins on line ${open.line} has no end.`, t`The file is cut off.`);
  if (blocks.length === 0) throw createNoBlocksError(text, what);
  return blocks;
}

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
      t`This is a certificate request, not a certificate.`,
      t`An authority must sign it first; use the certificate that the authority returned.`,
    );
  if (label === 'TRUSTED CERTIFICATE') {
    throw createPemError(
      t`This is a certificate in openssl’s own "trusted" form, which etcd does not read.`,
      undefined,
      [t`Convert it:`, 'openssl x509 -in FILE -out FILE.pem'],
    );
  }
  throw createPemError(t`This holds no certificate but a ${label}.`);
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
      t`The ${label} that begins on line ${line} is damaged.`,
      t`What stands between its BEGIN and END is not base64: characters are missing or were changed.`,
    );
  }
  return Buffer.from(base64, 'base64');
}

function createNoBlocksError(text: string, what: string): WizardError {
  // DER of a certificate or key begins with 30 8x. As text the second byte is U+FFFD (UTF-8), or U+0080 and up (latin1).
  if (/^0[\u0080-\u0084\ufffd]/.test(text)) {
    return createPemError(t`This ${what} is in binary form (DER); etcd reads PEM.`, undefined, [
      t`Convert it:`,
      `openssl ${what === 'certificate' ? 'x509' : 'pkey'} -inform der -in FILE -out FILE.pem`,
    ]);
  }
  // The base64 of "-----BEGIN": how Kubernetes stores a secret, and `kubectl get -o jsonpath` prints it.
  if (/^\s*LS0tLS1CRUdJTi/.test(text))
    return createPemError(
      t`This ${what} is written in base64 once more, as Kubernetes keeps it in a secret.`,
      undefined,
      [
        t`Decode it and name that file instead:`,
        // openssl needs -A for base64 on a single line.
        `openssl base64 -d ${text.trim().includes('\n') ? '' : '-A '}-in FILE -out FILE.pem`,
      ],
    );
  if (/^\s*Certificate:\s*\n\s*Data:/m.test(text))
    return createPemError(
      t`This is what openssl shows of a certificate. The certificate itself is not in it.`,
      undefined,
      [t`Write the certificate, and name that file instead:`, 'openssl x509 -in CERTIFICATE -out FILE.pem'],
    );
  if (/-----BEGIN [A-Z0-9 ]+-----/.test(text))
    return createPemError(
      t`This ${what} has lost its line breaks, or something stands beside its marks.`,
      t`"-----BEGIN …-----" and "-----END …-----" must each have a line of their own.`,
    );
  return createPemError(t`This is not a ${what} in PEM form.`, t`There is no line "-----BEGIN …-----" in it.`);
}

const createPemError = (what: string, why?: string, next?: string[]): WizardError =>
  new WizardError('bad-input', what, { why, next });
