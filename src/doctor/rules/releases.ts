/** What depends on the release of etcd that runs: its flags, and data that another one has written. Pure. */

import { t } from '../../base/language.ts';
import { findNearestName } from '../../base/nearest.ts';
import { unique } from '../../base/unique.ts';
import { isKnownFlag } from '../../etcd/known-flags.ts';
import { findNewestPatch, LATEST_RELEASES } from '../../etcd/release-table.ts';
import { toFlagOfVariable } from '../../etcd/setting.ts';
import { BEFORE_NEXT, compareVersions, findFlagProblem, getMinorVersion } from '../../etcd/versions.ts';
import { quoteTold } from '../context/support.ts';
import { quoteLine } from '../engine/patterns.ts';
import type { Evidence, LogLine } from '../evidence.ts';
import { judgeOnce } from '../log/whole-text.ts';
import type { Step } from '../types.ts';
import { inText, ofLine, type Rule, type Sign } from './frame.ts';
import { MEANT_VARIABLES } from './setting.ts';

/** One digit before the first dot, and nothing behind the third number: an address is no release. */
const NUMBER = String.raw`v?(\d\.\d{1,2}\.\d{1,2})(?![.\d]*\d)`;
const NAMED = new RegExp(
  [
    // "etcd Version: 3.5.0", "etcd-3.0.15", "coreos/etcd:v3.5.0", "etcd/releases/download/v3.5.0", "etcdctl version 3.4.3"
    String.raw`\betcd(?:ctl|utl)?(?:["']?[\s:/@=_-]{0,3}(?:server|cluster|version|ver\.?|releases|download|tag|image|is|at|to|from|on|of|in)\b){0,3}["']?[\s:/@="'(_-]{0,4}${NUMBER}`,
    String.raw`(?<![\w.])${NUMBER}(?= (?:of |version of )?etcd(?:ctl)?\b)`,
    String.raw`"etcd-version\\?": ?\\?"${NUMBER}`,
  ].join('|'),
  'gi',
);

/** "from etcd 3.4.20 to 3.5.0": in a sentence about etcd its name stands only once. */
const ALSO_NAMED =
  /(?<=(?:\b(?:to|from|and|or|with|in|on|of|than|versions?|releases?)|->|[,/]) ?)v?([23]\.\d\.\d{1,2})(?![.\d]*\d)/g;

/** In the order in which the text names them. */
export const listNamedReleases = judgeOnce((lines): string[] =>
  unique(
    lines.flatMap(({ raw }) =>
      [...raw.matchAll(NAMED), ...(/\betcd/i.test(raw) ? raw.matchAll(ALSO_NAMED) : [])].flatMap(
        ([, ...groups]) => groups.find((group) => group !== undefined) ?? [],
      ),
    ),
  ),
);

const WORKS =
  /\b(?:works?|worked|is (?:fine|ok)|runs?|ran|(?:doesn['’]t|does not|didn['’]t|did not) (?:happen|occur)|no (?:such )?(?:problem|error|issue)s?)\b[^.;]{0,80}?\b(?:with|in|on|under|using|at|until|up to) (?:etcd[ -])?(?:version )?v?(?<release>[23]\.\d\.\d{1,2})(?![.\d]*\d)/i;
/** "3.4.16 works" */
const IS_FINE = /(?<![\w.])v?(?<release>[23]\.\d\.\d{1,2}) (?:still )?(?:works|worked|is (?:fine|ok))\b/i;

/** Releases that the text names, without those that an upgrade has replaced, and those that work. */
export function listBlamedReleases({ lines, told = [] }: Pick<Evidence, 'lines' | 'told'>): string[] {
  const cleared = [
    ...told.flatMap(({ versions }) => versions?.from ?? []),
    ...lines.flatMap(({ raw, isProse }) =>
      isProse ? [WORKS, IS_FINE].flatMap((pattern) => pattern.exec(raw)?.groups?.release ?? []) : [],
    ),
  ];
  return listNamedReleases(lines).filter((each) => !cleared.includes(each));
}

