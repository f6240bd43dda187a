/** Injects a practice fault into the embedded cluster of `try`. */

import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { pause } from '../../base/parallel.ts';
import { type Fault, injectFault } from '../../sandbox/faults/fault.ts';
import type { DialOptions } from '../../sandbox/faults/fault-injector.ts';
import type { EmbeddedCluster } from './cluster.ts';

/** The default wait for a fault to affect all members. */
const SETTLE_SECONDS = 2;

/**
 * Injects a fault into the healthy cluster and waits until all members are affected.
 * @returns the endpoints and TLS files that a client uses afterward
 * @throws WizardError `usage` if the fault cannot be injected on this machine
 */
export async function injectAndSettle(
  cluster: EmbeddedCluster,
  fault: Fault,
  report: (text: string) => void,
  signal: AbortSignal,
): Promise<DialOptions> {
  const injector = await cluster.openFaultInjector();
  const why = fault.findObstacle?.(injector.version);
  if (why !== undefined)
    throw new WizardError('usage', t`"${fault.id}" cannot be injected on this computer.`, {
      why: `${why}.`,
      next: ['etcd-wizard try --fault list'],
    });
  report(t`Healthy. Injecting the fault…`);
  await injectFault(injector, fault);
  await pause((fault.settleSeconds ?? SETTLE_SECONDS) * 1000, signal);
  return injector.dialOptions;
}
