import { expect, it } from 'vitest';
import { renderTextfile } from '../../../../src/features/certs/render/textfile.ts';
import { DUE_METRIC, EXPIRY_METRIC } from '../../../../src/features/handoff/render/prometheus-alerts.ts';
import type { ExpiryRow } from '../../../../src/plan/expiry-table.ts';
import { certificate } from '../../../health/samples.ts';

it('has end and renewal time of each known certificate in whole seconds, with escaped labels', () => {
  const info = { ...certificate(1), notBefore: 0, notAfter: 3_000_900 };
  const rows: ExpiryRow[] = [
    { host: 'pi1', certificate: 'server', state: 'missing', names: [] },
    { host: 'controller', certificate: 'client "a\\b"\nc', state: 'fine', names: [], info },
  ];
  const labels = String.raw`{cluster="lab",host="controller",certificate="client \"a\\b\"\nc"}`;
  expect(renderTextfile('lab', rows).split('\n')).toEqual([
    `# HELP ${EXPIRY_METRIC} Expiry time of an etcd certificate, in seconds since 1970.`,
    `# TYPE ${EXPIRY_METRIC} gauge`,
    `${EXPIRY_METRIC}${labels} 3000`,
    `# HELP ${DUE_METRIC} Time at which the certificate is due for renewal.`,
    `# TYPE ${DUE_METRIC} gauge`,
    `${DUE_METRIC}${labels} 2000`,
    '',
  ]);
});
