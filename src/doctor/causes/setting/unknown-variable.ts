/** Cause: an ETCD_ variable is misspelled, so etcd ignores it. */

import { t } from '../../../base/language.ts';
import { checkUnknownSettings, findVariable, isMeantForEtcd } from '../../checks/settings.ts';
import { type Cause, ifContainer } from '../types.ts';

const detectUnknownVariable = checkUnknownSettings(
  (_member, name) => name.startsWith('ETCD_') && isMeantForEtcd(name),
  (named) => t`the variable ${named} does not match any flag of this etcd, so it has no effect`,
);

export const unknownVariable: Cause = {
  id: 'unknown-variable',
  family: 'setting',
  title: t`etcd does not recognize an ETCD_ variable, so it has no effect`,
  explanation: t`etcd only logs a warning. Often the name has a typo (ETCD_TRUSTED_CA instead of ETCD_TRUSTED_CA_FILE), so the intended setting is missing.`,
  patterns: [
    {
      match: /unrecognized environment variable:? ?"?(?<name>ETCD_\w{1,80})?(?:=(?<value>\S{0,200}))?/,
      searchIn: 'message-and-error',
      certainty: 'possible',
      values: ({ groups }, line) => ({ name: groups?.name ?? line.fields['environment-variable'] ?? '' }),
      when: ({ raw }) => isMeantForEtcd(findVariable(raw)),
    },
    // An entry in a Compose file's list that is written "NAME: value" instead of "NAME=value".
    { match: /^-\s+["']?(?<name>ETCD_\w{1,80}): /, blames: 'unknown' },
  ],
  checks: [detectUnknownVariable],
  leadsTo: ['key-pair-incomplete', 'client-without-certificate'],
  instructions: [
    t`Correct {name}: use ETCD_ followed by the flag name, in uppercase with underscores.`,
    ifContainer(t`In a Compose file list, separate name and value with "=", not a colon.`),
  ],
  fixedBy: 'replay',
};
