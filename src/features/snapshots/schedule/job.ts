/**
 * Sets up the scheduled backup job on the hosts: installs its files and secrets, and runs the first snapshot and the first
 * off-site copy. plan.ts decides which hosts need that.
 */

import { posix } from 'node:path';
import { WizardError } from '../../../base/errors.ts';
import type { HostFacts } from '../../../base/facts.ts';
import { t } from '../../../base/language.ts';
import { findOnHosts, listSetupScripts, ROOT, setUpTimer } from '../../../engine/apply/host-timers.ts';
import { runScript } from '../../../engine/apply/run-script.ts';
import type { ApplyContext, HostJob } from '../../../engine/options.ts';
import { appliesWholeProfile } from '../../../engine/undone.ts';
import type { CopySecrets } from '../../../etcd/host-timers.ts';
import { COPIES, SNAPSHOTS } from '../../../etcd/host-timers.ts';
import { readCopySecrets } from '../../../hosts/copy-secrets.ts';
import REPLACE_FILE from '../../../hosts/scripts/replace-file.sh';
import type { RemoteFile } from '../../../hosts/transport.ts';
import { readLastResult } from '../../../plan/timer-result.ts';
import type { ActionOf } from '../../../plan/types.ts';
import { getSchedule } from '../../../profile/snapshots-schema.ts';
import { readCopyResult } from '../copies/failure.ts';
import { COPY_FILE, hashCopySecrets, pickCopySecrets } from '../copies/plan.ts';
import { findSnapshotFailure } from './failure.ts';
import { renderHostSnapshots } from './host-files.ts';
import { SAVE_SCRIPT, SNAPSHOT_PLAN } from './plan.ts';
import { createBackupRecorder } from './record.ts';

declare module '../../../engine/options.ts' {
  interface JobSecrets {
    /** The secrets for off-site copies. Absent if this computer lacks them; the hosts may still have them. */
    copySecrets?: CopySecrets;
  }
}

export const snapshotJob: HostJob = {
  ...SNAPSHOT_PLAN,
  async loadSecrets(profile, state, given) {
    const copies = getSchedule(profile)?.copies;
    const secrets = copies && (given.copySecrets ?? (await state.copies.read()));
    return { copySecrets: secrets && pickCopySecrets(copies.to, secrets) };
  },
  readInput: async ({ profile, copySecrets, operation }, facts) => ({
    retriesBackups: appliesWholeProfile(operation) || operation.allowed.requiresBackups === true,
    ...(profile.snapshots && {
      hostSnapshots: renderHostSnapshots(profile, profile.snapshots, facts, copySecrets),
    }),
    ...(copySecrets && { copySecrets: hashCopySecrets(copySecrets) }),
  }),
  async recordResult({ profile: { snapshots }, state, now }, facts) {
    const findCode = ({ files }: HostFacts) =>
      snapshots ? findSnapshotFailure(files[SNAPSHOTS.result]?.content, snapshots, now())?.code : undefined;
    // Facts do not have the time of a file without a result, so such a host counts as unknown.
    const isKnown = ({ files: { [SNAPSHOTS.result]: result } }: HostFacts) => !result || readLastResult(result.content);
    await createBackupRecorder(state)(facts.filter(isKnown).map((each) => [each.host, findCode(each)]));
  },
  steps: { 'host-snapshots': setUpHostSnapshots, 'retry-backup': retryBackup },
  listScripts: (action) => (action.kind === 'host-snapshots' ? listSetupScripts(SNAPSHOTS, action, FIRST_RUN) : []),
};

const FIRST_RUN = {
  script: 'save.sh first',
  // save.sh reports its own failures. Any other is the init system's, and `health` has to find it in the same place.
  afterFailure: `${REPLACE_FILE}grep -qs '^unready ' "$1"/last || {
  printf 'unready %s Its timer cannot be started. Run as root: journalctl -u ${SNAPSHOTS.unit}\\n' "$(date +%s)"
  grep -s '^saved ' "$1"/last; } | replace_file "$1"/last 644`,
};

