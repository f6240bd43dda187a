/**
 * Prints the configuration files that may belong to clients of etcd, without private keys. Arguments: a pattern for the names of their
 * processes, then globs of their usual files.
 */

import { fillScript } from '../../base/fill-script.ts';
import { MAX_BYTES } from '../../base/limits.ts';
import findClientsTemplate from './find-clients.sh';

const MAX_FILES = 40;

export const FIND_CLIENTS_SCRIPT = fillScript(findClientsTemplate, {
  MAX_CONFIG_BYTES: MAX_BYTES.clientConfig,
  MAX_FILES,
});
