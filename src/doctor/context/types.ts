/** What a user writes around a pasted log. */

/**
 * restored: a snapshot, a backup or an earlier state of the machine. host-remade: installed again, replaced or cloned. repeats: the trouble
 * comes again and again. busy: it comes with other work on the hosts. works-elsewhere: it works with something else, or on another host. asks and complains: nothing happened, but
 * something is wrong for this user.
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

/** A user's word, which is never measured: it supports a cause and proves none. */
export interface UserStatement {
  event: UserEvent;
  /** The sentence, cleaned and shortened. */
  quote: string;
  /** Of an upgrade or downgrade, as written. `program`: whose they are, in small letters, if the sentence names it. */
  versions?: { from?: string; to?: string; program?: string };
  /** Host that the sentence names. */
  host?: string;
}
