/** Runs every operation on fake hosts, while each section of the profile has an edit that no replay has applied. */
import { readFile } from 'node:fs/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { listRows } from '../../support/variants.ts';
import { fakeTimers, getProfilePath, readHosts, setFields } from '../pending-edits.ts';
import { type Choice, ChosenCluster } from './cluster.ts';
import { ALL, EDITS, type Edit, ROWS, type Row } from './rows.ts';

/** The losses that tell of a cluster without quorum. */
const OUTAGES = ['restart-outage', 'rotation-at-once', 'cluster-ends'];

/** Watches the fake members, whatever the plan says. */
function watchStops({ etcd }: ChosenCluster): Pick<Row, 'stops'> {
  const seen: Pick<Row, 'stops'> = {};
  const stoppedAt = new Map<string, number>();
  // A fake member restarts in no time, so it counts as down until the run has asked the cluster again.
  const isUp = (name: string) => etcd.isRunning(name) && stoppedAt.get(name) !== etcd.calls;
  const hasQuorum = () => etcd.members.filter(({ name }) => isUp(name)).length > etcd.members.length / 2;
  const halt = etcd.halt.bind(etcd);
  const spy = vi.spyOn(etcd, 'halt').mockImplementation((name) => {
    if (!etcd.isRunning(name)) return halt(name);
    const hadQuorum = hasQuorum();
    stoppedAt.set(name, etcd.calls);
    seen.stops ??= 'one at a time';
    if (hadQuorum && !hasQuorum()) seen.stops = 'a majority';
    return halt(name);
  });
  onTestFinished(() => spy.mockRestore());
  return seen;
}

const findEdits = (text: string): Edit[] => ALL.filter((name) => new RegExp(`pending-${name}\\b`).test(text));

/**
 * @param differences from the usual rows
 * @param variantNames the rows that `npm test` leaves out
 */
export function testEveryOperation(
  choice: Choice,
  differences: Record<string, Partial<Row>> = {},
  variantNames: string[] = [],
): void {
  const cluster = new ChosenCluster(choice);
  it.each(listRows(ROWS, variantNames))(
    '%s applies only its own edits, names its outage, and prints steps that work',
    async (name, usual) => {
      const row = { ...usual, ...differences[name] };
      const { applies = [], overwrites = [] } = row;
      fakeTimers(cluster);
      await row.before?.(cluster);
      const start = typeof row.start === 'function' ? await row.start(cluster) : row.start;
      await setFields(cluster, Object.assign({}, ...Object.values(EDITS)));
      const seen = watchStops(cluster);

      const { losses, next } = await cluster.perform(start);

      expect(findEdits(readHosts(cluster))).toEqual(applies);
      expect(seen.stops).toBe(row.stops);
      const outages = losses.filter((id) => OUTAGES.includes(id));
      expect(outages.length > 0, `${losses}`).toBe(seen.stops === 'a majority');
      const profile = await readFile(getProfilePath(cluster), 'utf8');
      expect(findEdits(profile)).toEqual(ALL.filter((name) => !overwrites.includes(name)));

      // A rescue says how to add the lost hosts again.
      await cluster.prepareHosts();
      await cluster.follow(next);
    },
  );
}
