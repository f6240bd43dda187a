/** State and clock of a Vault. */

import { formatDuration } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { note, type PreflightFinding, stop, warn } from '../../plan/finding.ts';
import type { VaultClient } from './client.ts';
import { createSealedError, createUninitialisedError, VaultError } from './errors.ts';
import { getFlag, getText } from './response.ts';

export interface Health {
  version: string | undefined;
  standby: boolean;
  /** Vault’s clock minus this machine’s, milliseconds. */
  aheadMs: number | undefined;
}

/** @throws VaultError `sealed`, `uninitialised`, `standby`, and connection errors */
export async function readHealth(client: VaultClient): Promise<Health> {
  const { status, body, aheadMs } = await client.read({
    method: 'GET',
    path: 'sys/health',
    isRootNamespace: true,
    // 429 standby, 472 disaster recovery replica, 473 performance standby, 474 standby without a connection to the active node,
    // 501 not initialized, 503 sealed, 530 removed from its cluster.
    accept: [400, 403, 404, 429, 472, 473, 474, 501, 503, 530],
  });
  if (status === 501 || !getFlag(body, 'initialized', true)) throw createUninitialisedError(client.origin);
  if (status === 503 || getFlag(body, 'sealed', false)) throw createSealedError(client.origin);
  if (status === 472)
    throw new VaultError('standby', t`Vault at ${client.origin} is a disaster recovery replica and cannot sign.`, {
      why: t`It becomes active only when promoted.`,
      next: [t`Set ca.vault.address to the primary cluster.`],
    });
  if (status === 474)
    throw new VaultError('standby', t`Vault at ${client.origin} is a standby that cannot reach the active node.`, {
      why: t`It cannot forward requests, so it cannot sign.`,
      next: [t`Check the network between the nodes (port 8201), or set ca.vault.address to another node.`],
    });
  if (status === 530)
    throw new VaultError('standby', t`Vault at ${client.origin} was removed from its cluster.`, {
      why: t`It will not serve requests until it rejoins a cluster.`,
      next: [
        t`Set ca.vault.address to a node in the cluster. On one of those nodes, run:`,
        'vault operator raft list-peers',
      ],
    });
  return { version: getText(body, 'version'), standby: status === 429 || getFlag(body, 'standby', false), aheadMs };
}

const CLOCK_REMEDY = [t`Sync both clocks with NTP:`, 'timedatectl', 'date -u'];

/** @param backdate seconds that certificates begin before Vault’s own time (not_before_duration) */
export function evaluateVaultHealth(
  { standby, aheadMs = 0 }: Health,
  origin: string,
  backdate: number,
): PreflightFinding[] {
  const findings: PreflightFinding[] = [];
  if (standby)
    findings.push(
      note('vault-standby', [], {
        what: t`Vault at ${origin} is a standby; it forwards requests to the active node.`,
        why: t`This works as long as it can reach that node.`,
      }),
    );
  // Beyond the backdating, new certificates are not valid yet here. The margin covers the rounding of the Date header.
  const marginMs = 2000;
  if (aheadMs >= backdate * 1000 - marginMs)
    findings.push(
      stop('vault-clock', [], {
        what: t`Vault’s clock is ${formatDuration(aheadMs)} ahead of this computer’s.`,
        why: t`Vault backdates certificates by ${backdate} s (not_before_duration), so they would not be valid yet on this computer or on hosts with the correct time.`,
        remedy: CLOCK_REMEDY,
      }),
    );
  const isOverAnHourBehind = aheadMs < -3_600_000;
  if (isOverAnHourBehind)
    findings.push(
      warn('vault-clock', [], {
        what: t`Vault’s clock is ${formatDuration(aheadMs)} behind this computer’s.`,
        why: t`Certificates will expire that much earlier.`,
        remedy: CLOCK_REMEDY,
      }),
    );
  return findings;
}
