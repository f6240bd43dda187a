/** Decides whether the secret that a host already has may be used for the profile's destination. Pure. */

import { sha256 } from '../../base/sha256.ts';
import { readNotifySettings } from '../../plan/timer-settings.ts';
import { isSameServer, type NotifyDestination, needsSecret } from '../../profile/notify-services.ts';

/** @param settings the text of the host's settings, which name the server that its secret was given for */
export function isSetUpFor(notify: NotifyDestination, settings: string | undefined): boolean {
  try {
    return isSameServer(readNotifySettings(settings), notify);
  } catch {
    // A damaged URL.
    return false;
  }
}

/** A host without a token has nothing to leak, so it can move to any server that may need none. @param sum of its secret */
export const canMoveWithoutToken = (notify: NotifyDestination, sum: string | undefined): boolean =>
  needsSecret(notify) === 'maybe' && sum === sha256('');
