/** Asks for the passphrase of an exported cluster. */

import { type ReactNode, useState } from 'react';
import { WizardError } from '../../src/base/errors.ts';
import { t } from '../../src/base/language.ts';
import { checkNewPassphrase } from '../../src/base/secrets/new-passphrase.ts';
import { useWindowSize } from '../../src/terminal/ink.ts';
import { KEYS } from '../common-keys.ts';
import { Frame } from '../frame.tsx';
import { LEVEL, useBindings } from '../keys.tsx';
import { BLANK, bold, dim, type Line, line, paragraph, renderError, spinner, width } from '../lines.ts';
import { useTextInput } from '../widgets/text-input.ts';

export interface PassphraseScreenProps {
  title: Line;
  description: string;
  label: string;
  /** If it rejects, its error is shown below the field, which is then empty again. */
  onEnter(passphrase: string): Promise<void>;
  onBack(): void;
}

export function PassphraseScreen({ title, description, label, onEnter, onBack }: PassphraseScreenProps): ReactNode {
  const { columns } = useWindowSize();
  const [value, setValue] = useState('');
  const [{ isBusy, error }, setState] = useState<{ isBusy?: true; error?: unknown }>({});
  const { field } = useTextInput({ value, mask: '*', onChange: setValue });
  const submit = () => {
    setValue('');
    setState({ isBusy: true });
    onEnter(value).then(
      () => setState({}),
      (thrown: unknown) => setState({ error: thrown }),
    );
  };
  useBindings(
    !isBusy && [
      value !== '' && { keys: ['enter'], hint: t`continue`, run: submit },
      { keys: [KEYS.back], hint: t`back`, run: onBack },
    ],
    { level: LEVEL.widget },
  );
  return (
    <Frame
      title={title}
      body={[
        paragraph(description, columns - 2, { indent: 1 }),
        BLANK,
        line(' ', dim(`${label}: `), isBusy ? dim(spinner) : field(columns - width(label) - 4)),
        error !== undefined && [BLANK, renderError(error, columns)],
      ]}
    />
  );
}

/** Asks twice for the passphrase of a new export or recovery kit. */
export function NewPassphraseScreen(props: {
  title: string;
  onDone(passphrase: string): void;
  onBack(): void;
}): ReactNode {
  const { title, onDone, onBack } = props;
  const [firstEntry, setFirstEntry] = useState<string>();
  const enter = async (typed: string) => {
    if (firstEntry === undefined) return setFirstEntry(checkNewPassphrase(typed));
    if (typed === firstEntry) return onDone(typed);
    setFirstEntry(undefined);
    throw new WizardError('bad-input', t`The passphrases do not match. Nothing was written.`);
  };
  return (
    <PassphraseScreen
      title={line(bold(title))}
      description={t`Choose a passphrase for the file. You need it to import the cluster, and it cannot be recovered. Anyone with both gets full access to the cluster.`}
      label={firstEntry === undefined ? t`New passphrase` : t`Confirm passphrase`}
      onEnter={enter}
      onBack={onBack}
    />
  );
}
