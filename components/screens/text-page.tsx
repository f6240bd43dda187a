/** Shows text for copying, without borders or wrapping. Long lines scroll horizontally. */

import { type ReactNode, useState } from 'react';
import { clean } from '../../src/base/clean.ts';
import { t } from '../../src/base/language.ts';
import { flatten, type Nested } from '../../src/base/nested.ts';
import { hideSecrets } from '../../src/base/secrets/hide.ts';
import { useWindowSize } from '../../src/terminal/ink.ts';
import { isShellCommand } from '../../src/terminal/plain-lines.ts';
import { take } from '../../src/terminal/width.ts';
import { Frame } from '../frame.tsx';
import { type Binding, useBindings } from '../keys.tsx';
import { BLANK, dim, type Line, line, type Rows, renderCommand, toShownText, width } from '../lines.ts';

export interface TextPageProps {
  title: Line;
  head?: Rows;
  /** {@link ScrollingText} fills the window's width and scrolls horizontally; lines stay in place. */
  body: Nested<Line | ScrollingText>;
  keys: Nested<Binding>;
  about: string;
}

export interface ScrollingText {
  text: string;
}

/** Cells that a key press scrolls horizontally. */
const SCROLL_CELLS = 20;

export function TextPage({ title, head, body, keys, about }: TextPageProps): ReactNode {
  const { columns } = useWindowSize();
  const [wantedShift, setShift] = useState(0);
  const rows = flatten<Line | ScrollingText>(body);
  const widest = Math.max(0, ...rows.map((each) => ('text' in each ? width(each.text) : 0)));
  const maxShift = Math.max(0, Math.ceil((widest - columns) / SCROLL_CELLS) * SCROLL_CELLS);
  const shift = Math.min(wantedShift, maxShift);
  useBindings([
    maxShift > 0 && [
      {
        keys: ['left'],
        label: '←→',
        hint: t`pan`,
        help: t`scroll sideways; long lines are never wrapped`,
        run: () => setShift(Math.max(0, shift - SCROLL_CELLS)),
      },
      { keys: ['right'], run: () => setShift(Math.min(maxShift, shift + SCROLL_CELLS)) },
    ],
    keys,
  ]);
  return (
    <Frame
      title={title}
      head={head}
      body={rows.map((each) => ('text' in each ? shiftText(each.text, shift) : each))}
      tail={shift < maxShift && [BLANK, line(' ', dim(t`Press the right arrow key to see the rest of long lines.`))]}
      about={about}
    />
  );
}

export const toPageText = (text: string): ScrollingText[] =>
  clean(hideSecrets(text))
    .trimEnd()
    .split('\n')
    .map((each) => ({ text: each }));

/** A command continues on the next line. A path or a setting scrolls if it is wider than the window. */
export function toCommandLine(text: string, cells: number): Line[] | Line | ScrollingText {
  if (isShellCommand(text)) return renderCommand(text, cells);
  return width(text) <= cells ? line(text) : { text };
}

/** Drops the first `by` terminal columns of the text. */
function shiftText(text: string, by: number): Line {
  const whole = toShownText(text);
  return line(whole.slice(take(whole, by).length));
}
