/**
 * The known_hosts format of sshd(8), "SSH_KNOWN_HOSTS FILE FORMAT": plain and hashed names, [host]:port, wildcards, negation,
 * @revoked. Pure; host-keys.ts reads and writes the files.
 */
import { createHash, createHmac } from 'node:crypto';
import type { ServerHostKeyAlgorithm } from 'ssh2';

export interface KnownHostEntry {
  /** `@cert-authority` lines have no effect: ssh2 does not support host certificates, so such a host is unknown. */
  marker: 'revoked' | 'cert-authority' | undefined;
  /** Comma-separated patterns, or one hashed name. */
  names: string;
  type: string;
  key: Buffer;
  file: string;
  /** Counted from 1. */
  line: number;
  /** Fingerprints of the host's former keys, from the comment `replaces=…` that the wizard writes. */
  replaces?: string[];
  /**
   * The member that has taken over this address from another host, from the comment `member=…` that follows
   * `replaces=…`.
   */
  member?: string;
}

export type HostKeyVerdict =
  | { state: 'known' }
  | { state: 'unknown' }
  | { state: 'changed'; entry: KnownHostEntry }
  | { state: 'revoked'; entry: KnownHostEntry };

/** Skips lines that are no entries (comments, SSH 1 keys, damaged ones), as OpenSSH does. */
export function parseKnownHosts(text: string, file: string): KnownHostEntry[] {
  return text.split('\n').flatMap((raw, index): KnownHostEntry[] => {
    const fields = raw.trim().split(/\s+/);
    const marker = fields[0]?.startsWith('@') ? fields.shift()?.slice(1) : undefined;
    const [names, type, encoded, comment, secondComment] = fields;
    if (!names || names.startsWith('#') || !type || !encoded) return [];
    if (marker !== undefined && marker !== 'revoked' && marker !== 'cert-authority') return [];
    const key = Buffer.from(encoded, 'base64');
    if (readKeyType(key) !== type) return [];
    const replaces = /^replaces=(.+)/.exec(comment ?? '')?.[1]?.split(',');
    const member = replaces && /^member=(.+)/.exec(secondComment ?? '')?.[1];
    return [
      { marker, names, type, key, file, line: index + 1, ...(replaces && { replaces }), ...(member && { member }) },
    ];
  });
}

export function formatEntry({ marker, names, type, key, replaces, member }: KnownHostEntry): string {
  const comments = [replaces && `replaces=${replaces.join(',')}`, member && `member=${member}`];
  return `${[marker && `@${marker}`, names, type, key.toString('base64'), ...comments].filter(Boolean).join(' ')}\n`;
}

/**
 * Drops the keys of one host that a later entry replaces. That leaves the user's own files as they are. Revocations always stay.
 * @param name as {@link formatKnownHostsName} returns it
 */
export function dropReplaced(entries: readonly KnownHostEntry[], name: string): KnownHostEntry[] {
  // By fingerprint: the index of the last entry that replaces that key. Only entries before it are dropped.
  const replacedAt = new Map<string, number>();
  for (const [index, { names, replaces = [] }] of entries.entries())
    if (names === name) for (const fingerprint of replaces) replacedAt.set(fingerprint, index);
  if (replacedAt.size === 0) return [...entries];
  return entries.filter(
    ({ marker, key }, index) => marker !== undefined || (replacedAt.get(formatFingerprint(key)) ?? -1) <= index,
  );
}

/** A host's name in known_hosts: lower case, `[host]:port` unless the port is 22. */
export function formatKnownHostsName(host: string, port: number): string {
  const name = host.toLowerCase();
  return port === 22 ? name : `[${name}]:${port}`;
}

/** Names and ports of an entry, without hashed names and patterns. */
export const listPlainNames = ({ names }: Pick<KnownHostEntry, 'names'>): { name: string; port: number }[] =>
  names.startsWith('|')
    ? []
    : names
        .split(',')
        .filter((each) => !/[*?!]/.test(each))
        .map((each) => {
          const [, name, port] = /^\[([^\]]+)\]:(\d{1,5})$/.exec(each) ?? [];
          return { name: name ?? each, port: Number(port ?? 22) };
        });

/** Whether the names field of an entry (patterns with `*`, `?` and `!`, or a hash) covers the name. */
export function coversName(names: string, name: string): boolean {
  return names.startsWith('|') ? matchesHash(names, name) : matchesPatterns(names.toLowerCase().split(','), name);
}

