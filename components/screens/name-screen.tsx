/** Asks the user to type the cluster's name, so that no data is lost through a stray key press or a mix-up. */

import { type ReactNode, useState } from 'react';
import { t } from '../../src/base/language.ts';
import { useWindowSize } from '../../src/terminal/ink.ts';
import { KEYS } from '../common-keys.ts';
import { Frame } from '../frame.tsx';
import { LEVEL, useBindings } from '../keys.tsx';
import { BLANK, bold, dim, line, notice, paragraph } from '../lines.ts';
import type { Prompt } from '../prompt-queue.ts';
import { useTextInput } from '../widgets/text-input.ts';

export function NameScreen({ question }: { question: Extract<Prompt, { kind: 'name' }> }): ReactNode {
  const { cluster, text, answer } = question;
  const { columns } = useWindowSize();
  const [typed, setTyped] = useState('');
  const [isWrong, setWrong] = useState(false);
  const change = (next: string) => {
    setWrong(false);
    setTyped(next);
  };
  const input = useTextInput({ value: typed, onChange: change, level: LEVEL.question });
  useBindings(
    [
      {
        keys: ['enter'],
        hint: t`continue to the plan`,
        run: () => (typed.trim() === cluster ? answer(true) : setWrong(true)),
      },
      { keys: [KEYS.back], hint: t`no, change nothing`, run: () => answer(false) },
    ],
    { level: LEVEL.question, modal: true },
  );
  return (
    <Frame
      title={line(bold(cluster), dim(t`   no changes yet`))}
      body={[
        paragraph(text, columns - 2, { indent: 1 }),
        BLANK,
        paragraph(t`To continue, type the cluster name, ${cluster}:`, columns - 2, { indent: 1 }),
        BLANK,
        line('   ', input.field(columns - 4)),
        isWrong && [BLANK, notice('warn', t`That does not match. The cluster name is ${cluster}.`, columns - 2)],
      ]}
    />
  );
}
