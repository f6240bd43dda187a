/**
 * The script that restores a snapshot into a temporary member and prints its checksums. Only root of that machine can reach the
 * member.
 */

import READ_LOGIN from './read-login.sh';
import CHECK from './snapshot-check.sh';

/** Standard input has the certificate and its key, then the snapshot. */
export const CHECK_SNAPSHOT = `${READ_LOGIN}${CHECK}`;
