import { fillScript } from '../../base/fill-script.ts';
import keepLockTemplate from './keep-lock.sh';

/** /run is emptied by a boot, which also removes locks left by a power cut. */
export const LOCK_PATH = '/run/etcd-wizard.lock';

/** Exit status of {@link KEEP_LOCK}. */
export const LOCK_LOST = 75;

/**
 * Goes before each script of a run that holds the lock $1 under the id $2, and ends it if the lock has another id by then. Scripts that first
 * read much input call `keep_lock` again before they change something.
 */
export const KEEP_LOCK = fillScript(keepLockTemplate, { LOCK_LOST });
