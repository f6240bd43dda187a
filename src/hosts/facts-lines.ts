/** Parses the output of the facts script: tab-separated records, some followed by lines of data. */

export interface FactRecord {
  key: string;
  fields: string[];
  /** The decoded lines after the record: base64, the hex bytes of `od`, or text after a `|`. */
  data: Buffer;
}

export interface FactReport {
  /** How the account can become root. Like `uid` and `user`, it is printed by the wrapper scripts/facts-as-root.sh only. */
  privilege?: string;
  uid?: number;
  user?: string;
  records: FactRecord[];
  /** The output has its final `end` record. */
  complete: boolean;
}

const REPORT_START = '@etcd-wizard-facts';

/** Finds the last report in a host's output, and skips banners and other noise. */
export function parseFactReport(text: string): FactReport {
  const lines = text.split('\n');
  const begin = lines.lastIndexOf(REPORT_START);
  const privilegeLine =
    lines.slice(0, Math.max(begin, 0)).findLast((line) => line.startsWith('@etcd-wizard-look ')) ?? '';
  const [, privilege, uid, user] = /^@etcd-wizard-look (\S+) uid=(\d+)(?:\(([^)]*)\))?/.exec(privilegeLine) ?? [];
  const records: { key: string; fields: string[]; encoding: BufferEncoding; encoded: string[] }[] = [];
  const addData = (encoding: BufferEncoding, part: string) => {
    const record = records.at(-1);
    if (record === undefined) return;
    if (record.encoded.length === 0) record.encoding = encoding;
    if (record.encoding === encoding) record.encoded.push(part);
  };
  for (const line of begin < 0 ? [] : lines.slice(begin + 1)) {
    // Most lines are od's, with 16 bytes each.
    if (/^ [0-9a-f ]+$/.test(line)) {
      addData('hex', line);
    } else if (line.startsWith('|')) {
      addData('utf8', `${line.slice(1)}\n`);
    } else if (line.includes('\t')) {
      const [key = '', ...fields] = line.split('\t');
      records.push({ key, fields, encoding: 'base64', encoded: [] });
    } else if (/^[A-Za-z0-9+/]+={0,2}$/.test(line)) {
      addData('base64', line);
    }
  }
  return {
    ...(uid !== undefined && { privilege, uid: Number(uid), user: user ?? uid }),
    records: records.map(({ key, fields, encoding, encoded }) => ({
      key,
      fields,
      data: Buffer.from(encoding === 'hex' ? encoded.join('').replaceAll(' ', '') : encoded.join(''), encoding),
    })),
    complete: records.some(({ key }) => key === 'end'),
  };
}

/** Reads the host's clock from a `@etcd-wizard-clock` line, epoch milliseconds. busybox has whole seconds only. */
export function parseClock(text: string): { epochMs: number; resolutionMs: number } | undefined {
  // The line has epoch seconds, directly followed by nine digits of nanoseconds if `date` supports them.
  const [, seconds, fraction] = /^@etcd-wizard-clock (\d{9,11}?)(\d{9})?(?:\D.*)?$/m.exec(text) ?? [];
  if (seconds === undefined) return undefined;
  if (fraction !== undefined) return { epochMs: Number(seconds) * 1000 + Number(fraction) / 1e6, resolutionMs: 0 };
  // Truncated, not rounded: on average the clock is half a second ahead of it.
  return { epochMs: Number(seconds) * 1000 + 500, resolutionMs: 500 };
}
