/** Builds file and data directory evidence from the output of the file script. */

import { createPublicKey } from 'node:crypto';
import { formatMode } from '../../base/file-mode.ts';
import { t } from '../../base/language.ts';
import { uniqueBy } from '../../base/unique.ts';
import type { FactRecord } from '../../hosts/facts-lines.ts';
import { getKeyAlgorithm } from '../../pki/certificate.ts';
import type { FileEvidence, MemberEvidence } from '../evidence.ts';
import { buildAbsentFileEvidence, buildFileEvidence } from '../files/parse.ts';

/** Script output by path. */
export class FileReport {
  readonly #records: readonly FactRecord[];
  constructor(records: readonly FactRecord[]) {
    this.#records = records;
  }

  /** All records of a key for a path, without the path. */
  all(key: string, path: string): string[][] {
    return this.#records
      .filter((record) => record.key === key && record.fields[0] === path)
      .map(({ fields }) => fields.slice(1));
  }
  list(key: string): string[][] {
    return this.#records.filter((record) => record.key === key).map(({ fields }) => [...fields]);
  }
  has(key: string, path: string): boolean {
    return this.all(key, path).length > 0;
  }
  data(key: string, path: string): Buffer | undefined {
    return this.#records.find((record) => record.key === key && record.fields[0] === path)?.data;
  }
  /** User of the access test. */
  get testedUser(): string | undefined {
    return this.#records.find(({ key }) => key === 'tried')?.fields[0];
  }
  get missingUser(): string | undefined {
    return this.#records.find(({ key }) => key === 'nouser')?.fields[0];
  }
  /** The lines of each whole log that name the members, packed. */
  get memberEntries(): { data: Buffer }[] {
    return this.#records.filter(({ key }) => key === 'entries');
  }
  get logs(): { name: string; kind: string; data: Buffer }[] {
    return this.#records
      .filter(({ key }) => key === 'log')
      .map(({ fields: [name = '', kind = ''], data }) => ({ name, kind, data }));
  }
}

function readMetadata(found: FileReport, path: string) {
  const [, stat = '', real = path] = found.all('stat', path)[0] ?? [];
  const [mode = '', owner, group, , times = ''] = stat.split(' ');
  const [modifiedAt, changedAt] = times.split(':').map((seconds) => Number(seconds) * 1000);
  const isKnown = /^[0-7]+$/.test(mode);
  return {
    path,
    ...(isKnown && { mode: Number.parseInt(mode, 8) & 0o7777, owner, group, modifiedAt, changedAt }),
    target: real === path ? undefined : real || undefined,
    ...readDenial(found, path),
  };
}

function readDenial(found: FileReport, path: string): Pick<FileEvidence, 'denied' | 'blockedBy'> {
  const [which, owned, label] = found.all('denied', path)[0] ?? [];
  if (which === undefined) return {};
  const [mode = '', owner = ''] = (owned ?? '').split(' ');
  const words = /^[0-7]+$/.test(mode) ? t`mode ${formatMode(Number.parseInt(mode, 8))}, ${owner}` : t`mode unknown`;
  const keys = found.has('searched', which) && { keys: found.all('guarded', which).flat() };
  return {
    denied: `${which} (${words}${label && label !== '?' ? `, ${label}` : ''})`,
    blockedBy: { path: which, mode: Number.parseInt(mode, 8) || 0, group: owner.split(':')[1] ?? '', ...keys },
  };
}

/**
 * Evidence for a missing or unreadable file.
 * @param read builds the evidence if the content is available; `base` is for files without content
 */
function buildFile(
  found: FileReport,
  path: string,
  read: (base: FileEvidence, kind: string | undefined) => FileEvidence,
): FileEvidence {
  const known = readMetadata(found, path);
  if (found.has('hidden', path)) return buildAbsentFileEvidence(known, t`searching its directory requires root access`);
  if (found.has('unreadable', path)) return buildAbsentFileEvidence(known, t`reading it requires root access`);
  const [link] = found.all('dangling', path)[0] ?? [];
  if (link !== undefined) return { ...buildAbsentFileEvidence(known), target: link, damage: t`it is a broken link` };
  if (!found.has('stat', path)) return buildAbsentFileEvidence(known);
  return read({ ...known, exists: true, certificates: [] }, found.all('kind', path)[0]?.[0]);
}

