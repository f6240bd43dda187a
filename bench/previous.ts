/** The previous release, which alternates with the present build in every timed row. */
import { findRelease, type ReleaseCommit, VERSION_1_6 } from '../test/lab/releases.ts';
import { factorRow, getRatio, type Row, type Run } from './report.ts';

const VERSION = '1.6.0';
const MAX_SLOWDOWN = 1.1;

/** @returns the path of its `cli.js` */
export async function requireRelease(commit: ReleaseCommit): Promise<string> {
  const cli = await findRelease(commit);
  if (cli === undefined) throw new Error(`release ${commit} is built from the git history, which this copy lacks`);
  return cli;
}

export const findPrevious = (): Promise<string> => requireRelease(VERSION_1_6);

export function previousRow(runs: readonly Run[], previous: readonly Run[]): Row {
  return previousFactorRow(getRatio(runs, previous));
}

export const previousFactorRow = (ratio: number): Row => factorRow(`… against ${VERSION}`, ratio, MAX_SLOWDOWN);
