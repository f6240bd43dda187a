import { fillScript } from '../../base/fill-script.ts';
import { LOCK_LOST } from './lock.ts';
import putTemplate from './put.sh';

/**
 * Writes a bundle to a host. The files come as one tar stream on standard input. Root unpacks it in /run, where no other account can
 * change the manifest or the final script. Other users, as in the local sandbox of the `try` command, unpack it in
 * the nearest existing ancestor of $1, the first target folder.
 *
 * A target folder may belong to another account. Files for it are prepared in a private folder there, and the script works only from
 * inside that folder.
 *
 * Order: unpack, verify checksums, create folders, stage beside the targets, back up, fsync, rename. Nothing changes before the first
 * rename, and each rename is atomic. Renames use `mv FILE… FOLDER`: unlike `mv A B` it replaces a link to a folder instead of moving into
 * that folder, with every mv and without `-T`. Staging folders have process id and start time in their names, so that the next run can
 * recognize leftovers. Standard output belongs to the final script; `@ STEP` lines on standard error report the progress.
 */
export const PUT_SCRIPT = fillScript(putTemplate, { LOCK_LOST });
