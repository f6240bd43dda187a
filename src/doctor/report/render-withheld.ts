/** The edits of a client's settings that a repair leaves to the user. */

import { t } from '../../base/language.ts';
import { unique } from '../../base/unique.ts';
import type { ClientFix } from '../client/fixes.ts';
import { reportFileChange } from './render-fix.ts';
import { head, type ReportSection, text } from './sections.ts';

export function reportWithheld(fixes: readonly ClientFix[]): ReportSection[] {
  const edits = fixes.flatMap(({ files }) =>
    files.flatMap(({ path, edits }) => edits.map((edit) => ({ ...edit, file: path }))),
  );
  return [
    head('warn', t`The doctor leaves this edit to you.`),
    ...unique(fixes.flatMap(({ warnings = [] }) => warnings)).map((warning) => text(warning)),
    ...reportFileChange({ words: [], commands: [], edits }),
  ];
}
