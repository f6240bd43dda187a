/** Helpers for checks of systemd units. */

import { t } from '../../base/language.ts';
import type { Directive } from '../../hosts/discovery/types.ts';
import type { Observation } from '../causes/types.ts';
import type { Evidence, MemberEvidence } from '../evidence.ts';

/** Instructions for an ExecStart command that ends too early or too late. */
export const COMMAND_STEPS = {
  'two backslashes': t`End each line of the command with a single backslash and nothing after it. Double backslashes are for writing the file from a shell (cat <<EOF): systemd ends the command there, so etcd gets none of the remaining flags.`,
  'one backslash too many': t`Remove the backslash from the last line of the command: it turns the unit’s next line into an etcd argument.`,
  'open quotation': t`Close or remove the quote on this line: systemd rejects lines with unbalanced quotes.`,
};

export const formatDirective = ({ key, value, from }: Directive): string => `${key}=${value} (${from})`;

/** The fix for faulty lines of a unit. Each command is a function that picks it from the member's service commands. */
export const correctLines = (lines: string): Pick<Observation, 'instructions' | 'commands'> => ({
  instructions: t`Fix or remove this line, or create what it refers to: ${lines}. Then reload systemd and start etcd.`,
  commands: [({ settings }) => settings, ({ reload }) => reload, ({ restart }) => restart],
});

/** Whether a member of a larger cluster has only etcd's default URLs, which shows that its settings do not reach it. */
export const isWithoutSettings = (member: MemberEvidence, { members }: Evidence): boolean =>
  members.length > 1 && hasDefaults(member, /-(?:client|peer)-urls$/);

export function hasDefaults({ settings }: MemberEvidence, flags: RegExp): boolean {
  const selected = settings.filter(({ flag }) => flags.test(flag));
  return selected.length > 0 && selected.every(({ kind }) => kind === 'default');
}

/** Without settings, etcd tries to create its default data directory. */
export const WITHOUT_DATA_DIR = /mkdir default\.etcd: read-only file system/;
