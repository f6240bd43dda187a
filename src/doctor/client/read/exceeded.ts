/** Guard: a part of a client's configuration that lies beyond a limit is never left out silently. */

import { t } from '../../../base/language.ts';
import { MAX_READ } from '../../../base/limits.ts';
import type { Source } from './source.ts';

export type ReadLimit = keyof typeof MAX_READ;

/** What each limit counts. */
export const READ_UNITS: Record<ReadLimit, string> = {
  connections: t`connections`,
  containers: t`containers`,
  files: t`further files`,
  includes: t`includes`,
  blockLevels: t`levels of nested blocks`,
  blockSettings: t`settings of a block`,
  yamlSettings: t`settings of a YAML section`,
  aliasedValues: t`values from YAML aliases`,
  shellLevels: t`levels of shell nesting`,
  shellVariables: t`shell variables`,
  shellWords: t`words of a command`,
  expandedCharacters: t`characters from shell variables`,
  sourcedFiles: t`sourced files`,
};

export const describeExceeded = (limit: ReadLimit): string =>
  t`The doctor reads at most ${MAX_READ[limit]} ${READ_UNITS[limit]}, and this configuration has more.`;

export function takeFirst<T>({ exceeded }: Source, items: T[], limit: ReadLimit): T[] {
  if (items.length > MAX_READ[limit]) exceeded.add(limit);
  return items.slice(0, MAX_READ[limit]);
}

/** For settings, of which the later one wins. */
export const takeLast = <T>(source: Source, items: T[], limit: ReadLimit): T[] =>
  takeFirst(source, items.toReversed(), limit).reverse();
