/** Reads the preset answers of `new` from a file and flags. Reports all problems at once. */

import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';
import { clean, cleanLine } from '../../base/clean.ts';
import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { MAX_BYTES } from '../../base/limits.ts';
import { isObject } from '../../base/objects.ts';
import { quote } from '../../base/quote.ts';
import { readRegularFile, readStream, UnreadableFileError } from '../../base/regular-file.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { formatValue } from '../../profile/format-value.ts';
import { readUntrustedYaml } from '../../profile/read.ts';
import type { AccessOptions } from '../../runner/connect-options.ts';
import { type FilledWizard, fillWizard } from '../../wizard/answers-file.ts';
import { formatRefusal, listSelectedWords } from '../../wizard/host-lists/selection.ts';
import type { HostProposal } from '../../wizard/host-lists/types.ts';
import { splitWords } from '../../wizard/hosts.ts';
import { type AnswerProblem, type PresetAnswers, parsePresetAnswers, toFlagName } from '../../wizard/preset-answers.ts';
import { listHints } from '../../wizard/review.ts';
import type { QuestionId } from '../../wizard/types.ts';
import type { DisposableServices } from '../app/services.ts';

export interface NewOptions extends AccessOptions {
  /** A path, or "-" for standard input. */
  answers?: string;
  saveOnly?: boolean;
  /** Which hosts of the list to use; the answers file has a field of the same name. */
  selectHosts?: string;
  /** Answers from flags, which override the file. */
  given: Record<string, unknown>;
}

/**
 * Fills in the wizard's questions from the file and the flags, up to the first one without an answer.
 * @param mayAsk whether the user can be prompted for the rest
 * @throws WizardError `bad-input` with every problem, `no-terminal` if answers are missing and `mayAsk` is false
 */
export async function readPresetAnswers(
  io: CommandIo,
  options: NewOptions,
  services: Pick<
    DisposableServices,
    'loadWizardContext' | 'inspectCa' | 'checkDownload' | 'readHostFile' | 'resolveNames'
  >,
  mayAsk: boolean,
): Promise<FilledWizard> {
  const { selectHosts, ...file } = options.answers === undefined ? {} : await readAnswersFile(io, options.answers);
  const fileAnswers = parsePresetAnswers(Object.entries(file));
  const flagAnswers = parsePresetAnswers(Object.entries(options.given), (id) => `--${toFlagName(id as QuestionId)}`);
  const given: PresetAnswers = new Map([...fileAnswers.given, ...flagAnswers.given]);
  const selectedHosts = splitWords([options.selectHosts ?? selectHosts ?? []].flat().join(' '));
  if (selectedHosts.length > 0 && !given.has('hosts'))
    throw new WizardError('usage', t`--select-hosts needs a list to select from.`, {
      next: [t`For example:`, 'etcd-wizard new --hosts inventory.ini --select-hosts pi1,pi2,pi3'],
    });
  // The user cannot review the hosts if DNS names are given, because those refer to the final list of hosts.
  const canReview = mayAsk && !given.has('names');
  const hostSelection = { canReview, ...(selectedHosts.length > 0 && { selection: selectedHosts }) };
  const filled = await fillWizard(await services.loadWizardContext(), given, { ...services, hostSelection });
  if (filled.state.hostsToReview !== undefined && !canReview) throw createSelectionError(filled.state.hostsToReview);
  const problems = [...fileAnswers.problems, ...flagAnswers.problems, ...filled.problems];
  const openQuestions = filled.open.map(({ id, why }) => t`${id}: not answered. ${why}`);
  const source = options.answers === undefined ? t`Answers from flags` : formatSource(options.answers);
  if (problems.length > 0)
    throw new WizardError(
      'bad-input',
      t`${source}: ${problems.length === 1 ? t`an answer is` : t`${problems.length} answers are`} not valid.`,
      {
        why: [...problems.map(formatAnswerProblem), ...openQuestions].join('\n'),
        next: [t`Fix the answers listed above. To see the questions and valid answers:`, 'etcd-wizard new --help'],
      },
    );
  if (openQuestions.length > 0 && !mayAsk)
    throw new WizardError(
      'no-terminal',
      t`${openQuestions.length === 1 ? t`A question is` : t`${openQuestions.length} questions are`} unanswered.`,
      {
        why: openQuestions.join('\n'),
        next: [
          t`Answer them in the file, with flags, or in a terminal without --yes and --save-only:`,
          'etcd-wizard new --help',
        ],
      },
    );
  return filled;
}

function createSelectionError(proposal: HostProposal): WizardError {
  const suggested = listSelectedWords(proposal.candidates).join(',');
  return new WizardError('bad-input', cleanLine(proposal.doubt ?? ''), {
    why: [t`Nothing was saved. The list has these hosts:`, ...formatRefusal(proposal).map(cleanLine)].join('\n'),
    next: [
      t`Run the command again and select the hosts by name, address or group (selectHosts in an answer file):`,
      `--select-hosts ${suggested === '' ? 'HOST,HOST,HOST' : quote(suggested)}`,
    ],
  });
}

export function formatRemarks({ warnings, state }: FilledWizard): string[] {
  const hints = listHints(state.answers).map(({ severity, text }) => `${severity === 'warn' ? '▲' : '·'} ${text}`);
  return [...warnings.map((text) => `▲ ${text}`), ...hints].map(cleanLine);
}

/** Such as: validityDays is "soon": Type a number of days from 1 to 36500. */
function formatAnswerProblem({ where, value, expected }: AnswerProblem): string {
  const name = cleanLine(where).slice(0, 80);
  return `${name}${value === undefined || value === '' ? '' : t` is ${formatValue(where, value)}`}: ${clean(expected)}`;
}

const formatSource = (path: string): string => (path === '-' ? t`Standard input` : cleanLine(path));

/** @throws WizardError `bad-input` */
async function readAnswersFile(io: CommandIo, path: string): Promise<Record<string, unknown>> {
  const source = formatSource(path);
  const text = await readText(io, path);
  // An empty file: all questions take their defaults.
  if (text.split('\n').every((line) => /^\s*(#.*)?$/.test(line))) return {};
  const value = readUntrustedYaml(text, source, 'answers');
  if (isObject(value) && 'schemaVersion' in value)
    throw new WizardError('bad-input', t`${source} is a profile.`, {
      why: t`A profile does not need answers.`,
      next: [t`Save it, then apply it:`, `etcd-wizard profile import ${quote(path)}`],
    });
  if (isObject(value)) return value;
  throw new WizardError('bad-input', t`${source} contains no answers.`, {
    why: t`Expected YAML or JSON that maps questions to answers, such as "name: homelab".`,
    next: [t`List the questions:`, 'etcd-wizard new --help'],
  });
}

async function readText({ stdin }: CommandIo, path: string): Promise<string> {
  try {
    const limit = MAX_BYTES.profile;
    return legacyHookDecode(path === '-' ? await readStream(stdin, limit) : (await readRegularFile(path, limit)).bytes);
  } catch (thrown) {
    if (!(thrown instanceof UnreadableFileError)) throw thrown;
    throw new WizardError('bad-input', t`Cannot read ${formatSource(path)}.`, {
      why: thrown.message,
      next: [t`Specify an answers file. To list the questions:`, 'etcd-wizard new --help'],
      cause: thrown,
    });
  }
}

/** For a run without a terminal and without --yes. @returns the error to throw */
export const createConsentError = (): WizardError =>
  new WizardError('no-terminal', t`The changes need confirmation.`, {
    why: t`No terminal is available for prompts.`,
    next: [t`Add --yes to save and apply the profile, or --save-only to just save it.`],
  });
