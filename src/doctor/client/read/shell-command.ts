/** The type of a command that the shell reader (shell.ts) has found. */

import type { Statement } from './shell-outline.ts';
import type { Nesting, Word } from './shell-syntax.ts';
import type { Field, Launch, Splice, Value } from './source.ts';

export interface ShellCommand extends Launch {
  words: Word[];
  /** The statement of the script that has this command. Absent for a YAML list of arguments. */
  statement?: Statement | undefined;
  /** Set if the command is inside a word of another one, as in `sh -c "…"`. */
  nesting?: Nesting | undefined;
  /** For a nested command, how many of `words` belong to the command around it. */
  outerCount?: number | undefined;
  /** The line that reads variables from a file that the doctor has not read. */
  sourced?: Field | undefined;
  /** Inserts words at the position of another word. */
  insert(words: string[], anchor: Value, side: 'before' | 'after'): Splice[];
}
