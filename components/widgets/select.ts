/** A list with one selected item. */

import { useState } from 'react';
import { t } from '../../src/base/language.ts';
import { LEVEL, useBindings } from '../keys.tsx';

export interface SelectOptions {
  count: number;
  onChoose(index: number): void;
  initial?: number;
  /** The selected index, if the caller stores it. The caller then updates it in `onMove`. */
  index?: number;
  onMove?(index: number): void;
  /** False turns the list's keys off. */
  active?: boolean;
  /** Footer hint of Enter; undefined if it does nothing with the selected item. */
  verb?: string | ((index: number) => string | undefined);
  /** Priority of the key bindings; see `LEVEL`. */
  level?: number;
}

/** @returns the selected index and a setter */
export function useSelect({
  count,
  onChoose,
  initial = 0,
  index: callerIndex,
  onMove,
  active = true,
  verb = t`choose`,
  level = LEVEL.widget,
}: SelectOptions): [number, (index: number) => void] {
  const [ownIndex, setOwnIndex] = useState(initial);
  const setIndex = onMove ?? setOwnIndex;
  const index = Math.max(0, Math.min(callerIndex ?? ownIndex, count - 1));
  const move = (by: 1 | -1) => setIndex((index + by + count) % count);
  const hint = typeof verb === 'string' ? verb : verb(index);
  useBindings(
    [
      {
        keys: ['up', 'shift-tab'],
        label: '↑↓',
        hint: t`move`,
        help: t`move up and down (or k and j)`,
        run: () => move(-1),
      },
      { keys: ['down', 'tab'], run: () => move(1) },
      { keys: ['home'], run: () => setIndex(0) },
      { keys: ['end'], run: () => setIndex(count - 1) },
      hint !== undefined && { keys: ['enter'], hint, run: () => onChoose(index) },
    ],
    { level, active: active && count > 0 },
  );
  return [index, setIndex];
}