export const buildPublicFile = (found: FileReport, path: string): FileEvidence =>
  buildFile(found, path, (base, kind = 'other') => {
    const bytes = found.data('bytes', path);
    return bytes === undefined ? { ...base, ...UNREAD_CONTENT[kind] } : buildFileEvidence(bytes, base);
  });

/** Content that hosts do not send, because it may include a key or etcd cannot read it. */
const UNREAD_CONTENT: Readonly<Record<string, Partial<FileEvidence>>> = {
  empty: { form: 'empty' },
  none: { form: 'none' },
  oversized: { form: 'oversized' },
  binary: { form: 'binary' },
  pkcs12: { form: 'pkcs12', damage: t`it is a PKCS#12 container (.p12, .pfx); etcd reads PEM` },
  der: { form: 'der', damage: t`it is in binary form (DER); etcd reads PEM` },
  key: {
    form: 'none',
    damage: t`it contains a private key that is not valid PEM: the file is malformed or truncated`,
  },
  folder: { form: 'binary', damage: t`it is a directory` },
  other: { form: 'binary', damage: t`it is not a regular file` },
};

/** Hosts send only the public half of a key. */
export const buildKeyFile = (found: FileReport, path: string): FileEvidence =>
  buildFile(found, path, (base, kind = 'none') => {
    const blocks = found.all('label', path).map(([label = '']) => label);
    if (blocks.length === 0) return { ...base, ...UNREAD_CONTENT[kind] };
    const isKey = (label: string) => /(^| )PRIVATE KEY$/.test(label);
    if (!blocks.some(isKey)) return { ...base, form: 'pem', blocks };
    // openssl accepts marks that Go skips.
    const marks = found.all('whole', path).flat();
    if (!marks.includes('begin') || !marks.includes('end'))
      return {
        ...base,
        form: 'pem',
        blocks: blocks.filter((label) => !isKey(label)),
        damage: marks.includes('begin') ? t`the END line is missing` : t`the BEGIN marker must start its own line`,
      };
    const encrypted = found.has('encrypted', path);
    const spki = found.data('publickey', path);
    const key =
      spki === undefined
        ? { unread: true as const }
        : spki.length > 0
          ? { publicKey: spki.toString('base64'), algorithm: detectAlgorithm(spki) }
          : {};
    const damage = spki?.length === 0 && !encrypted ? t`openssl finds no key in it` : undefined;
    return { ...base, form: 'pem', blocks, key: { encrypted, ...key }, damage };
  });

/** The certificates and keys that the script has come across. */
export const listNearbyFiles = (found: FileReport): FileEvidence[] =>
  uniqueBy(found.list('nearby'), ([path]) => path).map(([path = '', kind]) =>
    (kind === 'key' ? buildKeyFile : buildPublicFile)(found, path),
  );

export const listNamesakes = (found: FileReport): FileEvidence[] =>
  listNearbyFiles(found).filter(({ path }) => found.has('namesake', path));

function detectAlgorithm(spki: Buffer): string | undefined {
  try {
    return getKeyAlgorithm(createPublicKey({ key: spki, format: 'der', type: 'spki' }));
  } catch {
    // The key type is unknown to this program's OpenSSL.
    return undefined;
  }
}

export function buildDataDir(found: FileReport, path: string): NonNullable<MemberEvidence['dataDir']> {
  const { mode, owner, denied } = readMetadata(found, path);
  const [blocks = '', fsType] = found.all('room', path)[0] ?? [];
  const [size = 0, free = Number.NaN, files = 0, freeFiles] = blocks.split(' ').map(Number);
  const [alien, alienOwner = ''] = found.all('alien', path)[0] ?? [];
  const [user, version] = found.all('writer', path)[0] ?? [];
  const [database, created] = found.all('space', path)[0] ?? [];
  return {
    path,
    exists: found.has('stat', path),
    hasWal: found.has('wal', path),
    mode,
    owner,
    freeBytes: Number.isNaN(size * free) ? undefined : size * free,
    freeFiles: files > 0 ? freeFiles : undefined,
    fsType: fsType || undefined,
    readOnly: found.has('readonly', path) || undefined,
    isNotInUse: found.has('otherdatabase', path) || undefined,
    ...(user && user !== 'UNKNOWN' && { writtenBy: { user, version: version || undefined } }),
    ...(Number(created) > 0 && { createdAt: Number(created) * 1000 }),
    dbBytes: Number(database) || undefined,
    denied,
    alien: alien === undefined ? undefined : { path: alien, owner: alienOwner },
  };
}
