/** The wizard's question for the hosts' DNS names, with one field for each host. */

import type { ReactNode } from 'react';
import { t } from '../../../src/base/language.ts';
import { useWindowSize } from '../../../src/terminal/ink.ts';
import { findQuestion } from '../../../src/wizard/sequence.ts';
import type { ResolvedNames, WizardAction } from '../../../src/wizard/types.ts';
import { renderBelow } from './common.ts';
import { useHostFields } from './fields.ts';
import { QuestionFrame, type QuestionProps } from './question-frame.tsx';

export function NamesQuestion(props: QuestionProps & { resolvedNames: ResolvedNames }): ReactNode {
  const { state, dispatch, resolvedNames } = props;
  const { columns } = useWindowSize();
  const hosts = state.answers.hosts ?? [];
  // Invalid text is kept in `state.typed.names` for the next visit, as one line "HOST TEXT" for each host.
  const invalidTexts = new Map(
    (state.typed.names ?? '').split('\n').flatMap((each) => {
      const [, name, text] = /^(\S+) (.*)$/.exec(each) ?? [];
      return text !== undefined && hosts.some((host) => host.name === name) ? [[name ?? '', text] as const] : [];
    }),
  );
  const { lines } = useHostFields(
    hosts.map(({ name }, index) => ({
      index,
      field: 'dnsNames',
      label: name,
      placeholder: t`e.g. ${name}.home`,
      typed: invalidTexts.get(name),
    })),
    {
      hosts,
      resolvedNames,
      cells: columns,
      onChange: ({ index, label }, text, isValid) => {
        const nextInvalidTexts = new Map(invalidTexts);
        if (isValid) {
          nextInvalidTexts.delete(label);
          dispatch({ type: 'editHost', index, field: 'dnsNames', text });
        } else nextInvalidTexts.set(label, text);
        dispatch({ type: 'type', text: [...nextInvalidTexts].map(([name, each]) => `${name} ${each}`).join('\n') });
      },
      onEnd: () => dispatch({ type: 'next' }),
    },
  );
  return <QuestionFrame {...props} lines={[lines, renderBelow(props, columns)]} />;
}

/**
 * The same fields, opened from the host list, where names are optional. If all hosts have one afterward, the wizard
 * asks whether etcd should use the names or the addresses.
 */
export function HostNames({
  onDone,
  ...props
}: QuestionProps & { resolvedNames: ResolvedNames; onDone(): void }): ReactNode {
  const allHostsHaveNames = props.state.answers.hosts?.every(({ dnsNames }) => dnsNames.length > 0);
  const dispatch = (action: WizardAction) => {
    if (action.type === 'editHost') props.dispatch(action);
    if (action.type !== 'next') return;
    onDone();
    if (allHostsHaveNames) props.dispatch({ type: 'edit', id: 'addressing' });
  };
  const question = {
    ...(findQuestion('names') ?? props.question),
    hint: () => t`optional; separate several names with spaces`,
  };
  return <NamesQuestion {...props} question={question} message={undefined} dispatch={dispatch} onBack={onDone} />;
}
