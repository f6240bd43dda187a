import { type ReactNode, useEffect, useRef, useState } from 'react';
import { cleanLine } from '../../src/base/clean.ts';
import { formatCount } from '../../src/base/format.ts';
import { t } from '../../src/base/language.ts';
import { useWindowSize } from '../../src/terminal/ink.ts';
import { take } from '../../src/terminal/width.ts';
import { Frame } from '../frame.tsx';
import { useBindings } from '../keys.tsx';
import { accent, BLANK, bold, dim, line, paragraph } from '../lines.ts';
import { useTextInput } from '../widgets/text-input.ts';

export interface DoctorPasteProps {
  /** Text from an earlier visit. */
  initial?: string;
  onExplain(text: string): void;
  onBack(): void;
}

/**
 * Terminals without paste markers send line ends as Enter, followed at once by the next line. Text that arrives
 * within this many milliseconds after Enter belongs to the paste.
 */
const PASTE_PAUSE_MS = 90;
/** Only the last lines of the text are shown. */
const SHOWN_LINES = 6;
/** Limit of the input in characters. Longer logs can be read from a file or a pipe. */
const MAX_CHARACTERS = 8_000_000;

export function DoctorPaste({ initial = '', onExplain, onBack }: DoctorPasteProps): ReactNode {
  const { columns } = useWindowSize();
  const [pasted, setPasted] = useState(initial);
  const [typed, setTyped] = useState('');
  const now = useRef({ pasted: initial, typed: '' });
  const waiting = useRef<NodeJS.Timeout>(undefined);
  const keep = (next: { pasted: string; typed: string }) => {
    now.current = { ...next, pasted: next.pasted.slice(0, MAX_CHARACTERS) };
    setPasted(now.current.pasted);
    setTyped(now.current.typed);
  };
  const whole = () => joinText(now.current.pasted, now.current.typed);
  const field = useTextInput({
    value: typed,
    onChange: (text) => {
      const { current } = now;
      if (waiting.current !== undefined) {
        // More text right after Enter: it ended a pasted line.
        clearTimeout(waiting.current);
        waiting.current = undefined;
        const added = text.startsWith(current.typed) ? text.slice(current.typed.length) : text;
        return keep({ pasted: joinText(current.pasted, current.typed), typed: added });
      }
      keep({ ...current, typed: text });
    },
    onPasteLines: (text) => {
      const { current } = now;
      clearTimeout(waiting.current);
      waiting.current = undefined;
      keep({ pasted: joinText(current.pasted, `${current.typed}${text}`), typed: '' });
    },
    placeholder: pasted === '' ? t`paste or type here` : '',
  });
  useEffect(() => () => clearTimeout(waiting.current), []);
  const isEmpty = joinText(pasted, typed).trim() === '';
  useBindings([
    {
      keys: ['enter'],
      hint: isEmpty ? undefined : t`explain it`,
      run: () => {
        clearTimeout(waiting.current);
        waiting.current = setTimeout(() => {
          waiting.current = undefined;
          if (whole().trim() !== '') onExplain(whole());
        }, PASTE_PAUSE_MS);
      },
    },
    !isEmpty && { keys: ['ctrl-x'], hint: t`clear`, run: () => keep({ pasted: '', typed: '' }) },
    { keys: ['escape'], hint: t`back`, run: onBack },
  ]);
  const lines = pasted === '' ? [] : pasted.replace(/\n+$/, '').split('\n');
  const shown = lines.slice(-SHOWN_LINES);
  const length = joinText(pasted, typed).length.toLocaleString('en').replaceAll(',', ' ');
  return (
    <Frame
      title={line(bold(t`Paste an error or a log`))}
      body={[
        paragraph(
          t`One line will do; the whole log says more, and the command above an error as well. From etcd, etcdctl, curl, openssl, kube-apiserver, K3s, journalctl, kubectl. It stays on this computer.`,
          columns - 2,
          { indent: 1, role: 'dim' },
        ),
        BLANK,
        lines.length > shown.length &&
          line('   ', dim(t`… ${formatCount(lines.length - shown.length, 'line')} before`)),
        // Log lines are long; their beginning identifies them.
        shown.map((each) => line('   ', dim(take(cleanLine(each.slice(0, 400)), columns - 4)))),
        line(' ', accent(`❯ `), field.field(columns - 4)),
        field.warning !== undefined && paragraph(field.warning, columns - 2, { indent: 3, role: 'dim' }),
      ]}
      tail={
        lines.length > 0 && [BLANK, line('   ', dim(t`${formatCount(lines.length, 'line')}, ${length} characters`))]
      }
    />
  );
}

/** Text after a paste starts on a new line. */
const joinText = (before: string, after: string): string =>
  before === '' || after === '' ? `${before}${after}` : `${before.replace(/\n$/, '')}\n${after}`;
