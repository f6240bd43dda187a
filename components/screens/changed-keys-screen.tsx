/** Shows the old and new SSH keys of hosts, and trusts the new ones only after the user has typed a word. */

import { type ReactNode, useState } from 'react';
import { type ChangedHostKey, describeKeyPrompt, TRUST_WORD } from '../../src/base/changed-host-keys.ts';
import { t } from '../../src/base/language.ts';
import { useWindowSize } from '../../src/terminal/ink.ts';
import { KEYS } from '../common-keys.ts';
import { Frame } from '../frame.tsx';
import { LEVEL, useBindings } from '../keys.tsx';
import { BLANK, bold, dim, fitWidth, line, paragraph, type Rows, width } from '../lines.ts';
import type { Prompt } from '../prompt-queue.ts';
import { useTextInput } from '../widgets/text-input.ts';

export function ChangedKeysScreen({ question }: { question: Extract<Prompt, { kind: 'changed-key' }> }): ReactNode {
  const { keys, answer } = question;
  const { columns } = useWindowSize();
  const [typed, setTyped] = useState('');
  const input = useTextInput({ value: typed, onChange: setTyped, level: LEVEL.question });
  useBindings(
    [
      typed.trim().toLowerCase() === TRUST_WORD && {
        keys: ['enter'],
        hint: t`trust and connect`,
        run: () => answer(true),
      },
      { keys: [KEYS.back], hint: t`no, do not connect`, run: () => answer(false) },
    ],
    { level: LEVEL.question, modal: true },
  );
  const { title, why, labels, steps } = describeKeyPrompt(keys);
  const label = t`To connect anyway, type "${TRUST_WORD}": `;
  return (
    <Frame
      title={line(bold(title, 'warn'))}
      body={[
        paragraph(why, columns - 2, { indent: 1 }),
        BLANK,
        renderKeys(keys, labels, columns),
        BLANK,
        steps.map(({ text, commands }) => [
          paragraph(text, columns - 2, { indent: 1 }),
          commands.map((command) => renderCommand(command, columns)),
        ]),
      ]}
      tail={[BLANK, line(' ', bold(label), input.field(Math.max(8, columns - width(label) - 2)))]}
    />
  );
}

/** A fingerprint is never cut: in a narrow window the host's name gets its own line. */
function renderKeys(
  keys: readonly ChangedHostKey[],
  [oldLabel, newLabel]: readonly [string, string],
  columns: number,
): Rows {
  const nameCells = Math.max(...keys.map(({ host }) => width(host))) + 1;
  const labelCells = Math.max(width(oldLabel), width(newLabel)) + 1;
  return keys.map(({ host, fingerprint, old: oldKey }) => {
    const isNameInRow = 1 + nameCells + labelCells + width(fingerprint) < columns;
    const start = (name: string) => (isNameInRow ? line(' ', fitWidth(bold(name), nameCells)) : ' ');
    return [
      !isNameInRow && line(' ', bold(host)),
      line(start(host), fitWidth(dim(oldLabel), labelCells), dim(oldKey.fingerprint)),
      line(start(''), fitWidth(newLabel, labelCells), bold(fingerprint)),
    ];
  });
}

/** Breaks a long command before its -f option, with a backslash, so that it can still be copied. */
function renderCommand(command: string, columns: number): Rows {
  const at = command.indexOf(' -f ');
  if (at < 0 || width(command) + 3 < columns) return line('   ', command);
  return [line('   ', `${command.slice(0, at)} \\`), line('    ', command.slice(at))];
}