/** Installs the job and runs it once. A small database is saved and copied at once; a large one waits for the timer. */
export async function setUpHostSnapshots(context: ApplyContext, action: ActionOf<'host-snapshots'>): Promise<void> {
  const { host, files } = action;
  const hasCopies = files.some(({ path }) => path === COPY_FILE);
  await setUpTimer(context, SNAPSHOTS, action, {
    ...(hasCopies && { secretFolder: COPIES.folder }),
    secrets: hasCopies ? await listCopyFiles(context, host) : [],
    // The first line is for the state.
    ...(action.savedLine !== undefined && { keptResult: `\n${action.savedLine}\n` }),
    ...FIRST_RUN,
    step: t`set up scheduled backups`,
    what: t`it cannot back up its member automatically`,
    next: t`The cluster is up. Fix the cause and run the same command again.`,
  });
  if (hasCopies) await runSerially(context, () => beginCopies(context, host));
}

function retryBackup(context: ApplyContext, { host }: ActionOf<'retry-backup'>): Promise<void> {
  return runScript(context, host, `${SAVE_SCRIPT} now`, {
    timeoutMs: 60 * 60_000,
    step: t`take the missing backup`,
    what: t`it cannot back up its member automatically`,
    explain: (output) => output.trim().split('\n').at(-1),
    next: [t`The cluster is up. Fix the cause and run the same command again.`],
  });
}

/**
 * The secret files for off-site copies, from this computer or another host. An empty result file is added, because the last
 * result may be about another destination.
 */
async function listCopyFiles(context: ApplyContext, host: string): Promise<RemoteFile[]> {
  const { profile, signal } = context;
  const secrets =
    context.copySecrets ?? (await findOnHosts(context, host, (each) => readCopySecrets(each, { signal })));
  if (secrets === undefined)
    throw new WizardError('state', t`No host has a valid password for the copies.`, {
      next: [t`To provide it:`, `etcd-wizard snapshot schedule ${profile.name} --copy-password-file FILE`],
    });
  return [
    { path: COPIES.result, content: Buffer.alloc(0), mode: 0o644, ...ROOT },
    ...Object.entries(secrets).map(([name, text]) => ({
      path: posix.join(COPIES.folder, name),
      content: Buffer.from(text),
      mode: 0o600,
      ...ROOT,
    })),
  ];
}

/** Starts the off-site copies on one host. @throws WizardError also if the destination is a disk that no host has mounted */
async function beginCopies(context: ApplyContext, host: string): Promise<void> {
  const { transports, signal, profile } = context;
  const to = getSchedule(profile)?.copies?.to;
  await runScript(context, host, `"$1"/copy.sh begin`, {
    args: [SNAPSHOTS.folder],
    timeoutMs: 10 * 60_000,
    step: t`set up off-site copies`,
    what: t`it cannot copy its snapshots to ${to}`,
    explain: (output) => output.trim().split('\n').at(-1),
    next: [t`The cluster is up and the host is taking snapshots. Fix the cause and run the same command again.`],
  });
  const label = t`read the status of the off-site copies`;
  const results = await Promise.all(
    [...transports.values()].map((transport) =>
      transport.exec('cat -- "$1"', { args: [COPIES.result], signal, label }),
    ),
  );
  // Hosts that are not set up yet have no result, so only the last host can find that all of them lack the destination
  // disk.
  const hasAllResults = results.length === profile.hosts.length;
  if (hasAllResults && results.every(({ stdout }) => readCopyResult(stdout.toString())?.state === 'absent'))
    throw new WizardError('remote', t`No host has a separate disk mounted at ${to}, so nothing is copied.`, {
      next: [t`Mount the disk on one of them, then run on that host:`, `sudo ${COPY_FILE} begin`],
    });
}

/** For each run, a promise that resolves when its queued work has ended. */
const QUEUES = new WeakMap<ApplyContext, Promise<void>>();

/** Runs the hosts' work one after another. Two hosts that initialize restic's repository at once would corrupt it. */
function runSerially(context: ApplyContext, work: () => Promise<void>): Promise<void> {
  const done = (QUEUES.get(context) ?? Promise.resolve()).then(work);
  QUEUES.set(
    context,
    done.catch(() => undefined),
  );
  return done;
}
