/** Asks for a path, writes a file and shows the result. Keeps the typed path after an error. */

import { type ReactNode, useState } from 'react';
import { t } from '../../src/base/language.ts';
import { nameProgram } from '../../src/base/program-name.ts';
import { useWindowSize } from '../../src/terminal/ink.ts';
import { KEYS } from '../common-keys.ts';
import { Frame } from '../frame.tsx';
import { LEVEL, useBindings } from '../keys.tsx';
import { BLANK, bold, dim, line, notice, ok, paragraph, renderCommand, renderError } from '../lines.ts';
import type { SaveResult } from '../services.ts';
import { useTextInput } from '../widgets/text-input.ts';
import { ConfirmScreen } from './confirm-screen.tsx';
import { TextPage, toCommandLine } from './text-page.tsx';

export interface SaveScreenProps {
  title: string;
  description: string;
  /** "Folder" or "File". */
  label: string;
  initial: string;
  /** Without `replace`, an existing file with other content is left alone, and the result names it as `existing`. */
  save(path: string, replace: boolean): Promise<SaveResult>;
  /** Who can read the written files. */
  permissions: string;
  onDone(): void;
}

export function SaveScreen(props: SaveScreenProps): ReactNode {
  const { title, description, label, initial, save, permissions, onDone } = props;
  const { columns } = useWindowSize();
  const [path, setPath] = useState(initial);
  const [saved, setSaved] = useState<SaveResult>();
  const [error, setError] = useState<unknown>();
  const isAsking = saved === undefined;
  const isEmpty = path.trim() === '';
  const change = (text: string) => {
    setError(undefined);
    setPath(text);
  };
  const write = (replace: boolean) => {
    setError(undefined);
    save(path.trim(), replace).then(setSaved, (thrown: unknown) => {
      setSaved(undefined);
      setError(thrown);
    });
  };
  const { field, warning } = useTextInput({
    value: path,
    placeholder: t`type a path`,
    isPath: true,
    onChange: change,
    active: isAsking,
  });
  useBindings(
    [
      !isEmpty && { keys: ['enter'], hint: t`save file`, run: () => write(false) },
      { keys: [KEYS.clear], hint: t`clear`, run: () => change('') },
      { keys: [KEYS.back], hint: t`cancel`, run: onDone },
    ],
    { level: LEVEL.widget, active: isAsking },
  );
  if (isAsking)
    return (
      <Frame
        title={line(bold(title))}
        body={[
          paragraph(description, columns - 2, { indent: 1 }),
          BLANK,
          line(' ', dim(`${label}: `), field(columns - label.length - 4)),
          isEmpty && notice('warn', t`Type a path first.`, columns - 2),
          warning !== undefined && notice('warn', warning, columns - 2),
          error !== undefined && [BLANK, renderError(error, columns)],
        ]}
        about={t`A path on this computer; ~/ is your home folder. Missing folders are created. Nothing is overwritten without asking.`}
      />
    );
  if ('existing' in saved)
    return (
      <ConfirmScreen
        title={title}
        what={[t`${saved.existing} already exists with different contents. Nothing was written.`]}
        question={t`Overwrite it?`}
        yes={t`overwrite`}
        onAnswer={(agreed) => {
          setSaved(undefined);
          if (agreed) write(true);
        }}
      />
    );
  return (
    <TextPage
      title={line(bold(title))}
      body={[
        line(' ', ok(t`✓ Saved.`)),
        saved.files.map((file) => ({ text: `   ${file}` })),
        BLANK,
        paragraph(permissions, columns - 2, { indent: 1 }),
        // An indented note is meant to be copied, such as a command.
        saved.notes?.map((note) =>
          note.startsWith('  ')
            ? toCommandLine(` ${nameProgram(note)}`, columns)
            : paragraph(note, columns - 2, { indent: 1 }),
        ),
        saved.testCommand !== undefined && [BLANK, line(' ', t`Try it:`), renderCommand(saved.testCommand, columns, 3)],
      ]}
      keys={{ keys: [KEYS.back, 'enter', 'q'], hint: t`back`, run: onDone }}
      about={t`What was saved, and where.`}
    />
  );
}
