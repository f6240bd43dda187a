/** Checks of settings, as etcd reads them (etcdmain/config.go, embed/config.go, pkg/flags). Pure. */

import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { countEdits } from '../../base/nearest.ts';
import { isKnownFlag } from '../../etcd/known-flags.ts';
import { toFlagOfVariable, toVariableName } from '../../etcd/setting.ts';
import { compareVersions } from '../../etcd/versions.ts';
import type { MemberEvidence } from '../evidence.ts';
import { findSetting, formatSetting, getSettingValue, hasKnownSettings, isFlagOn, isSettingGiven } from '../queries.ts';
import { ofMembers, type Rule } from './frame.ts';
import { hasClientAuth } from './handshakes.ts';

/** @param find sentences about the member's settings, without its name */
const ofSettings = (
  find: (member: MemberEvidence) => readonly (string | { text: string; values: Record<string, string> })[],
): Rule =>
  ofMembers((member) =>
    hasKnownSettings(member)
      ? find(member).map((found) =>
          typeof found === 'string'
            ? `${member.name}: ${found}.`
            : { ...found, text: `${member.name}: ${found.text}.` },
        )
      : undefined,
  );

/** Undefined if it is not known or no release. */
export function getEtcdVersion({ process, sample, facts }: MemberEvidence): string | undefined {
  const version = process?.version ?? sample?.version ?? facts?.etcd?.version;
  return /^\d+\.\d+\.\d+/.test(version ?? '') ? version : undefined;
}

/** etcd stops since 3.4 (pkg/flags, verifyEnv). The same flag twice on the command line is allowed. */
export const detectSettingGivenTwice = ofSettings((member) => {
  // A running process cannot have both, so its files have changed since its start.
  if (member.process !== undefined && member.notRunning === undefined) return [];
  if (compareVersions(getEtcdVersion(member) ?? '3.4.0', '3.4.0') < 0) return [];
  return member.settings.flatMap((setting) => {
    const variable = setting.hidden?.find(({ kind }) => kind === 'environment');
    const name = toVariableName(setting.flag);
    if (setting.kind !== 'flag' || variable === undefined) return [];
    return {
      text: t`the flag --${formatSetting(setting)} and the variable ${name}=${variable.value} (${variable.from}) are both set`,
      values: { name },
    };
  });
});

const isYaml = (member: MemberEvidence, from: string): boolean => {
  const file = getSettingValue(member, 'config-file');
  return (file !== '' && from.startsWith(file)) || /\.ya?ml(?::\d+)?$/.test(from);
};

/** Names that etcd does not know, filtered by their source. */
const ofUnknown = (
  fits: (member: MemberEvidence, name: string, from: string) => boolean,
  text: (named: string) => string,
): Rule =>
  ofSettings((member) =>
    member.unknownSettings
      .filter(({ name, from }) => fits(member, name, from))
      .map(({ name, from }) => ({ text: text(`${name} (${from})`), values: { name, flag: name } })),
  );

/** Flags whose misspelt variables are reported. */
export const MEANT_VARIABLES =
  'name data-dir listen-client-urls advertise-client-urls listen-peer-urls initial-advertise-peer-urls initial-cluster initial-cluster-state initial-cluster-token cert-file key-file trusted-ca-file client-cert-auth client-crl-file peer-cert-file peer-key-file peer-trusted-ca-file peer-client-cert-auth peer-crl-file quota-backend-bytes election-timeout heartbeat-interval'
    .split(' ')
    .map(toVariableName);
/** At most one wrong letter in four, and three in total. */
const mostSlips = (meant: string): number => Math.min(3, Math.floor((meant.length - 'ETCD_'.length) / 4));

/** Other variables with this prefix, such as ETCD_ENDPOINTS, are harmless. */
const isMisspelt = (name: string): boolean =>
  MEANT_VARIABLES.some((meant) => name !== meant && countEdits(name, meant) <= mostSlips(meant));