/** ssh's pattern lists: one pattern matches, and none that is negated with `!`. */
export function matchesPatterns(patterns: readonly string[], text: string): boolean {
  if (patterns.some((pattern) => pattern.startsWith('!') && matchesWildcard(pattern.slice(1), text))) return false;
  return patterns.some((pattern) => !pattern.startsWith('!') && matchesWildcard(pattern, text));
}

/** `|1|base64 salt|base64 HMAC-SHA1(salt, name)`. */
function matchesHash(names: string, name: string): boolean {
  const [, version, salt, hash] = names.split('|');
  if (version !== '1' || !salt || !hash) return false;
  return createHmac('sha1', Buffer.from(salt, 'base64')).update(name).digest('base64') === hash;
}

/** ssh's patterns: `*` matches any characters, `?` one. */
export function matchesWildcard(pattern: string, text: string): boolean {
  const source = pattern
    .replace(/[.+^${}()|[\]\\]/g, '\\$&')
    .replace(/\*+/g, '.*')
    .replace(/\?/g, '.');
  return new RegExp(`^${source}$`, 's').test(text);
}

/**
 * Compares a host's key with the entries. A host that is only known with other keys has changed, even if the type of this key is
 * new: the known types were requested first, so the host no longer has them. (OpenSSH would ask; an unattended tool must stop.)
 */
export function verifyHostKey(
  entries: readonly KnownHostEntry[],
  host: string,
  port: number,
  key: Buffer,
): HostKeyVerdict {
  const hostEntries = entries.filter((entry) => coversName(entry.names, formatKnownHostsName(host, port)));
  const hasThisKey = (entry: KnownHostEntry) => entry.key.equals(key);
  const revoked = hostEntries.find((entry) => entry.marker === 'revoked' && hasThisKey(entry));
  if (revoked) return { state: 'revoked', entry: revoked };
  const unmarkedEntries = hostEntries.filter((entry) => entry.marker === undefined);
  if (unmarkedEntries.some(hasThisKey)) return { state: 'known' };
  const type = readKeyType(key);
  const formerEntry =
    unmarkedEntries.find((entry) => entry.type === type) ?? unmarkedEntries.find((entry) => entry.type in ALGORITHMS);
  if (formerEntry) return { state: 'changed', entry: formerEntry };
  // As in OpenSSH, an entry without port also confirms a key on another port, but a different key there means nothing.
  if (port !== 22) {
    const verdictWithoutPort = verifyHostKey(entries, host, 22, key);
    if (verdictWithoutPort.state === 'known' || verdictWithoutPort.state === 'revoked') return verdictWithoutPort;
  }
  return { state: 'unknown' };
}

/** Signature algorithms that ssh2 supports, by key type, in order of preference. */
const ALGORITHMS: Record<string, ServerHostKeyAlgorithm[]> = {
  'ssh-ed25519': ['ssh-ed25519'],
  'ecdsa-sha2-nistp256': ['ecdsa-sha2-nistp256'],
  'ecdsa-sha2-nistp384': ['ecdsa-sha2-nistp384'],
  'ecdsa-sha2-nistp521': ['ecdsa-sha2-nistp521'],
  // Not "ssh-rsa", which signs with SHA-1. OpenSSH refuses it, too.
  'ssh-rsa': ['rsa-sha2-512', 'rsa-sha2-256'],
};

/** Algorithms to offer, known types first: otherwise a host known by its RSA key would seem unknown. */
export function listHostKeyAlgorithms(
  entries: readonly KnownHostEntry[],
  host: string,
  port: number,
): ServerHostKeyAlgorithm[] {
  const names = [formatKnownHostsName(host, port), formatKnownHostsName(host, 22)];
  const knownTypes = names.flatMap((name) =>
    entries.filter((entry) => entry.marker === undefined && coversName(entry.names, name)).map((entry) => entry.type),
  );
  const types = [...knownTypes.filter((type) => type in ALGORITHMS), ...Object.keys(ALGORITHMS)];
  return [...new Set(types.flatMap((type) => ALGORITHMS[type] ?? []))];
}

/** `SHA256:…` as ssh-keygen -l prints it. */
export function formatFingerprint(key: Buffer): string {
  return `SHA256:${createHash('sha256').update(key).digest('base64').replace(/=+$/, '')}`;
}

/** The type of a public key blob: its first string (RFC 4253, 6.6). */
export function readKeyType(key: Buffer): string {
  if (key.length < 4) return '';
  const length = key.readUInt32BE(0);
  return length <= 64 && key.length >= 4 + length ? key.toString('latin1', 4, 4 + length) : '';
}
