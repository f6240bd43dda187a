/** Passes an operation that a screen starts to the feature that handles it. */

import type { AppOperation } from '../../../components/operations.ts';
import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { FEATURES } from '../../features/index.ts';
import type { CommandIo } from '../../frontends/io.ts';
import type { RunEnd } from '../../frontends/run-types.ts';
import type { RunContext } from '../../plan/interaction.ts';
import type { OperationHandler } from '../../runner/feature.ts';

/** @throws WizardError */
export const operate = async (io: CommandIo, name: string, operation: AppOperation, run: RunContext): Promise<RunEnd> =>
  findHandler(operation).start(io, name, operation, run);

/** @throws WizardError as {@link operate} would */
export async function checkOperation(io: CommandIo, name: string, operation: AppOperation): Promise<void> {
  await findHandler(operation).check?.(io, name, operation);
}

function findHandler({ kind }: AppOperation): OperationHandler<AppOperation> {
  const handler = FEATURES.find(({ operations }) => operations?.[kind])?.operations?.[kind];
  if (handler === undefined) throw new WizardError('bug', t`No step for ${kind}.`);
  return handler;
}
