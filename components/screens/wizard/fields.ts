/** Text fields for the settings of hosts, validated while typing. */

import { useState } from 'react';
import { describeDnsMismatch } from '../../../src/wizard/dns-mismatch.ts';
import { editHost, formatHostField } from '../../../src/wizard/hosts.ts';
import type { HostAnswer, HostField, ResolvedNames } from '../../../src/wizard/types.ts';
import type { Rows } from '../../lines.ts';
import { type FormOptions, useForm } from '../../widgets/form.ts';

export interface HostFieldSpec {
  /** The host's position in the list. */
  index: number;
  field: HostField;
  label: string;
  placeholder: string;
  /** Initial text that is not valid yet. */
  typed?: string;
}

interface HostFieldOptions extends Pick<FormOptions, 'cells' | 'first' | 'onEnd'> {
  hosts: readonly HostAnswer[];
  resolvedNames: ResolvedNames;
  /** Called for every edit. The caller applies valid text; invalid text only stays in its field. */
  onChange(spec: HostFieldSpec, text: string, isValid: boolean): void;
}

export function useHostFields(
  specs: readonly HostFieldSpec[],
  { hosts, resolvedNames, onChange, ...options }: HostFieldOptions,
): { lines: Rows; isValid: boolean } {
  // The typed text by the field's position; undefined shows the host's present value.
  const [texts, setTexts] = useState<Record<number, string | undefined>>(() => specs.map(({ typed }) => typed));
  const validate = ({ index, field }: HostFieldSpec, text: string): string | undefined => {
    const outcome = editHost(hosts, index, field, text);
    return outcome.ok ? undefined : outcome.message;
  };
  const fields = specs.map((spec, position) => {
    const host = hosts[spec.index];
    const typed = texts[position];
    return {
      ...spec,
      value: typed ?? (host === undefined ? '' : formatHostField(host, spec.field)),
      error: typed === undefined ? undefined : validate(spec, typed),
      warning: spec.field === 'dnsNames' && host !== undefined ? describeDnsMismatch(host, resolvedNames) : undefined,
    };
  });
  const { lines } = useForm(fields, {
    ...options,
    onChange: (position, text) => {
      setTexts((before) => ({ ...before, [position]: text }));
      const spec = specs[position];
      if (spec !== undefined) onChange(spec, text, validate(spec, text) === undefined);
    },
  });
  return { lines, isValid: fields.every(({ error }) => error === undefined) };
}
