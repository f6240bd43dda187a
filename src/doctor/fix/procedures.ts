/** Fixes that can cost data or the quorum if a step or a warning is skipped. A report shows all of such a fix, or only its approach. */
import { t } from '../../base/language.ts';
import { anyOf } from '../any-of.ts';
import type { Finding, Need, Procedure, Step } from '../types.ts';
import type { Situation } from './needs.ts';

const OF_NEED: Partial<Record<Need, Procedure>> = {
  'others-healthy': 'member',
  'quorum-lost': 'recovery',
  alone: 'recovery',
};

/** Only steps whose needs hold are shown; the others give way to checks. */
export const findProcedure = (steps: readonly Step[], { holds }: Situation): Procedure | undefined =>
  steps
    .flatMap((step) => (typeof step !== 'string' && step.needs.every((need) => holds(need)) ? step.needs : []))
    .flatMap((need) => OF_NEED[need] ?? [])[0];

const APPROACHES: Readonly<Record<Procedure, string>> = {
  member: t`You may have to remove or replace a member.`,
  recovery: t`You may have to recover the cluster from a snapshot or from the remaining data.`,
};

/** Causes that are always fixed by a procedure. The sentence has to be true for each of their variants. */
const OF_CAUSES = Object.entries({
  'already-bootstrapped': t`Bring back the member’s original data, or replace the member.`,
  'member-removed': t`Keep the removed member stopped, or add it again as a new member.`,
  'cluster-id-mismatch': t`Find out which member belongs to another cluster, then reconfigure or replace it.`,
  'joined-as-new': t`Stop the member that formed its own cluster, and join it to the existing one with --initial-cluster-state=existing.`,
  'cluster-split': t`Stop client writes, find out which side has the current data, then rejoin the other side.`,
  'former-self-listed gone-member-listed': t`Check that the other members work, then remove the outdated entry from the member list.`,
  'member-not-started': t`Start the member that was added, or undo its addition.`,
  'peer-url-not-registered': t`Make the member’s peer URL and its entry in the member list match.`,
  'member-renamed': t`Keep the data, and give the member its former name back.`,
  'removed-members-return': t`Pause the upgrade, remove no running member, and clear the outdated entries.`,
  'data-deleted': t`Do not restart etcd. Rescue the database from the running process first.`,
  'database-damaged': t`Keep the data directory. Depending on etcd’s version and the other members, upgrade, replace or restore this one.`,
  'data-inconsistent': t`Compare the members’ hashes, and replace a member whose data differs.`,
  'data-dir-volatile data-in-container': t`Rescue the former data first, then give etcd persistent storage.`,
  'snapshot-restore restored-without-names': t`Restore again from an intact snapshot, into a new directory, with each member’s own settings.`,
  'restored-elsewhere': t`Put the restored data where etcd finds it.`,
  'quota-exceeded revision-too-late space-not-released': t`Compact to the current revision, defragment one member at a time, then disarm any alarm.`,
  'peer-http-https-mix': t`Set --listen-peer-urls back to the scheme that the others dial. Then move one member at a time to https with "member update".`,
  'peers-without-tls': t`Change the peer URLs, both in the member list and in each member’s settings.`,
  'ca-expired': t`Renew or replace the CA on all members and clients.`,
});

/** Commands are the same in every language, also where a sentence quotes them. */
const OF_COMMAND: readonly (readonly [RegExp, string])[] = [
  [anyOf([/snapshot[ -]restore/, '--cluster-reset', '--recover-from']), APPROACHES.recovery],
  [
    anyOf([/member (?:remove|replace)/, 'remove-member', /delete (?:node|pvc)/, /talosctl .* reset /]),
    APPROACHES.member,
  ],
  [/kubeadm reset/, t`You may have to reset the affected host and join it again.`],
  [/(?:^|['" ])(?:mv|rm) /, t`You may have to move data aside.`],
];

/** @returns one sentence that names the procedure; undefined for an ordinary fix */
export function describeProcedure({ id, fix }: Pick<Finding, 'id' | 'fix'>): string | undefined {
  // A later step is shown only with all the others, so it cannot lose its warning.
  const steps = [fix.words[0] ?? '', ...fix.commands];
  return (
    OF_CAUSES.find(([ids]) => ids.split(' ').includes(id))?.[1] ??
    (fix.procedure && APPROACHES[fix.procedure]) ??
    OF_COMMAND.find(([pattern]) => steps.some((step) => pattern.test(step)))?.[1]
  );
}
