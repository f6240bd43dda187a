/**
 * How an operation differs from a replay, which sets none of these switches. Checks and steps read them, and never ask which
 * operation is running. Each comment names the operations that set the switch, and why they need it.
 */
export interface Allowed extends Scope, Absences, MemberChanges, Restore, Upgrade {}

/** How much of a replay's work the operation does. */
interface Scope {
  /** `certs renew` replaces certificates and nothing else. `due`: only those past two thirds of their life. */
  renews?: 'due' | 'all';
  /**
   * Member changes, a restart, the drill and a client's hand-off do only their own work. They leave it to a later run to convert
   * adopted members, advance a CA rotation or finish an interrupted replay.
   */
  postpones?: true;
  /**
   * `doctor --fix` starts from a faulty cluster, so a flag that all hosts share, or one host's file of trusted CAs, may be the fault
   * and not a setting to keep. It leaves backups and alerts alone.
   */
  repairs?: true;
  /** Member changes, a restore and a package upgrade may begin while another operation is unfinished, so their plans do not warn of it. */
  interrupts?: true;
  /** A member change or a restore has to be repeated itself, not a replay, when a check recommends `--take-over`. */
  takeOverCommand?: string;
}

/** Members that the operation leaves as they are. A replay needs all of them. */
interface Absences {
  /** `certs renew`, `doctor --fix` and a CA rotation at once cannot wait, so they skip hosts that are unreachable or have lost their data. */
  skipsAbsent?: true;
  /** The members that are down during a member change, or that `skipsAbsent` has skipped. */
  off?: readonly string[];
  /** The members that have not finished joining or leaving. `member update` accepts that the cluster lists them. */
  outsiders?: readonly string[];
}

/** Changes to the cluster's member list, which a replay refuses. */
interface MemberChanges {
  /** `member remove` and `replace`: the ID of the member that leaves. The plan is made for the cluster without it. */
  leaving?: string;
  /** `member add` and `replace`: the hosts that become members, in that order. Never empty. */
  joining?: readonly string[];
  /** The cluster gets new peer URLs. `https`: `doctor --fix` turns on TLS. `profile`: `member update` applies new addresses. */
  peerUrls?: 'https' | 'profile';
  /**
   * A member change runs while `member update` is unfinished. So as not to finish that too, members keep the URLs that the cluster
   * lists, and only a joining host is set up.
   */
  isMidMove?: true;
}

/** A restore or a rescue replaces the data of all members. */
interface Restore {
  /** The cluster token of the new data. Checks that protect the present data or quorum do not apply while it is set. */
  newToken?: string;
  /** The snapshot has etcd users that limit clients. They are removed if the profile has no such limits. */
  undoesLimits?: true;
}

/** `upgrade`, and its rollback after a failure. */
interface Upgrade {
  /** `upgrade`: etcd's packages are upgraded. The rollback from a first release archive names the etcd that each host returns to. */
  packages?: 'upgrade' | Readonly<Record<string, PreviousEtcd>>;
  /** The upgrade saves a snapshot before its first change, so the plan need not recommend one. */
  savesSnapshot?: true;
  /** The rollback after a member did not start with the new etcd. The cluster's version has not risen, so this is no downgrade. */
  undoesUpgrade?: true;
}

/** A host's etcd before its first release archive: a package's, or one that was installed by hand. */
export interface PreviousEtcd {
  path: string;
  version?: string | undefined;
  /** Has the copies of the programs that the archive replaced. */
  backupFolder: string;
}
