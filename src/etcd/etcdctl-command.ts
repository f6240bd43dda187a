/**
 * Prints etcdctl commands that also run where etcdctl is set up. etcdctl refuses a flag whose variable is set ("conflicting
 * environment variable"), and the wizard's shell and login script set the endpoints and the three TLS files.
 * So a command overrides the variables instead.
 */

import { quoteAll } from '../base/quote.ts';

export interface EtcdctlSettings {
  endpoints: readonly string[];
  files?: { ca: string; cert: string; key: string };
  /** etcdctl may be 3.3, which needs ETCDCTL_API. 3.6 warns of that variable. */
  mayBeOld?: boolean;
}

/** With `env`, the command also works after sudo and in fish, and leaves the shell's variables unchanged. */
export function formatEtcdctlCommand({ endpoints, files, mayBeOld }: EtcdctlSettings, args: readonly string[]): string {
  const variables = [`ETCDCTL_ENDPOINTS=${endpoints.join(',')}`];
  if (mayBeOld) variables.unshift('ETCDCTL_API=3');
  if (files) variables.push(`ETCDCTL_CACERT=${files.ca}`, `ETCDCTL_CERT=${files.cert}`, `ETCDCTL_KEY=${files.key}`);
  return quoteAll(['env', ...variables, 'etcdctl', ...args]);
}