/** Whether an unknown variable was meant for etcd: misspelt, without its last word, or a setting of another release. */
export const isMeantForEtcd = (variable: string): boolean =>
  isMisspelt(variable) ||
  (/^ETCD_\w+_/.test(variable) && MEANT_VARIABLES.some((meant) => meant.startsWith(`${variable}_`))) ||
  isKnownFlag(toFlagOfVariable(variable), undefined);

export const detectUnknownVariable = ofUnknown(
  (_member, name) => name.startsWith('ETCD_') && isMeantForEtcd(name),
  (named) => t`the variable ${named} matches no flag of this etcd, so it has no effect`,
);

export const detectUnknownKey = ofUnknown(
  (member, name, from) => !/^(?:ETCD_|-)/.test(name) && isYaml(member, from),
  (named) => t`the key ${named} is not a key of etcd’s configuration file, so etcd silently ignores it`,
);

export const detectUnreadableConfigFile = ofMembers(({ name, configFile }) =>
  configFile?.broken === undefined
    ? undefined
    : t`${configFile.path} on ${name} (${configFile.from}) cannot be read: ${configFile.broken}.`,
);

/** etcd stops with exit code 2. A running one was started with other flags. */
export const detectUnknownFlag = ofUnknown(
  (member, name, from) =>
    name.startsWith('-') && !isYaml(member, from) && (member.process === undefined || member.notRunning !== undefined),
  (named) => t`the flag ${named} does not exist in this etcd`,
);

/** Settings that decide which clients and peers can connect. */
const GRAVE =
  /(?:cert|key|ca|crl)-file$|cert-auth$|auto-tls$|^(?:listen|advertise|initial-advertise)-.*urls$|^initial-cluster|^data-dir$|^name$/;

/** With a configuration file etcd ignores flags and variables, so settings that are missing in the file are lost. */
export const detectHiddenFlags = ofSettings((member) => {
  const file = getSettingValue(member, 'config-file');
  return member.settings.flatMap(({ flag, value, kind, hidden: [lost] = [] }) =>
    file === '' || kind !== 'default' || lost === undefined || lost.value === value || !GRAVE.test(flag)
      ? []
      : t`--config-file=${file} hides ${flag}=${lost.value} (${lost.from}), but the file itself does not set it`,
  );
});

/** pkg/transport ignores both when it creates its own certificate (embed/config.go, ClientSelfCert). */
export const detectAutoTlsWithoutAuth = ofSettings((member) =>
  ['', 'peer-'].flatMap((port) => {
    const [auto, certificate] = [`${port}auto-tls`, `${port}cert-file`];
    if (!isFlagOn(member, auto) || getSettingValue(member, certificate) !== '') return [];
    const dropped = [`${port}client-cert-auth`, `${port}trusted-ca-file`].filter(
      (flag) => isFlagOn(member, flag) || (flag.endsWith('-file') && getSettingValue(member, flag) !== ''),
    );
    if (dropped.length === 0) return [];
    return t`--${auto} without --${certificate} disables ${formatList(dropped.map((flag) => `--${flag}`))}`;
  }),
);

/** What pasted settings say. */
export const describeSettings: Rule = ({ door, members }) => {
  const describe = (member: MemberEvidence): string => {
    const get = (flag: string): string => getSettingValue(member, flag) || t`(not shown)`;
    const access = hasClientAuth(member, 'client')
      ? t`only with a certificate of the CA in ${get('trusted-ca-file')}`
      : t`without a certificate`;
    return t`${member.name} listens for clients at ${get('listen-client-urls')} and lets them in ${access}; it listens for peers at ${get('listen-peer-urls')}.`;
  };
  const shown = members.filter(hasKnownSettings);
  return door === 'lines' && shown.length > 0 ? { text: shown.map(describe).join(' ') } : [];
};

export const detectConflictingAllowedNames = ofSettings((member) =>
  ['client', 'peer'].flatMap((side) => {
    const both = ['cn', 'hostname'].flatMap((kind) => findSetting(member, `${side}-cert-allowed-${kind}`) ?? []);
    if (both.length !== 2 || !both.every(({ value }) => value !== '')) return [];
    return t`${formatList(both.map(formatSetting))} exclude each other`;
  }),
);

