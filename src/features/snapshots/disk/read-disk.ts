/**
 * Takes a snapshot from a member's data directory, whether or not the member runs. read-disk.sh starts a temporary etcd on a
 * copy of the data, reports its revision, and waits. The caller can so compare several disks before it downloads one.
 */

import { createHash } from 'node:crypto';
import { posix } from 'node:path';
import { cleanLine } from '../../../base/clean.ts';
import { asWizardError, WizardError } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';
import { parseJson } from '../../../base/objects.ts';
import { splitLines } from '../../../engine/apply/script-output.ts';
import type { Transport } from '../../../hosts/transport.ts';
import type { Profile } from '../../../profile/schema.ts';
import { getLayout } from '../../../runtimes/index.ts';
import { createRootLogin, parseHash } from '../file/check.ts';
import type { Taken } from '../file/copy.ts';
import { inspectSnapshotFile } from '../file/read.ts';
import { Spool, type Target } from '../file/spool.ts';
import READ_DISK from './read-disk.sh';

/** Long enough to read gigabytes from a Raspberry Pi's SD card. */
const READ_MS = 3 * 60 * 60_000;
/** Exit codes and an output marker of read-disk.sh. */
const NO_DATA = 72;
const NO_SPACE = 73;
const WITHOUT_LOG = '@without-log ';
const MAX_REASON_LENGTH = 200;

/** The host has no data at all, as after a reinstallation. */
export class NoDataError extends WizardError {}

/** The host has no room for a copy of its data. */
export class NoSpaceError extends WizardError {}

export interface DiskSource {
  transport: Transport;
  profile: Profile;
  /** A data directory from this computer, in place of the host's own. */
  upload?: { bytes: number; open(): AsyncIterable<Buffer> };
}

/** etcd runs on the copy until `save` or `close` is called. */
export interface OpenDisk {
  host: string;
  revision: number;
  raftIndex: number;
  version: string;
  save(): Promise<Taken>;
  close(): Promise<void>;
}

type Status = Pick<OpenDisk, 'revision' | 'raftIndex' | 'version'>;

/** As `etcdctl endpoint status -w json` prints it. */
function parseStatus(line: string): Status | undefined {
  const parsed = line.startsWith('@status ') ? parseJson(line.slice('@status '.length)) : undefined;
  const { header, raftIndex, version } = (Array.isArray(parsed) && parsed[0]?.Status) || {};
  if (typeof header?.revision !== 'number') return undefined;
  return { revision: header.revision, raftIndex: Number(raftIndex), version: cleanLine(String(version)) };
}

/**
 * Why etcd could not use the write-ahead log, if so. The script reports its own sentence, or a line of etcd's output as text or
 * JSON.
 */
function findLogProblem(lines: readonly string[]): string | undefined {
  const line = lines.find((each) => each.startsWith(WITHOUT_LOG))?.slice(WITHOUT_LOG.length);
  if (line === undefined) return undefined;
  const { msg, error } = (parseJson(line) ?? {}) as { msg?: unknown; error?: unknown };
  // The prefix of a text line is its time and level: "2024-05-01 10:00:00.123456 C | ".
  const reason = msg === undefined ? line.replace(/^[\d :.-]+ C \| /, '') : [msg, error].filter(Boolean).join(': ');
  return cleanLine(reason).slice(0, MAX_REASON_LENGTH);
}

export const describeLostLog = (logProblem: string): string[] => [
  t`etcd could not use the member’s log, so writes that were only in the log are missing.`,
  t`Reason: ${logProblem}`,
];

/**
 * The first four arguments of read-disk.sh: the member's name, and the folders of its data, its log and etcd's
 * programs.
 */
function listDiskArguments(profile: Profile, { host: name, init }: Transport): [string, string, string, string] {
  const { dataDir, walDir = '' } = getLayout(profile, { name, init });
  const { program } = profile.etcd;
  return [name, dataDir, walDir, program === undefined ? '' : posix.dirname(program)];
}

/**
 * Starts read-disk.sh, and returns once it has reported the revision of the data.
 * @throws WizardError `unsupported` with the reason why this disk cannot be used; `interrupted`
 */
