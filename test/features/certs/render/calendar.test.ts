/** The reminder, taken apart as RFC 5545 says. A calendar's own library reads it in calendar.system.test.ts. */
import { describe, expect, it } from 'vitest';
import { type ReminderInput, renderReminder } from '../../../../src/features/certs/render/calendar.ts';
import type { ExpiryRow } from '../../../../src/plan/expiry-table.ts';
import { DAY, NOW, row } from '../../../terminal/fixtures/cluster.ts';

const INPUT: ReminderInput = {
  cluster: 'homelab',
  identity: 'homelab-1f0c',
  profileArg: 'homelab',
  machine: 'desk',
  now: NOW,
};
/** The properties of the entry by name; those of the alarm by name with `ALARM.` before it. */
function read(rows: readonly ExpiryRow[], input: Partial<ReminderInput> = {}) {
  const { ics } = renderReminder(rows, { ...INPUT, ...input }) ?? expect.fail('no reminder');
  expect(ics.endsWith('END:VCALENDAR\r\n')).toBe(true);
  expect(ics.replaceAll('\r\n', '')).not.toMatch(/[\r\n]/);
  for (const line of ics.split('\r\n')) expect(Buffer.byteLength(line)).toBeLessThanOrEqual(75);
  const lines = ics.replaceAll('\r\n ', '').split('\r\n');
  const alarm = lines.indexOf('BEGIN:VALARM');
  const value = (text: string) => text.replace(/\\(.)/g, (_, escaped) => (escaped === 'n' ? '\n' : escaped));
  return Object.fromEntries(
    lines.map((line, index) => [
      `${index > alarm ? 'ALARM.' : ''}${line.slice(0, line.indexOf(':'))}`,
      value(line.slice(line.indexOf(':') + 1)),
    ]),
  );
}
const dateIn = (days: number) => new Date(NOW + days * DAY).toISOString().slice(0, 10).replaceAll('-', '');
const living = (days: number, left: number): ExpiryRow => {
  const made = row('pi1', 'server', left);
  if (made.info) made.info.notBefore = made.info.notAfter - days * DAY;
  return made;
};

describe('a reminder', () => {
  it('is a month before the first certificate ends, and has the command to type', () => {
    const entry = read([row('pi1', 'server', 1800), row('pi2', 'peer', 1700), row('controller', 'CA', 3650)]);
    expect(entry).toMatchInlineSnapshot(`
      {
        "ALARM.": "",
        "ALARM.ACTION": "DISPLAY",
        "ALARM.DESCRIPTION": "Certificates for etcd cluster homelab expire on 2030-12-29",
        "ALARM.END": "VCALENDAR",
        "ALARM.TRIGGER": "PT9H",
        "BEGIN": "VALARM",
        "DESCRIPTION": "The first certificate of homelab expires on 2030-12-29.
      On desk, run:
      etcd-wizard certs renew homelab
      Then replace this calendar event:
      etcd-wizard certs list homelab --ics homelab.ics",
        "DTSTAMP": "20260504T120000Z",
        "DTSTART;VALUE=DATE": "20301129",
        "PRODID": "-//etcd-wizard//certificates//EN",
        "SEQUENCE": "29631600",
        "SUMMARY": "Renew the certificates for etcd cluster homelab",
        "TRANSP": "TRANSPARENT",
        "UID": "e85916d7526a7f906e1f72bad8af38a4@etcd-wizard",
        "VERSION": "2.0",
      }
    `);
  });

  it.each([
    ['the day on which it is due, if it lives for weeks only', living(30, 25), 15],
    ['today, if a month before is over', living(1825, 12), 0],
    ['today, if it has expired', living(1825, -3), 0],
  ])('is on %s', (_, certificate, days) => {
    expect(read([certificate])).toMatchObject({ 'DTSTART;VALUE=DATE': dateIn(days) });
  });

  it('names the rotation of the CA if that ends first, or with the certificates below it', () => {
    const rows = [row('pi1', 'server', 99), row('controller', 'CA', 100)];
    expect(read(rows).DESCRIPTION).toContain('etcd-wizard certs rotate-ca homelab');
  });

  it('replaces the one before it, and no other cluster’s', () => {
    const rows = [row('pi1', 'server', 1800)];
    const [first, later, other] = [read(rows), read(rows, { now: NOW + DAY }), read(rows, { identity: 'attic-77' })];
    expect(later.UID).toBe(first.UID);
    expect(Number(later.SEQUENCE)).toBeGreaterThan(Number(first.SEQUENCE));
    expect(Number(later.SEQUENCE)).toBeLessThan(2 ** 31);
    expect(other.UID).not.toBe(first.UID);
  });

  it('keeps texts from outside as texts, also long ones in other scripts', () => {
    const path = `'./a;b,c\\d\r\nBEGIN:VALARM\r\n ${'Zähler и кластер 🏠 '.repeat(9)}.yaml'`;
    const entry = read([row('pi1', 'server', 1800)], { profileArg: path });
    expect(entry.DESCRIPTION).toContain(`'./a;b,c\\d\\nBEGIN:VALARM\\n ${'Zähler и кластер 🏠 '.repeat(9)}.yaml'`);
    expect(entry.SUMMARY).toBe('Renew the certificates for etcd cluster homelab');
  });
});
