/** Adds a guard to a member's manifest that makes etcd wait for its data disks, without causing a restart. */

import type { RuntimeHost } from '../types.ts';

/**
 * Renders the file with that guard. If the member has started and the guard would be the file's only change, it is left
 * out until the file changes for another reason.
 */
export function withDisks(
  { disks, hasStarted, facts }: RuntimeHost,
  path: string,
  render: (disks: string[]) => string,
): string {
  const withoutDisks = render([]);
  return hasStarted && facts.files[path]?.content === withoutDisks ? withoutDisks : render(disks);
}
