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
  const standard = question.default(state.answers, state.context);
  const value =
    state.typed[question.id] ?? (state.answered.includes(question.id) ? question.format(state.answers) : '');
  const input = useTextInput({
    value,
    proposal: standard,
    isPath: question.isPath,
    onChange: (text) => dispatch({ type: 'type', text }),
  });
  useBindings({
    keys: ['enter'],
    hint: value !== '' || standard === '' ? t`next` : width(standard) > 30 ? t`accept` : t`use ${standard}`,
    run: () => dispatch({ type: 'next', text: input.answer }),
  });
  const field = line(' ', renderPointer(true), input.field(columns - 4));
  return <QuestionFrame {...props} lines={[field, renderBelow(props, columns, input.warning)]} />;
}
