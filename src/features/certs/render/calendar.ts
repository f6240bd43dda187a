/** A calendar file (RFC 5545) that reminds of the first certificate to expire. Pure. */

import { createHash } from 'node:crypto';
import { cleanLine } from '../../../base/clean.ts';
import { t } from '../../../base/language.ts';
import { nameProgram } from '../../../base/program-name.ts';
import { DAY_MS, formatDay } from '../../../base/time.ts';
import { getDueTime } from '../../../pki/expiry.ts';
import type { ExpiryRow } from '../../../plan/expiry-table.ts';

/** RFC 5545, 3.1: longer lines are folded. Without the line break. */
const MAX_LINE_BYTES = 75;
/** Begins every file of this kind, so that one can be recognized and replaced. */
const HEAD = ['BEGIN:VCALENDAR', 'VERSION:2.0', 'PRODID:-//etcd-wizard//certificates//EN'];

export interface Reminder {
  /** Epoch milliseconds of the day of the entry. */
  at: number;
  /** Epoch milliseconds at which the first certificate ends. */
  notAfter: number;
  ics: string;
}

export interface ReminderInput {
  cluster: string;
  /** Stays the same for the life of the cluster: another entry with it replaces this one. */
  identity: string;
  /** As in commands: quoted. */
  profileArg: string;
  /** The computer on which the command is typed. */
  machine: string;
  /** Epoch milliseconds. */
  now: number;
}

/** @returns undefined if no certificate is known */
export function renderReminder(rows: readonly ExpiryRow[], input: ReminderInput): Reminder | undefined {
  const isCa = ({ certificate }: ExpiryRow) => certificate.endsWith('CA');
  // Certificates are cut to the life of their CA, in whole days: if both end together, a renewal alone would not help.
  const rank = (row: ExpiryRow) => (row.notAfter ?? Number.POSITIVE_INFINITY) - (isCa(row) ? 2 * DAY_MS : 0);
  const [first] = rows.toSorted((a, b) => rank(a) - rank(b));
  if (first?.info === undefined) return undefined;
  const { cluster, identity, profileArg, machine, now } = input;
  const { notAfter } = first.info;
  // Certificates of a few weeks are not due a month before their end.
  const at = Math.max(notAfter - 30 * DAY_MS, getDueTime(first.info), now);
  const end = formatDay(notAfter);
  const command = `etcd-wizard certs ${isCa(first) ? 'rotate-ca' : 'renew'} ${profileArg}`;
  const uid = createHash('sha256').update(identity).digest('hex').slice(0, 32);
  const lines = [
    ...HEAD,
    'BEGIN:VEVENT',
    `UID:${uid}@etcd-wizard`,
    `DTSTAMP:${formatInstant(now)}`,
    // Calendars keep the entry with the higher number. Minutes fit into its 31 bits.
    `SEQUENCE:${Math.floor(now / 60_000)}`,
    `DTSTART;VALUE=DATE:${formatDate(at)}`,
    `SUMMARY:${escapeText(t`Renew the certificates for etcd cluster ${cluster}`)}`,
    `DESCRIPTION:${escapeText(
      t`The first certificate of ${cluster} expires on ${end}.`,
      t`On ${machine}, run:`,
      nameProgram(command),
      t`Then replace this calendar event:`,
      nameProgram(`etcd-wizard certs list ${profileArg} --ics ${cluster}.ics`),
    )}`,
    'TRANSP:TRANSPARENT',
    'BEGIN:VALARM',
    'ACTION:DISPLAY',
    `DESCRIPTION:${escapeText(t`Certificates for etcd cluster ${cluster} expire on ${end}`)}`,
    // The entry has no hour, so this is 9 o'clock wherever the user is.
    'TRIGGER:PT9H',
    'END:VALARM',
    'END:VEVENT',
    'END:VCALENDAR',
  ];
  return { at, notAfter, ics: lines.map((line) => `${fold(line)}\r\n`).join('') };
}

/** True for a file that {@link renderReminder} wrote. */
export const isReminder = (text: string): boolean => text.startsWith(HEAD.join('\r\n'));

const formatInstant = (at: number): string => `${new Date(at).toISOString().slice(0, 19).replace(/[-:]/g, '')}Z`;
const formatDate = (at: number): string => formatInstant(at).slice(0, 8);

/** Values of the type TEXT (RFC 5545, 3.3.11). Texts from outside hold no line breaks or controls afterwards. */
const escapeText = (...lines: string[]): string =>
  lines.map((line) => cleanLine(line).replace(/[\\;,]/g, '\\$&')).join('\\n');

/** Folds between characters, never inside one. */
function fold(line: string): string {
  const rows = [''];
  let bytes = 0;
  for (const character of line) {
    const size = Buffer.byteLength(character);
    if (bytes + size > MAX_LINE_BYTES) {
      // The blank that marks a continuation counts.
      rows.push(' ');
      bytes = 1;
    }
    rows[rows.length - 1] += character;
    bytes += size;
  }
  return rows.join('\r\n');
}
