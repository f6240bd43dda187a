/** The screen that lists a report's commands for copying, and can save its repair steps as one script. */

import { type ReactNode, useState } from 'react';
import { asWizardError } from '../../../src/base/errors.ts';
import { t } from '../../../src/base/language.ts';
import { quote } from '../../../src/base/quote.ts';
import { useWindowSize } from '../../../src/terminal/ink.ts';
import { KEYS } from '../../common-keys.ts';
import { Frame } from '../../frame.tsx';
import { useBindings } from '../../keys.tsx';
import { bold, dim, line } from '../../lines.ts';
import { renderCommands } from './commands.ts';
import { DoctorPaste } from './paste.tsx';
import type { DoctorReport } from './services.ts';

const SCRIPT_NAME = 'etcd-repair.sh';

export function DoctorCommands({ report, onBack }: { report: DoctorReport; onBack(): void }): ReactNode {
  const { commands, saveScript } = report;
  const { columns } = useWindowSize();
  // Set while the form for the script's file name is open. `problem` is why the last attempt to save failed.
  const [form, setForm] = useState<{ problem?: string }>();
  const [message, setMessage] = useState<string>();
  useBindings(
    [
      saveScript && {
        keys: ['s'],
        hint: t`save as a script`,
        help: t`saves all steps as one script, to read and run later`,
        run: () => setForm({}),
      },
      { keys: [KEYS.back, KEYS.listCommands, 'enter', 'q'], hint: t`back`, run: onBack },
    ],
    { active: form === undefined },
  );
  const save = (path: string) =>
    saveScript?.(path.trim()).then(
      (saved) => {
        setMessage(t`Saved. Read it, then run: ${`sh ${quote(saved)}`}`);
        setForm(undefined);
      },
      (error: unknown) => setForm({ problem: asWizardError(error).message }),
    );
  if (form !== undefined)
    return (
      <DoctorPaste
        title={t`Save the steps as a script`}
        why={t`Type the name of a new file on this computer. Saving changes nothing on the hosts.`}
        problem={form.problem}
        verb={t`save`}
        initial={SCRIPT_NAME}
        isSuggestion
        onSubmit={save}
        onBack={() => setForm(undefined)}
      />
    );
  return (
    <Frame
      title={line(bold(t`Commands`), dim(t`   to copy; "\\" continues on the next line`))}
      body={renderCommands(commands, columns)}
      message={message}
    />
  );
}
