/** `doctor --bundle`: writes evidence and findings to one file for support. */

import { lstat } from 'node:fs/promises';
import { cleanLine } from '../../base/clean.ts';
import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import type { Evidence } from '../../doctor/evidence.ts';
import type { Diagnosis } from '../../doctor/types.ts';
import type { CommandIo } from '../../frontends/io.ts';

/** Call before an inspection, which may take long. @throws WizardError `bad-input` */
export async function assertPathFree(path: string): Promise<void> {
  const found = await lstat(path).catch(() => undefined); // missing, or writing will report the error
  if (found === undefined) return;
  throw new WizardError('bad-input', t`${cleanLine(path)} is there already; it is left alone.`, {
    next: [t`Name another file, or take it away:`, `rm ${quote(path)}`],
  });
}

/** Readable only by its owner. @throws WizardError `state` if it cannot be written */
export async function writeBundle(
  io: Pick<CommandIo, 'version' | 'err'>,
  path: string,
  found: { evidence: Evidence; diagnosis: Diagnosis; report: readonly string[]; profile?: unknown },
): Promise<void> {
  const [{ buildBundle }, { buildTarGz }, { writeAtomic }] = await Promise.all([
    import('../../doctor/report/bundle.ts'),
    import('../../engine/archive/write.ts'),
    import('../../state/files.ts'),
  ]);
  const versions = [`etcd-wizard ${io.version}`, `Node ${process.version}, ${process.platform} ${process.arch}`];
  const archive = await buildTarGz(buildBundle({ ...found, versions }), found.evidence.at);
  await writeAtomic(path, archive, 0o600);
  io.err(
    t`Written to ${cleanLine(path)}, readable by you alone. Keys, passwords and tokens are left out where they are recognized, so look through it before you share it: tar -xzOf ${quote(path)} | less`,
  );
}
