/**
 * Renders the files that a host needs to send alerts: the settings with all message texts, the script and its timer.
 */

import { loadCatalogue } from '../../base/choose-language.ts';
import type { HostFacts } from '../../base/facts.ts';
import { t, withLanguage } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import type { HostTimerFiles } from '../../etcd/host-timers.ts';
import { NOTIFY } from '../../etcd/host-timers.ts';
import { KNOWN_FAULTS } from '../../etcd/known-faults-table.ts';
import { listMembers } from '../../etcd/members.ts';
import { renderHeader } from '../../etcd/render.ts';
import { renderStarter } from '../../plan/host-timers.ts';
import type { NotifySettings } from '../../profile/notify-schema.ts';
import { toNotifyVariables } from '../../profile/notify-services.ts';
import type { Profile } from '../../profile/schema.ts';
import { getLayout } from '../../runtimes/index.ts';
import { listDataFolders } from '../../runtimes/layout.ts';
import { WATCH_FILE } from './plan.ts';
import { WATCH_SCRIPT } from './scripts/watch.ts';
import type { AlertKind } from './scripts/watch-evaluate.ts';

type Facts = Pick<HostFacts, 'host' | 'init' | 'package' | 'files'>;

/** @returns by member name */
export async function renderAlertFiles(
  profile: Profile,
  notify: NotifySettings,
  facts: readonly Facts[],
): Promise<Record<string, HostTimerFiles>> {
  const catalogue = await loadCatalogue(notify.language);
  const texts = withLanguage(notify.language, catalogue, () => renderTexts(profile.name));
  return Object.fromEntries(facts.map((each) => [each.host, renderFiles(profile, notify, texts, each)]));
}

const formatMissingCopy = () => t`${'%s'} has no recent off-site copy of a snapshot.`;

/**
 * The shell variables with the alerts' texts. `say_KIND` is a printf format, whose `%s` the host fills in.
 * `next_KIND` is the command that the alert recommends.
 */
const renderTexts = (cluster: string): Record<string, string> => ({
  say_down: t`${'%s'} is not responding.`,
  say_isolated: t`${'%s'} has lost contact with the other members and cannot serve requests.`,
  say_quorum: t`${'%s'} has lost quorum and cannot accept writes.`,
  say_space: t`The database of ${'%s'} is nearly full. Once it is full, etcd rejects writes.`,
  say_full: t`The database of ${'%s'} is full: etcd rejects writes.`,
  say_corrupt: t`etcd has detected corrupt data in ${'%s'} and rejects requests.`,
  say_expiry: t`The certificate of ${'%s'} was not renewed in time. It expires:`,
  say_fault: t`etcd ${'%s'} can lose or corrupt data.`,
  say_disk: t`The disk on ${'%s'} is nearly full.`,
  say_frozen: t`The disk on ${'%s'} is read-only and may be failing.`,
  say_snapshot: t`${'%s'} has not taken a snapshot recently.`,
  say_copy: formatMissingCopy(),
  say_diskcopy: formatMissingCopy(),
  say_renewal: t`${'%s'} cannot renew its certificates.`,
  say_stopped: t`The etcd service is stopped.`,
  say_log: t`Log on ${'%s'}: ${'%s'}`,
  say_works: t`The cluster is up. Members responding: ${'%s'}`,
  say_stands: t`The cluster is not accepting writes. Members responding: ${'%s'}`,
  say_began: t`Started at ${'%s'}.`,
  say_next: t`What to do: ${'%s'}`,
  say_over: t`Resolved: ${'%s'}`,
  say_test: t`${'%s'} can send you alerts.`,
  say_more: t`The hosts monitor each other and alert you when the cluster needs attention.`,
  ...Object.fromEntries(
    Object.entries({
      down: 'doctor',
      isolated: 'doctor',
      quorum: 'doctor',
      space: 'defrag',
      full: 'defrag',
      corrupt: 'doctor',
      expiry: 'certs renew',
      fault: 'upgrade',
      disk: 'doctor',
      frozen: 'doctor',
      snapshot: 'snapshot list',
      copy: 'snapshot list',
      diskcopy: 'snapshot list',
      renewal: 'certs renew',
    } satisfies Record<AlertKind, string>).map(([kind, command]) => [
      `next_${kind}`,
      `etcd-wizard ${command} ${cluster}`,
    ]),
  ),
});

/** The known bugs of etcd that can damage any cluster's data, one line each: `fault MINOR FIRST_BAD FIXED SOURCE`. */
// A bug with `needs` occurs only under a special condition. FIXED is "-" if that minor version has no fix.
const FAULTS = KNOWN_FAULTS.filter(({ severity, needs }) => severity === 'data' && needs === undefined)
  .flatMap(({ affected, source }) =>
    Object.entries(affected).map(([minor, [first, fixed = '-']]) => `fault ${minor} ${first} ${fixed} ${source}`),
  )
  .join('\n');

function renderFiles(
  profile: Profile,
  notify: NotifySettings,
  texts: Record<string, string>,
  { host, init, package: { manager } }: Facts,
): HostTimerFiles {
  const layout = getLayout(profile, { name: host, init });
  const folders = listDataFolders(layout);
  // Each entry becomes a shell variable of the script.
  const settings = {
    cluster: profile.name,
    me: host,
    // The hosts check each other by IP address, so that alerts do not depend on DNS.
    members: listMembers({ ...profile, addressing: 'ip' })
      .map(({ name, clientUrl }) => `${name}=${clientUrl}`)
      .join(' '),
    folders: folders.join(' '),
    runtime: layout.kind,
    unit: layout.serviceName ?? '',
    log: layout.openrc?.logFile ?? '',
    ca: layout.trust.client,
    ...layout.certificates.client,
    ...toNotifyVariables(notify),
    ...texts,
    faults: FAULTS,
  };
  const header = renderHeader(profile.name);
  // The starter is what runs the script on schedule: a systemd timer or a cron entry.
  const starter = renderStarter(NOTIFY, {
    header,
    init,
    isAlpine: manager === 'apk',
    script: WATCH_FILE,
    description: 'Look after the etcd cluster of this host',
    timerDescription: 'Look after the etcd cluster of this host every two minutes',
    limits: {
      // The script must see whether these folders are really writable, because a disk with errors becomes read-only.
      writes: folders,
      capabilities: ['CAP_DAC_OVERRIDE', 'CAP_FOWNER'],
      // Without LogLevelMax, systemd writes three journal lines for each run.
      more: [`RuntimeDirectory=${NOTIFY.unit}`, 'RuntimeDirectoryPreserve=yes', 'LogLevelMax=notice'],
    },
  });
  return {
    files: [
      {
        path: NOTIFY.settings,
        text: `${[header, ...Object.entries(settings).map(([key, value]) => `${key}=${quote(value)}`)].join('\n')}\n`,
        mode: 0o600,
      },
      { path: WATCH_FILE, text: WATCH_SCRIPT, mode: 0o700 },
      ...starter.files,
    ],
    start: starter.start,
  };
}
