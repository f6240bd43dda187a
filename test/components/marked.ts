/** Rendered rows with their styles, and texts that show where a row ends. */
import type { Rows } from '../../components/lines.ts';
import { flatten } from '../../src/base/nested.ts';

/** Each styled span as {role|text}; * is bold. */
export const markRows = (rows: Rows): string[] =>
  flatten(rows).map(({ spans }) =>
    spans
      .map(({ text, role = '', bold }) =>
        text.trim() === '' || (role === '' && !bold) ? text : `{${bold ? '*' : ''}${role}|${text}}`,
      )
      .join('')
      .trimEnd(),
  );

/** One word, which fills rows to their last cell. */
export const fill = (cells: number): string => 'x'.repeat(cells);

/** The cases as one text, each below its title. */
export const joinCases = (cases: Readonly<Record<string, Rows>>): string =>
  Object.entries(cases)
    .map(([title, rows]) => [`=== ${title}`, ...markRows(rows), ''].join('\n'))
    .join('');
