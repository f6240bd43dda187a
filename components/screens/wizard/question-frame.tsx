/**
 * Layout of every question: title, body, and below it why the question is asked. The explanation stays below the
 * scrolling body, so that the field is always visible.
 */

import type { ReactNode } from 'react';
import { t } from '../../../src/base/language.ts';
import { flatten } from '../../../src/base/nested.ts';
import { useWindowSize } from '../../../src/terminal/ink.ts';
import { wrap } from '../../../src/terminal/width.ts';
import type { Question, WizardAction, WizardState } from '../../../src/wizard/types.ts';
import { KEYS } from '../../common-keys.ts';
import { Frame, type FrameProps, getBodyRows } from '../../frame.tsx';
import { LEVEL, useBindings } from '../../keys.tsx';
import { BLANK, bold, type Line, line, paragraph, type Rows } from '../../lines.ts';

export interface QuestionProps {
  state: WizardState;
  question: Question;
  dispatch(action: WizardAction): void;
  title: Line;
  onBack(): void;
  /** Why the answer is rejected. */
  message: string | undefined;
  /** Result of an earlier step; may be empty. */
  notice: string;
  /** Whether the explanation is shown. The user toggles it for all questions at once. */
  isWhyShown: boolean;
  showWhy(shown: boolean): void;
}

interface QuestionFrameProps extends QuestionProps, Pick<FrameProps, 'startsAtTop'> {
  lines: Rows;
  /** Versions of one illustration, from largest to smallest. The first that fits is shown below the lines. */
  extras?: readonly Line[][];
  /** A shorter form that replaces the lines if they and the explanation do not both fit. */
  brief?: Rows;
}

export function QuestionFrame(props: QuestionFrameProps): ReactNode {
  const {
    state,
    dispatch,
    question,
    title,
    notice,
    onBack,
    isWhyShown,
    showWhy,
    extras = [],
    brief,
    startsAtTop,
  } = props;
  const { columns, rows } = useWindowSize();
  const heading = [...wrap(question.title, columns - 2).map((each) => line(' ', bold(each))), BLANK];
  const lines = flatten(props.lines);
  const why = [BLANK, ...paragraph(question.why, Math.min(columns - 2, 90), { role: 'dim', indent: 1 })];
  const room = getBodyRows(rows) - heading.length - lines.length;
  const selectExtra = (spareRows: number) => extras.find((each) => each.length <= spareRows) ?? [];
  useBindings(
    {
      keys: [KEYS.edit],
      hint: t`settings`,
      help: t`all other settings, such as the name, DNS names and etcd version`,
      run: () => dispatch({ type: 'edit', id: 'review' }),
    },
    // The key is a letter, so it is offered only in questions without a text field.
    { active: !state.editing && ['choice', 'many', 'check'].includes(question.kind) },
  );
  useBindings([
    isWhyShown && { keys: [KEYS.back], hint: t`hide why`, run: () => showWhy(false) },
    { keys: [KEYS.back, 'shift-tab'], hint: t`back`, help: t`the previous question; answers are kept`, run: onBack },
  ]);
  // Listed after the question's own keys in the footer.
  useBindings(
    {
      // Not a letter, so that it also works in text fields.
      keys: ['ctrl-y'],
      hint: isWhyShown ? undefined : t`why`,
      help: t`show or hide the explanation for every question`,
      run: () => showWhy(!isWhyShown),
    },
    { level: LEVEL.app },
  );
  const spareRows = room - (isWhyShown ? why.length : 0);
  return (
    <Frame
      title={title}
      body={[heading, isWhyShown && spareRows < 0 && brief !== undefined ? brief : [lines, selectExtra(spareRows)]]}
      startsAtTop={startsAtTop}
      tail={isWhyShown && why}
      message={notice || undefined}
    />
  );
}
