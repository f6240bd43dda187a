/** Renewal of a host's certificates by the host itself, where Vault or OpenBao signs. */

import { fillScript } from '../../base/fill-script.ts';
import { RENEWAL } from '../../etcd/host-timers.ts';
import { FIXED_PATH } from './path.ts';
import renewalTemplate from './renewal.sh';

/**
 * Needs openssl and a POSIX shell. Reads from its folder:
 * - `settings`: shell variables
 * - `pairs`: a line for each certificate: file name, path that signs, trusted CA, key, common name, DNS names, addresses
 * - `login`: the body of the login request
 *
 * Its last result stays in `last`: `ok` or `failed`, seconds since 1970, and a sentence. With the argument `check` it only logs in.
 */
export const RENEWAL_SCRIPT = fillScript(renewalTemplate, { FIXED_PATH, RENEWAL_FOLDER: RENEWAL.folder });
