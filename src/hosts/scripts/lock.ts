import { fillScript } from '../../base/fill-script.ts';
import keepLockTemplate from './keep-lock.sh';

/** /run is emptied by a boot, which also removes locks left by a power cut. */
export const LOCK_PATH = '/run/etcd-wizard.lock';

/** Exit status of {@link KEEP_LOCK}. */
export const LOCK_LOST = 75;

/**
 * A prefix for each script of a run that holds the host's lock. $1 is the lock file, and $2 the run's id. It ends the
 * script if the run has lost the lock. Scripts that first read much input call `keep_lock` again before they change
 * something.
 */
export const KEEP_LOCK = fillScript(keepLockTemplate, { LOCK_LOST });
