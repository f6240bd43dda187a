/** Runs one command on a terminal, and answers its questions from what the user knows. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { sleep } from '../../setup/process.ts';
import type { Controller } from '../controller.ts';
import type { Scenario } from '../scenario.ts';
import { Screen } from '../screen.ts';

/** How the user leaves the answer to the pasted error: by agreeing to the check, or by typing its last command. */
export type Route = 'go on' | 'printed command';

interface Facts extends Pick<Scenario, 'client' | 'caKey'> {
  login: string;
  /** The failing command as the user types it now. */
  line: string | undefined;
  route: Route;
}

interface Question {
  /** Matches the end of the screen while the question waits. */
  pattern: RegExp;
  /** @param count how often this run has asked it before @param shown the whole screen */
  answer(facts: Facts, count: number, shown: string): string;
}

/** A prompt may be wrapped, but it has only one question mark. */
const confirmation = (start: string) => new RegExp(`^(?:\\? )?(?:${start})[^?]*\\?[^?\\n]*[[(]y/n[\\])]$(?![^])`, 'im');
const field = (title: string) => new RegExp(`(?:${title})\\?\\n(?:[^>[\\n].*\\n){0,4}(?:\\[.*])?>$`);
const menu = (title: string) => new RegExp(`(?:${title})\\?\\n(?: .*\\n)+Number.*:$`);

const AGREED = 'Log in to|Repair|Apply|Write|Replace|Reissue|Let|Restart|Reload|Start|Recreate';

/** A menu also takes the name of a choice. */
const NO_PROGRAM = 'None of these';

const QUESTIONS: Question[] = [
  { pattern: confirmation('Check it now'), answer: ({ route }) => (route === 'go on' ? 'y' : 'n') },
  { pattern: confirmation('Check a program'), answer: ({ client }) => (client && client.name !== 'etcd' ? 'y' : 'n') },
  // The user has only one login.
  { pattern: confirmation('Try another login'), answer: () => 'n' },
  { pattern: confirmation(AGREED), answer: () => 'y' },
  { pattern: field('did the error appear|does the client run on|Where does .* run'), answer: ({ login }) => login },
  { pattern: menu('Which cluster is this about'), answer: () => 'Another cluster' },
  { pattern: menu('does the client run on|Where does .* run'), answer: () => 'Another host' },
  {
    pattern: field('its etcd settings'),
    answer: ({ client, line }, count) => (count > 0 ? '<' : (client?.file ?? line ?? '<')),
  },
  { pattern: field('Which account runs .*'), answer: ({ client }) => client?.account ?? '' },
  { pattern: field('In which folder does .* run'), answer: ({ client }) => client?.folder ?? '' },
  { pattern: menu('Is that how .* runs'), answer: () => 'Yes' },
  { pattern: menu('reports the error'), answer: chooseProgram },
  { pattern: /\(leave blank if they are lost\):?$/, answer: () => '' },
  { pattern: /\(leave blank if it is lost\):?$/, answer: ({ caKey }) => caKey ?? '' },
];

/** If the same question comes again, the first choice led nowhere. The user then types the settings, and then gives up. */
function chooseProgram({ client }: Facts, count: number, shown: string): string {
  const listed = shown.slice(shown.lastIndexOf('Which client')).replace(/\n {4,}(?!\d+\. )/g, ' ');
  const choices = [...listed.matchAll(/^ +(\d+)\. +(.*)/gm)];
  const find = (words: string) => choices.find(([, , label]) => label?.includes(words))?.[1];
  if (client === undefined) return NO_PROGRAM;
  const own = client.file === undefined ? (find('Pasted settings') ?? find('named in the error')) : find(client.file);
  // The clients of a saved cluster are first searched on its own hosts.
  if (own === undefined && !listed.startsWith('Which client on ') && count === 0) return 'On another host';
  const tries = [own, find('Another client')].filter(Boolean);
  const before = shown.split(listed.slice(0, listed.indexOf('?'))).length - 2;
  return tries[before] ?? NO_PROGRAM;
}

const MAX_REPEATS = 8;
const POLL_MS = 250;
/** A screen that ends like a prompt and stays the same for this long is waiting for an answer. */
const PROMPT_MS = 20_000;
const SILENCE_MS = 180_000;
const RUN_MS = 420_000;

interface Run {
  shown: string;
  /** What the screen says after the last question or step. */
  ending: string;
  obstacle: string | undefined;
}

export async function runAndAnswer(computer: Controller, command: string, facts: Facts): Promise<Run> {
  const env = { PATH: `${computer.home}/bin:${process.env.PATH}` };
  const screen = await Screen.shell(computer, { columns: 120, rows: 50, env });
  try {
    // A terminal takes only 4096 characters in a line.
    await writeFile(join(computer.home, '.typed'), `${command}\n`);
    await screen.type('clear; . ./.typed; echo "[exit $?]"');
    const { obstacle, answeredLines } = await answerUntilEnd(screen, facts);
    const lines = (await readScreen(screen)).split('\n');
    const lastStep = lines.findLastIndex((line) => /^\[\d+\/\d+] /.test(line));
    const ending = lines.slice(Math.max(answeredLines, lastStep + 1)).join('\n');
    return { shown: lines.join('\n'), ending, obstacle };
  } finally {
    await screen.close();
  }
}

const readScreen = async (screen: Screen): Promise<string> => (await screen.text()).replace(/ +$/gm, '').trim();

async function answerUntilEnd(screen: Screen, facts: Facts) {
  const counts = new Map<Question, number>();
  const started = Date.now();
  let [shown, answered, changed, answeredLines] = ['', '', started, 0];
  const end = (obstacle?: string) => ({ obstacle, answeredLines });
  while (Date.now() - started < RUN_MS) {
    await sleep(POLL_MS);
    const before = shown;
    shown = await readScreen(screen);
    if (/\[exit \d+]$/m.test(shown)) return end();
    if (shown !== before) {
      changed = Date.now();
      continue;
    }
    // The full-screen plan of a saved cluster ignores a key that comes too early, so it is pressed until the plan is gone.
    if (/ y apply .*$/.test(shown)) await screen.press('y');
    const question = QUESTIONS.find(({ pattern }) => pattern.test(shown));
    const lastLine = shown.slice(shown.lastIndexOf('\n') + 1);
    if (question !== undefined && shown !== answered) {
      const count = counts.get(question) ?? 0;
      if (count === MAX_REPEATS) return end(`the questions do not end: ${lastLine}`);
      counts.set(question, count + 1);
      const answer = question.answer(facts, count, shown);
      // What stands above a declined offer still applies.
      if (answer !== 'n' && answer !== NO_PROGRAM) answeredLines = shown.split('\n').length;
      answered = shown;
      await screen.type(answer);
    } else if (question === undefined && /[?:>)\]]$/.test(lastLine) && Date.now() - changed > PROMPT_MS) {
      if (!/^\[\d+\/\d+] /.test(lastLine)) return end(`an unknown question: ${lastLine}`);
    }
    if (Date.now() - changed > SILENCE_MS) return end(`the command hangs at: ${lastLine}`);
  }
  return end('the command does not end');
}
