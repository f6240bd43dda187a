/**
 * Renders the expiry and renewal times of a cluster's certificates as metrics, for the textfile collector of Prometheus'
 * node_exporter. Pure.
 */
import { getDueTime } from '../../../pki/expiry.ts';
import type { ExpiryRow } from '../../../plan/expiry-table.ts';
import { DUE_METRIC, EXPIRY_METRIC } from '../../handoff/render/prometheus-alerts.ts';

/** The metrics are absolute times, so the file has to be written again only after a renewal. */
export function renderTextfile(cluster: string, rows: readonly ExpiryRow[]): string {
  const certificates = rows.flatMap(({ info, host, certificate }) =>
    info === undefined ? [] : [{ info, host, certificate }],
  );
  const renderMetric = (
    metric: string,
    help: string,
    getTime: (info: (typeof certificates)[number]['info']) => number,
  ) => [
    `# HELP ${metric} ${help}`,
    `# TYPE ${metric} gauge`,
    ...certificates.map(({ info, ...labels }) => {
      const pairs = Object.entries({ cluster, ...labels }).map(([name, value]) => `${name}="${escapeLabel(value)}"`);
      return `${metric}{${pairs.join(',')}} ${Math.floor(getTime(info) / 1000)}`;
    }),
  ];
  return `${[
    ...renderMetric(
      EXPIRY_METRIC,
      'Expiry time of an etcd certificate, in seconds since 1970.',
      ({ notAfter }) => notAfter,
    ),
    ...renderMetric(DUE_METRIC, 'Time at which the certificate is due for renewal.', getDueTime),
  ].join('\n')}\n`;
}

/** Escapes a label's value for Prometheus' text format. */
const escapeLabel = (text: string): string => text.replace(/[\\"]/g, '\\$&').replaceAll('\n', '\\n');
