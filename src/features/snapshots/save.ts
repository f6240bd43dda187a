/**
 * `snapshot save`: saves a verified snapshot in a folder, and describes it. With `--with-state`, or if the user accepts the
 * offer, it adds the profile and the keys to make a recovery kit.
 */

import { resolve } from 'node:path';
import { EXIT, WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { formatMoment } from '../../etcd/snapshot-file.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { runWithFrontend } from '../../frontends/run.ts';
import type { RunEnd } from '../../frontends/run-types.ts';
import type { Transport } from '../../hosts/transport.ts';
import type { RunContext } from '../../plan/interaction.ts';
import { openProfile } from '../../profile/store.ts';
import { canAsk, confirmAction } from '../../runner/confirm.ts';
import { type AccessOptions, buildConnectOptions, withTransports } from '../../runner/connect-options.ts';
import { loadSecretFiles } from '../../runner/converge.ts';
import { ClusterState } from '../../state/cluster.ts';
import { toKitPack } from '../../state/kits.ts';
import { expandHome } from '../../state/paths.ts';
import { formatBytes } from '../../terminal/units.ts';
import { describeLostLog } from './disk/read-disk.ts';
import type { SavedSnapshot } from './file/save.ts';

export interface SaveOptions extends AccessOptions {
  to?: string;
}

export interface PackOptions {
  withState?: boolean;
  passphraseFile?: string;
}

export const KIT_ADVICE = t`Keep both files away from the cluster and this computer. The snapshot is not encrypted.`;

/** @returns 0 @throws WizardError */
export async function saveToFile(
  given: CommandIo,
  reference: string,
  options: SaveOptions & PackOptions,
): Promise<number> {
  const io = await loadSecretFiles(given, options);
  const loaded = await openProfile(io, reference);
  const { askPassphrase, PASSPHRASE_UNUSED, writePacked } = await import('../profile/pack.ts');
  const askKitPassphrase = () => askPassphrase(io, options.passphraseFile, true);
  // The passphrase is asked for before the snapshot, which may take long.
  let passphrase = options.withState ? await askKitPassphrase() : undefined;
  let snapshotFile = '';
  await runWithFrontend(io, loaded.profile.name, async (run) => {
    const { saved, ...end } = await saveInto(io, reference, options, run);
    snapshotFile = saved.file;
    return end;
  });
  // "These" in the question are the profile and the keys, which the summary has just listed.
  if (passphrase === undefined && canAsk(io)) {
    const wantsKit = await confirmAction(
      io,
      t`Add these to the snapshot, protected by a passphrase, to make a recovery kit?`,
    );
    if (wantsKit) passphrase = await askKitPassphrase();
  }
  if (passphrase !== undefined) {
    await writePacked(io, loaded, toKitPack(snapshotFile), passphrase);
    io.err(`${t`Recovery kit saved.`} ${KIT_ADVICE}`);
  } else if (options.passphraseFile !== undefined) io.err(PASSPHRASE_UNUSED);
  return EXIT.ok;
}

/** @throws WizardError */
export async function saveInto(
  io: CommandIo,
  reference: string,
  options: SaveOptions & PackOptions,
  run: RunContext,
): Promise<RunEnd & { saved: SavedSnapshot }> {
  const { profile, path } = await openProfile(io, reference);
  const { interaction, emit, signal } = run;
  const state = new ClusterState(io.paths.state, profile.name);
  const connect = {
    ...buildConnectOptions(io, interaction, signal, options),
    onState: (host: string, state: 'connecting' | 'connected' | 'failed', detail: string) =>
      emit({ type: 'host', host, state, detail }),
  };
  const folder = resolve(expandHome(options.to ?? '.', io.environment.HOME || undefined));
  const saved = await withTransports(profile.hosts, connect, async (transportsOrErrors) => {
    // A failed SSH connection is no error here: that host's member may still answer on its client port.
    const reached = [...transportsOrErrors].filter(
      (entry): entry is [string, Transport] => !(entry[1] instanceof WizardError),
    );
    const { takeSnapshot } = await import('./file/take.ts');
    const snapshotRun = { profile, profileName: reference, state, emit, signal };
    return takeSnapshot(snapshotRun, new Map(reached), { folder, folderOption: '--to' });
  });
  const unsavedPaths = options.withState ? undefined : { profile: path, state: state.folder };
  const summary = [t`Snapshot saved.`, ...describeSaved(saved, unsavedPaths)];
  return { outcome: 'saved', saved, summary };
}

/**
 * @param unsavedPaths the profile and the state folder, which a restore may need too; absent if a kit includes them
 * @returns lines for the summary, with paths indented by two spaces
 */
export function describeSaved(saved: SavedSnapshot, unsavedPaths?: { profile: string; state: string }): string[] {
  const { file, bytes, revision, at, member, check } = saved;
  // `check` is the result of a test restore on the host `check.place`, or a list of reasons why there was no test.
  const isVerified = !Array.isArray(check) && check.result === 'equal';
  return [
    t`Snapshot of ${member} at revision ${revision}, ${formatMoment(at)}, ${formatBytes(bytes)}:`,
    `  ${file}`,
    ...describeDoubts(saved),
    ...(isVerified
      ? [t`Verified: ${check.place} restored it into a temporary member, and the data matches the cluster’s.`]
      : []),
    t`The file contains all cluster data, including any passwords and tokens stored by Kubernetes. Keep it where only you can read it.`,
    ...(unsavedPaths === undefined
      ? []
      : [
          t`It does not include the certificates, private keys or profile. Back those up too:`,
          `  ${unsavedPaths.profile}`,
          `  ${unsavedPaths.state}`,
        ]),
  ];
}

/** What the snapshot may lack, and what could not be checked. */
export function describeDoubts(saved: SavedSnapshot): string[] {
  const { member, hasQuorum, isFromDisk, logProblem, unread = [], check } = saved;
  const lines: string[] = [];
  if (logProblem !== undefined) lines.push(...describeLostLog(logProblem));
  else if (isFromDisk)
    lines.push(t`It comes from a copy of that member’s data, and has every write that it had recorded as committed.`);
  if (!hasQuorum)
    lines.push(t`${member} did not have quorum: other members may have newer changes that are not in this file.`);
  lines.push(...unread);
  // A list holds the reasons why no test restore ran.
  if (Array.isArray(check))
    lines.push(t`The checksum is valid. Restoring the snapshot was not tested:`, ...check.map((each) => `  ${each}`));
  else if (check.result !== 'equal')
    lines.push(
      t`${check.place} restored it into a temporary member. The data could not be compared with the cluster’s.`,
    );
  return lines;
}
