/** Text fields, one of which has the focus. Errors and warnings are shown below their field. */

import { useState } from 'react';
import { t } from '../../src/base/language.ts';
import { LEVEL, useBindings } from '../keys.tsx';
import { bold, dim, fitWidth, line, notice, type Rows, renderPointer, width } from '../lines.ts';
import { type TextInputOptions, useTextInput } from './text-input.ts';

export interface FormField extends Pick<TextInputOptions, 'placeholder' | 'proposal'> {
  label: string;
  value: string;
  /** Tab completes a path on this computer. In an empty field it moves on. */
  isPath?: boolean;
  /** Enter ends the form here, since the fields below are optional. */
  isEnough?: boolean;
  /** Has to be corrected before the user can go on. */
  error?: string;
  warning?: string;
}

export interface FormOptions {
  cells: number;
  first?: number;
  /** Footer hint of Enter in the last field. */
  verb?: string;
  onChange(index: number, text: string): void;
  onEnd(): void;
}

const renderValue = (value: string, placeholder: string) => (value === '' ? dim(placeholder) : value);

/** @returns the rendered lines, the index of the focused field, and a setter for it */
export function useForm(
  fields: readonly FormField[],
  { cells, first = 0, verb = t`done`, onChange, onEnd }: FormOptions,
): { lines: Rows[]; index: number; setIndex(index: number): void } {
  const [wanted, setIndex] = useState(Math.max(0, first));
  const index = Math.min(wanted, fields.length - 1);
  const focused = fields[index];
  const isLast = index === fields.length - 1 || focused?.isEnough === true;
  const isPath = focused?.isPath === true && focused.value !== '';
  const input = useTextInput({
    isPath,
    value: focused?.value ?? '',
    placeholder: focused?.placeholder,
    proposal: focused?.proposal,
    onChange: (text) => onChange(index, text),
  });
  const goOn = () => {
    if (focused?.error !== undefined) return;
    const wrong = fields.findIndex(({ error }) => error !== undefined);
    if (!isLast) setIndex(index + 1);
    else if (wrong !== -1) setIndex(wrong);
    else onEnd();
  };
  useBindings(
    [
      { keys: ['enter'], hint: isLast ? verb : t`next`, run: goOn },
      { keys: ['up', 'shift-tab'], label: '↑↓', hint: t`field`, run: () => setIndex(Math.max(0, index - 1)) },
      { keys: isPath ? ['down'] : ['down', 'tab'], run: () => setIndex(Math.min(fields.length - 1, index + 1)) },
    ],
    { level: LEVEL.widget },
  );
  const labelCells = Math.max(0, ...fields.map(({ label }) => width(label))) + 2;
  const lines = fields.map(({ label, value, proposal = '', placeholder = proposal, error, warning }, row) => [
    line(
      ' ',
      renderPointer(row === index),
      fitWidth(row === index ? bold(label) : dim(label), labelCells),
      row === index ? input.field(cells - labelCells - 5) : renderValue(value, placeholder),
    ),
    error !== undefined && notice('bad', error, cells - 6, 5),
    error === undefined && warning !== undefined && notice('warn', warning, cells - 6, 5),
    row === index && input.warning !== undefined && notice('warn', input.warning, cells - 6, 5),
  ]);
  return { lines, index, setIndex };
}
