/** Narrows a run to the settings in effect, plus its operation's own change. Every later step sees only that profile. */
import { formatStamp } from '../base/format.ts';
import type { Transport } from '../hosts/transport.ts';
import { type CheckedEdits, checkEdits } from '../plan/applied/check-edits.ts';
import { applyOwnEdit } from '../plan/applied/history.ts';
import { canWait, listPendingEdits, takeFields, withoutBypassed } from '../plan/applied/pending-edits.ts';
import { buildClusterView, type ClusterView } from '../plan/view.ts';
import type { Difference } from '../profile/differences.ts';
import { readMemberAccess } from '../state/cluster.ts';
import { gather } from './gather.ts';
import type { ConvergeOptions } from './options.ts';

type Transports = ReadonlyMap<string, Transport>;

/** It stays in the run's profile, so that a new host gets backups. The plan keeps it from the other hosts. */
const isFirstSchedule = ({ path, from }: Difference): boolean => path.join() === 'snapshots' && from === undefined;

const getLastSettings = ({ history }: ConvergeOptions) => history?.seen ?? history?.first;

/** The edits since this computer's last run that the operation does not own. */
function listOtherEdits(options: ConvergeOptions): Difference[] {
  const { history } = options;
  const seen = getLastSettings(options);
  if (history === undefined || seen === undefined) return [];
  const { wanted, saved, owns } = history;
  const edits = listPendingEdits(applyOwnEdit(seen.profile, history), wanted);
  const own = saved ? withoutBypassed(edits, seen) : edits;
  return own.filter((edit) => canWait(edit) && !isFirstSchedule(edit) && !owns?.(edit));
}

export async function withoutWaiting(options: ConvergeOptions, edits: CheckedEdits): Promise<ConvergeOptions> {
  const { history, prepare } = options;
  const seen = getLastSettings(options);
  if (history === undefined || seen === undefined || prepare === undefined) return options;
  if (edits.waiting.length === 0) return { ...options, history: { ...history, ...edits } };
  const wanted = takeFields(history.wanted, applyOwnEdit(seen.profile, history), edits.waiting);
  return { ...options, ...(await prepare(wanted)), history: { ...history, ...edits, wanted } };
}

/** Reads the hosts only if the profile has edits that are not the operation's own. */
export async function findWaitingEdits(
  options: ConvergeOptions,
  connect: (options: ConvergeOptions) => Promise<Transports>,
): Promise<CheckedEdits> {
  const edits = listOtherEdits(options);
  const { history } = options;
  const seen = getLastSettings(options);
  if (history === undefined || seen === undefined || edits.length === 0) return { waiting: [], taken: [] };
  const assumed = await withoutWaiting(options, { waiting: edits, taken: [] });
  const cluster = await inspectCluster(assumed, await connect(assumed));
  return checkEdits(cluster, { wanted: history.wanted, seen, edits });
}

/** Reads the hosts as a plan does, without planning. */
export async function inspectCluster(
  { profile, state, jobs, signal }: Pick<ConvergeOptions, 'profile' | 'state' | 'jobs' | 'signal'>,
  transports: Transports,
): Promise<ClusterView> {
  const { inspectCertificates } = await import('../pki/certificate.ts');
  const [known, access] = await Promise.all([state.read(), readMemberAccess(profile, state)]);
  const gathered = await gather({ profile, transports, ...access, known, jobs, emit: () => undefined, signal });
  const now = Date.now();
  return buildClusterView({
    profile,
    ...gathered,
    state: known,
    now,
    freshToken: '',
    takeOver: [],
    allowed: {},
    inspect: inspectCertificates,
    stamp: formatStamp(now),
  });
}
