/**
 * How an operation, such as an upgrade, may differ from a replay (a run that makes the hosts match the profile), and
 * the kinds of operations that follow from that.
 *
 * An operation declares switches in `Operation.allowed`; a replay declares none. It declares only what no other switch implies: the
 * functions below derive the rest. Which fields of the profile an operation applies is a separate question: see `Operation.owns`.
 */

export interface Allowed extends Workload, Absences, MemberChanges, Restore, Upgrade {}

/** How much of a replay's work the operation does. */
interface Workload {
  /** Set by `certs renew`. `due`: only the certificates that are past two thirds of their life. */
  renews?: 'due' | 'all';
  /** Set by `doctor --fix`. */
  repairs?: true;
  /**
   * The operation leaves unrelated work to a later run. Set by a restart, the failover drill, and the hand-off of files
   * to a client. Read it with {@link skipsUnrelatedWork}.
   */
  postpones?: true;
  /** The run only adds this client, so it changes no other etcd user. */
  addsClient?: string;
  /** Set by `snapshot schedule`: a host that cannot take backups is tried again, and fails the run. */
  requiresBackups?: true;
  /**
   * The command to repeat when a check recommends `--take-over`, which lets a run stop another etcd. Default: a replay.
   */
  takeOverCommand?: string;
}

/** Members that the operation leaves as they are. A replay needs all members. */
interface Absences {
  /** Set by a CA rotation that replaces the CA at once. Read it with {@link canSkipHosts}. */
  skipsAbsent?: true;
  /** The members that are down during a member change, or whose hosts the plan has skipped. */
  absentMembers?: readonly string[];
  /** The members that have not finished joining or leaving. `member update` accepts that the cluster lists them. */
  joiningOrLeaving?: readonly string[];
}

/** Changes to the cluster's member list, which a replay refuses. */
interface MemberChanges {
  /** Set by `member add`, `remove` and `replace`, even if a resumed run has no member left that joins or leaves. */
  changesMembers?: true;
  /** The ID of the member that leaves. The plan is made for the cluster without that member. */
  leaving?: string;
  /** The name of the member that is removed or replaced, even if the cluster no longer lists it. */
  leavingName?: string;
  /** That member still serves, so it counts toward the quorum until its removal. */
  leavingServes?: boolean;
  /** The hosts that become members, in that order. Never empty. */
  joining?: readonly string[];
  /** The cluster gets new peer URLs. `https`: `doctor --fix` turns on TLS. `profile`: `member update` applies new addresses. */
  peerUrls?: 'https' | 'profile';
  /**
   * A member change runs while a move to new addresses (`member update`) is unfinished. The change must not finish that
   * move, so members keep the URLs that the cluster lists, and only a joining host is set up.
   */
  isMidMove?: true;
}

interface Restore {
  /** The cluster token of the restored data. Set by a restore and a rescue. */
  newToken?: string;
}

/** `upgrade`, and its rollback after a failure. */
interface Upgrade {
  /**
   * - `upgrade`: etcd's packages are upgraded.
   * - A map by host: the first switch to a release archive has failed, and each host goes back to this earlier etcd.
   */
  packages?: 'upgrade' | Readonly<Record<string, PreviousEtcd>>;
  /** Set by an upgrade to a release archive or an image. */
  upgradesRelease?: true;
  /** Set by the rollback after a member did not start with the new etcd. The cluster's version has not risen, so this is no downgrade. */
  undoesUpgrade?: true;
}

/** A host's etcd before its first release archive: a package's, or one that was installed by hand. */
export interface PreviousEtcd {
  path: string;
  version?: string | undefined;
  /** The folder with the copies of the programs that the archive replaced. */
  backupFolder: string;
}

/** An operation, or the input of its plan. */
interface Run {
  allowed: Allowed;
}

/** A restore or a rescue replaces the data of all members, so the checks that protect the present data or quorum do not apply. */
export const isRestore = ({ allowed }: Run): boolean => allowed.newToken !== undefined;

/** A renewal replaces certificates and nothing else. */
export const isRenewal = ({ allowed }: Run): boolean => allowed.renews !== undefined;

/**
 * A repair (`doctor --fix`) starts from a faulty cluster, so it does not assume that what the hosts have is intended:
 * even a flag that all hosts share may be the fault. A repair leaves backups and alerts alone.
 */
export const isRepair = ({ allowed }: Run): boolean => allowed.repairs === true;

/** A move (`member update`) gives the members the addresses in the profile. */
export const isMove = ({ allowed }: Run): boolean => allowed.peerUrls === 'profile';

export const isPackageUpgrade = ({ allowed }: Run): boolean => allowed.packages === 'upgrade';

/** `upgrade`, from any source. */
export const isUpgrade = (run: Run): boolean => run.allowed.upgradesRelease === true || isPackageUpgrade(run);

const changesMemberList = (run: Run): boolean => run.allowed.changesMembers === true || isMove(run);

/**
 * True if the operation does only its own work. A later run then converts adopted members (those set up by other
 * means), advances a CA rotation or finishes an interrupted replay.
 */
export const skipsUnrelatedWork = (run: Run): boolean => run.allowed.postpones === true || changesMemberList(run);

/** True if the operation is too urgent to wait for hosts that are unreachable or have lost their data. */
export const canSkipHosts = (run: Run): boolean => run.allowed.skipsAbsent === true || isRenewal(run) || isRepair(run);

/** True if the operation may begin while another one is unfinished, so that its plan does not warn of that. */
export const canInterruptOthers = (run: Run): boolean =>
  changesMemberList(run) || isRestore(run) || isPackageUpgrade(run);
