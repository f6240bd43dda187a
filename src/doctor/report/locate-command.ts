/** Names the machine that a command of a fix runs on. */

import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { unique } from '../../base/unique.ts';
import type { Evidence } from '../evidence.ts';
import { THIS_COMPUTER } from '../progress.ts';
import type { Finding } from '../types.ts';

/** Programs that reach the cluster over the network. */
const REMOTE_TOOL = /^(?:[A-Z_]+=\S+ )*(?:etcdctl|kubectl|oc|helm|talosctl|kops|rke|curl|nc|ping|openssl s_client) /;

/** @returns undefined if it is not known */
export function locateCommand(
  command: string,
  { hosts, source }: Pick<Finding, 'hosts' | 'source'>,
  evidence: Pick<Evidence, 'source' | 'members'>,
): string | undefined {
  if (/^(?:etcd-wizard|ssh|scp) /.test(command)) return THIS_COMPUTER;
  if (source?.host !== undefined) return source.host;
  // An inspection ran here and fills in this computer's files; a pasted text may come from anywhere.
  const client = evidence.source === 'lines' ? undefined : THIS_COMPUTER;
  if (REMOTE_TOOL.test(command)) return client;
  // The members' tools are not on the client's machine, even if its certificate has the same fault.
  const members = hosts.filter((host) => host !== '');
  const places = (command.startsWith('sudo ') && members.length > 0 ? members : hosts).map((host) => {
    if (host === '') return client ?? t`the client’s host`;
    return evidence.members.find(({ name }) => name === host)?.host === THIS_COMPUTER ? THIS_COMPUTER : host;
  });
  return places.length === 0 ? t`the affected host` : formatList(unique(places));
}
