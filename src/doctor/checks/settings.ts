/** Helpers for checks of a member’s settings. */

import { countEdits } from '../../base/nearest.ts';
import { isKnownFlag } from '../../etcd/known-flags.ts';
import { toFlagOfVariable, toVariableName } from '../../etcd/setting.ts';
import type { Check } from '../causes/types.ts';
import type { MemberEvidence } from '../evidence.ts';
import { getSettingValue, hasKnownSettings } from '../queries.ts';
import { forEachMember } from './helpers.ts';

export const findVariable = (text: string): string => /\bETCD_\w{1,80}/.exec(text)?.[0] ?? '';

/** @param find sentences about the member's settings, without its name */
export const checkSettings = (
  find: (member: MemberEvidence) => readonly (string | { text: string; values: Record<string, string> })[],
): Check =>
  forEachMember((member) =>
    hasKnownSettings(member)
      ? find(member).map((found) =>
          typeof found === 'string'
            ? `${member.name}: ${found}.`
            : { ...found, text: `${member.name}: ${found.text}.` },
        )
      : undefined,
  );

/** The member's etcd version; undefined if it is unknown or does not start with three numbers. */
export function getEtcdVersion({ process, sample, facts }: MemberEvidence): string | undefined {
  const version = process?.version ?? sample?.version ?? facts?.etcd?.version;
  return /^\d+\.\d+\.\d+/.test(version ?? '') ? version : undefined;
}

/** Whether a setting is written in a YAML file. `from` is its place, such as "/etc/etcd/etcd.yml:12". */
export const isYaml = (member: MemberEvidence, from: string): boolean => {
  const file = getSettingValue(member, 'config-file');
  return (file !== '' && from.startsWith(file)) || /\.ya?ml(?::\d+)?$/.test(from);
};

/**
 * Builds a check that reports settings that etcd does not know.
 * @param fits selects them; `from` is where the setting is written
 * @param text builds the sentence from "NAME (FROM)"
 */
export const checkUnknownSettings = (
  fits: (member: MemberEvidence, name: string, from: string) => boolean,
  text: (named: string) => string,
): Check =>
  checkSettings((member) =>
    member.unknownSettings
      .filter(({ name, from }) => fits(member, name, from))
      .map(({ name, from }) => ({ text: text(`${name} (${from})`), values: { name, flag: name } })),
  );

/** The variables that the user may have meant: a misspelling of one of these is reported. */
export const MEANT_VARIABLES =
  'name data-dir listen-client-urls advertise-client-urls listen-peer-urls initial-advertise-peer-urls initial-cluster initial-cluster-state initial-cluster-token cert-file key-file trusted-ca-file client-cert-auth client-crl-file peer-cert-file peer-key-file peer-trusted-ca-file peer-client-cert-auth peer-crl-file quota-backend-bytes election-timeout heartbeat-interval'
    .split(' ')
    .map(toVariableName);
/** At most one wrong letter in four, and three in total. */
const getMaxTypos = (meant: string): number => Math.min(3, Math.floor((meant.length - 'ETCD_'.length) / 4));

/** Only a near miss counts, because other ETCD_ variables, such as ETCD_ENDPOINTS, are harmless. */
const isMisspelt = (name: string): boolean =>
  MEANT_VARIABLES.some((meant) => name !== meant && countEdits(name, meant) <= getMaxTypos(meant));

/** Whether an unknown variable was meant for etcd: misspelled, without its last word, or a setting of another release. */
export const isMeantForEtcd = (variable: string): boolean =>
  isMisspelt(variable) ||
  (/^ETCD_\w+_/.test(variable) && MEANT_VARIABLES.some((meant) => meant.startsWith(`${variable}_`))) ||
  isKnownFlag(toFlagOfVariable(variable), undefined);
