import { quoteAll } from '../../base/quote.ts';
import { formatRescueCommand } from '../../plan/recovery.ts';
import type { Rescue, RescueOptions } from './context.ts';

/** The user's command with these hosts left out. @param more flags to add */
export function formatCommand(
  { reference, options }: Rescue,
  gone: readonly string[],
  more: RescueOptions = {},
): string {
  const { over, otherCluster, takeOver = [] } = { ...options, ...more };
  const flags = [...(otherCluster ? ['--other-cluster'] : []), ...takeOver.flatMap((host) => ['--take-over', host])];
  return `${formatRescueCommand(reference, gone, over)} ${quoteAll(flags)}`.trimEnd();
}
