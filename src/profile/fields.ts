/** Field types of the profile, each with its error message. Pure. */

import { isIP } from 'node:net';
import * as z from 'zod';
import { isHostile } from '../base/clean.ts';
import { t } from '../base/language.ts';
import { isCertificateName, isDnsName, isUnspecified, MEMBER_NAME } from './names.ts';

/** System folders, which must not hold keys or data. */
const SYSTEM_FOLDERS = new Set(
  '/ /bin /boot /dev /etc /home /lib /lib64 /media /mnt /opt /proc /root /run /sbin /srv /sys /tmp /usr /var /var/lib /var/log /var/run /etc/ssl /etc/ssh /etc/systemd /etc/init.d /usr/bin /usr/lib /usr/local /usr/local/bin /usr/share'.split(
    ' ',
  ),
);

/** A single line of text. `expected` completes "expected …" in the error, here and in the other field types. */
export const line = (expected: string) =>
  z
    .string({ error: expected })
    .min(1, expected)
    .max(1024, expected)
    .refine((text) => !isHostile(text), t`${expected}, without control or invisible characters`);

/** A line that is passed to a program such as ssh, which would read a leading dash as an option. */
export const withoutLeadingDash = (expected: string) =>
  line(expected).refine((text) => !text.startsWith('-'), t`${expected}, not starting with "-"`);

const validatedLine = (expected: string, isValid: (text: string) => boolean) =>
  line(expected).refine(isValid, expected);

export const dnsName = validatedLine(t`a DNS name such as pi1.home`, isDnsName);
export const certificateName = validatedLine(
  t`a DNS name (a wildcard such as *.home is allowed) or an IP address`,
  isCertificateName,
);
export const ipAddress = validatedLine(
  t`an IPv4 or IPv6 address such as 10.0.11.1`,
  // "%" would begin an IPv6 zone, as in fe80::1%eth0.
  (text) => isIP(text) !== 0 && !text.includes('%') && !isUnspecified(text),
);
export const hostOrIp = withoutLeadingDash(t`a hostname or an address`).refine(
  (text) => isIP(text) !== 0 || /^[A-Za-z0-9_][A-Za-z0-9_.-]*$/.test(text),
  t`a hostname or an address`,
);
export const port = z
  .int({ error: t`a port between 1 and 65535` })
  .min(1, t`a port between 1 and 65535`)
  .max(65535, t`a port between 1 and 65535`);
export const folder = validatedLine(
  t`an absolute path without "..", "//" or a trailing slash, and not a system directory`,
  (path) => /^(\/[A-Za-z0-9_.@+-]+)+$/.test(path) && !/\/\.\.?(\/|$)/.test(path) && !SYSTEM_FOLDERS.has(path),
);
export const program = validatedLine(
  t`the absolute path to a binary, such as /opt/etcd/etcd`,
  (path) => /^(\/[A-Za-z0-9_.@+-]+)+$/.test(path) && !/\/\.\.?(\/|$)/.test(path),
);
export const memberName = z
  .string({ error: t`a member name: letters, digits, "-", "_" and "."` })
  .regex(MEMBER_NAME, t`a member name of at most 63 letters, digits, "-", "_" and "."`);
export const httpUrl = (expected: string) =>
  validatedLine(expected, (text) => {
    const url = URL.parse(text);
    if (url === null || !/^https?:$/.test(url.protocol) || url.username !== '' || url.password !== '') return false;
    // `URL` accepts hosts such as "a;reboot", which would be dangerous in a pasted command.
    return /^([A-Za-z0-9_.-]+|\[[0-9a-f:.]+\])$/.test(url.hostname);
  });
export const sha256 = z.string().regex(/^[0-9a-f]{64}$/, t`a SHA-256 checksum: 64 hexadecimal digits`);
export const oneOf = <const T extends readonly [string, ...string[]]>(values: T) =>
  z.enum(values, { error: t`one of ${values.join(', ')}` });
function isCidr(text: string): boolean {
  const [, address = '', bits] = /^([\da-f.:]+)\/(\d{1,3})$/i.exec(text) ?? [];
  const family = isIP(address);
  return family !== 0 && Number(bits) <= (family === 4 ? 32 : 128);
}

/** Address ranges in CIDR notation. A dual-stack cluster has two, separated by a comma. */
export const subnets = validatedLine(t`an address range, such as 10.244.0.0/16`, (text) =>
  text.split(',').every(isCidr),
);

export const hostAndPort = validatedLine(
  t`a DNS name or IP address with an optional port, such as k8s.home:6443`,
  (text) => {
    // The port is optional; the default of 1 only lets a missing one pass the range check.
    const [, name, ipv6, port = '1'] = /^(?:([^:[\]]+)|\[(.*:.*)\])(?::(\d+))?$/.exec(text) ?? [];
    return hostOrIp.safeParse(name ?? ipv6).success && Number(port) >= 1 && Number(port) <= 65_535;
  },
);
