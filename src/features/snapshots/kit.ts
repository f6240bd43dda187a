/** `snapshot save --with-state` for the app. */
import type { OperationOf } from '../../../components/operations.ts';
import { t } from '../../base/language.ts';
import type { CommandIo } from '../../frontends/io.ts';
import type { RunEnd } from '../../frontends/run-types.ts';
import type { RunContext } from '../../plan/interaction.ts';
import { openProfile } from '../../profile/store.ts';
import { preparePack } from '../profile/pack.ts';
import { saveInto } from './save.ts';

/** @throws WizardError */
export async function saveKit(
  io: CommandIo,
  name: string,
  { to, passphrase }: OperationOf<'recovery-kit'>,
  run: RunContext,
): Promise<RunEnd> {
  const { file, summary } = await saveInto(io, name, { to }, run);
  const pack = file.replace(/\.db$/, '.etcd-wizard');
  const writePack = await preparePack(io, await openProfile(io, name));
  const notes = await writePack(pack, passphrase);
  // The last three lines ask for a backup of what the pack now holds.
  const snapshot = summary.slice(1, -3);
  const headline = t`Recovery kit saved. Keep it away from the cluster and this computer.`;
  return { outcome: 'saved', summary: [headline, ...snapshot, t`Profile and CA:`, `  ${pack}`, ...notes] };
}
