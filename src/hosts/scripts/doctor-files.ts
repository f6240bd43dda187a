/**
 * The script with which the doctor reads a member's certificate and key files, its data directory and its logs.
 *
 * Its input has one question on each line, `KIND<tab>VALUE<tab>MORE`, and ends with `end`. The order is:
 * 1. `mount` and `root`, which map a container's paths to the host's (see resolve-mount.sh).
 * 2. `ids` and `user`: the numbers and the name of the account whose access is tested.
 * 3. The files and logs. A container's file has three fields: its path on the host, its path inside, and the mounted
 * folder.
 *
 * Of a key, only the public key leaves the host. A private key in a certificate file is cut out, and a file that might
 * hide one is not sent.
 */

import { fillScript } from '../../base/fill-script.ts';
import { MAX_BYTES } from '../../base/limits.ts';
import doctorFilesTemplate from './doctor-files.sh';
import WALK from './doctor-files-walk.sh';

/** A certificate file of this size or larger is reported as oversized. */
const MAX_FILE_BYTES = MAX_BYTES.pem + 1;
/** Only this much of the end of each log is sent. */
const MAX_LOG_BYTES = 1_000_000;
const LOG_LINES = 4000;
/** Time limit for each search through a whole log. */
const SEARCH_SECONDS = 5;
/** A folder with more certificates than this is a system's store, and is skipped. */
const MAX_FILES_PER_FOLDER = 64;
/** Limit for all searched folders together, since each key costs a start of openssl. */
const MAX_SEARCHED_FILES = 150;

export const DOCTOR_FILES_SCRIPT = fillScript(doctorFilesTemplate, {
  FILE: MAX_FILE_BYTES,
  NEARBY: MAX_FILES_PER_FOLDER,
  SEARCHED: MAX_SEARCHED_FILES,
  LOG_LINES,
  SEARCH_SECONDS,
  LOG: MAX_LOG_BYTES,
  // The script is inserted between single quotes.
  WALK: WALK.replaceAll("'", "'\\''"),
});
