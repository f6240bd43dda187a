/** The one installer for all packages on hosts: it waits for the package manager's locks and survives a lost connection. */

import { fillScript } from '../../base/fill-script.ts';
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { NEW_CLUSTER_RELEASE } from '../../etcd/new-cluster-release.ts';
import { getEtcdPackages, type PackageManager } from '../../etcd/packages.ts';
import { toRootCommands } from '../../hosts/service-commands.ts';
import type { ActionOf } from '../../plan/types.ts';
import { REFUSAL } from '../../runtimes/systemd/service.ts';
import type { ApplyContext } from '../options.ts';
import { getTransport } from './context.ts';
import APK_INSTALL from './package-apk.sh';
import APK_REMOVE from './package-apk-remove.sh';
import APT_INSTALL from './package-apt-install.sh';
import APT_REMOVE from './package-apt-remove.sh';
import DNF_INSTALL from './package-dnf-install.sh';
import DNF_REMOVE from './package-dnf-remove.sh';
import { runScript } from './run-script.ts';

const INSTALL = { apt: APT_INSTALL, apk: APK_INSTALL, dnf: DNF_INSTALL };
const REMOVE = { apt: APT_REMOVE, apk: APK_REMOVE, dnf: DNF_REMOVE };

const getInstaller = (manager: PackageManager, { isEtcd }: { isEtcd: boolean }): string =>
  fillScript(INSTALL[manager], { IS_ETCD: String(isEtcd), REFUSAL });

/**
 * Reasons for a failure, recognized in the output of apt, apk, dnf 4 or dnf 5. The first match counts, so causes come
 * before their consequences. In a reason, `%` stands for the manager and `$1` for the pattern's first group.
 */
const REASONS: readonly (readonly [pattern: RegExp, reason: string])[] = [
  // The scripts print "Once more, with …" before a second attempt. dnf's "Another transaction" counts only after that.
  [
    /Gave up waiting for the lock|Unable to lock database|Another transaction is in progress(?!.*Once more, with)/s,
    t`Another process on the host held the % lock for five minutes.`,
  ],
  [
    /No space left|have enough free space|more space needed on the|needs \d+\w* more space/i,
    t`The host’s disk is full.`,
  ],
  // apt also calls a repository unsigned if a captive portal answers instead (NOSPLIT). That case is excluded.
  [
    /UNTRUSTED signature|NO_PUBKEY|GPG (?:error|check FAILED)|(?<!NOSPLIT[\s\S]*)is not signed|key .*is not installed|Signature verification/i,
    t`% on the host does not trust the signature of its repositories.`,
  ],
];

