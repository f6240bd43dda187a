/** Renders a calendar file (RFC 5545) with one event, shortly before a cluster's first certificate expires. Pure. */

import { createHash } from 'node:crypto';
import { cleanLine } from '../../../base/clean.ts';
import { t } from '../../../base/language.ts';
import { nameProgram } from '../../../base/program-name.ts';
import { DAY_MS, formatDay } from '../../../base/time.ts';
import { getDueTime } from '../../../pki/expiry.ts';
import type { ExpiryRow } from '../../../plan/expiry-table.ts';

/** Longer lines are folded (RFC 5545, 3.1). The line break does not count. */
const MAX_LINE_BYTES = 75;
/** Begins every file of this kind, so that one can be recognized and replaced. */
const HEAD = ['BEGIN:VCALENDAR', 'VERSION:2.0', 'PRODID:-//etcd-wizard//certificates//EN'];

export interface Reminder {
  /** The day of the event, in epoch milliseconds. */
  at: number;
  /** Epoch milliseconds at which the first certificate ends. */
  notAfter: number;
  ics: string;
}

export interface ReminderInput {
  cluster: string;
  /** Stays the same for the life of the cluster. The event's UID comes from it, so that a newer file replaces the event. */
  identity: string;
  /** The profile's name or path, quoted for commands. */
  profileArg: string;
  /** The computer on which the command is typed. */
  machine: string;
  /** Epoch milliseconds. */
  now: number;
}

/** @returns undefined if no certificate is known */
export function renderReminder(rows: readonly ExpiryRow[], input: ReminderInput): Reminder | undefined {
  const isCa = ({ certificate }: ExpiryRow) => certificate.endsWith('CA');
  // A certificate never outlives its CA, so both may end on about the same day. A renewal would not help then, so a CA is
  // ranked two days earlier than it expires.
  const rank = (row: ExpiryRow) => (row.notAfter ?? Number.POSITIVE_INFINITY) - (isCa(row) ? 2 * DAY_MS : 0);
  const [first] = rows.toSorted((a, b) => rank(a) - rank(b));
  if (first?.info === undefined) return undefined;
  const { cluster, identity, profileArg, machine, now } = input;
  const { notAfter } = first.info;
  // The event is a month before the expiry, but not before the renewal is due, which is later for short-lived certificates.
  const at = Math.max(notAfter - 30 * DAY_MS, getDueTime(first.info), now);
  const end = formatDay(notAfter);
  const command = `etcd-wizard certs ${isCa(first) ? 'rotate-ca' : 'renew'} ${profileArg}`;
  const uid = createHash('sha256').update(identity).digest('hex').slice(0, 32);
  const lines = [
    ...HEAD,
    'BEGIN:VEVENT',
    `UID:${uid}@etcd-wizard`,
    `DTSTAMP:${formatInstant(now)}`,
    // Calendars keep the version with the higher sequence number. The time in minutes fits into its 31 bits.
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
    // The event lasts all day, so this alarm is at 9 o'clock in the user's time zone.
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

/** Escapes a value of the type TEXT (RFC 5545, 3.3.11). Line breaks and control characters inside a line are removed. */
const escapeText = (...lines: string[]): string =>
  lines.map((line) => cleanLine(line).replace(/[\\;,]/g, '\\$&')).join('\\n');

/** Folds a long line between characters, never inside one. */
function fold(line: string): string {
  const rows = [''];
  let bytes = 0;
  for (const character of line) {
    const size = Buffer.byteLength(character);
    if (bytes + size > MAX_LINE_BYTES) {
      // The space that marks a continuation counts toward the limit.
      rows.push(' ');
      bytes = 1;
    }
    rows[rows.length - 1] += character;
    bytes += size;
  }
  return rows.join('\r\n');
}
