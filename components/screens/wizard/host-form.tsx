/** The wizard's form for editing one host: its name, address, login, DNS names and zone. */

import { useState } from 'react';
import { t } from '../../../src/base/language.ts';
import { useWindowSize } from '../../../src/terminal/ink.ts';
import { formatHostField, HOST_FIELDS } from '../../../src/wizard/hosts.ts';
import type { HostAnswer, HostField, ResolvedNames } from '../../../src/wizard/types.ts';
import { BLANK, paragraph } from '../../lines.ts';
import { useHostFields } from './fields.ts';
import { QuestionFrame, type QuestionProps } from './question-frame.tsx';

const WHY = t`etcd listens on the address, so it must never change. The login is used only for SSH. DNS names are added to the host’s certificates. Hosts that could fail together share a zone.`;

export interface HostFormProps extends QuestionProps {
  hosts: readonly HostAnswer[];
  index: number;
  /** The field that has the cursor at first. */
  field?: HostField;
  resolvedNames: ResolvedNames;
  onDone(): void;
}

export function HostForm(props: HostFormProps) {
  const { hosts, index, field: initialField, resolvedNames, dispatch, onDone } = props;
  const { columns } = useWindowSize();
  const host = hosts[index];
  const [originalHost] = useState(host);
  const specs = HOST_FIELDS.map((each) => ({ ...each, index }));
  const { lines, isValid } = useHostFields(specs, {
    hosts,
    resolvedNames,
    cells: columns,
    first: HOST_FIELDS.findIndex(({ field }) => field === initialField),
    onChange: ({ field }, typed, valid) => {
      if (host === undefined || originalHost === undefined) return;
      // Invalid text restores the original value, because a valid prefix of that text may already have been applied.
      const text = valid ? typed : formatHostField({ ...host, [field]: originalHost[field] }, field);
      dispatch({ type: 'editHost', index, field, text });
    },
    onEnd: onDone,
  });
  const status = isValid ? t`Changes are saved as you type.` : t`Marked fields are not saved; the host is unchanged.`;
  return (
    <QuestionFrame
      {...props}
      question={{ ...props.question, title: t`Host ${host?.name ?? ''}`, why: WHY }}
      onBack={onDone}
      lines={[lines, BLANK, paragraph(status, columns - 4, { indent: 3, role: 'dim' })]}
    />
  );
}
