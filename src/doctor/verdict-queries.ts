/** A verdict, and what front ends ask of it. Apart from its computation, which screens must not load. */

export interface NotSeen {
  /**
   * etcd: none was found. request: none was served. member: it could not be asked. login: its host was not read.
   * size: there may be more members. client: part of a client's settings. cluster: another one on that host.
   * read: the member has a quorum, but denied it.
   */
  what: 'etcd' | 'request' | 'member' | 'login' | 'size' | 'client' | 'cluster' | 'read';
  name?: string;
}

export interface Verdict {
  /** `works` needs a request that succeeded, no fault, and nothing in `notSeen`. */
  result: 'works' | 'fails' | 'unchecked';
  /** At least one request succeeded. */
  isServed: boolean;
  /** Names of members. */
  serving: string[];
  failing: string[];
  notSeen: NotSeen[];
}

export const isUnseen = ({ notSeen }: Verdict, what: NotSeen['what']): boolean =>
  notSeen.some((each) => each.what === what);

export const listUnseen = ({ notSeen }: Verdict, what: NotSeen['what']): string[] =>
  notSeen.flatMap((each) => (each.what === what ? (each.name ?? []) : []));
