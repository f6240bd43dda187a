/** `shared.json`: the shared record as this computer last merged it. */

import { rm } from 'node:fs/promises';
import { join } from 'node:path';

export const getLastMergePath = ({ folder }: { folder: string }): string => join(folder, 'shared.json');

/** Call it before the state folder's files are replaced, so that what they lack does not pass for a removal. */
export const forgetLastMerge = (state: { folder: string }): Promise<void> =>
  rm(getLastMergePath(state), { force: true });
