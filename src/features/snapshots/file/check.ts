/** Verifies a snapshot by restoring it into a temporary member, and comparing its data with the cluster's. */

import { asWizardError, WizardError } from '../../../base/errors.ts';
import { formatList } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { splitLines } from '../../../engine/apply/script-output.ts';
import { compareHashes, type KeysHash } from '../../../etcd/snapshot-file.ts';
import { getMinorVersion } from '../../../etcd/versions.ts';
import type { EndpointClient } from '../../../etcd-client/endpoint.ts';
import { EndpointError } from '../../../etcd-client/failure.ts';
import PROBE_TOOLS from '../../../hosts/scripts/probe-tools.sh';
import type { Transport } from '../../../hosts/transport.ts';
import { createCa } from '../../../pki/ca.ts';
import { formatBytes } from '../../../terminal/units.ts';
import CHECK_HOST_SNAPSHOT from './check-host-snapshot.sh';
import { type DataFile, readFileParts } from './data-file.ts';
import { CHECK_SNAPSHOT } from './snapshot-check.ts';

/** A machine on which the test restore may run: this computer, or a host. */
export interface CheckPlace {
  transport: Transport;
  /** Folders in which the temporary member may keep its data, the preferred one first. */
  folders: string[];
  /** The data directory of the real member on that machine, if any. It identifies the container that may have etcd's tools. */
  dataDir?: string;
  /** Runs the check as root. On a host, no other account may read the cluster's data. */
  privileged: boolean;
}

export interface Check {
  /** Name of the machine, as in messages. */
  place: string;
  result: ReturnType<typeof compareHashes>;
}

interface CheckOptions {
  /** The snapshot: a file on this computer, a file on the host, or a function that opens a stream of it. */
  source: { file: DataFile } | { hostPath: string } | { open(report: (sent: number) => void): AsyncIterable<Buffer> };
  bytes: number;
  /** The etcd version of the member from which the snapshot was taken. */
  version: string;
  revision: number;
  /** etcd's HashKV values of the cluster's data, from about the time of the snapshot. */
  hashes: readonly KeysHash[];
  signal: AbortSignal;
  onProgress: (place: Pick<Transport, 'kind' | 'host'>, share: number) => void;
  /** What to do if etcd cannot restore it. */
  next?: string[];
}

/** etcd reserves this much for the log of a new member. */
const LOG_BYTES = 2 * 64 * 2 ** 20;
/** Space needed for each byte of the snapshot: the file, the restored data, and a quarter in reserve for other programs. */
const SPACE_FACTOR = 2.25;
/** Long enough to write gigabytes to a Raspberry Pi's SD card. */
const CHECK_MS = 3 * 60 * 60_000;
/** The script's exit code if etcd or etcdutl was killed. */
const KILLED = 75;

/**
 * Uses the first machine that has etcd's tools of the same minor version, and enough free space.
 * @returns a sentence for each machine that could not be used, if none could
 * @throws WizardError `proof` if etcd cannot restore the file
 */
export async function checkSnapshot(places: readonly CheckPlace[], options: CheckOptions): Promise<Check | string[]> {
  const reasons: string[] = [];
  for (const place of places) {
    const name = describePlace(place.transport);
    try {
      return { place: name, result: compareHashes(options.hashes, await restoreAside(place, options)) };
    } catch (thrown) {
      const error = asWizardError(thrown);
      if (['interrupted', 'proof', 'bug'].includes(error.code)) throw error;
      reasons.push(`${name}: ${error.message.replace(/\.$/, '')}.`);
    }
  }
  return reasons;
}

const describePlace = ({ kind, host }: Transport): string => (kind === 'local' ? t`this computer` : host);

type Needs = Pick<CheckOptions, 'bytes' | 'version' | 'signal'>;

const countNeededBytes = ({ bytes }: Needs): number => bytes * SPACE_FACTOR + LOG_BYTES;

/** @returns a folder with space for this many checks at once, if there is one */
export const findSharedFolder = (place: CheckPlace, needs: Needs, checks: number): Promise<string | undefined> =>
  findFolder(place, needs, checks).catch((thrown: unknown) => {
    if (thrown instanceof WizardError && thrown.code === 'unsupported') return undefined;
    throw thrown;
  });

/** @throws WizardError `unsupported` without tools or free space */
async function findFolder(
  { transport, folders, dataDir = '', privileged }: CheckPlace,
  options: Needs,
  checks = 1,
): Promise<string> {
  const { code, stdout } = await transport.exec(PROBE_TOOLS, {
    args: [String(Math.ceil((checks * countNeededBytes(options)) / 1024)), dataDir, ...folders],
    privileged,
    signal: options.signal,
    label: t`find the etcd tools`,
  });
  const lines = splitLines(stdout);
  // The script prints `version X.Y.Z`, and `folder PATH` if one has enough space. Without tools: `missing ADVICE`.
  const readField = (field: string) => lines.find((line) => line.startsWith(`${field} `))?.slice(field.length + 1);
  const [version, folder] = [readField('version'), readField('folder')];
  if (code !== 0 || version === undefined)
    throw new WizardError('unsupported', readField('missing') ?? t`the etcd tools are missing.`);
  if (getMinorVersion(version) !== getMinorVersion(options.version))
    throw new WizardError('unsupported', t`its tools are from etcd ${version}, not ${options.version}.`);
  if (folder === undefined)
    throw new WizardError(
      'unsupported',
      t`less than ${formatBytes(countNeededBytes(options))} is free in ${formatList([...new Set(folders)])}.`,
    );
  return folder;
}

