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
  /** Available width, in terminal columns. */
  cells: number;
  /** Index of the field that has the focus at first. */
  first?: number;
  /** Footer hint of Enter in the last field. */
  verb?: string;
  onChange(index: number, text: string): void;
  onEnd(): void;
}

/** Cells of a row that are left for the pointer and the margins. */
const FIELD_MARGIN_CELLS = 5;

const renderValue = (value: string, placeholder: string) => (value === '' ? dim(placeholder) : value);

/** @returns the rendered lines, the index of the focused field, and a setter for that index */
export function useForm(
  fields: readonly FormField[],
  { cells, first = 0, verb = t`done`, onChange, onEnd }: FormOptions,
): { lines: Rows[]; index: number; setIndex(index: number): void } {
  const [requestedIndex, setIndex] = useState(Math.max(0, first));
  const index = Math.min(requestedIndex, fields.length - 1);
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
  const submitField = () => {
    if (focused?.error !== undefined) return;
    const firstInvalidIndex = fields.findIndex(({ error }) => error !== undefined);
    if (!isLast) setIndex(index + 1);
    else if (firstInvalidIndex !== -1) setIndex(firstInvalidIndex);
    else onEnd();
  };
  useBindings(
    [
      { keys: ['enter'], hint: isLast ? verb : t`next`, run: submitField },
      { keys: ['up', 'shift-tab'], label: '↑↓', hint: t`field`, run: () => setIndex(Math.max(0, index - 1)) },
      { keys: isPath ? ['down'] : ['down', 'tab'], run: () => setIndex(Math.min(fields.length - 1, index + 1)) },
    ],
    { level: LEVEL.widget },
  );
  const labelCells = Math.max(0, ...fields.map(({ label }) => width(label))) + 2;
  const fieldCells = cells - labelCells - FIELD_MARGIN_CELLS;
  const lines = fields.map(({ label, value, proposal = '', placeholder = proposal, error, warning }, row) => [
    line(
      ' ',
      renderPointer(row === index),
      fitWidth(row === index ? bold(label) : dim(label), labelCells),
      row === index ? input.field(fieldCells) : renderValue(value, placeholder),
    ),
    error !== undefined && notice('bad', error, cells - 6, 5),
    error === undefined && warning !== undefined && notice('warn', warning, cells - 6, 5),
    row === index && input.warning !== undefined && notice('warn', input.warning, cells - 6, 5),
  ]);
  return { lines, index, setIndex };
}
