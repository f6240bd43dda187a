/** One key copies the commands of a screen, one after another. */

import { useEffect, useState } from 'react';
import { t } from '../../src/base/language.ts';
import { flatten } from '../../src/base/nested.ts';
import { unique } from '../../src/base/unique.ts';
import { useTerminal } from '../../src/terminal/ink.ts';
import { KEYS } from '../common-keys.ts';
import type { Binding } from '../keys.tsx';
import type { Rows } from '../lines.ts';

/** Milliseconds. */
const MESSAGE_MS = 6000;
const SHOWN_CHARACTERS = 40;

const listCommands = (rows: Rows): string[] => unique(flatten(rows).flatMap(({ command }) => command ?? []));

export function useCopyKey(): { message: string | undefined; bind(all: Rows, visible: Rows): Binding | false } {
  const { copy } = useTerminal();
  const [last, setLast] = useState<{ command: string; message?: string }>();
  useEffect(() => {
    if (last?.message === undefined) return undefined;
    const timer = setTimeout(() => setLast({ command: last.command }), MESSAGE_MS);
    return () => clearTimeout(timer);
  }, [last]);
  const bind = (all: Rows, visible: Rows): Binding | false => {
    const commands = listCommands(all);
    if (copy === undefined || commands.length === 0) return false;
    const run = () => {
      const previous = commands.indexOf(last?.command ?? '');
      const firstVisible = Math.max(0, commands.indexOf(listCommands(visible)[0] ?? ''));
      const index = previous < 0 ? firstVisible : (previous + 1) % commands.length;
      const command = commands[index] ?? '';
      copy(command);
      setLast({ command, message: describeCopy(command, index, commands.length) });
    };
    const help = t`copy a command; press again for the next one. tmux needs "set -g set-clipboard on"`;
    return { keys: [KEYS.copy], hint: t`copy`, help, run };
  };
  return { message: last?.message, bind };
}

/** The terminal does not say whether it has done it. */
function describeCopy(command: string, index: number, count: number): string {
  if (count === 1) return t`Copied the command, if your terminal allows it.`;
  const text = command.replace(/\s+/g, ' ');
  const start = text.length > SHOWN_CHARACTERS ? `${text.slice(0, SHOWN_CHARACTERS)}…` : text;
  return t`Copied command ${index + 1} of ${count} ("${start}"), if your terminal allows it.`;
}
