/** Whether the running program uses what its files say. */

import { t } from '../../../base/language.ts';
import { unique } from '../../../base/unique.ts';
import { parseAddress } from '../../../etcd-client/connect.ts';
import type { ClientTest } from '../../client/evidence.ts';
import { formatRestart } from '../../client/restart.ts';
import type { ClientSummary, Finding } from '../../types.ts';
import type { HostScripts } from './remote-host.ts';
import RUNNING from './running.sh';

type Process = NonNullable<ClientSummary['process']>;

const STATES: readonly Process[] = ['connected', 'stale', 'idle', 'stopped'];

/** These always hold a connection. A proxy, for one, may connect only for a request. */
export const STAY_CONNECTED: readonly string[] = ['patroni', 'kube-apiserver', 'k3s', 'cilium'];

/** @returns undefined for a command, an unknown program, or if its processes cannot be seen */
export async function inspectProcess(scripts: HostScripts, test: ClientTest): Promise<Process | undefined> {
  const { config, file, files, service, probes } = test;
  const { id, reload } = config.program;
  if (reload === 'rerun' || id === 'other' || file === undefined) return undefined;
  const ports = probes.map(({ endpoint }) =>
    parseAddress(endpoint.url).port.toString(16).toUpperCase().padStart(4, '0'),
  );
  const paths = [file, ...Object.values(files).map(({ path }) => path)].filter((path) => !path.includes('\n'));
  const input = Buffer.from([id, service ? 'any' : 'named', unique(ports).join(' '), ...paths, ''].join('\n'));
  // Without root, another account's connections are hidden.
  if (!scripts.options.privileged) return undefined;
  const result = await scripts.transport.exec(RUNNING, { ...scripts.options, input }).catch(() => undefined);
  return STATES.find((state) => state === result?.stdout.toString().trim());
}

export function describeStale(test: ClientTest): Finding {
  const { config, host, file } = test;
  const restart = formatRestart(test);
  const { name } = config.program;
  return {
    id: 'settings-not-in-force',
    title: t`${name} still runs with its previous settings`,
    certainty: 'likely',
    hosts: [''],
    source: { ...(host && { host }), ...(file && { file }) },
    evidence: [t`Its files work, but they changed after it started, and it has no connection to etcd.`],
    explanation: t`Most programs read their settings and their CA file only at startup.`,
    fix: { words: [t`Restart ${name}.`], commands: restart ? [restart] : [] },
  };
}
