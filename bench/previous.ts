/** The previous release, which alternates with the present build in every timed row. */
import { findRelease, VERSION_1_4 } from '../test/lab/releases.ts';
import { type Row, type Run, ratioRow } from './report.ts';

const VERSION = '1.4.0';
const MAX_SLOWDOWN = 1.1;

/** @returns the path of its `cli.js` */
export async function findPrevious(): Promise<string> {
  const cli = await findRelease(VERSION_1_4);
  if (cli === undefined) throw new Error(`release ${VERSION} is built from the git history, which this copy lacks`);
  return cli;
}

export function previousRow(runs: readonly Run[], previous: readonly Run[]): Row {
  return ratioRow(`… against ${VERSION}`, runs, previous, MAX_SLOWDOWN);
}
