/**
 * Chooses how far a restore raises the revision. Pure.
 *
 * Guard: no client sees a revision twice. A fixed distance from the snapshot would repeat revisions if a snapshot is restored
 * twice, or an older one after a newer one. The cluster may be down and this computer new, so the new revision comes from the
 * clock: it then lies above that of every earlier restore and the writes since.
 */

const CLOCK_START = Date.UTC(2025, 0, 1);
/**
 * The clock stays ahead of a cluster that averages fewer than 10,000 writes a second. Revisions keep at most 14 digits for 300
 * years, which clients in Lua and JavaScript represent exactly.
 */
const REVISIONS_PER_MS = 10;
/** The distance from a known revision that the clock has not passed. It is etcd's own advice (op-guide/recovery.md). */
const MARGIN = 1_000_000_000;

interface Revisions {
  /** The snapshot's last change, to which etcd adds the bump. */
  snapshot: number;
  /** Other revisions that the cluster is known to have reached. */
  known: readonly (number | undefined)[];
}

/** @returns the value for `--bump-revision` */
export function chooseRevisionBump({ snapshot, known }: Revisions, now: number): number {
  const highest = Math.max(snapshot, ...known.map((each) => each ?? 0));
  const byClock = (now - CLOCK_START) * REVISIONS_PER_MS;
  // A margin on top of the clock would put this restore ahead of the next one that knows only the clock.
  return (byClock > highest ? byClock : highest + MARGIN) - snapshot;
}
