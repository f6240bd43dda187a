/** A screen with one text field that also takes pastes of many lines, such as a log. */

import { type ReactNode, useEffect, useRef, useState } from 'react';
import { cleanLine } from '../../../src/base/clean.ts';
import { formatCount } from '../../../src/base/format.ts';
import { t } from '../../../src/base/language.ts';
import { MAX_COUNT } from '../../../src/base/limits.ts';
import { useWindowSize } from '../../../src/terminal/ink.ts';
import { take } from '../../../src/terminal/width.ts';
import { KEYS } from '../../common-keys.ts';
import { Frame } from '../../frame.tsx';
import { LEVEL, useBindings } from '../../keys.tsx';
import { accent, BLANK, bold, dim, line, notice, paragraph } from '../../lines.ts';
import { useTextInput } from '../../widgets/text-input.ts';

export interface DoctorPasteProps {
  title: string;
  why: string;
  /** Why the last answer did not work. */
  problem?: string | undefined;
  /** Footer hint of Enter. */
  verb: string;
  /** A default, or text from an earlier visit. */
  initial?: string | undefined;
  /** A paste replaces `initial` while that is unchanged, instead of continuing it. */
  isSuggestion?: boolean;
  mayBeEmpty?: boolean;
  onSubmit(text: string): void;
  /** The answer may be a path on this computer. */
  isPath?: boolean;
  onBack(): void;
}

/**
 * Terminals without paste markers send line ends as Enter, followed at once by the next line. Text that arrives
 * within this many milliseconds after Enter belongs to the paste.
 */
const PASTE_PAUSE_MS = 90;
/** An initial text with more characters is treated as pasted, instead of being put into the field. */
const MAX_EDITED = 500;
/** Only the last lines of the text are shown. */
const SHOWN_LINES = 6;
const TOO_LONG = t`This text is too long: the limit is ${MAX_COUNT.pastedCharacters / 1e6} million characters. Clear it and paste a part, or save it as a file for doctor --explain.`;

/**
 * Matches input that is a whole path or command line, and so replaces the suggested answer. A single typed character or
 * a completion does not match, and continues the suggestion.
 */
const WHOLE_ANSWER = /^[/~].|\S\s/;

export function DoctorPaste({
  title,
  why,
  problem,
  verb,
  initial = '',
  isSuggestion,
  mayBeEmpty,
  isPath,
  onSubmit,
  onBack,
}: DoctorPasteProps): ReactNode {
  const { columns } = useWindowSize();
  const isEditable = !initial.includes('\n') && initial.length <= MAX_EDITED;
  // The handlers read the text from this ref, because several input events can arrive before the next render.
  const latestText = useRef(isEditable ? { pasted: '', typed: initial } : { pasted: initial, typed: '' });
  const [pasted, setPasted] = useState(latestText.current.pasted);
  const [typed, setTyped] = useState(latestText.current.typed);
  // Runs for `PASTE_PAUSE_MS` after Enter, and then submits the text.
  const submitTimer = useRef<NodeJS.Timeout>(undefined);
  const setText = (next: { pasted: string; typed: string }) => {
    // A refused text only needs to stay too long, until it is cleared.
    if (isTooLong(latestText.current) && isTooLong(next)) return;
    latestText.current = next;
    setPasted(latestText.current.pasted);
    setTyped(latestText.current.typed);
  };
  const getWholeText = () => joinText(latestText.current.pasted, latestText.current.typed);
  // Whether the field still holds the suggested answer.
  const isUntouched = () => isSuggestion === true && latestText.current.typed === initial;
  const field = useTextInput({
    value: typed,
    isPath: isPath && pasted === '',
    onChange: (text) => {
      const { current } = latestText;
      if (submitTimer.current !== undefined) {
        // More text right after Enter: it ended a pasted line.
        clearTimeout(submitTimer.current);
        submitTimer.current = undefined;
        const added = text.startsWith(current.typed) ? text.slice(current.typed.length) : text;
        return setText({ pasted: joinText(current.pasted, current.typed), typed: added });
      }
      const added = text.startsWith(initial) ? text.slice(initial.length) : '';
      setText({ ...current, typed: isUntouched() && WHOLE_ANSWER.test(added) ? added : text });
    },
    onPasteLines: (text) => {
      const { current } = latestText;
      clearTimeout(submitTimer.current);
      submitTimer.current = undefined;
      setText({ pasted: joinText(current.pasted, `${isUntouched() ? '' : current.typed}${text}`), typed: '' });
    },
    placeholder: pasted === '' ? t`paste or type here` : '',
  });
  useEffect(() => () => clearTimeout(submitTimer.current), []);
  const isEmpty = joinText(pasted, typed).trim() === '';
  const isRefused = isTooLong({ pasted, typed });
  const shownProblem = isRefused ? TOO_LONG : problem;
  // These keys take precedence over those of the field, which would clear only its own line.
  useBindings(
    [
      {
        keys: ['enter'],
        hint: isRefused || (isEmpty && !mayBeEmpty) ? undefined : verb,
        help: verb,
        run: () => {
          clearTimeout(submitTimer.current);
          submitTimer.current = setTimeout(() => {
            submitTimer.current = undefined;
            if (isTooLong(latestText.current)) return;
            if (mayBeEmpty || getWholeText().trim() !== '') onSubmit(getWholeText());
          }, PASTE_PAUSE_MS);
        },
      },
      !isEmpty && { keys: [KEYS.clear], hint: t`clear`, run: () => setText({ pasted: '', typed: '' }) },
      { keys: [KEYS.back], hint: t`back`, run: onBack },
    ],
    { level: LEVEL.widget },
  );
  const lines = pasted === '' || isRefused ? [] : pasted.replace(/\n+$/, '').split('\n');
  const shownLines = lines.slice(-SHOWN_LINES);
  const characterCount = joinText(pasted, typed).length.toLocaleString('en').replaceAll(',', ' ');
  return (
    <Frame
      title={line(bold(title))}
      body={[
        paragraph(why, columns - 2, { indent: 1, role: 'dim' }),
        BLANK,
        shownProblem !== undefined && [notice('bad', cleanLine(shownProblem), columns - 2), BLANK],
        lines.length > shownLines.length &&
          line('   ', dim(t`… ${formatCount(lines.length - shownLines.length, 'line')} above`)),
        // Log lines are long; their beginning identifies them.
        shownLines.map((each) => line('   ', dim(take(cleanLine(each.slice(0, 400)), columns - 4)))),
        line(' ', accent(`❯ `), field.field(columns - 4)),
        field.warning !== undefined && paragraph(field.warning, columns - 2, { indent: 3, role: 'dim' }),
      ]}
      tail={
        lines.length > 0 && [
          BLANK,
          line('   ', dim(t`${formatCount(lines.length, 'line')}, ${characterCount} characters`)),
        ]
      }
    />
  );
}

const isTooLong = ({ pasted, typed }: { pasted: string; typed: string }): boolean =>
  pasted.length + typed.length > MAX_COUNT.pastedCharacters;

/** Text after a paste starts on a new line. */
const joinText = (before: string, after: string): string =>
  before === '' || after === '' ? `${before}${after}` : `${before.replace(/\n$/, '')}\n${after}`;
