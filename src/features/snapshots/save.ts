/** `snapshot save`. */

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
import { expandHome } from '../../state/paths.ts';
import { formatBytes } from '../../terminal/units.ts';
import type { SavedSnapshot } from './file/save.ts';

export interface SaveOptions extends AccessOptions {
  to?: string;
}

export interface PackOptions {
  withState?: boolean;
  passphraseFile?: string;
}

/** @returns 0 @throws WizardError */
export async function saveToFile(
  given: CommandIo,
  reference: string,
  options: SaveOptions & PackOptions,
): Promise<number> {
  const io = await loadSecretFiles(given, options);
  const loaded = await openProfile(io, reference);
  const { askPassphrase, PASSPHRASE_UNUSED, writePacked } = await import('../profile/pack.ts');
  const ask = () => askPassphrase(io, options.passphraseFile, true);
  // Asked before the snapshot, which may take long.
  let passphrase = options.withState ? await ask() : undefined;
  let snapshot = '';
  await runWithFrontend(io, loaded.profile.name, async (run) => {
    const { file, ...end } = await saveInto(io, reference, options, run);
    snapshot = file;
    return end;
  });
  if (
    passphrase === undefined &&
    canAsk(io) &&
    (await confirmAction(io, t`Pack these into one passphrase-protected file next to the snapshot?`))
  )
    passphrase = await ask();
  if (passphrase !== undefined) await writePacked(io, loaded, snapshot.replace(/\.db$/, '.etcd-wizard'), passphrase);
  else if (options.passphraseFile !== undefined) io.err(PASSPHRASE_UNUSED);
  return EXIT.ok;
}

/** @throws WizardError */
export async function saveInto(
  io: CommandIo,
  reference: string,
  options: SaveOptions & PackOptions,
  run: RunContext,
): Promise<RunEnd & { file: string }> {
  const { profile, path } = await openProfile(io, reference);
  const { interaction, emit, signal } = run;
  const state = new ClusterState(io.paths.state, profile.name);
  const connect = {
    ...buildConnectOptions(io, interaction, signal, options),
    onState: (host: string, state: 'connecting' | 'connected' | 'failed', detail: string) =>
      emit({ type: 'host', host, state, detail }),
  };
  const folder = resolve(expandHome(options.to ?? '.', io.environment.HOME || undefined));
  const saved = await withTransports(profile.hosts, connect, async (opened) => {
    // A host that cannot be reached may still answer on its client port.
    const reached = [...opened].filter((entry): entry is [string, Transport] => !(entry[1] instanceof WizardError));
    const { takeSnapshot } = await import('./file/save.ts');
    const from = { profile, profileName: reference, state, emit, signal };
    return takeSnapshot(from, new Map(reached), { folder, folderOption: '--to' });
  });
  const unsaved = options.withState ? undefined : { profile: path, state: state.folder };
  const summary = [t`Snapshot saved.`, ...describeSaved(saved, unsaved)];
  return { outcome: 'saved', file: saved.file, summary };
}

/** @param places what else a restore may need @returns lines, with commands and paths indented by two blanks */
export function describeSaved(saved: SavedSnapshot, places?: { profile: string; state: string }): string[] {
  const { file, bytes, revision, at, member, hasQuorum, check } = saved;
  return [
    t`Snapshot of ${member} at revision ${revision}, ${formatMoment(at)}, ${formatBytes(bytes)}:`,
    `  ${file}`,
    ...(hasQuorum
      ? []
      : [t`${member} did not have quorum: other members may have newer changes that are not in this file.`]),
    ...(Array.isArray(check)
      ? [t`The checksum is valid. Restoring the snapshot was not tested:`, ...check.map((each) => `  ${each}`)]
      : check.result === 'equal'
        ? [t`Verified: ${check.place} restored it into a temporary member, and the data matches the cluster’s.`]
        : [t`${check.place} restored it into a temporary member. The data could not be compared with the cluster’s.`]),
    t`The file contains all cluster data, including any passwords and tokens stored by Kubernetes. Keep it where only you can read it.`,
    ...(places === undefined
      ? []
      : [
          t`It does not include the certificates, private keys or profile. Back those up too:`,
          `  ${places.profile}`,
          `  ${places.state}`,
        ]),
  ];
}
