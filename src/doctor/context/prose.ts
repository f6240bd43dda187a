/** Separates the user's prose from logs, commands and settings in a pasted text. */

import { anyOf } from '../any-of.ts';
import { isStart as startsLikeOutput } from '../log/rejoin.ts';
import { findSettings } from '../log/settings-block.ts';

/**
 * The "expected behavior" section of an issue template describes what did not happen. `\b` knows only ASCII letters, so
 * Russian and Chinese words have boundaries of their own.
 */
const EXPECTED =
  /^\W*(?:(?:(?:what|which)\b.{0,30}\bexpect\w*|expected?\b(?: \w+){0,2}|what should (?:have )?happen\w*|(?:erwartetes|gewünschtes) (?:Verhalten|Ergebnis)|comportement attendu)\b|(?<!\p{L})(?:ожидаем\S+ (?:поведение|результат)|期望(?:结果|行为)|预期(?:结果|行为)?)(?!\p{L})).{0,40}$/iu;
const MARKDOWN_HEADING = /^\s*(?:#{1,6}\s|\*\*|__)/;
/** "## Steps", "**Steps**", or a short capitalized row such as "What happened?". */
const TEMPLATE_HEADING = /^\s*(?:#{1,6}\s+\S|\*\*[^*]+\*\*:?\s*$|[A-Z][\w ]{2,40}(?:\?|:)?\s*$)/;
const MAX_HEADING_LENGTH = 80;

/** @returns for each row, whether it is in an "expected behavior" section */
export function findExpected(rows: readonly string[]): boolean[] {
  let isExpected = false;
  // After an "expected" heading in Markdown, short plain rows no longer count as headings.
  let usesMarkdownHeadings = false;
  return rows.map((row) => {
    const isHeading =
      row.length <= MAX_HEADING_LENGTH &&
      TEMPLATE_HEADING.test(row) &&
      (!usesMarkdownHeadings || MARKDOWN_HEADING.test(row));
    if (row.length <= MAX_HEADING_LENGTH && EXPECTED.test(row) && (isHeading || MARKDOWN_HEADING.test(row))) {
      isExpected = true;
      usesMarkdownHeadings = MARKDOWN_HEADING.test(row);
      return true;
    }
    if (isHeading || FENCE.test(row)) isExpected = false;
    return isExpected;
  });
}

const FENCE = /^\s*(?:`{3,}|~{3,})/;

/** First-person words and greetings in a few languages, which programs do not print. */
const PERSONAL_WORD =
  /(?<![\w'’-])(?:I|i|[Ii]'(?:m|ve|d|ll)|I’(?:m|ve|d|ll)|[Ww]e(?:'(?:re|ve|d))?|[Mm]y|[Oo]ur|me|anyone|anybody|[Hh]i(?: all| there|,)|[Hh]ello|[Hh]ey|[Tt]hanks|[Tt]hank you|[Hh]elp me|[Aa]ny (?:ideas?|help|hints?)|[Ii]ch|[Ww]ir|[Mm]ein(?:e[mnrs]?)?|[Uu]nser(?:e[mnrs]?)?|[Hh]allo|[Jj]e|[Jj]'ai|[Nn]ous|[Mm]on|[Nn]otre|[Bb]onjour)(?![\w'’-])|(?<!\p{L})(?:[Яя]|[Мм]ы|[Уу] (?:меня|нас)|[Пп]ривет|[Пп]омогите|[Пп]одскажите)(?!\p{L})|我|请问|大家|为什么|怎么|如何|吗[？?]/u;
const QUESTION =
  /^(?:[-*>\s\d.)]*)(?:what|why|how|when|where|which|who|is|are|do|does|did|can|could|should|would|has|have|any|was|wie|warum|was|kann|woran|comment|pourquoi|est-ce|как|почему|что)(?![\w-])[^{}=]*\?\W*$/iu;

/** A program's message has a reason after a colon, or a known beginning. */
const MESSAGE =
  /:\s+\S|^\s*(?:Job for|Unit |The connection to the server|Failed to (?:start|stop|restart|enable)|Error\b|Warning\b|Usage\b|Unfortunately, an|It seems like the kubelet|This error is likely|We recommend|Created symlink|command terminated|Done\b)/i;
/** How errors, and the titles of bug reports, begin. */
const FAILURE =
  /^\W*(?:can(?:['’]?t|not)|could|unable|fail\w*|invalid|no |unknown|unexpected|missing|permission|connection|received|got)\b/i;
/** Prompts, settings, tables, stack frames, and rows that begin with a bracket or path. */
const TECHNICAL_ROW = anyOf([
  // A prompt, a setting, a bracket, a stack frame, a path, a command or a URL.
  /^\s*(?:[$%>❯➜] ?(?:sudo|etcd|\.?\/|\w+ --?\w)|\[?[\w.+-]{1,32}@[\w.-]+[: ~]|[\w.-]+:\s*$|- ?[\w.-]+:|[\w.-]+\s*=|[{}[\]<+|]|at \S+\(|\/[\w.-]+\/|sudo |curl |etcdctl |kubectl |docker |systemctl |journalctl |#!|https?:\/\/\S+$)/,
  // Columns of a table.
  /\S+ {2,}\S+ {2,}\S/,
  // A source position of Go.
  /\.go:\d/,
  // Bitnami's start script.
  / ==> /,
]);
/** Flags occur in commands, but also in prose about them. */
const HAS_FLAG = /\s--[a-z]/;
const FIRST_PERSON_SUBJECT = /(?<![\w'’-])(?:I|[Ww]e)(?:['’](?:m|ve|d|ll|re))? [a-z]/;
const WORD = /^[("'“«*_`]*\p{L}[\p{L}'’-]*[)"'”»*_`.,;:!?…]*$/u;
/** Words that join others to a sentence. Messages leave most of them out. */
const FUNCTION_WORD =
  /^(?:a|an|the|and|but|or|so|to|of|in|on|at|by|for|from|with|after|before|when|while|if|then|that|this|these|it|is|are|was|were|has|have|had|does|do|did|not|no|only|also|still|now|as|there|be|one|der|die|das|und|nach|nicht|ist|mit|auf|le|la|les|et|après|est|avec|sur|после|не|и|на|в|с)$/i;

/** Longer rows are logs. */
const MAX_LENGTH = 1000;

interface Row {
  text: string;
  isFence: boolean;
  isFenced: boolean;
  /** The row is certainly not prose: a blank line, a log line, a prompt, a setting or a table. */
  isOther: boolean;
}

/** "Error log:", "The output" */
const HEADING =
  /^(?:[\p{L}/]+ ){0,3}(?:logs?|outputs?|messages?|errors?|stack ?trace|config(?:uration)?)(?: (?:is|are))? ?:?$/iu;
/** Marks of lists, quotes and emphasis. */
const MARKS = /^(?:\s*(?:>\s|[*_#]+|[-•]\s|\d+[.)]\s))+\s*/;
/** Quoted text does not show who wrote the sentence. */
const QUOTATION = /`[^`]+`|(?<=\s)["“][^"”]+["”]/g;

const listWords = (text: string): string[] => text.trim().split(/\s+/);

/**
 * Whether the row is clearly the user's: it has a personal word or is a question, and is long enough for a sentence.
 * That takes three words, or two before a colon ("My config:").
 */
const hasOwnVoice = ({ text, isOther }: Row): boolean =>
  !isOther &&
  listWords(text).length > (text.trimEnd().endsWith(':') ? 1 : 2) &&
  (PERSONAL_WORD.test(text) || QUESTION.test(text));

/**
 * Whether a row is mostly plain words, with some that only sentences have. Chinese has no spaces, so four Han
 * characters are enough.
 */
function readsAsSentence({ text, isOther, isFenced }: Row, followsOutput: boolean, isTitle: boolean): boolean {
  if (isFenced || isOther) return false;
  if (HEADING.test(text)) return true;
  if (MESSAGE.test(text) || (!isTitle && FAILURE.test(text))) return false;
  if (/\p{Script=Han}{4}/u.test(text)) return true;
  const words = listWords(text);
  const plainWords = words.filter((word) => WORD.test(word)).length;
  const functionWords = words.filter((word) => FUNCTION_WORD.test(word)).length;
  if (plainWords < words.length * 0.6) return false;
  if (followsOutput) return functionWords >= 2;
  return isTitle || functionWords >= 1;
}

function readRows(rows: readonly string[]): Row[] {
  let isFenced = false;
  const isSetting = findSettings(rows);
  return rows.map((given, index) => {
    const isFence = FENCE.test(given);
    if (isFence) isFenced = !isFenced;
    const isNeverProse = isFence || given.trim() === '' || given.length > MAX_LENGTH || isSetting[index] === true;
    // The word "it" stands in for a quotation, so that the row still reads as a sentence.
    const text = isNeverProse ? given : given.replace(MARKS, '').replace(QUOTATION, 'it');
    return {
      text,
      isFence,
      isFenced: isFenced || isFence,
      isOther:
        isNeverProse ||
        startsLikeOutput(text) ||
        TECHNICAL_ROW.test(text) ||
        (HAS_FLAG.test(text) && !FIRST_PERSON_SUBJECT.test(text)),
    };
  });
}

/**
 * Finds the rows that the user wrote. That needs a personal word, a question, a code fence or a technical row somewhere
 * in the text. Otherwise the text may be the message of an unknown program, and no row counts as prose.
 * @param rows of a short paste
 */
export function findProse(rows: readonly string[]): boolean[] {
  const all = readRows(rows);
  const isPersonalRow = all.map(hasOwnVoice);
  if (
    !isPersonalRow.includes(true) &&
    !all.some(({ text, isFence, isOther }) => isFence || startsLikeOutput(text) || (isOther && text.trim() !== ''))
  )
    return isPersonalRow;
  const found: boolean[] = [];
  for (const [index, row] of all.entries()) {
    // What stands directly below a log or a command may belong to it.
    const before = all[index - 1];
    const followsOutput = before?.isOther === true && !before.isFence && before.text.trim() !== '';
    const isTitle = index === 0 && all.length > 1;
    found.push(isPersonalRow[index] === true || readsAsSentence(row, followsOutput, isTitle));
  }
  return found;
}
