/** Values that etcd refuses, with what they have to be. Pure. */

import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { normalizeUrl } from '../../etcd/members.ts';
import { toFlagOfVariable } from '../../etcd/setting.ts';
import { quoteLine } from '../engine/patterns.ts';
import type { Evidence, LogLine, MemberEvidence } from '../evidence.ts';
import { getSettingValue, parseInitialCluster } from '../queries.ts';
import { onlyIf } from '../types.ts';
import type { Measured, Rule, Sign } from './frame.ts';
import { ofLine } from './frame.ts';
import { describeForm } from './setting.ts';

const INVALID =
  /invalid (?:boolean )?value "(?<value>[^"]{0,400})" for (?:(?:flag )?-{1,2}(?<flag>[\w-]{1,80})|(?<variable>ETCD_[A-Z0-9_]{2,80}))/;
const TIMEOUTS =
  /election-timeout\[\S{1,20}\] should be at least as 5 times as -?-?heartbeat-interval\[(?<beat>\d{1,9})ms\]/;
const WITHOUT_ADVERTISED = /-advertise-client-urls is required when -?-?listen-client-urls is set/;

interface Refusal extends Pick<Sign, 'title' | 'values'> {
  step: string;
  sentence?: string;
}

function explain({ raw, host }: LogLine): Refusal | undefined {
  const beat = TIMEOUTS.exec(raw)?.groups?.beat;
  if (beat !== undefined)
    return {
      title: t`The election timeout is too short for the heartbeat interval`,
      step: t`Set --election-timeout to at least ${5 * Number(beat)} (milliseconds) on all members, or lower --heartbeat-interval.`,
    };
  if (WITHOUT_ADVERTISED.test(raw))
    return {
      title: t`--advertise-client-urls is missing`,
      step: t`Add --advertise-client-urls (or ETCD_ADVERTISE_CLIENT_URLS) with the URL at which clients reach this host. etcd demands it beside --listen-client-urls, also where both are the same.`,
    };
  const { value = '', flag, variable = '' } = INVALID.exec(raw)?.groups ?? {};
  // Images and scripts keep the release in this variable, and etcd takes it for its flag --version.
  if (variable === 'ETCD_VERSION')
    return {
      title: t`etcd takes the variable ETCD_VERSION for its flag --version`,
      step: t`Give that variable another name, or unset it for etcd: "env -u ETCD_VERSION etcd …".`,
    };
  const name = flag ?? toFlagOfVariable(variable);
  const form = describeForm(name);
  if (form === undefined) return undefined;
  return {
    title: t`--{flag} does not accept the value {value}`,
    values: { flag: name, value: `"${value}"` },
    sentence: t`etcd on ${host ?? t`the member that printed this`} does not accept the value "${value}" for ${flag ?? variable.replace('ETCD_', '')}.`,
    step: t`Write ${form} for --${name}.`,
  };
}

export const detectRefusedValue: Rule = ({ lines }) =>
  lines.flatMap((line): Sign | [] => {
    const { step, sentence, ...refusal } = line.program === 'etcdctl' ? {} : (explain(line) ?? {});
    if (step === undefined) return [];
    return {
      ...ofLine(line),
      ...refusal,
      text: [...(sentence === undefined ? [] : [sentence]), quoteLine(line)],
      certainty: line.isOwn ? 'proved' : 'likely',
      words: step,
      commands: [({ settings }) => settings],
    };
  });

/** etcd prints the settings that it got. A shell fills in variables, an environment file or a unit of systemd only some. */
const GOT =
  /recognized and used environment variable|"variable-value"|"args": ?\[|invalid character .{1,6} in host name|invalid URL escape/;
const UNFILLED = /(?:=|["/@,])(?<variable>\$\{?[A-Za-z_]\w{1,60}\}?|\$\([A-Za-z_]\w{1,60}\)|%[HiImnv](?=[:"/,]|$))/;

/** Whoever hides an address in a log may write a variable in its place. */
const WORKS =
  /ready to serve|serving (?:insecure )?(?:client|peer)|listening for (?:peers|client)|became leader|published local member/;

