/** A wizard question that is answered with one line of text. */

import type { ReactNode } from 'react';
import { t } from '../../../src/base/language.ts';
import { useWindowSize } from '../../../src/terminal/ink.ts';
import { useBindings } from '../../keys.tsx';
import { line, renderPointer, width } from '../../lines.ts';
import { useTextInput } from '../../widgets/text-input.ts';
import { renderBelow } from './common.ts';
import { QuestionFrame, type QuestionProps } from './question-frame.tsx';

export function LineQuestion(props: QuestionProps): ReactNode {
  const { state, question, dispatch } = props;
  const { columns } = useWindowSize();
  const defaultText = question.default(state.answers, state.context);
  // What the user has typed, or else an earlier answer. An empty field proposes the default.
  const value =
    state.typed[question.id] ?? (state.answered.includes(question.id) ? question.format(state.answers) : '');
  const input = useTextInput({
    value,
    proposal: defaultText,
    isPath: question.isPath,
    onChange: (text) => dispatch({ type: 'type', text }),
  });
  const acceptHint = width(defaultText) > 30 ? t`accept` : t`use ${defaultText}`;
  useBindings({
    keys: ['enter'],
    hint: value !== '' || defaultText === '' ? t`next` : acceptHint,
    run: () => dispatch({ type: 'next', text: input.answer }),
  });
  const field = line(' ', renderPointer(true), input.field(columns - 4));
  return <QuestionFrame {...props} lines={[field, renderBelow(props, columns, input.warning)]} />;
}
