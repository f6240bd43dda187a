/** Removes the data that a restore has prepared and never used. It holds all keys, and is as large as the database. Pure. */
import { t } from '../base/language.ts';
import { quoteAll } from '../base/quote.ts';
import { getRestoreFolder } from '../runtimes/layout.ts';
import { planAction } from './action.ts';
import type { Action } from './types.ts';
import type { HostView } from './view.ts';

/** Nothing is lost: a restore that is run again prepares the data anew from its snapshot. */
export function planRestoreCleanup({ name, layout, facts }: HostView, round = 1): Action[] {
  const folder = getRestoreFolder(layout);
  if (facts.files[folder]?.kind !== 'folder') return [];
  return planAction('mend', name, {
    id: `abandoned-restore:${name}`,
    title: t`delete the unused data of a canceled restore`,
    why: t`${folder} is a copy of the snapshot, with all of its keys.`,
    commands: [quoteAll(['rm', '-rf', folder])],
    round,
  });
}
