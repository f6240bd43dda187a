/**
 * Renders the files of the scheduled backup job for each host: its settings, its scripts, and the timer or cron entry that
 * starts them. Pure.
 */
import { posix } from 'node:path';
import type { HostFacts } from '../../../base/facts.ts';
import { quote } from '../../../base/quote.ts';
import { sha256 } from '../../../base/sha256.ts';
import type { HostTimerFiles } from '../../../etcd/host-timers.ts';
import { COPIES, type CopySecrets, SNAPSHOTS } from '../../../etcd/host-timers.ts';
import { listMembers } from '../../../etcd/members.ts';
import { renderHeader } from '../../../etcd/render.ts';
import { renderStarter } from '../../../plan/host-timers.ts';
import { type CopySettings, describeSshLogin, getRepository } from '../../../profile/copies-schema.ts';
import type { Profile } from '../../../profile/schema.ts';
import { getSnapshotFolder, getSnapshotInterval, type SnapshotSettings } from '../../../profile/snapshots-schema.ts';
import { getLayout } from '../../../runtimes/index.ts';
import { COPY_FILE, knowsCopySecrets } from '../copies/plan.ts';
import { COPY_SCRIPT } from '../copies/scripts.ts';
import { SAVE_SCRIPT } from './plan.ts';
import { SNAPSHOT_SCRIPT } from './script.ts';

type Facts = Pick<HostFacts, 'host' | 'init' | 'package' | 'files'>;

/**
 * Leaves out the off-site copies if neither this computer nor a host has their password.
 * @returns the files by member name
 */
export const renderHostSnapshots = (
  profile: Profile,
  snapshots: SnapshotSettings,
  facts: readonly Facts[],
  copySecrets?: CopySecrets,
): Record<string, HostTimerFiles> => {
  const { copies, ...withoutCopies } = snapshots;
  const settings = copies && knowsCopySecrets(copySecrets, facts) ? snapshots : withoutCopies;
  return Object.fromEntries(
    // Each host reaches its member by IP address, so that backups do not depend on DNS.
    listMembers({ ...profile, addressing: 'ip' }).flatMap(({ name, clientUrl }) => {
      const hostFacts = facts.find(({ host }) => host === name);
      return hostFacts ? [[name, renderFiles(profile, settings, clientUrl, hostFacts)]] : [];
    }),
  );
};

function renderFiles(
  profile: Profile,
  snapshots: SnapshotSettings,
  endpoint: string,
  { host, init, package: { manager }, files: present }: Facts,
): HostTimerFiles {
  const { copies } = snapshots;
  const { trust, certificates, dataDir } = getLayout(profile, { name: host, init });
  const intervalSeconds = getSnapshotInterval(snapshots);
  // This number spreads the hosts' schedules. It looks random, but is the same in every run.
  const hostHash = Number.parseInt(sha256(host).slice(0, 8), 16);
  // These become shell variables of the backup script.
  const settings = {
    folder: getSnapshotFolder(profile.name, snapshots),
    prefix: `${profile.name}-${host}`,
    every: intervalSeconds,
    // The offset is in whole hours, because the timer runs hourly. With the hosts spread out, the cluster's newest snapshot is
    // more recent.
    offset: (hostHash % (intervalSeconds / 3600)) * 3600,
    keep: snapshots.keep,
    // The script also searches the usual folders for etcd's programs.
    programs: posix.dirname(profile.etcd.program ?? '/usr/local/bin/etcd'),
    // The data directory identifies the member's container. A static pod has etcd's programs only there.
    data: dataDir,
    endpoint,
    ca: trust.client,
    ...certificates.client,
    ...(copies && describeCopies(profile.name, copies)),
  };
  const header = renderHeader(profile.name);
  const starter = renderStarter(SNAPSHOTS, {
    header,
    init,
    isAlpine: manager === 'apk',
    // Both are paths on the host. The copy script takes the snapshot first, so it replaces the other as the job.
    script: copies ? COPY_FILE : SAVE_SCRIPT,
    description: 'Save the data of this host’s etcd member',
    timerDescription: 'Save the data of this host’s etcd member when it is time',
    delayReason: 'The hosts of a cluster do not save theirs in the same moment.',
    limits: {
      // The scripts open the folders for snapshots and copies themselves, once they have found their disks.
      writes: [],
      // If an account other than root could replace etcd's programs, the script runs them under a separate account, in a mount
      // namespace. That needs these capabilities.
      capabilities: [
        'CAP_CHOWN',
        'CAP_DAC_OVERRIDE',
        'CAP_FOWNER',
        'CAP_SETGID',
        'CAP_SETPCAP',
        'CAP_SETUID',
        'CAP_SYS_ADMIN',
        'CAP_SYS_PTRACE',
      ],
    },
    // In seconds: up to half an hour.
    delay: hostHash % 1800,
  });
  const lines = Object.entries(settings).map(([key, value]) => `${key}=${quote(String(value))}`);
  return {
    files: [
      { path: SNAPSHOTS.settings, text: `${[header, ...lines].join('\n')}\n`, mode: 0o644 },
      { path: SAVE_SCRIPT, text: SNAPSHOT_SCRIPT, mode: 0o755 },
      ...(copies ? [{ path: COPY_FILE, text: COPY_SCRIPT, mode: 0o700 }] : []),
      ...starter.files,
    ],
    start: [...(copies ? [] : forgetLogin(present)), ...starter.start],
  };
}

/**
 * The command that deletes the destination's login, if the host's current settings still have off-site copies. The password of
 * the copies stays, because this host may be the last place that has it.
 */
const forgetLogin = (present: HostFacts['files']): string[] =>
  /^copy_to=/m.test(present[SNAPSHOTS.settings]?.content ?? '')
    ? [`rm -f ${['ssh-key', 's3'].map((name) => posix.join(COPIES.folder, name)).join(' ')}`]
    : [];

/** The settings for copies.sh, by variable name. */
export function describeCopies(cluster: string, { to, keep }: CopySettings): Record<string, string | number> {
  const { login, port } = describeSshLogin(to);
  return {
    copy_to: to,
    copy_repository: getRepository(cluster, to),
    copy_login: login,
    copy_port: port,
    copy_keep: keep,
  };
}
