/** A screen with one text field and a list of suggested values. A value that is rejected shows its error below. */

import { type ReactNode, useRef, useState } from 'react';
import { t } from '../../src/base/language.ts';
import { useWindowSize } from '../../src/terminal/ink.ts';
import { KEYS } from '../common-keys.ts';
import { Frame } from '../frame.tsx';
import { LEVEL, useBindings } from '../keys.tsx';
import { BLANK, bold, dim, type Line, line, notice, paragraph, renderError, renderPointer } from '../lines.ts';
import type { Proposal } from '../operations.ts';
import { useTextInput } from '../widgets/text-input.ts';

export interface ProposalScreenProps {
  title: Line;
  description: string;
  label: string;
  placeholder: string;
  /** Tab completes a path on this computer. */
  isPath?: boolean;
  /** The first proposal fills the field at the start. */
  proposals: readonly Proposal[];
  /** The value from an earlier visit. */
  initial?: string | undefined;
  /** Shown above the field. */
  warning?: string | undefined;
  /** Shown below the proposals. */
  hint?: string | undefined;
  /** The result of the previous action. */
  message?: string | undefined;
  /** Explains the screen in the help. */
  about: string;
  /** Rejects if the value cannot be used. */
  check(value: string): Promise<void>;
  onDone(value: string): void;
  /** Footer hint of Enter. */
  verb?: string;
  /** A second action for the value, on Ctrl-T. */
  also?: { hint: string; help: string; run(value: string): void };
  onBack(): void;
}

export function ProposalScreen(props: ProposalScreenProps): ReactNode {
  const { title, description, label, placeholder, proposals, initial, hint, message, about, onDone, onBack } = props;
  const { also, verb = t`show plan` } = props;
  const { columns } = useWindowSize();
  const [value, setValue] = useState(initial ?? proposals[0]?.value ?? '');
  const [error, setError] = useState<unknown>();
  // The answer to a check counts only for the value that is still in the field.
  const latest = useRef(value);
  const change = (next: string) => {
    latest.current = next;
    setError(undefined);
    setValue(next);
  };
  const submit = (done = onDone) => {
    const wanted = value.trim();
    const isLatest = () => latest.current === value;
    props.check(wanted).then(
      () => isLatest() && done(wanted),
      (thrown: unknown) => isLatest() && setError(thrown),
    );
  };
  const chosen = proposals.findIndex((each) => each.value === value);
  const move = (by: 1 | -1) => {
    // -1 means that the typed text is no proposal. Down then leads to the first proposal, and Up to the last.
    const from = chosen === -1 && by === -1 ? 0 : chosen;
    change(proposals[(from + by + proposals.length) % proposals.length]?.value ?? value);
  };
  const { field, warning: inputWarning } = useTextInput({ value, placeholder, isPath: props.isPath, onChange: change });
  useBindings(
    [
      value.trim() !== '' && { keys: ['enter'], hint: verb, run: () => submit() },
      value.trim() !== '' && also !== undefined && { keys: ['ctrl-t'], ...also, run: () => submit(also.run) },
      proposals.length > 0 && [
        {
          keys: ['up'],
          label: '↑↓',
          hint: t`choose`,
          help: t`fills in another suggestion`,
          run: () => move(-1),
        },
        { keys: ['down'], run: () => move(1) },
      ],
      { keys: [KEYS.clear], hint: t`clear`, run: () => change('') },
      { keys: [KEYS.back], hint: t`back`, run: onBack },
    ],
    { level: LEVEL.widget },
  );
  return (
    <Frame
      title={title}
      head={[
        paragraph(description, columns - 2, { indent: 1 }),
        props.warning !== undefined && notice('warn', props.warning, columns - 2),
        BLANK,
        line(' ', dim(`${label}: `), field(columns - label.length - 4)),
        inputWarning !== undefined && notice('warn', inputWarning, columns - 2),
        BLANK,
      ]}
      body={
        error === undefined
          ? [
              proposals.map(({ text }, index) =>
                line(' ', renderPointer(index === chosen), index === chosen ? bold(text) : text),
              ),
              hint !== undefined && [
                proposals.length > 0 && BLANK,
                paragraph(hint, columns - 2, { indent: 1, role: 'dim' }),
              ],
            ]
          : renderError(error, columns)
      }
      message={message}
      about={about}
    />
  );
}
