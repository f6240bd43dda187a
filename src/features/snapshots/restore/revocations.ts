/** Reads the revoked certificates that a snapshot carries. */

import { REVOKED_KEY } from '../../../engine/verify/revocation.ts';
import type { RevokedCertificate } from '../../../plan/controller-state.ts';
import { revokedCertificates } from '../../../state/packed-files.ts';
import { SnapshotKeys } from '../keys/snapshot-keys.ts';

/** Any client could have overwritten the key, so a value that is not such a list is ignored. @throws WizardError `bad-input` */
export async function readRevocations(path: string, signal: AbortSignal): Promise<RevokedCertificate[]> {
  const keys = await SnapshotKeys.open(path, REVOKED_KEY, signal);
  try {
    if (!keys.table.has(REVOKED_KEY)) return [];
    const { value } = await keys.read(REVOKED_KEY);
    return revokedCertificates.safeParse(JSON.parse(value.toString())).data ?? [];
  } catch (thrown) {
    if (thrown instanceof SyntaxError) return [];
    throw thrown;
  } finally {
    await keys.close();
  }
}
