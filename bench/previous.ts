/** The previous release, which alternates with the present build in every timed row. */
import { findRelease, VERSION_1_7 } from '../test/lab/releases.ts';
import { factorRow, getRatio, type Row, type Run } from './report.ts';

const VERSION = '1.7.0';
const MAX_SLOWDOWN = 1.1;

/** @returns the path of its `cli.js` */
export async function findPrevious(): Promise<string> {
  const cli = await findRelease(VERSION_1_7);
  if (cli === undefined) throw new Error(`release ${VERSION} is built from the git history, which this copy lacks`);
  return cli;
}

export function previousRow(runs: readonly Run[], previous: readonly Run[]): Row {
  return previousFactorRow(getRatio(runs, previous));
}

export const previousFactorRow = (ratio: number): Row => ({
  ...factorRow(`… against ${VERSION}`, ratio, MAX_SLOWDOWN),
  comparesReleases: true,
});
