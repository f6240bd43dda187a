/** Stores the list of revoked certificates in the cluster, so that its snapshots carry it. */

import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { listMembers } from '../../etcd/members.ts';
import type { ClusterTarget } from '../../health/wait.ts';
import { askWithQuorum } from '../../health/wait.ts';
import type { Transport } from '../../hosts/transport.ts';
import type { RevokedCertificate } from '../../plan/controller-state.ts';
import { REVOKED_KEY } from '../../plan/revocation.ts';
import { readMemberAccess } from '../../state/cluster.ts';
import type { ConvergeOptions } from '../options.ts';

type Run = Pick<ConvergeOptions, 'state' | 'profile'>;

/**
 * Writes the list of revoked certificates into an etcd key if it is missing there or was changed.
 * @param isReadOnly the run had nothing to do, and writes only to finish a revocation or a restore
 * @throws WizardError `proof`
 */
export async function storeRevocations(
  { state }: Pick<Run, 'state'>,
  target: ClusterTarget,
  isReadOnly: boolean,
): Promise<void> {
  const { resolved: { revoked = [] } = {}, operations = [], restore } = await state.read();
  const isFinishing = restore !== undefined || operations.some(({ kind }) => kind === 'revocation');
  if (revoked.length === 0 || (isReadOnly && !isFinishing)) return;
  const value = JSON.stringify(revoked);
  await askWithQuorum(target, async (client) => {
    if ((await client.get(REVOKED_KEY)) !== value) await client.put(REVOKED_KEY, value);
  }).catch((cause: Error) => {
    throw new WizardError('proof', t`The certificate revocation list could not be stored in the cluster.`, {
      step: 'proof',
      why: t`${cause.message}. Until it is stored, new snapshots do not include it.`,
      cause,
    });
  });
}

/** Whether the list stored in etcd (under REVOKED_KEY) differs from `revoked`. False if no member answers. */
export async function isRevokedKeyOutdated(
  { profile, state }: Run,
  transports: ReadonlyMap<string, Transport>,
  revoked: readonly RevokedCertificate[],
): Promise<boolean> {
  const access = await readMemberAccess(profile, state);
  if (access === undefined) return false;
  const { matchesRevoked } = await import('../../state/revoked-key.ts');
  const target = { members: listMembers(profile), transports, ...access };
  return askWithQuorum(target, async (client) => !matchesRevoked(await client.get(REVOKED_KEY), revoked)).catch(
    () => false,
  );
}
