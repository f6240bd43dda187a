/**
 * The paths and unit names of the jobs that hosts run on a timer: certificate renewal, snapshots, their copies, and
 * alerts.
 */

/** The files and the unit name of one scheduled job. */
export interface HostTimer {
  /** The folder with the job's script, settings and last result. */
  folder: string;
  settings: string;
  /** The file with the last run's result. It is empty until the setup has finished with a first run. */
  result: string;
  unit: string;
  /** A path under /run for state that need not survive a reboot. */
  memory?: string;
  /** The files that start the job: `service` and `timer` under systemd, `alpine` and `cron` under OpenRC. */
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

/** The job that renews the host's certificates. Only root may read its folder, which holds the host's Vault login. */
export const RENEWAL = describeTimer('renewal', 'etcd-wizard-renewal');
/** The job that saves snapshots of the member's data. */
export const SNAPSHOTS = describeTimer('snapshots', 'etcd-wizard-snapshot');

/**
 * Copies of the snapshots in another location. Only root may read the folder, which holds their password and the login
 * for that location.
 */
export const COPIES = { folder: `${SNAPSHOTS.folder}/copies`, result: `${SNAPSHOTS.folder}/copied` };
/**
 * Seconds by which a snapshot or copy may be late. Timers vary by half an hour, hosts save at different hours, and a
 * failed run is retried hourly.
 */
export const GRACE = { snapshot: 60 * 60, copy: 2 * 60 * 60 };
/**
 * The secret files for copies, on the hosts and on the user's computer. The SSH and S3 files exist only for that kind
 * of location.
 */
export const COPY_SECRETS = ['password', 'ssh-key', 'known_hosts', 's3'] as const;
export type CopySecrets = Partial<Record<(typeof COPY_SECRETS)[number], string>>;

const alertTimer = describeTimer('notify', 'etcd-wizard-notify');
/** The job that checks the members periodically and sends alerts. */
export const NOTIFY = {
  ...alertTimer,
  memory: `/run/${alertTimer.unit}`,
  starters: {
    ...alertTimer.starters,
    alpine: `/etc/periodic/15min/${alertTimer.unit}`,
    cron: `/etc/cron.d/${alertTimer.unit}`,
  },
} satisfies HostTimer;

/** etcd reads no file of a job, and the jobs rewrite their results by themselves. */
export const isTimerFile = (path: string): boolean =>
  [RENEWAL, SNAPSHOTS, NOTIFY].some(
    ({ folder, starters }) => `${path}/`.startsWith(`${folder}/`) || Object.values(starters).includes(path),
  );

/** The root-owned files that install a job on a host. */
export interface HostTimerFiles {
  files: { path: string; text: string; mode: number }[];
  /** Commands that start the timer. */
  start: string[];
}
