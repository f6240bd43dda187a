/** Prometheus: etcd's metrics from where they are served to others, else from the client port with a client certificate. */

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

export function renderPrometheus(input: HandoffInput<'prometheus'>): Rendered {
  const { profile, profileArg, format } = input;
  // etcd's own dashboards and alerts find it by the "etcd" in its name.
  const name = `etcd-${profile.name}`;
  if (format === 'alerts') return renderAlerts(profile, profileArg, name);
  const { isOwn, scheme, groups } = findTargets(profile);
  const targetsFile = `/etc/prometheus/file_sd/etcd-${profile.name}.yml`;
  const { folders, files } = getInstallPlace('prometheus', profile.name);
  const notes =
    scheme === 'http'
      ? [
          t`Metrics come from a port of their own, without a certificate. Whoever reaches it can read them: names and sizes, no keys or values.`,
          t`Client files that were copied to Prometheus before are not needed any more, and still open all data. Once it uses this job, remove them there:`,
          ...folders.map(({ path }) => `  sudo rm -r ${path}`),
        ]
      : [
          isOwn
            ? t`Metrics are taken from where etcd serves them to others (metricsUrl), by https.`
            : t`Metrics are taken from the client port; metricsUrl of these members is for their own host alone.`,
          t`This certificate opens all data, too. To do without one, write this into the profile, replay it, and run this again:`,
          `  etcd: { metricsUrl: "${OPEN_METRICS_URL}" }`,
          ...listFileNotes('prometheus', input),
        ];
  const file = { path: targetsFile, content: `${toYaml(groups)}\n` };
  if (format === 'targets')
    return { content: toYaml(groups), notes: [t`For ${targetsFile}, which --install writes, too.`, ...notes], file };
  const job = {
    job_name: name,
    scheme,
    ...(scheme === 'https' && { tls_config: { ca_file: files.ca, cert_file: files.cert, key_file: files.key } }),
    ...(format === 'scrape' ? { static_configs: groups } : { file_sd_configs: [{ files: [targetsFile] }] }),
  };
  return {
    content: toYaml({ scrape_configs: [job] }),
    notes: [
      t`For prometheus.yml; if it has scrape_configs already, add the job there.`,
      ...(format === 'file-sd'
        ? [
            t`The targets, for ${targetsFile}, which --install writes, too:`,
            `  etcd-wizard handoff prometheus ${profileArg} --format targets`,
          ]
        : []),
      ...notes,
      t`Alert rules for it:`,
      `  etcd-wizard handoff prometheus ${profileArg} --format alerts`,
    ],
    ...(format === 'file-sd' && { file }),
  };
}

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
      t`For ${path}, which --install writes, too. Name it under rule_files in prometheus.yml, then: sudo systemctl reload prometheus`,
      t`etcd does not report when certificates expire. If this computer runs node_exporter, this tells Prometheus. Give "certs renew" the same option:`,
      `  etcd-wizard certs list ${profileArg} --textfile /var/lib/prometheus/node-exporter/${job}.prom`,
    ],
  };
}

/** The metrics' own port if it is for others on all members, by the same scheme; else the client port. */
function findTargets(profile: Profile) {
  const open = listOpenMetrics(profile);
  const scheme = open[0]?.scheme ?? 'https';
  const members = listMembers(profile);
  const isOwn = open.length === members.length && open.every((each) => each.scheme === scheme);
  const targets = isOwn
    ? open
    : members.map(({ name, clientUrl }) => ({ name, target: clientUrl.replace('https://', '') }));
  return {
    isOwn,
    scheme: isOwn ? scheme : 'https',
    // Any other label would make a cluster of each member for etcd's own alerts, which sum without `instance` only.
    groups: targets.map(({ name, target }) => ({ targets: [target], labels: { instance: name } })),
  };
}

/** All members serve their metrics to everyone who reaches them: no certificate is needed. */
export const hasPlainMetrics = (profile: Profile): boolean => findTargets(profile).scheme === 'http';
