import { useState } from 'react';
import { t } from '../../../src/base/language.ts';
import { useWindowSize } from '../../../src/terminal/ink.ts';
import { formatHostField, HOST_FIELDS } from '../../../src/wizard/hosts.ts';
import type { HostAnswer, HostField, ResolvedNames, WizardAction } from '../../../src/wizard/types.ts';
import { Frame } from '../../frame.tsx';
import { useBindings } from '../../keys.tsx';
import { BLANK, bold, type Line, line, paragraph } from '../../lines.ts';
import { useHostFields } from './fields.ts';

export interface HostFormProps {
  hosts: readonly HostAnswer[];
  index: number;
  field?: HostField;
  resolvedNames: ResolvedNames;
  dispatch(action: WizardAction): void;
  title: Line;
  onDone(): void;
}

export function HostForm({ hosts, index, field: first, resolvedNames, dispatch, title, onDone }: HostFormProps) {
  const { columns } = useWindowSize();
  const host = hosts[index];
  const [before] = useState(host);
  const specs = HOST_FIELDS.map((each) => ({ ...each, index }));
  const { lines, isValid } = useHostFields(specs, {
    hosts,
    resolvedNames,
    cells: columns,
    first: HOST_FIELDS.findIndex(({ field }) => field === first),
    onChange: ({ field }, typed, valid) => {
      if (host === undefined || before === undefined) return;
      // A valid prefix of the invalid text may already have been applied.
      const text = valid ? typed : formatHostField({ ...host, [field]: before[field] }, field);
      dispatch({ type: 'editHost', index, field, text });
    },
    onEnd: onDone,
  });
  useBindings([{ keys: ['escape'], hint: t`back to the hosts`, run: onDone }]);
  const status = isValid ? t`Changes are saved as you type.` : t`Marked fields are not saved; the host is unchanged.`;
  return (
    <Frame
      title={title}
      body={[
        line(' ', bold(t`Host ${host?.name ?? ''}`)),
        BLANK,
        lines,
        BLANK,
        paragraph(status, columns - 4, { indent: 3, role: 'dim' }),
      ]}
    />
  );
}
