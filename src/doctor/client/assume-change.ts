/** A client's settings as they will be once the user has made a change that the doctor cannot write. */
import { FILE_ROLES } from './evidence.ts';
import type { ClientChange, ClientConfig } from './types.ts';

/** Only the file paths are changed. That is enough to see what else the members require. */
export function assumeChange(config: ClientConfig, change: ClientChange): ClientConfig {
  const changed = { ...config };
  for (const role of FILE_ROLES) {
    const path = change[role];
    // The setting is not written anywhere yet, so it has no line and no text.
    if (path !== undefined) changed[role] = { name: role, value: path, path, base: 'cwd', line: 0, text: '' };
  }
  return changed;
}
