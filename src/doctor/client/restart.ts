import type { ClientTest } from './evidence.ts';

const UNIT_FILE = /\.service(?:\.d\/[^/]+)?$/;

/** systemd restarts a service with the unit that it has loaded, not the one on the disk. @param edited the changed files */
export function formatRestart(
  { service, file }: ClientTest,
  edited: readonly (string | undefined)[] = [],
): string | undefined {
  const hasUnit = [file, ...edited].some((path) => UNIT_FILE.test(path ?? ''));
  return hasUnit && service?.reload ? `${service.reload} && ${service.restart}` : service?.restart;
}
