/**
 * Finds the user's command in pasted terminal text: an etcdctl, curl or wget line, or the line that starts a script.
 */

import type { Edit } from '../edit.ts';
import { isFreeOfSecrets } from './apply-edits.ts';

/**
 * An etcdctl command at the start of a line or after a shell prompt, with sudo, variables, `docker exec` and its continuation lines.
 * For example, all after "$ " in `pi@pi1:~$ sudo ETCDCTL_API=3 /usr/bin/etcdctl member list`.
 */
const ETCDCTL_COMMAND =
  /(?:^|[$#%] )((?:sudo |[A-Z_]+=\S* ){0,99}(?:(?:docker|podman)(?:[- ]compose)? (?:\S+ ){0,6}?exec (?:\S+ ){1,12}?)?(?:[\w./-]*\/)?etcdctl (?:-|(?:member|endpoint|get|put|del|snapshot|alarm)\b)(?:.*\\\n)*.*)/m;

export const findEtcdctlCommand = (text: string): string | undefined => ETCDCTL_COMMAND.exec(text)?.[1];

/**
 * An etcdctl, curl or wget command, in the same positions as `ETCDCTL_COMMAND`. The tools' error messages do not match,
 * because those have a colon after the name.
 */
const TOOL_COMMAND =
  /(?:^ *|[$#%] )((?:sudo |[A-Z_]+=\S* ){0,99}(?:(?:docker|podman)(?:[- ]compose)? (?:\S+ ){0,6}?exec (?:\S+ ){1,12}?)?(?:[\w./-]*\/)?(?:etcdctl|curl|wget) (?:.*\\\r?\n)*.*)/m;

function splitAtCommand(text: string) {
  const [before, command, ...rest] = text.split(TOOL_COMMAND);
  // With a second command, it is unknown which is meant.
  return command === undefined || rest.length > 1 ? undefined : { before, command, after: rest[0]?.trimEnd() };
}

/** @returns the edit that puts sudo before the text's only command */
export function addSudo(text: string): Edit[] {
  const { before = '', command = '' } = splitAtCommand(text) ?? {};
  // The edit shows only the first word, up to "=": the value of a variable may be a password.
  const old = /^[^= ]+[= ]/.exec(command)?.[0];
  return old === undefined ? [] : [{ line: before.split('\n').length, old, text: `sudo ${old}` }];
}

/** @returns the corrected command in one line; undefined if it may hold a secret, or other lines have changed too */
export function formatCorrectedCommand(original: string, corrected: string): string | undefined {
  const [oldParts, newParts] = [original, corrected].map(splitAtCommand);
  if (
    oldParts === undefined ||
    newParts === undefined ||
    oldParts.before !== newParts.before ||
    oldParts.after !== newParts.after
  )
    return undefined;
  const line = newParts.command.replace(/ *\\\r?\n\s*/g, ' ').trim();
  return isFreeOfSecrets(line.replace(/["']/g, '')) ? line : undefined;
}

const INTERPRETER = /^(?:python[\d.]*|node(?:js)?|tsx|(?:ba|da|a|z)?sh|ruby|perl|php)$/;

/** @returns a line like `python app.py` that begins a pasted text, or follows a shell prompt in it */
export function findScriptCommand(text: string): string | undefined {
  const lines = text.trim().split('\n');
  // A prompt is up to 200 characters followed by "$ ", "# " or "% ".
  const typed = lines.flatMap((line, index) => /^.{0,200}?[$#%] (.+)/.exec(line)?.[1] ?? (index === 0 ? line : []));
  // Without a file extension, "node is not ready" would count.
  return typed.find((line) => /\.\w+$/.test(findScript(line)?.file ?? ''))?.trim();
}

/** @returns the script of a line like `python app.py`; undefined if its arguments may be etcd settings themselves */
export function findScript(line: string): { file: string; hasSudo: boolean } | undefined {
  const text = line.trim();
  // A second line, a URL or a port suggests settings instead of a command.
  if (/\n|:\/\/|:\d/.test(text)) return undefined;
  const words = [...text.matchAll(/"([^"]*)"|'([^']*)'|\S+/g)].map(
    ([word, double, single]) => double ?? single ?? word,
  );
  const hasSudo = words[0] === 'sudo';
  const [program = '', ...args] = words.slice(hasSudo ? 1 : 0);
  const file = findScriptArgument(program, args);
  return file === undefined ? undefined : { file, hasSudo };
}

/** @returns undefined unless the program is an interpreter that runs a file */
export function findScriptArgument(program: string, args: readonly string[]): string | undefined {
  if (!INTERPRETER.test(program.replace(/.*\//, ''))) return undefined;
  // The script is the first argument after common switches such as -u. Any other option, such as -c or -m, rules one
  // out.
  const file = args.find((word) => !/^-[uexBO]+$/.test(word));
  return file && !file.startsWith('-') ? file : undefined;
}
