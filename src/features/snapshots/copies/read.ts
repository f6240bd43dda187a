/** Reads copies of snapshots: with restic on this computer, which also works once all hosts are gone, else through a host. */
import { closeSync, existsSync, openSync, rmSync, writeSync } from 'node:fs';
import { rename } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { asWizardError, WizardError } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';
import { isWindows } from '../../../base/system.ts';
import { COPIES } from '../../../etcd/host-timers.ts';
import { parseSnapshotName } from '../../../etcd/snapshot-file.ts';
import type { CommandIo } from '../../../frontends/io.ts';
import { createLocalTransport } from '../../../hosts/local.ts';
import type { ConnectQuestions, Transport } from '../../../hosts/transport.ts';
import { describeSshLogin, getRepository, parseCopyPlace } from '../../../profile/copies-schema.ts';
import type { Profile } from '../../../profile/schema.ts';
import { type AccessOptions, buildConnectOptions, withTransports } from '../../../runner/connect-options.ts';
import { ClusterState } from '../../../state/cluster.ts';
import { expandHome } from '../../../state/paths.ts';
import { resolveCopyPlace } from './place.ts';
import { READ_COPIES, READ_COPIES_ON_HOST } from './scripts.ts';

export interface CopyReadOptions extends AccessOptions {
  /** Where the copies are now, such as a disk that was carried to this computer. Default: as the profile says. */
  from?: string;
}

interface Request {
  profile: Profile;
  options: CopyReadOptions;
  questions: ConnectQuestions;
  /** Reports that a copy is being fetched. Default: a line for a terminal. */
  report?: (text: string) => void;
}

/** Milliseconds; the script has a limit of its own. */
const LIST_MS = 150_000;
const FETCH_MS = 12 * 3600_000;
/** On the user's computer restic may come from Homebrew. */
const LOCAL_PATH = 'PATH=$PATH:/usr/local/bin:/opt/homebrew/bin';

/** @returns names, the newest first @throws WizardError */
export async function listCopies(io: CommandIo, request: Request): Promise<string[]> {
  const output = await readCopies(io, request, '', (transport, script, run) =>
    transport.exec(script, { ...run, timeoutMs: LIST_MS }),
  );
  const names = output.toString().split('\n');
  return names.filter((name) => parseSnapshotName(name) !== undefined).reverse();
}

const toPath = (io: CommandIo, file: string): string => resolve(expandHome(file, io.environment.HOME || undefined));

/** It is no file here, but may be a copy elsewhere. */
export const isCopyName = (io: CommandIo, file: string): boolean =>
  parseSnapshotName(file) !== undefined && !existsSync(toPath(io, file));

/**
 * What is no file here may be the name of a copy, which is brought into the present folder.
 * @returns the path of a file @throws WizardError
 */
export async function fetchIfCopy(io: CommandIo, file: string, request: Request): Promise<string> {
  const { profile, options } = request;
  const path = toPath(io, file);
  if (!isCopyName(io, file) || (options.from ?? profile.snapshots?.copies) === undefined) return file;
  const { report = (text: string) => void (io.flags.json || io.err(text)) } = request;
  report(t`Fetching ${file}`);
  const part = `${path}.part`;
  await readCopies(io, request, file, async (transport, script, run) => {
    // The file has all secrets of the cluster.
    rmSync(part, { force: true });
    const handle = openSync(part, 'wx', 0o600);
    try {
      return await transport.exec(script, {
        ...run,
        timeoutMs: FETCH_MS,
        onData: (bytes) => {
          for (let written = 0; written < bytes.length; ) written += writeSync(handle, bytes, written);
        },
      });
    } finally {
      closeSync(handle);
    }
  }).catch((thrown: unknown) => {
    rmSync(part, { force: true });
    throw thrown;
  });
  await rename(part, path);
  return path;
}

type Run = Pick<NonNullable<Parameters<Transport['exec']>[1]>, 'args' | 'signal' | 'label' | 'privileged'>;

/** @param name of a copy, or empty */
async function readCopies(
  io: CommandIo,
  { profile, options, questions }: Request,
  name: string,
  exec: (transport: Transport, script: string, run: Run) => ReturnType<Transport['exec']>,
): Promise<Buffer> {
  const to =
    options.from === undefined
      ? profile.snapshots?.copies?.to
      : (await resolveCopyPlace(options.from, io.environment)).to;
  const place = parseCopyPlace(to ?? '');
  if (to === undefined || place === undefined)
    throw new WizardError('usage', t`${to ?? ''} is not a valid location for copies.`, {
      why: t`Expected USER@HOST:/FOLDER, a directory on a mounted disk or s3:https://SERVER/BUCKET.`,
    });
  const repository = getRepository(profile.name, to);
  const { login, port } = describeSshLogin(to);
  const read = async (transport: Transport, secrets: string, privileged: boolean): Promise<Buffer> => {
    const script = privileged ? READ_COPIES_ON_HOST : `${LOCAL_PATH}\n${READ_COPIES}`;
    const { code, stdout, stderr } = await exec(transport, script, {
      args: [secrets, repository, login, port, name],
      privileged,
      signal: io.signal,
      label: t`read the off-site copies`,
    });
    if (code === 0) return stdout;
    throw new WizardError('remote', t`The copies in ${to} cannot be read.`, {
      why: t`${transport.label}: ${stderr.toString().trim().split('\n').at(-1)}`,
    });
  };
  const here = createLocalTransport(t`this computer`);
  const { folder } = new ClusterState(io.paths.state, profile.name).copies;
  const isHere = place.kind !== 'disk' || existsSync(join(to, profile.name));
  const canRead = isHere && !isWindows() && existsSync(join(folder, 'password')) && (await hasRestic(here));
  if (canRead) return read(here, folder, false);
  return withTransports(profile.hosts, buildConnectOptions(io, questions, io.signal, options), async (opened) => {
    const failures: WizardError[] = [];
    for (const transport of opened.values()) {
      try {
        if (transport instanceof WizardError) throw transport;
        return await read(transport, COPIES.folder, true);
      } catch (thrown) {
        const failure = asWizardError(thrown);
        if (failure.code === 'interrupted') throw failure;
        failures.push(failure);
      }
    }
    const [first = new WizardError('remote', t`The copies in ${to} cannot be read.`)] = failures;
    throw new WizardError(first.code, t`The copies in ${to} cannot be read.`, {
      why: failures.map(({ message, why }) => why ?? message).join('\n'),
      next: [
        ...first.next,
        ...(isHere ? [t`Install restic on this computer and the same command will read the copies directly.`] : []),
      ],
    });
  });
}

const hasRestic = async (here: Transport): Promise<boolean> =>
  (await here.exec(`${LOCAL_PATH}; command -v restic`)).code === 0;