/** Checked after {@link REASONS}. */
const FETCH_FAILURES: typeof REASONS = [
  // apk continues without an index that it could not fetch, and then does not know the package.
  [
    /^(?:[EW]: Failed to fetch|(?:WARNING|ERROR): (?:fetching|updating and opening|opening)) (https?:\S+?):?(?:\s|$)/m,
    t`% on the host could not fetch $1 because of a repository or network problem.`,
  ],
  [
    /Failed to (?:download metadata|synchronize cache) (?:for repo '|\(.*\) for repository ")([^'"]+)/,
    t`% on the host could not fetch the metadata of repository $1 because of a repository or network problem.`,
  ],
  [
    /Failed to fetch|Curl error|Failed to download metadata|Error downloading packages|All mirrors were (?:already )?tried/i,
    t`% on the host could not fetch from its repositories because of a repository or network problem.`,
  ],
];

/** No name server or no route, as apt, apk and dnf report it. A refused connection or an HTTP error concerns one repository only. */
const OFFLINE = [
  /Temporary failure resolving|Could(?: not|n't) resolve|DNS lookup error|DNS: /i,
  /Network (?:is )?unreachable|No route to host/i,
  /connection timed out|temporary error \(try again later\)|Curl error \(28\)/i,
];

/** Only for etcd's own packages. */
const MISSING_ETCD: typeof REASONS = [
  [
    /Unable to locate package|has no installation candidate/,
    t`The package is not in the host’s % sources (on Ubuntu it is in universe).`,
  ],
  [/no such package/, t`The package is not in the host’s % repositories (since Alpine 3.22 it is in community).`],
  [
    /Unable to find a match|No match for argument|no enabled repositories/i,
    t`The package is not in the host’s % repositories. Install etcd from a release archive (etcd.install: archive).`,
  ],
];

const MISSING_TOOL: typeof REASONS = [
  [
    /Unable to locate package|has no installation candidate|no such package|Unable to find a match|No match for argument/,
    t`A package is missing from the host’s % repositories.`,
  ],
];

/** The lines with which apt, apk or dnf say that they wait for another program. Some name that program's process. */
const WAITING_FOR_LOCK =
  /Waiting for (?:cache lock.*held by process (?<holder>\d+) \((?<name>[^)]*)\)|cache lock|process with pid (?<pid>\d+)|another transaction|a lock on the system|repository lock)/;

/** The program that blocks the package manager, from a line of its output. */
function findBlocker(line: string): string | undefined {
  const { holder, name, pid } = WAITING_FOR_LOCK.exec(line)?.groups ?? {};
  if (holder !== undefined) return t`${name} (process ${holder})`;
  if (pid !== undefined) return t`process ${pid}`;
  return WAITING_FOR_LOCK.test(line) ? t`another program` : undefined;
}

interface PackageJob {
  host: string;
  manager: PackageManager;
  packages: readonly string[];
  /** As the plan shows them. */
  commands: readonly string[];
}

export function installPackage(context: ApplyContext, action: ActionOf<'install-package'>): Promise<void> {
  const { manager = 'apt', packages, reinstalls } = action;
  // The script gets `packages` as its arguments, and takes --reinstall as the first one.
  const job: PackageJob = { ...action, manager, packages: [...(reinstalls ? ['--reinstall'] : []), ...packages] };
  const what = t`etcd could not be installed`;
  // If the hosts are offline, a release archive is offered instead. In an existing cluster that would be an upgrade.
  const offersArchive = context.plan.state === 'new';
  const script = getInstaller(manager, { isEtcd: true });
  return runManager(context, job, { script, what, reasons: MISSING_ETCD, offersArchive });
}

export function installTools(context: ApplyContext, action: ActionOf<'install-tools'>): Promise<void> {
  const what = t`${formatList(action.packages)} could not be installed`;
  const script = getInstaller(action.manager, { isEtcd: false });
  return runManager(context, action, { script, what, reasons: MISSING_TOOL });
}

/** Serves the plan's `mend` action, which repairs a host. Logs and errors name the step after it. */
export const removePackages = (context: ApplyContext, job: PackageJob, what: string): Promise<void> =>
  runManager(context, job, { script: REMOVE[job.manager], what, step: 'mend' });

async function runManager(
  context: ApplyContext,
  { host, manager, packages, commands }: PackageJob,
  {
    script,
    what,
    step = 'install',
    reasons = [],
    offersArchive = false,
  }: { script: string; what: string; step?: string; reasons?: typeof REASONS; offersArchive?: boolean },
): Promise<void> {
  const { refresh = '' } = getEtcdPackages(manager) ?? {};
  // To try it by hand: refresh the package index, then run the plan's last command, which installs or removes.
  const manualCommands = toRootCommands(getTransport(context, host), [refresh, ...commands.slice(-1)]);
  const archiveSetting = `etcd: { install: archive, version: ${NEW_CLUSTER_RELEASE} }  # ${t`in the profile`}`;
  const offlineError = {
    what: t`no internet access, so ${what}`,
    why: t`${manager} cannot reach its package servers.`,
    next: offersArchive
      ? [t`Send etcd from this computer instead:`, archiveSetting, t`Or connect the hosts to the internet.`]
      : [t`Connect the hosts to the internet, or check their DNS and proxy settings.`],
    ...(offersArchive && { shortcuts: { archive: archiveSetting } }),
  };
  await runScript(context, host, script, {
    args: packages,
    timeoutMs: 15 * 60_000,
    step,
    code: 'install',
    what,
    explain: (output) => {
      const [pattern, reason] = [...REASONS, ...FETCH_FAILURES, ...reasons].find(([each]) => each.test(output)) ?? [];
      const isFetchFailure = FETCH_FAILURES.some(([each]) => each === pattern);
      if (isFetchFailure && OFFLINE.some((each) => each.test(output))) return offlineError;
      return reason?.replace('%', manager).replace('$1', () => pattern?.exec(output)?.[1] ?? '');
    },
    isProgress: (line) => {
      const blocker = findBlocker(line);
      if (blocker !== undefined) context.emit({ type: 'waiting', host, reason: t`${manager} is in use by ${blocker}` });
      // The script prints this line only to test the connection, so it stays out of the log.
      return line === '@waiting';
    },
    next: [t`Try it on the host:`, ...manualCommands],
  });
}
