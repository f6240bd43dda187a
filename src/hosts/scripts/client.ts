/** Read-only scripts that test a client of etcd on its own host. */

import { fillScript } from '../../base/fill-script.ts';
import { MAX_BYTES } from '../../base/limits.ts';
import clientConfigTemplate from './client-config.sh';
import { INSPECT_TEMPLATE } from './inspect-template.ts';
import listContainersTemplate from './list-containers.sh';

/** Arguments: a configuration file, or none. Also reports the working directory and the clock. */
export const CLIENT_CONFIG_SCRIPT = fillScript(clientConfigTemplate, { MAX_CONFIG_BYTES: MAX_BYTES.clientConfig });

export const LIST_CONTAINERS_SCRIPT = fillScript(listContainersTemplate, { INSPECTED: INSPECT_TEMPLATE });

/** Argument: a folder. Lists its entries, one path a line. */
export const LIST_FOLDER_SCRIPT = `for entry in "$1"/* "$1"/.[!.]* "$1"/..?*; do
  if [ -e "$entry" ] || [ -L "$entry" ]; then printf '%s\\n' "$entry"; fi
done | head -n 1000`;

/** Argument: a file. Prints its mode, and its owner's id and name. */
export const OWNER_SCRIPT = `stat -L -c '%a %u %U' -- "$1"`;
