/**
 * Lists and downloads the off-site copies of snapshots. It uses restic on this computer if possible, which also works once all
 * hosts are gone. Otherwise it runs restic on one of the hosts.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { asWizardError, WizardError } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';
import { isWindows } from '../../../base/system.ts';
import { COPIES } from '../../../etcd/host-timers.ts';
import { parseSnapshotName } from '../../../etcd/snapshot-file.ts';
import type { CommandIo } from '../../../frontends/io.ts';
import { createLocalTransport } from '../../../hosts/local.ts';
import type { ConnectQuestions, ExecOptions, Transport } from '../../../hosts/transport.ts';
import { describeSshLogin, getRepository, parseCopyPlace } from '../../../profile/copies-schema.ts';
import type { Profile } from '../../../profile/schema.ts';
import { getSchedule } from '../../../profile/snapshots-schema.ts';
import { type AccessOptions, buildConnectOptions, withTransports } from '../../../runner/connect-options.ts';
import { ClusterState } from '../../../state/cluster.ts';
import { download } from '../file/download.ts';
import { getTemporaryTarget, type Spool } from '../file/spool.ts';
import { resolveCopyPlace } from './place.ts';
import { READ_COPIES, READ_COPIES_ON_HOST } from './scripts.ts';

export interface CopyReadOptions extends AccessOptions {
  /** `--from`: where the copies are now, such as a disk that was carried to this computer. Default: the profile's destination. */
  from?: string;
  /** For a backup that is a recovery kit. */
  passphraseFile?: string;
}

type Connections = ReadonlyMap<string, Transport | WizardError>;

export interface BackupRequest {
  profile: Profile;
  options: CopyReadOptions;
  questions: ConnectQuestions;
  /** Connections to the hosts, if they are already open. */
  opened?: Connections;
}

/** A little longer than the script's own limit of 120 seconds. */
const LIST_MS = 150_000;
/** On the user's computer restic may come from Homebrew. */
const LOCAL_PATH = 'PATH=$PATH:/usr/local/bin:/opt/homebrew/bin';

/** @returns names, the newest first @throws WizardError */
export async function listCopies(io: CommandIo, request: BackupRequest): Promise<string[]> {
  const output = await readCopies(io, request, '', (run) => run({ timeoutMs: LIST_MS }));
  const names = output.toString().split('\n');
  return names.filter((name) => parseSnapshotName(name) !== undefined).reverse();
}

/** @returns a temporary copy, which the caller discards @throws WizardError */
export const downloadCopy = (io: CommandIo, name: string, request: BackupRequest): Promise<Spool | undefined> =>
  readCopies(io, request, name, (run) => download(getTemporaryTarget(io), (options) => run(options).then(() => true)));

/**
 * Runs read-copies.sh on this computer, or else on one host after another until it succeeds.
 * @param name of the copy to print; empty to list all
 * @param attempt makes one attempt, with a function that runs the script on the machine whose turn it is
 */
async function readCopies<T>(
  io: CommandIo,
  { profile, options, questions, opened }: BackupRequest,
  name: string,
  attempt: (run: (options: ExecOptions) => Promise<Buffer>) => Promise<T>,
): Promise<T> {
  const to =
    options.from === undefined
      ? getSchedule(profile)?.copies?.to
      : (await resolveCopyPlace(options.from, io.environment)).to;
  const destination = parseCopyPlace(to ?? '');
  if (to === undefined || destination === undefined)
    throw new WizardError('usage', t`${to ?? ''} is not a valid location for copies.`, {
      why: t`Expected USER@HOST:/FOLDER, a directory on a mounted disk or s3:https://SERVER/BUCKET.`,
    });
  const repository = getRepository(profile.name, to);
  const { login, port } = describeSshLogin(to);
  const read = async (
    transport: Transport,
    secretsFolder: string,
    isOnHost: boolean,
    execOptions: ExecOptions,
  ): Promise<Buffer> => {
    const script = isOnHost ? READ_COPIES_ON_HOST : `${LOCAL_PATH}\n${READ_COPIES}`;
    const { code, stdout, stderr } = await transport.exec(script, {
      ...execOptions,
      args: [secretsFolder, repository, login, port, name],
      privileged: isOnHost,
      signal: io.signal,
      label: t`read the off-site copies`,
    });
    if (code === 0) return stdout;
    throw new WizardError('remote', t`The copies in ${to} cannot be read.`, {
      why: t`${transport.label}: ${stderr.toString().trim().split('\n').at(-1)}`,
    });
  };
  const localTransport = createLocalTransport(t`this computer`);
  const { folder } = new ClusterState(io.paths.state, profile.name).copies;
  const isReachableLocally = destination.kind !== 'disk' || existsSync(join(to, profile.name));
  const canReadLocally =
    isReachableLocally && !isWindows() && existsSync(join(folder, 'password')) && (await hasRestic(localTransport));
  if (canReadLocally) return attempt((execOptions) => read(localTransport, folder, false, execOptions));
  const readThroughHosts = async (transports: Connections): Promise<T> => {
    const failures: WizardError[] = [];
    for (const transport of transports.values()) {
      try {
        if (transport instanceof WizardError) throw transport;
        return await attempt((execOptions) => read(transport, COPIES.folder, true, execOptions));
      } catch (thrown) {
        const failure = asWizardError(thrown);
        // The code `state` means that this computer cannot store the file, so no other host would help.
        if (failure.code === 'interrupted' || failure.code === 'state') throw failure;
        failures.push(failure);
      }
    }
    const [firstFailure = new WizardError('remote', t`The copies in ${to} cannot be read.`)] = failures;
    throw new WizardError(firstFailure.code, t`The copies in ${to} cannot be read.`, {
      why: failures.map(({ message, why }) => why ?? message).join('\n'),
      next: [
        ...firstFailure.next,
        ...(isReachableLocally
          ? [t`Install restic on this computer and the same command will read the copies directly.`]
          : []),
      ],
    });
  };
  if (opened !== undefined) return readThroughHosts(opened);
  return withTransports(profile.hosts, buildConnectOptions(io, questions, io.signal, options), readThroughHosts);
}

const hasRestic = async (here: Transport): Promise<boolean> =>
  (await here.exec(`${LOCAL_PATH}; command -v restic`)).code === 0;
