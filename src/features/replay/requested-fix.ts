import type { AppOperation } from '../../../components/operations.ts';
import type { Fix } from './repair.ts';

/** What a screen asked a replay to do in addition: renew certificates, or fix the doctor's findings. */
export async function getFix(operation: AppOperation): Promise<Fix> {
  const { renew, fixes } = operation.kind === 'replay' ? operation : {};
  if (renew || fixes?.inspection === undefined) return { renew };
  const { buildRemediation } = await import('../../doctor/fix/remediation.ts');
  return { remediation: buildRemediation(fixes.inspection.evidence, fixes.inspection.diagnosis) };
}
