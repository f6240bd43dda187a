/** Restores a snapshot into a throwaway member, which can be reached by root of that machine alone, and reads its checksums. */

import READ_LOGIN from './read-login.sh';
import CHECK from './snapshot-check.sh';

/** Standard input has the certificate and its key, then the snapshot. */
export const CHECK_SNAPSHOT = `${READ_LOGIN}${CHECK}`;
