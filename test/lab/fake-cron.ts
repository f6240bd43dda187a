import type { Host } from './host.ts';

/** Debian hosts with OpenRC have no cron, without which they take no backups. This fake has its name, and starts no jobs. */
export const startFakeCron = (host: Host): Promise<string> =>
  host.sh('cp /bin/sleep /usr/sbin/cron && setsid -f /usr/sbin/cron infinity </dev/null >/dev/null 2>&1');
