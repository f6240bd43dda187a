/** The one check before any start or restart, for saved and hand-built clusters: does the member come back as itself? */

import { t } from '../../base/language.ts';
import { unique } from '../../base/unique.ts';
import { getMinorVersion } from '../versions.ts';
import type { ExpectedStart, NextStart } from './describe.ts';
import { type ChangeKind, getChangeKind, normalizeValue } from './guarded-settings.ts';

/** `refused`: it would not start. `unknown`: what it would do cannot be told. */
export type ProblemKind = ChangeKind | 'version' | 'refused' | 'unknown';

export interface StartProblem {
  kind: ProblemKind;
  /** File and line, or the directory of the data. */
  from: string;
  /** One sentence, which names that place. */
  text: string;
  /** The setting whose value etcd would refuse. */
  setting?: { flag: string; value: string } | undefined;
}

export interface Expectations {
  running?: ExpectedStart | undefined;
  /** What the plan intends. */
  planned?: readonly ExpectedStart[];
  /** `lost`: the member has run, and its directory has no log. `replaced`: etcd has another database open than the one in it. */
  data?: { state: 'lost' | 'replaced'; path: string } | undefined;
  /** It has no data yet, so the initial-… settings decide which cluster it joins. */
  isFirstStart?: boolean;
  /** The cluster is known to have no other member. */
  isAlone: boolean;
}

const FORCE = 'force-new-cluster';

/** The worst first. */
const ORDER: readonly ProblemKind[] = ['membership', 'refused', 'data', 'version', 'identity', 'tls', 'unknown'];

export function findStartProblems(next: NextStart, expectations: Expectations): StartProblem[] {
  const { running, planned = [] } = expectations;
  const expected = running ? [running, ...planned] : planned;
  const changes = listChanges(next, expected, expectations.isFirstStart ?? false);
  return [
    ...checkMembership(next, expectations),
    ...checkRefusals(next, running),
    ...changes,
    // A changed path already explains it.
    ...(changes.some(({ kind }) => kind === 'data') ? [] : checkData(next, expectations)),
    ...checkVersion(next, expected),
    ...checkUser(next, expected),
  ].toSorted((a, b) => ORDER.indexOf(a.kind) - ORDER.indexOf(b.kind));
}

export const refuseStart = (reason: string, from: string): StartProblem => ({
  kind: 'refused',
  from,
  text: t`The next start would fail: ${reason} (${from}).`,
});

export const describeUnknownStart = (from: string): StartProblem => ({
  kind: 'unknown',
  from,
  text: t`The next start would run another command, whose effect is unknown (${from}).`,
});

/** Not only a change counts: the flag removes the other members again at every start. */
function checkMembership(next: NextStart, { running, isAlone }: Expectations): StartProblem[] {
  const setting = next.settings.find(({ flag }) => flag === FORCE);
  const value = setting?.value ?? (next.isIncomplete ? running?.settings?.[FORCE] : '');
  if (isAlone || normalizeValue(FORCE, value) === '') return [];
  const from = setting?.from ?? next.latestFile;
  const text = t`The next start would remove all other members, because force-new-cluster is set (${from}).`;
  return [{ kind: 'membership', from, text }];
}

function checkRefusals({ refusals, program }: NextStart, running: ExpectedStart | undefined): StartProblem[] {
  const isSameRelease = running?.version === undefined || running.version === (program.version ?? running.version);
  return refusals
    .filter(({ setting }) => !setting || !isSameRelease || running?.settings?.[setting.flag] !== setting.value)
    .map(({ reason, from, setting }) => ({ ...refuseStart(reason, from), setting }));
}

function listChanges(next: NextStart, expected: readonly ExpectedStart[], isFirstStart: boolean): StartProblem[] {
  const flags = [
    ...next.settings.map(({ flag }) => flag),
    ...expected.flatMap(({ settings = {} }) => Object.keys(settings)),
  ];
  return unique(flags).flatMap((flag): StartProblem | [] => {
    const kind = getChangeKind(flag);
    if (kind === undefined || flag === FORCE || (flag.startsWith('initial-') && !isFirstStart)) return [];
    const setting = next.settings.find((each) => each.flag === flag);
    const isSet = setting !== undefined && setting.kind !== 'default';
    const value = normalizeValue(flag, setting?.value);
    // Only a shell can expand a variable.
    if ((!isSet && next.isIncomplete) || /[$`]/.test(value)) return [];
    const known = expected
      .filter(({ settings, isPartial }) => settings !== undefined && (!isPartial || flag in settings))
      .map(({ settings }) => normalizeValue(flag, settings?.[flag]));
    const [before] = known;
    if (before === undefined || known.includes(value)) return [];
    const from = isSet ? setting.from : next.latestFile;
    return { kind, from, text: describeChange(flag, before, value, from) };
  });
}

function describeChange(flag: string, before: string, after: string, from: string): string {
  if (after === '') return t`The next start would drop ${`${flag}=${before}`} (${from}).`;
  if (before === '') return t`The next start would add ${`${flag}=${after}`} (${from}).`;
  return t`The next start would change ${flag} from ${before} to ${after} (${from}).`;
}

function checkData({ settings, latestFile }: NextStart, { data }: Expectations): StartProblem[] {
  if (data === undefined) return [];
  const setting = settings.find(({ flag, kind }) => flag === 'data-dir' && kind !== 'default');
  const place = setting?.from ?? latestFile;
  const text =
    data.state === 'lost'
      ? t`The next start would lose the member’s data: there is none in ${data.path} (${place}).`
      : t`The next start would use other data: ${data.path} is not the directory that etcd has open (${place}).`;
  return [{ kind: 'data', from: data.path, text }];
}

/** All releases of a minor version share their data format. */
function checkVersion({ program: { version, from } }: NextStart, expected: readonly ExpectedStart[]): StartProblem[] {
  const known = expected.flatMap((each) => each.version ?? []);
  const [before] = known;
  if (version === undefined || before === undefined) return [];
  if (known.some((each) => getMinorVersion(each) === getMinorVersion(version))) return [];
  return [{ kind: 'version', from, text: describeChange('etcd', before, version, from) }];
}

/** Another user cannot read the member's keys and data, or leaves files that the usual one cannot. */
function checkUser({ user }: NextStart, expected: readonly ExpectedStart[]): StartProblem[] {
  const known = expected.flatMap((each) => each.user ?? []);
  const [before] = known;
  if (user === undefined || before === undefined || known.includes(user.value)) return [];
  return [{ kind: 'identity', from: user.from, text: describeChange(t`etcd’s user`, before, user.value, user.from) }];
}
