/** Numbered menus that offer everything the screens do. They need no cursor movement. */

import { toTexts } from '../../../components/lines.ts';
import { renderMember } from '../../../components/screens/member-lines.ts';
import { cleanLine } from '../../base/clean.ts';
import { asWizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import type { ClusterHealth, HealthSource } from '../../health/types.ts';
import { formatError, formatHealth } from '../text.ts';
import { isInputEnded } from './lines.ts';
import type { Prompter } from './prompter.ts';

export interface PlainMenuEntry {
  label: string;
  /**
   * May be typed instead of the number, which depends on the saved clusters. Default: the label. Unique in its menu.
   */
  name?: string;
  detail?: string;
  /** An error is printed, and the menu continues. */
  run?(): Promise<unknown>;
  /** Opens after `run`, unless that failed. */
  menu?: Menu;
}

export interface Menu {
  title: string;
  /** Called each time the menu is shown, because saved clusters change. Enter selects the first entry. */
  entries(): Promise<PlainMenuEntry[]> | PlainMenuEntry[];
  /** For long menus that never change: listing them again would scroll the last output away. */
  isListedOnce?: boolean;
}

const BACK = '<';
const HELP = t`Type a number or name, or press Enter for the default in [ ]. < goes back, Ctrl-C quits.`;

/**
 * @returns false if the input had ended before the first choice
 * @throws WizardError `interrupted`; `no-terminal` when the input ends during a prompt
 */
export async function runMenu(prompter: Prompter, menu: Menu): Promise<boolean> {
  const first = { chosen: false };
  return (await walk(prompter, menu, 'quit', first)) === 'left' || first.chosen;
}

/** @returns ended: there is no more input, so every menu closes */
async function walk(
  prompter: Prompter,
  menu: Menu,
  leave: 'quit' | 'back',
  first: { chosen: boolean },
): Promise<'left' | 'ended'> {
  let known: PlainMenuEntry[] | undefined;
  for (let again = false; ; ) {
    const entries: PlainMenuEntry[] = known ?? (await menu.entries());
    known = undefined;
    if (entries.length === 0) return 'left';
    if (!again) prompter.print('', menu.title);
    const choices = entries.map(({ label, name = label, detail }) => ({
      value: name,
      label: cleanLine(label),
      ...(detail !== undefined && { detail: cleanLine(detail) }),
    }));
    const shown = [...choices, { value: BACK, label: leave === 'quit' ? t`quit` : t`back` }];
    const picked = await undefinedAtEnd(prompter.choose(t`Number`, shown, shown[0]?.value ?? BACK, again));
    // A pipe has no more answers.
    if (picked === undefined) return 'ended';
    first.chosen = true;
    const entry = entries.find(({ label, name = label }) => name === picked);
    if (picked === BACK || (entry === undefined && leave === 'quit' && /^(q|quit|exit)$/i.test(picked))) return 'left';
    again = entry === undefined && picked !== '?';
    if (entry === undefined) {
      if (again) prompter.printText(`✗ ${HELP}`);
      known = entries;
    } else {
      if ((await openEntry(prompter, entry, first)) === 'ended') return 'ended';
      again = menu.isListedOnce === true;
      if (again) prompter.print('', t`${menu.title} (? shows the list again)`);
    }
  }
}

/** Without a required answer the end of the input is no error. @returns undefined then */
const undefinedAtEnd = (answer: Promise<string>): Promise<string | undefined> =>
  answer.catch((thrown: unknown) => {
    if (isInputEnded(thrown)) return undefined;
    throw thrown;
  });

/** Runs the entry, then opens its menu. Only an interruption or the end of the input closes the menu above. */
async function openEntry(
  prompter: Prompter,
  { run, menu }: Pick<PlainMenuEntry, 'run' | 'menu'>,
  first = { chosen: true },
) {
  try {
    await run?.();
  } catch (thrown) {
    const error = asWizardError(thrown);
    if (error.code === 'interrupted' || isInputEnded(thrown)) throw thrown;
    prompter.print('', ...formatError(error, prompter.cells));
    return 'left';
  }
  return menu === undefined ? 'left' : walk(prompter, menu, 'back', first);
}

/**
 * Enter polls the members again; a member's name prints its details. Closes the source at the end.
 * @param out prints a line of output
 * @param diagnose opens the doctor
 */
export async function runHealthPrompt(
  prompter: Prompter,
  source: HealthSource,
  out: (line: string) => void,
  diagnose?: Pick<PlainMenuEntry, 'run' | 'menu'>,
): Promise<void> {
  const prompt = t`Enter refreshes, a name shows that member,${diagnose ? t` d diagnoses,` : ''} < goes back> `;
  try {
    for (let health: ClusterHealth | undefined; ; ) {
      if (health === undefined) {
        health = await source.sample();
        for (const line of formatHealth(health)) out(line);
      }
      const typed = await undefinedAtEnd(prompter.text(prompt));
      if (typed === undefined || typed === BACK) return;
      const member = health.members.find(({ name }) => name === typed);
      if (member !== undefined) {
        // One sample is not enough for a graph.
        const page = renderMember({ member, latencies: [], recorded: source.recorded ?? [], cells: prompter.cells });
        for (const line of ['', member.name, ...toTexts(page), '']) out(line.trimEnd());
      } else if (typed === 'd' && diagnose !== undefined) {
        if ((await openEntry(prompter, diagnose)) === 'ended') return;
        health = undefined;
      } else if (typed === '') {
        source.retry?.();
        health = undefined;
      } else prompter.print(t`No member named ${cleanLine(typed)}.`);
    }
  } finally {
    source.close();
  }
}