export const detectUnfilledVariable: Rule = ({ lines }) =>
  lines.flatMap((line): Sign | [] => {
    const variable =
      GOT.test(line.raw) && !lines.some(({ raw }) => WORKS.test(raw))
        ? UNFILLED.exec(line.raw)?.groups?.variable
        : undefined;
    if (variable === undefined) return [];
    return {
      ...ofLine(line),
      title: t`etcd got {variable} itself, and not its value`,
      values: { variable },
      words: t`Write the value in the place of ${variable}. An EnvironmentFile of systemd and a configuration file of etcd fill in no variables, and systemd knows %H and the like only in the unit itself.`,
      commands: [({ settings }) => settings],
    };
  });

/** etcd’s types.NewURLs and NewURLsMap, and Go’s net/url. */
const REFUSED =
  /URL scheme must be http|URL address does not have the form|URL must not contain a path|first path segment in URL|missing protocol scheme|missing port in address|error setting up initial cluster|unexpected empty host|invalid character .{1,6} in host name/;

const FLAGS = [
  'initial-cluster',
  'listen-peer-urls',
  'initial-advertise-peer-urls',
  'listen-client-urls',
  'advertise-client-urls',
] as const;
const URL_FORM = /^(?:https?|unixs?):\/\/(?:\[[\da-f:.]+\]|[\w.-]+|\*):\d{1,5}$/i;

interface Context {
  scheme: 'http' | 'https';
  port: number;
}

const getContext = (member: MemberEvidence, flag: string): Context => {
  const isPeer = flag !== 'listen-client-urls' && flag !== 'advertise-client-urls';
  const prefix = isPeer ? 'peer-' : '';
  const isTls = [`${prefix}cert-file`, `${prefix}auto-tls`].some((each) => getSettingValue(member, each) !== '');
  return { scheme: isTls ? 'https' : 'http', port: isPeer ? 2380 : 2379 };
};

