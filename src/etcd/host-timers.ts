/**
 * The paths and unit names of the jobs that hosts run on a timer: certificate renewal, snapshots, their copies, and
 * alerts.
 */

/** The folder for the jobs and the start check. The user etcd and clients' accounts pass through it. */
export const WIZARD_FOLDER = '/etc/etcd-wizard';

/** The files and the unit name of one scheduled job. */
export interface HostTimer {
  /** The folder with the job's script, settings and last result. */
  folder: string;
  folderMode: number;
  settings: string;
  /** The file with the last run's result. It is empty until the setup has finished with a first run. */
  result: string;
  unit: string;
  /** A path under /run for state that need not survive a reboot. */
  memory?: string;
  /** The files that start the job: `service` and `timer` under systemd, `alpine` and `cron` under OpenRC. */
  starters: { service: string; timer: string; alpine: string; cron: string };
}

const describeTimer = (folder: string, unit: string, folderMode = 0o755): HostTimer => ({
  folder: `${WIZARD_FOLDER}/${folder}`,
  folderMode,
  settings: `${WIZARD_FOLDER}/${folder}/settings`,
  result: `${WIZARD_FOLDER}/${folder}/last`,
  unit,
  starters: {
    service: `/etc/systemd/system/${unit}.service`,
    timer: `/etc/systemd/system/${unit}.timer`,
    alpine: `/etc/periodic/hourly/${unit}`,
    cron: `/etc/cron.hourly/${unit}`,
  },
});

/** The job that renews the host's certificates. Only root may read its folder, which holds the host's Vault login. */
export const RENEWAL = describeTimer('renewal', 'etcd-wizard-renewal', 0o700);
/** The job that saves snapshots of the member's data. */
export const SNAPSHOTS = describeTimer('snapshots', 'etcd-wizard-snapshot');

/**
 * Copies of the snapshots in another location. Only root may read the folder, which holds their password and the login
 * for that location.
 */
export const COPIES = { folder: `${SNAPSHOTS.folder}/copies`, folderMode: 0o700, result: `${SNAPSHOTS.folder}/copied` };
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

export const isTimerStarter = (path: string): boolean =>
  [RENEWAL, SNAPSHOTS, NOTIFY].some(({ starters }) => Object.values(starters).includes(path));

/** The root-owned files that install a job on a host. */
export interface HostTimerFiles {
  files: { path: string; text: string; mode: number }[];
  /** Commands that start the timer. */
  start: string[];
}
