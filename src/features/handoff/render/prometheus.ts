/**
 * Renders Prometheus' scrape job, targets and alert rules, for `handoff prometheus`. It scrapes the members' metrics port if
 * other machines can reach that, and otherwise the client port with a client certificate.
 */

import { stringify } from 'yaml';
import { t } from '../../../base/language.ts';
import { listMembers } from '../../../etcd/members.ts';
import { listOpenMetrics } from '../../../etcd/metrics.ts';
import type { HandoffInput, Rendered } from '../../../profile/handoffs.ts';
import { OPEN_METRICS_URL } from '../../../profile/names.ts';
import type { Profile } from '../../../profile/schema.ts';
import { getInstallPlace, listFileNotes } from './places.ts';
import { listAlerts } from './prometheus-alerts.ts';

const toYaml = (value: unknown) => stringify(value, { lineWidth: 0 }).trimEnd();

// etcd's own dashboards and alerts find the job by the "etcd" in its name.
const getJobName = ({ name }: Profile) => `etcd-${name}`;
const getTargetsFile = (profile: Profile) => `/etc/prometheus/file_sd/${getJobName(profile)}.yml`;

export function renderPrometheus(input: HandoffInput<'prometheus'>): Rendered {
  const { profile, profileArg, format } = input;
  if (format === 'alerts') return renderAlerts(profile, profileArg, getJobName(profile));
  const { scheme, groups } = findTargets(profile);
  const targetsFile = getTargetsFile(profile);
  const notes =
    scheme === 'http'
      ? [
          t`Metrics are served on a separate port that requires no certificate. Anyone who can reach it can read them: names and sizes, but no keys or values.`,
        ]
      : [
          t`This certificate also grants access to all data. To scrape without one, add this to the profile, run a replay, then run this again:`,
          `  etcd: { metricsUrl: "${OPEN_METRICS_URL}" }`,
          ...listFileNotes('prometheus', input),
        ];
  const file = { path: targetsFile, content: `${toYaml(groups)}\n` };
  if (format === 'targets')
    return { content: toYaml(groups), notes: [t`Save as ${targetsFile}, or let --install write it.`, ...notes], file };
  return {
    content: renderJob(profile, format),
    notes: [
      t`Add to prometheus.yml; if it already has scrape_configs, add the job there.`,
      ...(format === 'file-sd'
        ? [
            t`Save the targets as ${targetsFile}, or let --install write them:`,
            `  etcd-wizard handoff prometheus ${profileArg} --format targets`,
          ]
        : []),
      ...notes,
      t`Matching alert rules:`,
      `  etcd-wizard handoff prometheus ${profileArg} --format alerts`,
    ],
    ...(format === 'file-sd' && { file }),
  };
}

/** `scrape` lists the targets in the job itself. `file-sd` refers to the targets file. */
type JobFormat = 'scrape' | 'file-sd';

function renderJob(profile: Profile, format: JobFormat): string {
  const { scheme, groups } = findTargets(profile);
  const { files } = getInstallPlace('prometheus', profile.name);
  const job = {
    job_name: getJobName(profile),
    scheme,
    ...(scheme === 'https' && { tls_config: { ca_file: files.ca, cert_file: files.cert, key_file: files.key } }),
    ...(format === 'scrape' ? { static_configs: groups } : { file_sd_configs: [{ files: [getTargetsFile(profile)] }] }),
  };
  return toYaml({ scrape_configs: [job] });
}

/** The job as lines of a run's summary. */
export const listJobSteps = (profile: Profile, format: JobFormat): string[] => [
  t`Add to prometheus.yml; if it already has scrape_configs, add the job there.`,
  ...renderJob(profile, format)
    .split('\n')
    .map((line) => `  ${line}`),
];

function renderAlerts({ name: cluster }: Profile, profileArg: string, job: string): Rendered {
  const rules = listAlerts(cluster, job).map(({ name, severity, for: duration, expr, summary }) => ({
    alert: name,
    expr,
    for: duration,
    labels: { severity },
    annotations: { summary: `${cluster}: ${summary}` },
  }));
  const content = toYaml({ groups: [{ name: job, rules }] });
  const path = `/etc/prometheus/${job}.rules.yml`;
  return {
    content,
    file: { path, content: `${content}\n` },
    notes: [
      t`Save as ${path}, or let --install write it. List it under rule_files in prometheus.yml, then run: sudo systemctl reload prometheus`,
      t`etcd does not report certificate expiry. If this computer runs node_exporter, this command exports it to Prometheus. Pass the same option to "certs renew":`,
      `  etcd-wizard certs list ${profileArg} --textfile /var/lib/prometheus/node-exporter/${job}.prom`,
    ],
  };
}

/** Uses the metrics port if all members open it to other machines with the same scheme. Otherwise uses the client port. */
function findTargets(profile: Profile) {
  // The members whose metrics port other machines can reach.
  const reachableMetrics = listOpenMetrics(profile);
  const scheme = reachableMetrics[0]?.scheme ?? 'https';
  const members = listMembers(profile);
  const usesMetricsPort =
    reachableMetrics.length === members.length && reachableMetrics.every((each) => each.scheme === scheme);
  const targets = usesMetricsPort
    ? reachableMetrics
    : members.map(({ name, clientUrl }) => ({ name, target: clientUrl.replace('https://', '') }));
  return {
    scheme: usesMetricsPort ? scheme : 'https',
    // `instance` has to be the only label. etcd's own alerts sum over it, and any other label would make each member a cluster
    // of its own.
    groups: targets.map(({ name, target }) => ({ targets: [target], labels: { instance: name } })),
  };
}
