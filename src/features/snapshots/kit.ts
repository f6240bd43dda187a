/**
 * Saves a recovery kit from the app, as `snapshot save --with-state` does: a snapshot, and next to it the encrypted profile, CA
 * and client certificates.
 */
import { dirname } from 'node:path';
import type { OperationOf } from '../../../components/operations.ts';
import { t } from '../../base/language.ts';
import type { CommandIo } from '../../frontends/io.ts';
import type { RunEnd } from '../../frontends/run-types.ts';
import type { RunContext } from '../../plan/interaction.ts';
import { openProfile } from '../../profile/store.ts';
import { toKitPack } from '../../state/kits.ts';
import { preparePack } from '../profile/pack.ts';
import { describeDoubts, KIT_ADVICE, saveInto } from './save.ts';

/** @throws WizardError */
export async function saveKit(
  io: CommandIo,
  name: string,
  { to, passphrase }: OperationOf<'recovery-kit'>,
  run: RunContext,
): Promise<RunEnd> {
  const { saved } = await saveInto(io, name, { to }, run);
  // The pack is the encrypted file.
  const writePack = await preparePack(io, await openProfile(io, name));
  const warnings = await writePack(toKitPack(saved.file), passphrase);
  const summary = [
    t`Recovery kit saved.`,
    `  ${dirname(saved.file)}`,
    KIT_ADVICE,
    ...describeDoubts(saved),
    ...warnings,
  ];
  return { outcome: 'saved', summary };
}
