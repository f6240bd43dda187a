/**
 * Reads the files that etcd's settings name, its data directory and its logs. Input: `KIND<tab>VALUE<tab>MORE` a line, ended by `end`.
 * First come `mount` and `root` lines, which map the paths of a container (see resolve-mount.sh), then the numbers (`ids`) and the
 * name (`user`) of the user whose access is tested. Paths of containers have their outer name first, then the inner one and the folder that
 * is mounted there.
 *
 * Of keys only the public key leaves the host, derived there by openssl. A private key in a certificate file is cut out, and a file that
 * might hide one is not sent.
 */

import { fillScript } from '../../base/fill-script.ts';
import doctorFilesTemplate from './doctor-files.sh';
import WALK from './doctor-files-walk.sh';

/** Limits in bytes of one certificate file and of one log. */
const FILE = 1_048_577;
const LOG = 1_000_000;
const LOG_LINES = 4000;
/** For each log that is searched as a whole. */
const SEARCH_SECONDS = 5;
/** Files in one folder. */
const NEARBY = 64;
/** Files in all folders. Each key costs a start of openssl. */
const SEARCHED = 150;

export const DOCTOR_FILES_SCRIPT = fillScript(doctorFilesTemplate, {
  FILE,
  NEARBY,
  SEARCHED,
  LOG_LINES,
  SEARCH_SECONDS,
  LOG,
  WALK: WALK.replaceAll("'", "'\\''"),
});
