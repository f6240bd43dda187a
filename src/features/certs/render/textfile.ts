/** When certificates expire, for the textfile collector of Prometheus' node_exporter. Pure. */
import { getDueTime } from '../../../pki/expiry.ts';
import type { ExpiryRow } from '../../../plan/expiry-table.ts';
import { DUE_METRIC, EXPIRY_METRIC } from '../../handoff/render/prometheus-alerts.ts';

/** Times stay right until the next renewal, so that the file has to be written then only. */
export function renderTextfile(cluster: string, rows: readonly ExpiryRow[]): string {
  const known = rows.flatMap(({ info, host, certificate }) =>
    info === undefined ? [] : [{ info, host, certificate }],
  );
  const write = (metric: string, help: string, read: (info: (typeof known)[number]['info']) => number) => [
    `# HELP ${metric} ${help}`,
    `# TYPE ${metric} gauge`,
    ...known.map(({ info, ...labels }) => {
      const pairs = Object.entries({ cluster, ...labels }).map(([name, value]) => `${name}="${escapeLabel(value)}"`);
      return `${metric}{${pairs.join(',')}} ${Math.floor(read(info) / 1000)}`;
    }),
  ];
  return `${[
    ...write(EXPIRY_METRIC, 'Expiry time of an etcd certificate, in seconds since 1970.', ({ notAfter }) => notAfter),
    ...write(DUE_METRIC, 'Time at which the certificate is due for renewal.', getDueTime),
  ].join('\n')}\n`;
}

/** By the text format of Prometheus. */
const escapeLabel = (text: string): string => text.replace(/[\\"]/g, '\\$&').replaceAll('\n', '\\n');
