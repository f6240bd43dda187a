/** Renders footer and help from the active bindings. */

import { t } from '../../src/base/language.ts';
import { type Binding, formatKey } from '../keys.tsx';
import { accent, bold, dim, fitWidth, type Line, line, paragraph, toText, width } from '../lines.ts';

/** If not all hints fit, the last one stays: it opens the help or quits. */
export function renderFooter(bindings: readonly Binding[], columns: number, most: number): Line[] {
  const hints = bindings
    .filter(({ hint }) => hint !== undefined)
    .map((binding) => line(accent(formatKey(binding)), ' ', dim(binding.hint ?? '')));
  for (let kept = hints.length; kept > 1; kept--) {
    const rows = packRows([...hints.slice(0, kept - 1), ...hints.slice(-1)], columns);
    if (rows.length <= most) return rows;
  }
  return packRows(hints.slice(0, 1), columns);
}

function packRows(hints: readonly Line[], columns: number): Line[] {
  const rows: Line[] = [];
  for (const hint of hints) {
    const joined = line(rows.at(-1), '   ', hint);
    if (rows.length > 0 && width(joined) <= columns) rows[rows.length - 1] = joined;
    else rows.push(line(' ', hint));
  }
  return rows;
}

export function renderHelp(bindings: readonly Binding[], columns: number, about?: string): Line[] {
  const stop: Binding = {
    keys: ['ctrl-c'],
    help: t`stop; press again to quit immediately (^C is Ctrl-C)`,
    run: () => {},
  };
  const shown = [...bindings.filter(({ hint, help }) => hint !== undefined || help !== undefined), stop];
  const label = Math.max(0, ...shown.map((binding) => width(formatKey(binding))));
  return [
    line(' ', bold(t`Keyboard shortcuts`)),
    ...shown.flatMap((binding) =>
      paragraph(binding.help ?? binding.hint ?? '', columns - 1, { indent: label + 6 }).map((each, row) =>
        row > 0 ? each : line('   ', fitWidth(accent(formatKey(binding)), label + 3), toText(each).trimStart()),
      ),
    ),
    ...(about === undefined ? [] : [line(), ...paragraph(about, columns - 2, { indent: 1 })]),
  ];
}
