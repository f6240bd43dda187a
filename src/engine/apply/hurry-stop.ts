/**
 * Keeps a shutdown short where no member stays up. A stopping etcd waits up to 7 seconds for its clients' watches, and a leader
 * as long again to hand over to a follower that is gone. Neither helps anyone then.
 *
 * Guard: only a member that has closed its client port is ended early. Unless a restore replaces its data, it also has to
 * have finished writing, because some releases of etcd damage their data if they end in the middle of that.
 */

import { t } from '../../base/language.ts';
import { listMembers } from '../../etcd/members.ts';
import { withClientPorts } from '../../plan/client-ports.ts';
import { getLayout } from '../../runtimes/index.ts';
import type { ApplyContext } from '../options.ts';
import { getTransport } from './context.ts';
import HURRY_STOP from './hurry-stop.sh';

/** etcd commits its database every 0.1 seconds. */
const QUIET_SECONDS = 0.25;

/** Call it just before the member is stopped or restarted. If the script fails, the stop only takes longer. */
export async function hurryStop(context: ApplyContext, host: string, { isDataReplaced = false } = {}): Promise<void> {
  const { profile, plan, started, signal, stopsAllMembers, embedded } = context;
  if (!stopsAllMembers || embedded) return;
  const member = listMembers(withClientPorts(profile, plan.formerPorts, started)).find(({ name }) => name === host);
  if (member === undefined) return;
  const transport = getTransport(context, host);
  const { dataDir } = getLayout(profile, { name: host, init: transport.init });
  const args = [member.clientPort, isDataReplaced ? 0 : QUIET_SECONDS, dataDir].map(String);
  await transport.exec(HURRY_STOP, { args, privileged: true, signal, label: t`prepare the stop` });
}