export const hasReleaseBefore = (lines: readonly LogLine[], release: string): boolean =>
  listNamedReleases(lines).some((each) => compareVersions(each, release) < 0);

/** Up to 3.4 with the numbers in the sentence, then in fields. */
const REFUSES =
  /(?:cluster cannot be downgraded|invalid downgrade;) \(current version: (?<program>\S+) is lower than determined cluster version: (?<data>[\d.]+\d)|invalid downgrade; server version is lower than determined/;

/** The copy is of one member alone. Brought back beside others that went on, it would be behind what it has promised them. */
const FROM_KUBEADM: readonly Step[] = [
  t`With kubeadm the version is that of the image in /etc/kubernetes/manifests/etcd.yaml. Write the newer one there, or repeat the upgrade once its reason to roll back is gone.`,
  t`If this control plane is the only one, there is another way: kubeadm copied the data before the upgrade (the folder "etcd" in kubeadm-backup-etcd-…). Stop the kubelet, move /var/lib/etcd away and keep it, put that copy in its place, start the kubelet. Later writes are missing then.`,
];

const isByKubeadm = ({ manager, lines }: Evidence): boolean =>
  manager?.kind === 'static-pod' || lines.some(({ raw }) => /\bkubeadm\b/.test(raw));

function readVersions({ message, error, fields }: LogLine): { program?: string; data?: string } | undefined {
  const match = REFUSES.exec(`${message} ${error}`);
  if (match === null) return undefined;
  const { program = fields['current-server-version'], data = fields['determined-cluster-version'] } =
    match.groups ?? {};
  return { ...(program !== undefined && { program }), ...(data !== undefined && { data }) };
}

/** An etcd that is older than its data, with the versions that it tells. */
export const detectOlderProgram: Rule = (evidence) =>
  evidence.lines.flatMap((line) => {
    const versions = readVersions(line);
    if (versions === undefined) return [];
    const { program, data } = versions;
    const isKnown = program !== undefined && data !== undefined;
    const again = isKnown
      ? t`Start etcd ${getMinorVersion(data)} again, in its newest patch release, on the same data: etcd ${program} cannot read it. Nothing is lost, and nothing has to be deleted.`
      : t`Start the newer release again on the same data. Nothing is lost, and nothing has to be deleted.`;
    return {
      ...ofLine(line),
      ...(isKnown && {
        title: t`etcd ${program} is older than its data, which etcd ${getMinorVersion(data)} has used`,
      }),
      text: [
        ...(isKnown ? [t`etcd ${program} was started on data that etcd ${getMinorVersion(data)} has used.`] : []),
        quoteLine(line),
      ],
      certainty: line.isOwn ? 'proved' : 'likely',
      ...(isByKubeadm(evidence)
        ? {
            words: [again, ...FROM_KUBEADM],
            commands: [
              'sudo grep image: /etc/kubernetes/manifests/etcd.yaml',
              'sudo ls -d /etc/kubernetes/tmp/kubeadm-backup-etcd-*',
            ],
          }
        : {
            words: [
              again,
              t`A release goes back only on purpose: from 3.6 on by "etcdctl downgrade" while the newer one runs, before that from a snapshot.`,
            ],
            commands: [({ settings }) => settings],
          }),
    };
  });

/** "It works with 3.4.16, but not with 3.5.0": what a user compares points to the release. */
export const detectOtherRelease: Rule = ({ lines, told = [] }) => {
  const isTrouble = told.some(({ event }) => event === 'complains') || lines.some(({ error }) => error !== '');
  if (!isTrouble || !told.some(({ event }) => event === 'works-elsewhere')) return [];
  const works = lines.flatMap(({ raw, isProse }) => (isProse ? (WORKS.exec(raw)?.groups?.release ?? []) : []))[0];
  const fails = listNamedReleases(lines).find((each) => each !== works);
  if (works === undefined || fails === undefined) return [];
  const better = findNewestPatch(fails) ?? fails;
  return {
    title: t`etcd {release} behaves otherwise than {works}`,
    text: t`You write that it works with etcd ${works}, and not with ${fails}.`,
    certainty: 'possible',
    values: { release: fails, works, better },
    words: [
      compareVersions(fails, better) < 0
        ? t`Try the newest release of the same minor version first, etcd {better}. If it fails there, too, the upgrade guide of etcd names what has changed since {works}.`
        : t`The upgrade guide of etcd and its change log name what has changed since {works}.`,
      ...(getMinorVersion(works) === getMinorVersion(fails) || compareVersions(works, fails) > 0
        ? []
        : [t`Do not start {works} again on data that {release} has written.`]),
    ],
  };
};

const IS_LEARNER =
  /rpc not supported for learner|"[a-z-]*is-learner": ?true|can only promote a learner member|learner is not ready/;
const IS_36 = /^v?3\.6(?:\.|$)/;

/** A member that was promoted long ago is a learner again since the upgrade to etcd 3.6. */
export const detectReturnedLearner: Rule = inText(({ lines, told = [] }) => {
  const learner = lines.filter(({ raw }) => IS_LEARNER.test(raw));
  const upgrade = told.find(({ event }) => event === 'upgraded');
  const releases = [upgrade?.versions?.to ?? '', ...listNamedReleases(lines)];
  if (learner.length === 0 || upgrade === undefined || !releases.some((each) => IS_36.test(each))) return [];
  return {
    title: t`Since the upgrade to etcd 3.6 a member that was promoted counts as a learner again`,
    text: [quoteTold(upgrade), ...learner.slice(0, 1).map(quoteLine)],
    lines: learner,
    words: [
      t`etcd 3.5.1 to 3.5.19 wrote a promotion only into the older one of its two member lists, and 3.6 reads the newer one. The data is sound: remove no member.`,
      t`Upgrade no further member now. Start etcd 3.5 again on this one, with the same data: ${BEFORE_NEXT['3.5']} or later. Bring all others to it, too: it puts the list right.`,
      t`Once all are healthy, upgrade to 3.6, one member after another.`,
    ],
    commands: ['etcdctl member list -w table', 'etcdctl endpoint status --cluster -w table'],
  };
});

/** What runs: sentences also name the release before an upgrade. */
const RUNS = /\betcd(?:-(?:amd64|arm64))?:v?(?<tag>\d\.\d+\.\d+)|\betcd Version: (?<log>\d\.\d+\.\d+)/;
const ENDED =
  /exited with code [1-9]|Exited \([1-9]|exit(?:ed)?(?: with)? (?:status|code)[ :=]*[1-9]|code=exited, status=[1-9]|CrashLoopBackOff|Restarting \([1-9]|Back-off restarting/;

export const findRunningRelease = ({ lines, told = [] }: Pick<Evidence, 'lines' | 'told'>): string | undefined => {
  const running = lines.map(({ raw }) => RUNS.exec(raw)?.groups).findLast((each) => each !== undefined);
  const named = listNamedReleases(lines);
  // After an upgrade the newer one runs.
  const changed = told.findLast(({ versions }) => versions?.to !== undefined && named.includes(versions.to))?.versions
    ?.to;
  return running?.tag ?? running?.log ?? changed ?? (named.length === 1 ? named[0] : undefined);
};

/** A flag in pasted settings that the release in the same text does not have, where etcd ends at its start. */
export const detectFlagOfOtherRelease: Rule = inText((evidence) => {
  const { lines, members } = evidence;
  const release = findRunningRelease(evidence);
  const ends = lines.filter(({ raw }) => ENDED.test(raw));
  if (release === undefined || ends.length === 0) return [];
  return members.flatMap(({ name, settings }) =>
    settings.flatMap(({ flag, kind }): Sign | [] => {
      const known = isKnownFlag(flag, release) ? undefined : explainFlag(flag, release);
      if (kind !== 'flag' || known === undefined) return [];
      return {
        title: t`etcd ${release} does not have the flag --{flag}`,
        text: t`${name} is started with --${flag}, and the text names etcd ${release}.`,
        hosts: [name],
        values: { flag },
        lines: ends,
        words: known,
        commands: [({ log }) => log(20), ({ settings: shown }) => shown],
      };
    }),
  );
});

const REFUSED =
  /(?:flag provided but not defined: |unknown flag: )-{1,2}(?<flag>[a-z][\w-]{2,80})|["']-{1,2}(?<quoted>[a-z][\w-]{2,80})(?:=[^"']{0,200})?["'] is not a valid flag/;

/** Flags of etcd 0.4, which 3.0 removed. */
const OF_OLD: Readonly<Record<string, string>> = {
  addr: 'advertise-client-urls',
  'bind-addr': 'listen-client-urls',
  'peer-addr': 'initial-advertise-peer-urls',
  'peer-bind-addr': 'listen-peer-urls',
  peers: 'initial-cluster',
  'peers-file': 'initial-cluster',
};

/** Where a flag went that has no successor of its own. */
const INSTEAD: Readonly<Record<string, string>> = {
  'enable-v2': t`The old API (v2) is gone: leave the flag out once no client uses it any more.`,
  proxy: t`Start "etcd gateway" or "etcd grpc-proxy" in its place.`,
  'ca-file': t`Use --trusted-ca-file with --client-cert-auth.`,
  'peer-ca-file': t`Use --peer-trusted-ca-file with --peer-client-cert-auth.`,
};

function explainFlag(flag: string, release: string | undefined): string | undefined {
  const successor = OF_OLD[flag];
  if (successor !== undefined) return t`etcd 3.0 removed --${flag}. Use --${successor}, whose values are whole URLs.`;
  const having = LATEST_RELEASES.filter((each) => isKnownFlag(flag, each)).map(getMinorVersion);
  const [first, last = first] = [having[0], having.at(-1)];
  if (first === undefined || last === undefined) {
    const nearest = findNearestName(flag, MEANT_VARIABLES.map(toFlagOfVariable));
    return nearest && t`No release of etcd has --${flag}. Write --${nearest}, if that was meant.`;
  }
  if (having.length === LATEST_RELEASES.length)
    return t`Every release since 2.0 has --${flag}. So another program starts here, or a much older etcd: see where it is, and which one.`;
  const lacking = LATEST_RELEASES.filter((each) => !isKnownFlag(flag, each));
  const without = release !== undefined && !isKnownFlag(flag, release) ? release : lacking.at(-1);
  const problem = without === undefined ? undefined : findFlagProblem(flag, without);
  if (INSTEAD[flag] === undefined && problem?.includes(flag) === false) return `--${flag}: ${problem}.`;
  const where = first === last ? t`Only etcd ${first} has --${flag}.` : t`etcd ${first} to ${last} have --${flag}.`;
  return `${where} ${INSTEAD[flag] ?? t`Leave it out, or run one of these releases.`}`;
}

const OF_TOOL = /\betcd(?:ctl|utl)\b/;
const isOfServer = ({ program, raw }: LogLine): boolean => program !== 'etcdctl' && !OF_TOOL.test(raw);

/** The answer of etcdctl does not say whose it is; the command above does. */
export const isGivenToTool = (flag: string, lines: readonly LogLine[]): boolean =>
  lines.some(({ raw }) => OF_TOOL.test(raw) && raw.includes(`-${flag}`));

/** A flag that etcd refuses although it exists: in another release, or under a name that is almost the same. */
export const detectRefusedFlag: Rule = ({ lines }) =>
  lines.flatMap((line): Sign | [] => {
    const { flag, quoted } = (isOfServer(line) ? REFUSED.exec(line.raw)?.groups : undefined) ?? {};
    const name = flag ?? quoted;
    const known = name === undefined ? undefined : explainFlag(name, listNamedReleases(lines).at(-1));
    if (name === undefined || known === undefined || isGivenToTool(name, lines)) return [];
    return {
      ...ofLine(line),
      title: t`This etcd does not have the flag --{flag}`,
      text: [t`The etcd on ${line.host ?? t`the member that printed this`} has no flag ${name}.`, quoteLine(line)],
      certainty: line.isOwn ? 'proved' : 'likely',
      values: { flag: name },
      words: known,
      commands: ['type -a etcd', 'etcd --version', ({ settings }) => settings],
    };
  });
