import { formatList } from '../../base/format.ts';
import { unique } from '../../base/unique.ts';
import type { FixableCause } from '../engine/finding.ts';
import type { MemberEvidence } from '../evidence.ts';
import { isLoopback } from '../queries.ts';
import { type Cause, type Finding, type Fix, getStepText, type Step, type Steps, withText } from '../types.ts';
import { type Situation, selectSteps } from './needs.ts';
import { findProcedure } from './procedures.ts';
import { type Command, describeService, type Service } from './service.ts';
import { BY_SETTING, type Setting } from './steps-by-setting.ts';
import { BY_SURROUNDINGS } from './steps-by-surroundings.ts';

const ROWS = Object.entries({ ...BY_SETTING, ...BY_SURROUNDINGS }).map(([key, steps]) => {
  const [causes = '', setting] = key.split(' @');
  const words: Step[] = [];
  const commands: Step<Command>[] = [];
  for (const step of steps) {
    const text = getStepText(step);
    if (typeof text === 'function') commands.push(text);
    else if (text.startsWith('$ ')) commands.push(withText(step, text.slice(2)));
    else words.push(withText(step, text));
  }
  return { causes: causes.split(' '), setting, words, commands };
});

/** Commands that the service does not have are left out. */
const resolveCommands = (commands: readonly Step<Command>[], service: Service): Step[] =>
  commands.flatMap((step) => {
    const command = getStepText(step);
    const text = typeof command === 'string' ? command : command(service);
    return text === '' ? [] : [withText(step, text)];
  });

/** Where most members are lost, the data of one that is left is saved and restored. */
const PAGES = [
  ['member', 'members'],
  ['snapshot save', 'restore'],
] as const;

/** @param observed steps for what was observed, which outrank all others */
export function selectFix(
  { id, fix }: Cause,
  member: Pick<MemberEvidence, 'manager' | 'container'>,
  situation: Situation,
  observed?: Steps,
): Pick<FixableCause, 'fix' | 'withProfile'> {
  const { hasQuorum, isMajorityGone, surroundings } = situation;
  const withoutQuorum = hasQuorum === false;
  const find = (...settings: (Setting | false | undefined)[]) =>
    settings
      .map((wanted) => ROWS.find(({ causes, setting }) => setting === wanted && causes.includes(id)))
      .find((row) => row !== undefined);
  // Members that run, but have no leader yet, are no lost majority.
  const withoutMajority = withoutQuorum && isMajorityGone !== false;
  const row = find(
    ...surroundings,
    member.manager?.kind,
    withoutQuorum && 'no-quorum',
    withoutMajority && 'no-majority',
  );
  const own = row && { ...row, words: row.words.flatMap((each) => (each === '…' ? fix.words : each)) };
  const { words: given, commands: known = [] } = insertUsual(observed, own ?? fix);
  const words = given.flatMap((step) => nameRemotes(step, situation));
  const service = describeService(member, surroundings);
  const commands = resolveCommands(known, service);
  const usual = selectSteps(words, situation, 'words');
  const ofProfile = find(withoutMajority && 'profile-without-majority', 'profile');
  const ownCommands = selectSteps(
    replaceMemberSteps(commands, ofProfile ? resolveCommands(ofProfile.commands, service) : []),
    situation,
    'withProfile',
  );
  const procedure = findProcedure([...words, ...commands], situation);
  const page = PAGES.find(([command]) => ownCommands.some((each) => each.startsWith(`etcd-wizard ${command} `)))?.[1];
  return {
    fix: {
      ...(fix.by && { by: fix.by }),
      words: usual,
      commands: selectSteps(commands, situation, 'command'),
      ...(procedure && { procedure }),
      ...(withoutQuorum && { withoutQuorum }),
    },
    ...(ofProfile && {
      withProfile: {
        words: unique(
          selectSteps(ofProfile.words, situation, 'words').flatMap((each) => (each === '…' ? usual : each)),
        ),
        commands: ownCommands,
        ...(page && { page }),
      },
    }),
  };
}

/** "…" among the steps for what was observed stands for those of the setting. */
function insertUsual(observed: Steps | undefined, usual: Fix): Fix {
  if (observed === undefined) return usual;
  const { commands = [] } = observed;
  const words = [observed.words].flat();
  return words.includes('…')
    ? {
        words: words.flatMap((each) => (each === '…' ? usual.words : each)),
        commands: [...commands, ...(usual.commands ?? [])],
      }
    : { words, commands };
}

/** {remotes}: where to act, if the log names the other ends. Without them the sentence is left out. */
function nameRemotes(step: Step, { remotes }: Situation): Step[] {
  const text = getStepText(step);
  if (typeof text !== 'string' || !text.includes('{remotes}')) return [step];
  const named = remotes.filter((remote) => !isLoopback(remote)).map((remote) => remote.replace(/[{}]/g, ''));
  if (named.length === 0) return [];
  return [
    withText(
      step,
      text.replaceAll('{remotes}', () => formatList(named)),
    ),
  ];
}

/** Steps with needs are what this program does itself. */
function replaceMemberSteps(usual: readonly Step[], own: readonly Step[]): Step[] {
  const first = usual.findIndex((step) => typeof step !== 'string');
  const others: Step[] = usual.filter((step) => typeof step === 'string');
  return others.toSpliced(first < 0 ? others.length : first, 0, ...own);
}

/** An address or several hosts do not say which member it is. */
const getMember = ({ hosts: [name = '', ...others] }: Pick<Finding, 'hosts'>): string | undefined =>
  others.length === 0 && /^[a-z][\w-]*$/i.test(name) ? name : undefined;

/** Pages of the app that have the steps for the cluster of a profile, and the member to select there. */
export const listPages = (findings: readonly Finding[]) =>
  findings.flatMap((finding) =>
    finding.withProfile?.page ? [{ page: finding.withProfile.page, member: getMember(finding) }] : [],
  );

/**
 * On the cluster of a profile, this program's commands replace the manual ones, so that the profile follows.
 * @param profileArg quoted for the shell
 */
export function fixWithProfile({ withProfile, fix, ...finding }: Finding, profileArg: string): Finding {
  const { words, commands } = withProfile ?? fix;
  const member = getMember(finding) ?? 'NAME';
  const fill = (command: string): string =>
    command.replace(/\bPROFILE(?: NAME\b)?/g, (text) => (text === 'PROFILE' ? profileArg : `${profileArg} ${member}`));
  return { ...finding, fix: { ...fix, words, commands: commands.map(fill) } };
}

/** Without a profile, commands that need one are left out. */
export const fixWithoutProfile = ({ withProfile: _withProfile, fix, ...finding }: Finding): Finding => ({
  ...finding,
  fix: { ...fix, commands: fix.commands.filter((each) => !/\bPROFILE\b/.test(each)) },
});

export const LISTED_CAUSES: readonly string[] = ROWS.flatMap(({ causes }) => causes);
