/** Helpers for checks of systemd units. */

import { t } from '../../base/language.ts';
import type { Directive } from '../../hosts/discovery/types.ts';
import type { Observation } from '../causes/types.ts';
import type { Evidence, MemberEvidence } from '../evidence.ts';

/** Instructions for an ExecStart command that ends too early or too late. */
export const COMMAND_STEPS = {
  'two backslashes': t`End each line of the command with one backslash, and nothing behind it. Two are for a shell that writes the file (cat <<EOF): systemd ends the command there, and etcd gets none of the flags below.`,
  'one backslash too many': t`Take the backslash off the last line of the command: it makes the next line of the unit an argument of etcd.`,
  'open quotation': t`Close the quotation in this line, or take its mark away: systemd does not accept a line with an open one.`,
};

export const formatDirective = ({ key, value, from }: Directive): string => `${key}=${value} (${from})`;

export const correctLines = (lines: string): Pick<Observation, 'instructions' | 'commands'> => ({
  instructions: t`Correct or remove this line, or create what it names: ${lines}. Then have systemd read its files again, and start etcd.`,
  commands: [({ settings }) => settings, ({ reload }) => reload, ({ restart }) => restart],
});

/** etcd has only defaults: it listens where others cannot reach it, without TLS and with other data. */
export const isWithoutSettings = ({ settings }: MemberEvidence, { members }: Evidence): boolean => {
  const urls = settings.filter(({ flag }) => /-(?:client|peer)-urls$/.test(flag));
  return members.length > 1 && urls.length > 0 && urls.every(({ kind }) => kind === 'default');
};

/** Without settings, etcd tries to create its default data directory. */
export const WITHOUT_DATA_DIR = /mkdir default\.etcd: read-only file system/;
