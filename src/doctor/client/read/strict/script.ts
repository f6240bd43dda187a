/**
 * Finds the syntax errors that keep a shell from running a command as it was meant, such as a missing backslash or
 * quote.
 */
import { t } from '../../../../base/language.ts';
import {
  append,
  findMeant,
  noteLostSetting,
  noteNotAllowed,
  noteRefusal,
  rename,
  replace,
  unmatchedQuote,
} from '../notes.ts';
import {
  type Field,
  getLead,
  getOwnText,
  type Note,
  parseOnce,
  type Source,
  slice,
  type TextRange,
  type Value,
} from '../source.ts';

export const isScript = (source: Source): boolean =>
  /^#!.*sh\b/.test(getOwnText(source)) || /\.(?:ba|z)?sh$/.test(source.currentFile.path ?? '');

/** Whether a shell's rules apply to the file. Commands are also found in YAML, source code and Windows scripts. */
export const isShellFile = parseOnce((source): boolean => {
  if (!source.isVerbatimFile) return false;
  if (isScript(source)) return true;
  const text = getOwnText(source);
  // A file extension other than .env and .txt, or a path with a Windows drive letter.
  const isOtherFileType = /\.(?!env$|txt$)\w+$|^[A-Za-z]:/.test(source.currentFile.path ?? '');
  const hasCommand = /^(?:export|sudo|docker|curl|wget) |etcdctl /m.test(text);
  const isYamlOrOtherScript = /^[ \t]*[\w-]+:(?:\s|$)|^#!/m.test(text);
  return !isOtherFileType && hasCommand && !isYamlOrOtherScript;
});

/** Text whose quotes do not count: a comment, a here-document, a $'…' string, or an escaped character. */
const UNQUOTED =
  /(?<![^\s;(])#.*|<<-? *\\?(["']?)([A-Za-z_][\w-]*)\1[\s\S]*?(?:\n\s*\2(?=\n|$)|$)|<<<|\$'(?:\\.|[^'\\])*'|\\[\s\S]/y;

/** @returns the offset of the quote that most likely lacks its partner */
export function findUnmatchedQuote(text: string): number | undefined {
  // The offsets of the open quotes, and of the brackets of a `$(…)` within double quotes.
  const open: number[] = [];
  // The first string that ran past the end of its line is the likeliest culprit.
  let suspect: number | undefined;
  for (let at = 0; at < text.length; at++) {
    const [character, innermostOpener] = [text.charAt(at), text.charAt(open.at(-1) ?? -1)];
    if (innermostOpener === '"' || innermostOpener === "'") {
      if (character === innermostOpener) open.pop();
      else if (character === '\n') suspect ??= open.at(-1);
      else if (innermostOpener === '"' && character === '\\') at++;
      else if (innermostOpener === '"' && text.startsWith('$(', at)) open.push(++at);
      continue;
    }
    UNQUOTED.lastIndex = at;
    if (UNQUOTED.test(text)) at = UNQUOTED.lastIndex - 1;
    else if (character === '"' || character === "'" || (innermostOpener && character === '(')) open.push(at);
    else if (character === ')') open.pop();
  }
  return open.length === 0 ? undefined : (suspect ?? open[0]);
}

export const checkScript = parseOnce((source): Note[] => {
  const { start, hasCrlf, path = '' } = source.currentFile;
  // Only a file with a Unix path is known to be run by a Unix shell.
  if (hasCrlf && path.startsWith('/')) {
    const note = noteRefusal(start, t`The file has Windows line endings, which a shell reads as part of each line.`);
    return [{ ...note, words: t`Save it with Unix line endings (LF).` }];
  }
  const at = findUnmatchedQuote(getOwnText(source));
  return at === undefined ? [] : [unmatchedQuote(source, start + at)];
});

export const lostBackslash = (word: TextRange, canAppend: boolean): Note =>
  noteLostSetting(
    word.end,
    t`The command ends here, because no backslash joins it to the next line.`,
    canAppend ? append(word, ' \\') : undefined,
  );

/**
 * The reader joins lines that look like one command. This reports each line break at which the real shell or systemd
 * would not.
 */
export function checkLineBreaks(source: Source, words: TextRange[], isUnit: boolean): Note[] {
  return words.slice(0, -1).flatMap((word, index): Note | [] => {
    const written = source.text.slice(word.end, words[index + 1]?.start);
    // systemd skips comment lines within a command. For a shell, a comment is cut down to its "#", because a backslash
    // at its end joins no lines.
    const between = isUnit ? written.replace(/(?<=\n)[ \t]*[#;].*\n/g, '') : written.replace(/#.*/g, '#');
    const padded = /^[ \t]*\\[ \t]+(?=\n)/.exec(between)?.[0];
    if (padded !== undefined) {
      const splices = replace({ start: word.start, end: word.end + padded.length }, `${slice(source, word)} \\`);
      return noteLostSetting(word.end, t`A space after the backslash ends the command here.`, splices);
    }
    if (between.includes('\u00a0'))
      return noteRefusal(word.end, t`This line has a no-break space instead of an ordinary one.`);
    // Appending a backslash helps only if a single line break, and no comment, lies between the two words.
    return /(?<!\\)\n/.test(between) ? lostBackslash(word, /^[ \t]*\n[ \t]*$/.test(between)) : [];
  });
}

const WRAPPER = /^(?:sudo|exec)$/;

/** Checks a command's first word: a flag in its place, an `export` before a command, or a misspelled tool. */
export function checkCommandStart(source: Source, words: Value[]): Note[] {
  const first = words.find(({ text }) => !/^\w+=/.test(text) && !WRAPPER.test(text));
  if (first === undefined) return [];
  if (first.text.startsWith('-')) {
    // As in "sudo -u app etcdctl".
    const isOfWrapper = words.slice(0, words.indexOf(first)).some(({ text }) => WRAPPER.test(text));
    return isOfWrapper ? [] : [noteRefusal(first.start, t`This line starts with a flag instead of a command.`)];
  }
  const word = { ...first, name: first.text };
  // As in "export ETCDCTL_API=3 etcdctl --cacert …". The correction deletes the word and the space after it.
  if (first.text === 'export' && words.some(({ text }) => text.startsWith('--')))
    return [
      {
        ...noteNotAllowed(word),
        settingName: 'export',
        splices: replace({ start: first.start, end: first.end + 1 }, ''),
      },
    ];
  const meant = findMeant(first.text, ['etcdctl', 'curl', 'wget', 'docker']);
  return meant === undefined ? [] : [rename(source, word, meant)];
}

export function noteUnexported(source: Source, { key, start }: Field, isUnit: boolean): Note {
  const fact = isUnit
    ? t`In a unit, variables need "Environment=".`
    : t`Variables without "export" are not passed to programs.`;
  const isFirst = getLead(source, start).trim() === '';
  const text = `${isUnit ? 'Environment=' : 'export '}${key}`;
  const splices = isFirst ? replace({ start, end: start + key.length }, text) : undefined;
  return { ...noteLostSetting(start, fact, splices), settingName: key };
}