export async function openDisk(source: DiskSource, target: Target, signal: AbortSignal): Promise<OpenDisk> {
  const { transport, profile, upload } = source;
  // A certificate for etcd's user root that only the temporary etcd trusts, in case the data has authentication on.
  const rootCredentials = await createRootLogin();
  const spool = await Spool.create(target);
  const hash = createHash('sha256');
  // The script's input waits for the caller's decision, `save` or `close`.
  let setIsWanted: (isWanted: boolean) => void = () => undefined;
  const isWanted = new Promise<boolean>((resolve) => (setIsWanted = resolve));
  let setStatus: (status: Status) => void = () => undefined;
  const reportedStatus = new Promise<Status>((resolve) => (setStatus = resolve));
  const args = listDiskArguments(profile, transport);
  const [, dataDir] = args;
  const isLocal = transport.kind === 'local';
  // Where the script may put its copy, in order of preference.
  const folders = ['/var/tmp', isLocal ? target.folder : posix.dirname(dataDir)];
  const uploadKilobytes = upload ? String(Math.ceil(upload.bytes / 1024)) : '';
  const scriptRun = transport
    .exec(READ_DISK, {
      args: [...args, uploadKilobytes, ...folders],
      async *input() {
        yield rootCredentials;
        // After an upload, the script sends the snapshot without waiting for the line "send".
        if (upload) yield* upload.open();
        else if (await isWanted) yield Buffer.from('send\n');
      },
      onLine(line, stream) {
        const status = stream === 'stderr' ? parseStatus(line) : undefined;
        if (status) setStatus(status);
      },
      onData(bytes) {
        spool.write(bytes);
        hash.update(bytes);
      },
      privileged: !isLocal,
      timeoutMs: READ_MS,
      signal,
      label: t`read a copy of the data`,
    })
    .finally(() => setIsWanted(false));
  // Waits for the script's end, and returns its standard error. `@! REASON` is its own error line.
  const finish = async (): Promise<string[]> => {
    const { code, stderr } = await scriptRun;
    const lines = splitLines(stderr);
    if (code === 0) return lines;
    if (code === NO_DATA) throw new NoDataError('unsupported', t`it has no data`);
    const reason = lines.findLast((line) => line.startsWith('@! '))?.slice('@! '.length) ?? t`the check ended early`;
    if (code === NO_SPACE) throw new NoSpaceError('unsupported', reason);
    const evidence = lines.filter((line) => !line.startsWith('@')).slice(-3);
    throw new WizardError('unsupported', reason, { evidence });
  };
  const close = async () => {
    setIsWanted(false);
    await scriptRun.catch(() => undefined);
    await spool.discard();
  };
  const failure = finish().then(() => {
    throw new WizardError('unsupported', t`the check ended early`);
  });
  const status = await Promise.race([reportedStatus, failure]).catch(async (thrown: unknown) => {
    await close();
    throw thrown;
  });
  return {
    ...status,
    host: transport.host,
    close,
    async save() {
      try {
        setIsWanted(true);
        const lines = await finish();
        const logProblem = findLogProblem(lines);
        // Without the log, the script sends a bare database. Its SHA-256 at the end makes it a snapshot.
        if (logProblem !== undefined) spool.write(hash.digest());
        // `@hash …` has a checksum of the keys, to compare restored members with. The parser expects no "@".
        const hashes = lines.flatMap((line) => parseHash(line.slice(1)));
        const { bytes, checksum, ...content } = await inspectSnapshotFile(spool);
        return { copy: { spool, bytes, checksum }, content, hashes, logProblem };
      } catch (thrown) {
        await close();
        throw thrown;
      }
    },
  };
}

/**
 * Turns a host's error into a sentence, so that the other hosts can still be tried.
 * @throws WizardError `interrupted`, `no-terminal`, `state` and `bug`, which are not the host's fault
 */
export function explainUnread(host: string, thrown: unknown): string {
  const error = asWizardError(thrown);
  if (['interrupted', 'no-terminal', 'state', 'bug'].includes(error.code)) throw error;
  return cleanLine(`${host}: ${error.message.replace(/\.$/, '')}.`);
}
