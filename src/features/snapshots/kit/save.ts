/** Saves a recovery kit: a snapshot, the profile, the CA and the client certificates in one encrypted file. */

import { basename, join } from 'node:path';
import type { OperationOf } from '../../../../components/operations.ts';
import { t } from '../../../base/language.ts';
import { toKitName } from '../../../etcd/snapshot-file.ts';
import type { CommandIo } from '../../../frontends/io.ts';
import type { RunEnd } from '../../../frontends/run-types.ts';
import type { RunContext } from '../../../plan/interaction.ts';
import { openProfile } from '../../../profile/store.ts';
import { preparePack } from '../../profile/pack.ts';
import { describeDoubts, listUndone } from '../describe-saved.ts';
import { releaseData } from '../file/data-file.ts';
import type { SavedSnapshot } from '../file/save.ts';
import { getTemporaryTarget, Spool } from '../file/spool.ts';
import { captureSnapshot, recordMembers, reportSnapshot } from '../file/take.ts';
import { getSaveTarget, type SaveOptions, withSnapshotRun } from '../save-run.ts';
import { writeKit } from './format.ts';

export const KIT_ADVICE = t`Keep it away from the cluster and this computer. Nothing opens it without the passphrase.`;

type KitOptions = SaveOptions & { passphrase: string };

/** @returns the kit's path, and what it lacks @throws WizardError */
export async function sealSnapshot(io: CommandIo, reference: string, saved: SavedSnapshot, options: KitOptions) {
  const target = getSaveTarget(io, options);
  const name = toKitName(basename(saved.file));
  const file = join(target.folder, name);
  const { passphrase } = options;
  const write = await preparePack(io, await openProfile(io, reference), async (content) => {
    const kit = await writeKit({ ...content, snapshot: saved.data }, { passphrase, target, signal: io.signal });
    await kit.publish(name);
  });
  return { file, warnings: await write(file, passphrase) };
}

/** Takes a snapshot, which reaches the kit's folder only in encrypted form. @throws WizardError */
export async function takeKit(io: CommandIo, reference: string, options: KitOptions, run: RunContext) {
  // An unusable folder is reported before the snapshot, which may take long.
  await (await Spool.create(getSaveTarget(io, options))).discard();
  return withSnapshotRun(io, reference, options, run, async (snapshotRun, transports) => {
    const snapshot = await captureSnapshot(snapshotRun, transports, getTemporaryTarget(io));
    try {
      await recordMembers(snapshotRun, snapshot);
      run.emit({ type: 'waiting', host: 'controller', reason: t`encrypting the recovery kit` });
      const { file, warnings } = await sealSnapshot({ ...io, signal: run.signal }, reference, snapshot, options);
      const saved = { ...snapshot, file };
      reportSnapshot(snapshotRun, saved);
      return { saved, warnings };
    } finally {
      await releaseData(snapshot.data);
    }
  });
}

/** For the app. @throws WizardError */
export async function saveKit(
  io: CommandIo,
  name: string,
  { to, passphrase }: OperationOf<'recovery-kit'>,
  run: RunContext,
): Promise<RunEnd> {
  const { saved, warnings } = await takeKit(io, name, { to, passphrase }, run);
  const summary = [t`Recovery kit saved.`, `  ${saved.file}`, KIT_ADVICE, ...describeDoubts(saved), ...warnings];
  return { outcome: 'saved', summary, undone: listUndone(saved) };
}
