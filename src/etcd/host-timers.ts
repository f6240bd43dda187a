/** What hosts do by themselves in time, and where its files lie. */
export interface HostTimer {
  /** Its script, settings and last result. */
  folder: string;
  settings: string;
  /** What the last run reported. Empty until the setup has ended with a first run. */
  result: string;
  unit: string;
  /** What it keeps in memory. */
  memory?: string;
  /** What starts it: under systemd, and under OpenRC on Alpine and elsewhere. */
  starters: { service: string; timer: string; alpine: string; cron: string };
}

const describeTimer = (folder: string, unit: string): HostTimer => ({
  folder: `/etc/etcd-wizard/${folder}`,
  settings: `/etc/etcd-wizard/${folder}/settings`,
  result: `/etc/etcd-wizard/${folder}/last`,
  unit,
  starters: {
    service: `/etc/systemd/system/${unit}.service`,
    timer: `/etc/systemd/system/${unit}.timer`,
    alpine: `/etc/periodic/hourly/${unit}`,
    cron: `/etc/cron.hourly/${unit}`,
  },
});

/** Renews the host's certificates. The folder is root's alone: it has the host's login for Vault. */
export const RENEWAL = describeTimer('renewal', 'etcd-wizard-renewal');
/** Saves the member's data. */
export const SNAPSHOTS = describeTimer('snapshots', 'etcd-wizard-snapshot');

/** Copies of them elsewhere. The folder is root's alone: it has the password of the copies, and the login for their place. */
export const COPIES = { folder: `${SNAPSHOTS.folder}/copies`, result: `${SNAPSHOTS.folder}/copied` };
/** Seconds by which snapshots and copies may be late: timers differ by half an hour, hosts save at different hours, and try again every hour. */
export const GRACE = { snapshot: 60 * 60, copy: 2 * 60 * 60 };
/** In that folder, and in the one on the user's computer. Those of SSH and S3 are there for such a place only. */
export const COPY_SECRETS = ['password', 'ssh-key', 'known_hosts', 's3'] as const;
export type CopySecrets = Partial<Record<(typeof COPY_SECRETS)[number], string>>;

const watch = describeTimer('notify', 'etcd-wizard-notify');
/** Looks after the members every two minutes, and writes to their owner. */
export const NOTIFY = {
  ...watch,
  memory: `/run/${watch.unit}`,
  starters: { ...watch.starters, alpine: `/etc/periodic/15min/${watch.unit}`, cron: `/etc/cron.d/${watch.unit}` },
} satisfies HostTimer;

/** Root's files by which a host does something by itself. */
export interface HostTimerFiles {
  files: { path: string; text: string; mode: number }[];
  /** Commands that start the timer. */
  start: string[];
}
