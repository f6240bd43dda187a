/**
 * A host stores the password or token of the alert service. These functions decide whether that secret may be reused
 * after the profile's destination changes, because it must never be sent to another server.
 */

import { sha256 } from '../../base/sha256.ts';
import { readNotifySettings } from '../../plan/timer-settings.ts';
import { isSameServer, type NotifyDestination, needsSecret } from '../../profile/notify-services.ts';

/**
 * Whether the host's secret was given for the server that `notify` names.
 * @param settings the text of the host's alert settings
 */
export function isSetUpFor(notify: NotifyDestination, settings: string | undefined): boolean {
  try {
    return isSameServer(readNotifySettings(settings), notify);
  } catch {
    // The settings contain an invalid URL.
    return false;
  }
}

/**
 * A host with an empty secret has nothing to leak, so it can move to any server for which a token is optional.
 * @param secretHash SHA-256 of the host's secret file
 */
export const canMoveWithoutToken = (notify: NotifyDestination, secretHash: string | undefined): boolean =>
  needsSecret(notify) === 'maybe' && secretHash === sha256('');