/** embed.Config.Validate: -advertise-client-urls is required where -listen-client-urls is set. */
export const detectMissingAdvertiseUrls = ofSettings((member) => {
  const listen = findSetting(member, 'listen-client-urls');
  const { kind = 'default' } = findSetting(member, 'advertise-client-urls') ?? {};
  if (
    listen === undefined ||
    listen.kind === 'default' ||
    kind !== 'default' ||
    isSettingGiven(member, 'advertise-client-urls')
  )
    return [];
  return [t`${formatSetting(listen)}, but --advertise-client-urls is not set`];
});

const MOST_ELECTION_MS = 50_000;

/** Undefined if one of them is no number. */
function findTiming(member: MemberEvidence) {
  const heartbeat = findSetting(member, 'heartbeat-interval');
  const election = findSetting(member, 'election-timeout');
  return [heartbeat, election].every((setting) => /^\d{1,9}$/.test(setting?.value ?? '')) && heartbeat && election
    ? { heartbeat, election, heartbeatMs: Number(heartbeat.value), electionMs: Number(election.value) }
    : undefined;
}

export const detectElectionTimeout = ofMembers((member, { members }) => {
  const own = findTiming(member);
  if (own === undefined) return undefined;
  const { heartbeat, election, heartbeatMs, electionMs } = own;
  if (5 * heartbeatMs > electionMs || electionMs > MOST_ELECTION_MS)
    return t`${member.name}: ${formatSetting(heartbeat)} and ${formatSetting(election)}.`;
  // Below the leader's heartbeat interval a member starts elections again and again.
  const slower = members.find((other) => (findTiming(other)?.heartbeatMs ?? 0) >= electionMs);
  const theirs = slower && findTiming(slower);
  if (theirs === undefined) return undefined;
  return t`${member.name} has ${formatSetting(election)}, and ${slower?.name} ${formatSetting(theirs.heartbeat)}, so ${member.name} starts an election between two heartbeats.`;
});

const WORDS: readonly [flag: RegExp, value: RegExp, text: string][] = [
  [/^initial-cluster-state$/, /^(?:new|existing)$/, t`new or existing`],
  [
    /(?:^|-)(?:client-cert-auth|auto-tls)$|^force-new-cluster$|^strict-reconfig-check$/,
    /^(?:1|t|T|true|TRUE|True|0|f|F|false|FALSE|False)$/,
    t`true or false`,
  ],
  [
    /^(?:heartbeat-interval|election-timeout|snapshot-count|max-snapshots|max-wals)$/,
    /^\d{1,18}$/,
    t`a whole number (milliseconds without a unit)`,
  ],
  [/^quota-backend-bytes$/, /^-?\d{1,18}$/, t`a number of bytes without a unit`],
  // 3.5 and later have only zap, and say so by themselves.
  [/^logger$/, /^(?:zap|capnslog)$/, 'zap'],
  [/^auto-compaction-mode$/, /^(?:periodic|revision)$/, t`periodic or revision`],
  [/^discovery-fallback$/, /^(?:exit|proxy)$/, t`exit or proxy`],
  [/^proxy$/, /^(?:off|readonly|on)$/, t`off, readonly or on`],
  [/^log-level$/, /^(?:debug|info|warn|error|panic|fatal)$/i, t`debug, info, warn, error, panic or fatal`],
];

/** The form that a value must have; undefined for settings that are not in the table. */
export const describeForm = (flag: string): string | undefined => WORDS.find(([flags]) => flags.test(flag))?.[2];

export const detectInvalidFlagValue = ofSettings(({ settings }) =>
  settings.flatMap((setting) => {
    const { flag, value } = setting;
    const wrong = WORDS.find(([flags, values]) => flags.test(flag) && value !== '' && !values.test(value));
    return wrong === undefined ? [] : t`${formatSetting(setting)}, but the value must be ${wrong[2]}`;
  }),
);
