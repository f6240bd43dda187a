/** What a user writes around a pasted log. */

/**
 * Events that the user mentions.
 * - restored: a snapshot, a backup or an earlier state of the machine.
 * - host-remade: reinstalled, replaced or cloned.
 * - repeats: the problem recurs.
 * - busy: it coincides with other load on the hosts.
 * - works-elsewhere: it works with another client or host.
 * - asks, complains: not events, but signs that the user has a problem.
 */
export type UserEvent =
  | 'restored'
  | 'upgraded'
  | 'downgraded'
  | 'host-remade'
  | 'disk-lost'
  | 'address-changed'
  | 'certificates-changed'
  | 'member-added'
  | 'member-removed'
  | 'member-stopped'
  | 'rebooted'
  | 'power-cut'
  | 'busy'
  | 'repeats'
  | 'works-elsewhere'
  | 'asks'
  | 'complains';

/** An unverified statement: it can support a cause, but never prove one. */
export interface UserStatement {
  event: UserEvent;
  /** The sentence, cleaned and shortened. */
  quote: string;
  /** The versions of an upgrade or downgrade, as written. `program` is in lowercase. */
  versions?: { from?: string; to?: string; program?: string };
  /** Host that the sentence names. */
  host?: string;
}
