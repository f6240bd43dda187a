/** etcd's own flags (`etcd.extraArgs`) as one line of text: `NAME=VALUE` words, quoted as in a shell. */
import { upperFirst } from 'es-toolkit/string/upperFirst';
import { t } from '../base/language.ts';
import { quote } from '../base/quote.ts';
import { splitShellWords } from '../base/shell-words.ts';
import { getDefaultCompaction, lacksRevisionCount } from '../etcd/default-compaction.ts';
import { findValueProblem } from '../etcd/flag-types.ts';
import { isBooleanFlag } from '../etcd/known-flags.ts';
import { NEW_CLUSTER_RELEASE } from '../etcd/new-cluster-release.ts';
import { findExpectedForm } from '../etcd/setting-values.ts';
import { findTimingProblem, parseTiming } from '../etcd/tuning.ts';
import { findFlagProblem, findNearestFlag, findOtherName } from '../etcd/versions.ts';
import { findReservation } from '../profile/extra-args.ts';
import { usesStaticPods } from '../profile/kubeadm.ts';
import { findArchiveVersion } from './archives.ts';
import { findBetterRelease } from './automatic-install.ts';
import { abbreviate } from './hosts.ts';
import type { Answers } from './types.ts';

export const FLAG_EXAMPLE = 'quota-backend-bytes=4294967296';

/** As on etcd's command line, a flag may have dashes, and a switch needs no value. */
export const parseFlags = (text: string): string[] =>
  splitShellWords(text, () => undefined)
    .map((word) => word.replace(/^--?/, ''))
    .map((word) => (isBooleanFlag(word) ? `${word}=true` : word));

export const formatFlags = (flags: readonly string[] = []): string => flags.map(quote).join(' ');

function splitFlag(word: string): [name: string, value: string] {
  const [name = '', ...value] = word.split('=');
  return [name, value.join('=')];
}

function toProfileValue(value: string): string | number | boolean {
  if (value === 'true' || value === 'false') return value === 'true';
  return /^[1-9]\d{0,14}$/.test(value) ? Number(value) : value;
}

export const toExtraArgs = (flags: readonly string[]): Record<string, string | number | boolean> =>
  Object.fromEntries(flags.map(splitFlag).map(([name, value]) => [name, toProfileValue(value)]));

export function summarizeFlags(answers: Answers): string {
  const { topology = 'external', etcdFlags = [] } = answers;
  const defaults = getDefaultCompaction({ topology, etcd: { extraArgs: toExtraArgs(etcdFlags) } });
  const compaction = defaults.length > 0 && t`auto-compaction after 1h (default)`;
  return [formatFlags(answers.etcdFlags), compaction].filter(Boolean).join('\n');
}

/** @returns undefined if the hosts decide, as with a package. The plan then checks the flags against what they have */
function findEtcdVersion(answers: Answers): string | undefined {
  if (usesStaticPods(answers)) return answers.etcdVersion;
  return answers.install === 'archive' ? findArchiveVersion(answers.archives ?? []) : findBetterRelease(answers);
}

export function validateFlags(text: string, answers: Answers): string | undefined {
  const flags = parseFlags(text);
  const version = findEtcdVersion(answers);
  return (
    flags.map((word) => findProblem(word, flags, version)).find((problem) => problem !== undefined) ??
    findCombinationProblem(flags, answers)
  );
}

function findCombinationProblem(flags: readonly string[], answers: Answers): string | undefined {
  const entered = toExtraArgs(flags);
  if (lacksRevisionCount({ topology: answers.topology ?? 'external', etcd: { extraArgs: entered } }))
    return t`Also set the number of revisions to keep, such as ${'auto-compaction-retention=1000'}.`;
  const timing = parseTiming(entered['heartbeat-interval'], entered['election-timeout']);
  return timing && findTimingProblem(timing);
}

function findProblem(word: string, flags: readonly string[], version: string | undefined): string | undefined {
  const [name, value] = splitFlag(word);
  const reservation = findReservation(name);
  if (reservation !== undefined) return t`--${abbreviate(name)} cannot be set here: ${reservation}.`;
  if (!/^[a-z][a-z0-9-]*=/.test(word)) return t`Write "${abbreviate(word)}" as NAME=VALUE, such as ${FLAG_EXAMPLE}.`;
  const nameProblem = findNameProblem(name, version);
  if (nameProblem !== undefined) return nameProblem;
  const valueProblem = findValueProblem(name, value);
  if (valueProblem !== undefined) return `--${name}: ${valueProblem}.`;
  const expected = findExpectedForm(name, value);
  if (expected !== undefined) return `${t`${`--${name}`} must be ${expected}`}.`;
  if (flags.filter((each) => each.startsWith(`${name}=`)).length > 1) return t`--${name} is set twice.`;
  const otherName = findOtherName(name, toExtraArgs(flags));
  return otherName && t`--${name} and --${otherName} set the same option. Keep only --${otherName}.`;
}

function findNameProblem(name: string, version: string | undefined): string | undefined {
  const problem = findFlagProblem(name, version ?? NEW_CLUSTER_RELEASE);
  if (problem === undefined) return undefined;
  const nearest = findNearestFlag(name);
  if (nearest === name) return version && t`etcd ${version} does not have --${name}. ${upperFirst(problem)}.`;
  const advice = nearest === undefined ? t`Check the spelling.` : t`Did you mean --${nearest}?`;
  return t`etcd has no flag --${abbreviate(name)}. ${advice}`;
}
