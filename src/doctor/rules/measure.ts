import type { Evidence } from '../evidence.ts';
import { memoize } from '../queries.ts';
import { measureDials } from './dials.ts';
import { measureFiles } from './file.ts';
import type { Measured } from './frame.ts';
import { measureMembership } from './membership.ts';
import { measureHandshakes } from './verdicts.ts';

/** What files, handshakes, member lists and dials show, each with the id of its cause or symptom. */
export const measure = memoize((evidence: Evidence): Measured[] => [
  // What is in a file is the reason of the refused handshake.
  ...measureFiles(evidence),
  ...measureHandshakes(evidence),
  ...measureMembership(evidence),
  ...measureDials(evidence),
]);