/** A certificate for etcd's user root that only one temporary member trusts. Valid from 1970 on, whatever the host's clock says. */
export async function createRootLogin(): Promise<Buffer> {
  const { certificatePem, keyPem } = await createCa({
    commonName: 'root',
    keyAlgorithm: 'ecdsa-p256',
    validityDays: 200 * 365,
    now: 0,
  });
  // read-login.sh reads the certificate and the key from standard input, each up to an empty line.
  return Buffer.from(`${certificatePem.trim()}\n\n${keyPem.trim()}\n\n`);
}

/**
 * @returns the member's HashKV value; an empty list if etcd denies the request, or has compacted that revision
 * @throws EndpointError
 */
export async function readHash(client: EndpointClient, revision?: number): Promise<KeysHash[]> {
  try {
    return [await client.hashKeys(revision)];
  } catch (thrown) {
    if (thrown instanceof EndpointError && thrown.stage === 'etcd') return [];
    throw thrown;
  }
}

/** @returns the snapshot's path if that machine can read it itself, which saves sending it */
function findPathOn({ kind }: Transport, source: CheckOptions['source']): string | undefined {
  if ('hostPath' in source) return source.hostPath;
  return kind === 'local' && 'file' in source && typeof source.file !== 'string' ? source.file.path : undefined;
}

/**
 * Restores the snapshot into a temporary member, which is removed again.
 * @returns checksums of the restored data
 * @throws WizardError `proof` if etcd cannot restore it, `unsupported` without tools, free space or memory
 */
export async function restoreAside(place: CheckPlace, options: CheckOptions): Promise<[KeysHash, ...KeysHash[]]> {
  const { transport, dataDir = '', privileged } = place;
  const { source, bytes, revision, hashes, signal, onProgress } = options;
  const name = describePlace(transport);
  const folder = await findFolder(place, options);
  const onSent = (sent: number) => onProgress(transport, sent / bytes);
  // Revision 0 asks for the latest one.
  const revisions = [...new Set([0, ...hashes.map((each) => each.revision), revision])];
  const path = findPathOn(transport, source);
  if (path !== undefined) onSent(bytes);
  const rootCredentials = await createRootLogin();
  const { code, stdout, stderr } = await transport.exec(path ? CHECK_HOST_SNAPSHOT : CHECK_SNAPSHOT, {
    args: [...(path ? [path] : []), folder, dataDir, ...revisions.map(String)],
    async *input() {
      yield rootCredentials;
      if ('open' in source) yield* source.open(onSent);
      else if ('file' in source && !path) yield* readFileParts(source.file, onSent);
    },
    privileged,
    timeoutMs: CHECK_MS,
    signal,
    label: t`restore it into a temporary member`,
  });
  const lines = splitLines(stdout);
  const evidence = splitLines(stderr).slice(-5);
  if (code === 0) {
    const [first, ...others] = lines.flatMap(parseHash);
    if (first) return [first, ...others];
    throw new WizardError('unsupported', t`the restored member did not report a checksum.`, { evidence });
  }
  // A lack of memory or disk space says nothing about the snapshot, so another machine may still verify it.
  if (code === KILLED)
    throw new WizardError('unsupported', t`etcd was killed during the check, probably for lack of memory.`);
  // The script reports a failure as `@! REASON`.
  const reason = lines.find((line) => line.startsWith('@! '))?.slice('@! '.length) ?? t`the check ended early`;
  if (/no space left|quota exceeded/i.test(evidence.join(' ')))
    throw new WizardError(
      'unsupported',
      t`its disk filled up during the check: ${formatBytes(countNeededBytes(options))} is needed in ${folder}.`,
    );
  throw new WizardError('proof', t`The snapshot could not be verified on ${name}: ${reason}.`, {
    evidence,
    next: options.next ?? [
      t`Nothing was saved. Run the same command again in case the transfer was damaged. If it fails the same way, run the doctor.`,
    ],
  });
}

/** Parses `hash REVISION [{"HashKV":{…}}]`, as `etcdctl endpoint hashkv -w json` prints it. */
export function parseHash(line: string): KeysHash[] {
  const [, askedRevision, json] = /^hash (\d+) (.*)$/.exec(line) ?? [];
  if (askedRevision === undefined || json === undefined) return [];
  try {
    const [{ HashKV }] = JSON.parse(json) as [
      { HashKV: { header: { revision: number }; hash: number; compact_revision?: number } },
    ];
    return [
      {
        // Revision 0 stands for the latest one, which the header names.
        revision: Number(askedRevision) || HashKV.header.revision,
        hash: HashKV.hash,
        // etcd reports -1 if it has never compacted.
        compacted: Math.max(0, HashKV.compact_revision ?? 0),
      },
    ];
  } catch {
    return [];
  }
}