/** Undefined if it cannot be told what was meant. */
function correctUrl(given: string, { scheme, port }: Context): string | undefined {
  const { own, host, ownPort } =
    /^(?:(?<own>https?):?\/{1,3})?(?<host>\[[\da-f:.]+\]|[\w.-]+)(?::(?<ownPort>\d{1,5}))?(?:\/.*)?$/i.exec(
      given.replace(/["'\s]/g, ''),
    )?.groups ?? {};
  return host === undefined ? undefined : `${own ?? scheme}://${host}:${ownPort ?? port}`;
}

/** Members are mostly numbered: etcd-01 is followed by etcd-02. */
function guessName(own: string, distance: number, index: number): string {
  const { stem = '', number } = /^(?<stem>.*?)(?<number>\d+)$/.exec(own)?.groups ?? {};
  const next = Number(number) + distance;
  return number === undefined || next < 0 ? `NAME${index + 1}` : `${stem}${String(next).padStart(number.length, '0')}`;
}

interface Correction {
  value: string;
  lacksNames?: true;
}

function correctCluster(member: MemberEvidence, value: string, context: Context): Correction | undefined {
  const entries = value.split(',').map((each) => {
    const { name, url = '' } = /^\s*(?:(?<name>[^=/]+)=)?(?<url>.*)$/.exec(each)?.groups ?? {};
    return { name, url: URL_FORM.test(url) ? url : correctUrl(url, context) };
  });
  if (entries.some(({ url }) => url === undefined)) return undefined;
  const name = getSettingValue(member, 'name');
  const advertised = getSettingValue(member, 'initial-advertise-peer-urls');
  const at = Math.max(
    0,
    entries.findIndex(({ url }) => url === advertised),
  );
  const named = entries.map((each, index) => {
    const guessed = name !== '' && index === at ? name : guessName(name, index - at, index);
    return `${each.name ?? guessed}=${each.url}`;
  });
  return { value: named.join(','), ...(entries.some((each) => each.name === undefined) && { lacksNames: true }) };
}

function correct(member: MemberEvidence, flag: (typeof FLAGS)[number]): Correction | undefined {
  const value = getSettingValue(member, flag);
  const context = getContext(member, flag);
  if (value === '') return undefined;
  if (flag === 'initial-cluster') return correctCluster(member, value, context);
  const urls = value.split(',').map((url) => (URL_FORM.test(url) ? url : correctUrl(url, context)));
  return urls.includes(undefined) ? undefined : { value: urls.join(',') };
}

/** Only beside etcd’s refusal: a text may show settings with a part left out. */
export function detectWrongUrl({ door, lines, members }: Evidence): Measured[] {
  const refusals: LogLine[] = door === 'lines' ? lines.filter(({ raw }) => REFUSED.test(raw)) : [];
  if (refusals.length === 0) return [];
  return members.flatMap((member) =>
    FLAGS.flatMap((flag): Measured | [] => {
      const given = getSettingValue(member, flag);
      const { value, lacksNames } = correct(member, flag) ?? {};
      if (value === undefined || value === given) return [];
      return {
        id: 'url-invalid',
        title: lacksNames
          ? t`--initial-cluster lacks the names of the members`
          : t`--${flag} has a URL that etcd does not accept`,
        text: [`--${flag}=${given}`, ...refusals.slice(0, 2).map(quoteLine)],
        hosts: [member.name],
        lines: refusals,
        words: [
          t`Write --${flag}=${value}`,
          ...(lacksNames
            ? [
                t`Before each URL stands the name of its member, exactly as that one has it in --name. All members get the same value.`,
              ]
            : []),
        ],
        commands: [({ settings }) => settings],
      };
    }),
  );
}

interface Listed {
  /** Empty until it is started. */
  name: string;
  url: string;
}

const MEMBER = /PeerURLs:\[(?<urls>[^\]]{1,1000})\][^&]{0,400}?Name:(?<name>[\w.-]*)/g;

const readList = ({ message, error }: LogLine): Listed[] =>
  [...`${message} ${error}`.matchAll(MEMBER)].map(({ groups }) => ({
    name: groups?.name ?? '',
    url: groups?.urls?.split(' ')[0] ?? '',
  }));

const format = (members: readonly Listed[]): string => members.map(({ name, url }) => `${name}=${url}`).join(',');

const isIn = (members: readonly Listed[], { url }: Listed): boolean =>
  members.some((each) => normalizeUrl(each.url) === normalizeUrl(url));

/** @param own name of the member that starts */
function explainDifference(
  listed: readonly Listed[],
  configured: readonly Listed[],
  own: string,
): Omit<Sign, 'lines'> | undefined {
  const early = configured.filter((each) => !isIn(listed, each));
  const absent = listed.filter((each) => !isIn(configured, each));
  const [first] = early;
  if (first !== undefined && early.some(({ name }) => name === own))
    return {
      text: t`${own} is in its --initial-cluster, and not in the cluster’s member list.`,
      words: t`Add ${own} to the cluster first, then start it with the list that "member add" prints.`,
      commands: ['etcdctl member list', onlyIf('quorum', 'etcdctl member add {name} --peer-urls={url}')],
      values: { name: own, url: early.find(({ name }) => name === own)?.url ?? '' },
    };
  // In the message a member that has never run has no name.
  const named = listed.map((each) => ({
    ...each,
    name: configured.find((other) => isIn([each], other))?.name ?? each.name,
  }));
  const right = named.every(({ name }) => name !== '') ? [t`The right list: ${format(named)}`] : [];
  if (first !== undefined) {
    const names = formatList(early.map(({ name }) => name));
    return {
      text: t`--initial-cluster has ${names}, which the cluster’s member list has not.`,
      words: [
        t`Members join one at a time: take ${names} out of --initial-cluster, and start this member.`,
        ...right,
        t`Once it is healthy, add the next one, and start that with a list that has it, too.`,
      ],
    };
  }
  if (absent.length === 0) return undefined;
  return {
    text: t`--initial-cluster lacks ${formatList(absent.map(({ name, url }) => name || url))}.`,
    words: [
      t`Add the missing members to --initial-cluster, also one that was added and has not started yet.`,
      ...right,
    ],
    commands: ['etcdctl member list'],
  };
}

/** etcd refuses an --initial-cluster that is longer or shorter than the member list, and prints that list. */
export const detectRefusedList: Rule = ({ lines, members }) =>
  lines
    .filter(({ message, error }) => /member count is unequal/.test(`${message} ${error}`))
    .flatMap((line): Sign | [] => {
      const listed = readList(line);
      const settings = members.filter((member) => getSettingValue(member, 'initial-cluster') !== '');
      const [own] = settings.filter(({ name }) => name === line.host || settings.length === 1);
      if (own === undefined) return [];
      const configured = parseInitialCluster(own);
      const names = listed.map(({ name }) => name).filter((name) => name !== '');
      if (listed.length === 0 || configured.length === 0 || new Set(names).size < names.length) return [];
      const found = explainDifference(listed, configured, getSettingValue(own, 'name'));
      if (found === undefined) return [];
      return { ...ofLine(line), ...found, certainty: 'proved', text: [found.text, quoteLine(line)].flat() };
    });
