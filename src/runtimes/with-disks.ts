import type { RuntimeHost } from './types.ts';

/** Renders a file that waits for the data disks, unless that alone would restart a member. It then waits for them from the next change on. */
export function withDisks(
  { disks, hasStarted, facts }: RuntimeHost,
  path: string,
  render: (disks: string[]) => string,
): string {
  const before = render([]);
  return hasStarted && facts.files[path]?.content === before ? before : render(disks);
}
