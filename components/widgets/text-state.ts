/** The state of a one-line text field, and how keys edit it. The control keys are those of readline. */

import { cleanLine, isHostile } from '../../src/base/clean.ts';
import { t } from '../../src/base/language.ts';
import { findPathMatches } from '../../src/terminal/complete-path.ts';
import type { Key } from '../../src/terminal/ink.ts';
import { KEYS } from '../common-keys.ts';

export interface TextState {
  text: string;
  /** In code points. */
  cursor: number;
  /** Reports characters that were removed from the input. */
  warning?: string;
  /** Set after Tab. The index is -1 while the field holds only the common prefix of the matching files. */
  completion?: { textBeforeName: string; matches: readonly string[]; matchIndex: number };
}

export const createTextState = (text: string): TextState => ({ text, cursor: [...text].length });

/** @returns undefined if the field does not use the key */
export function editText(state: TextState, key: Key): TextState | undefined {
  const before = [...state.text].slice(0, state.cursor);
  const after = [...state.text].slice(state.cursor);
  const result = (head: string[], tail: string[], warning?: string): TextState => ({
    text: [...head, ...tail].join(''),
    cursor: head.length,
    warning,
  });
  switch (key.name) {
    case 'text':
    case 'paste': {
      const { text, warning } = cleanInput(key.text);
      return result([...before, ...text], after, warning);
    }
    case 'backspace':
      return result(before.slice(0, -1), after);
    case 'delete':
    case 'ctrl-d':
      return result(before, after.slice(1));
    case 'left':
    case 'ctrl-b':
      return { text: state.text, cursor: Math.max(0, state.cursor - 1) };
    case 'right':
    case 'ctrl-f':
      return { text: state.text, cursor: Math.min(before.length + after.length, state.cursor + 1) };
    case 'home':
    case 'ctrl-a':
      return { text: state.text, cursor: 0 };
    case 'end':
    case 'ctrl-e':
      return { text: state.text, cursor: before.length + after.length };
    case KEYS.clear:
      return result([], after);
    case 'ctrl-k':
      return result(before, []);
    case 'ctrl-w':
      return result(
        [
          ...before
            .join('')
            .trimEnd()
            .replace(/(?<!\S)\S*$/, ''),
        ],
        after,
      );
    default:
      return undefined;
  }
}

/** Completes the path before the cursor as far as all matches agree. Another Tab steps through them. */
export function completePath(state: TextState): TextState {
  const before = [...state.text].slice(0, state.cursor).join('');
  const after = state.text.slice(before.length);
  const result = (text: string, completion?: TextState['completion']): TextState => ({
    ...createTextState(text),
    text: `${text}${after}`,
    completion,
  });
  if (state.completion !== undefined && state.completion.matches.length > 0) {
    const { textBeforeName, matches } = state.completion;
    const matchIndex = (state.completion.matchIndex + 1) % matches.length;
    return result(`${textBeforeName}${matches[matchIndex]}`, { textBeforeName, matches, matchIndex });
  }
  const { typed, names: matches } = findPathMatches(before);
  const textBeforeName = before.slice(0, before.length - typed.length);
  const commonPrefix = [...(matches[0] ?? '')];
  while (!matches.every((name) => name.startsWith(commonPrefix.join('')))) commonPrefix.pop();
  return result(
    `${textBeforeName}${commonPrefix.join('')}`,
    matches.length === 1 ? undefined : { textBeforeName, matches, matchIndex: -1 },
  );
}

/** Removes control and invisible characters, and replaces line breaks and tabs by spaces. */
function cleanInput(text: string): { text: string; warning?: string } {
  const singleLine = text.replace(/\s+/g, (space) => (/[\n\t]/.test(space) ? ' ' : space));
  if (!isHostile(singleLine)) return { text: singleLine };
  const kept = [...singleLine].filter((character) => cleanLine(character) === character);
  const removedCount = [...singleLine].length - kept.length;
  return {
    text: kept.join(''),
    warning:
      removedCount === 1
        ? t`one control or invisible character was removed`
        : t`${removedCount} control or invisible characters were removed`,
  };
}
