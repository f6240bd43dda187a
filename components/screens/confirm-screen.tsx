/** Asks for confirmation. A yes is accepted only after a short delay, so that a key typed ahead confirms nothing. */

import type { ReactNode } from 'react';
import { t } from '../../src/base/language.ts';
import { useWindowSize } from '../../src/terminal/ink.ts';
import { KEYS } from '../common-keys.ts';
import { Frame } from '../frame.tsx';
import { LEVEL, useBindings } from '../keys.tsx';
import { accent, BLANK, bold, type Line, line, paragraph, width } from '../lines.ts';
import { useReadingDelay } from '../widgets/reading-delay.ts';

export interface ConfirmScreenProps {
  title: string;
  /** The text above the question, with a blank row after each item. A string is wrapped; lines are not. */
  what: readonly (string | Line | readonly Line[])[];
  question?: string;
  /** The text may need scrolling, so the question stays in sight below it. */
  isLong?: boolean;
  /** The footer's hints for the keys y and n. */
  yes: string;
  no?: string;
  onAnswer(agreed: boolean): void;
}

export function ConfirmScreen(props: ConfirmScreenProps): ReactNode {
  const { title, what, question, isLong, yes, no = t`no, change nothing`, onAnswer } = props;
  const { columns } = useWindowSize();
  const canConfirm = useReadingDelay();
  useBindings(
    [
      canConfirm && { keys: ['y'], hint: yes, run: () => onAnswer(true) },
      { keys: ['n', KEYS.back, 'q'], hint: no, run: () => onAnswer(false) },
    ],
    { level: LEVEL.question, modal: true },
  );
  const choice = canConfirm && line('   ', accent('y'), t` yes   `, accent('n'), t` no`);
  return (
    <Frame
      title={line(bold(title))}
      body={[
        what.map((each) => [
          typeof each === 'string'
            ? paragraph(each, columns - 2, { indent: 1 })
            : [each].flat().map((part) => line('   ', part)),
          BLANK,
        ]),
        question !== undefined && !isLong && line(' ', question, choice),
      ]}
      tail={question !== undefined && isLong && renderQuestion(question, choice, columns)}
    />
  );
}

/** Room for the choice, which appears later and must not move the text. */
const CHOICE_CELLS = 18;

function renderQuestion(question: string, choice: Line | false, cells: number): Line[] {
  if (width(question) + CHOICE_CELLS < cells) return [line(' ', question, choice)];
  return [...paragraph(question, cells - 2, { indent: 1 }), line(choice)];
}
