/** Gives any program a certificate: a form, the plans, and the files with a command that tests them. */

import { type ReactNode, useState } from 'react';
import { t } from '../../../src/base/language.ts';
import { CLIENT_NAME } from '../../../src/profile/names.ts';
import { useWindowSize } from '../../../src/terminal/ink.ts';
import { KEYS } from '../../common-keys.ts';
import type { PageProps } from '../../feature.ts';
import { Frame } from '../../frame.tsx';
import { useBindings } from '../../keys.tsx';
import { BLANK, bold, dim, type Line, line, ok, paragraph, renderCommand } from '../../lines.ts';
import { ErrorScreen } from '../../screens/message-screens.tsx';
import { TextPage } from '../../screens/text-page.tsx';
import { useForm } from '../../widgets/form.ts';
import { DoctorRun } from '../doctor/run.tsx';
import { describeProgramFiles, type ProgramFiles } from './targets.ts';

type Stage = { at: 'form' } | { at: 'run' } | { at: 'failed'; error: unknown } | { at: 'done'; result: ProgramFiles };

type AnotherProgramProps = Pick<PageProps, 'name' | 'services' | 'prompts' | 'onBack'>;

export function AnotherProgram({ name, services, prompts, onBack }: AnotherProgramProps): ReactNode {
  const [values, setValues] = useState(['', '', '']);
  const [stage, setStage] = useState<Stage>({ at: 'form' });
  const title = line(bold(name), dim(t`   connect another program`));
  const showForm = () => setStage({ at: 'form' });
  if (stage.at === 'form')
    return <ProgramForm {...{ title, values, onBack }} onChange={setValues} onEnd={() => setStage({ at: 'run' })} />;
  if (stage.at === 'failed') return <ErrorScreen error={stage.error} onBack={showForm} />;
  if (stage.at === 'done') return <ProgramResult {...{ title, onBack }} result={stage.result} />;
  const [client = '', prefix, place = ''] = values.map((each) => each.trim());
  const request = { client, prefix, ...(isFolder(place) ? { out: place } : { host: place }) };
  return (
    <DoctorRun
      changes
      title={t`Connecting ${client}`}
      prompts={prompts}
      run={(job) => services.connectProgram(name, request, job)}
      onDone={(result) => setStage(result === undefined ? { at: 'form' } : { at: 'done', result })}
      onFailed={(error) => setStage({ at: 'failed', error })}
      onBack={showForm}
    />
  );
}

const isFolder = (place: string): boolean => /^[~.]|[/\\]/.test(place);

interface ProgramFormProps {
  title: Line;
  values: string[];
  onChange(values: string[]): void;
  onEnd(): void;
  onBack(): void;
}

function ProgramForm({ title, values, onChange, onEnd, onBack }: ProgramFormProps): ReactNode {
  const { columns } = useWindowSize();
  const [isTried, setTried] = useState(false);
  const [client = '', prefix = '', place = ''] = values;
  const isValid = CLIENT_NAME.test(client.trim());
  const error = t`Expected ${t`a client name of letters, digits, ".", "_", "-", ":", "@"`}.`;
  const { lines, index, setIndex } = useForm(
    [
      {
        label: t`Name`,
        value: client,
        placeholder: 'my-app',
        ...(!isValid && (isTried || client !== '') && { error }),
      },
      { label: t`Key prefix`, value: prefix, placeholder: t`all keys` },
      { label: t`Files go to`, value: place, placeholder: `./etcd-${client.trim() || 'my-app'}` },
    ],
    {
      cells: columns,
      verb: t`show plan`,
      onChange: (at, text) => onChange(values.with(at, text)),
      onEnd() {
        setTried(true);
        if (isValid) onEnd();
        else setIndex(0);
      },
    },
  );
  useBindings({ keys: [KEYS.back], hint: t`back`, run: onBack });
  const about = [
    t`The program gets a certificate of its own, which you can revoke without locking out the others.`,
    t`Optional, such as /my-app/. A prefix turns on etcd’s users, after which curl and other JSON clients need a password.`,
    t`A folder on this computer, or the program’s host: a member or user@host.`,
  ][index];
  return <Frame title={title} body={[lines, BLANK, paragraph(about ?? '', columns - 2, { indent: 1, role: 'dim' })]} />;
}

function ProgramResult({ title, result, onBack }: { title: Line; result: ProgramFiles; onBack(): void }): ReactNode {
  const { columns } = useWindowSize();
  return (
    <TextPage
      title={title}
      body={[
        line(' ', ok(t`✓ Saved.`)),
        describeProgramFiles(result).map((text) => {
          if (text.startsWith(' ')) return { text: ` ${text}` };
          return text === '' ? BLANK : paragraph(text, columns - 2, { indent: 1 });
        }),
        BLANK,
        line(' ', t`Try it:`),
        renderCommand(`  ${result.testCommand}`, columns),
      ]}
      keys={{ keys: [KEYS.back, 'enter', 'q'], hint: t`back`, run: onBack }}
      about={t`What was saved, and where.`}
    />
  );
}
