import { t } from '../../../base/language.ts';
import { checkUnknownSettings, findVariable, isMeantForEtcd } from '../../checks/settings.ts';
import { type Cause, ifContainer } from '../types.ts';

const detectUnknownVariable = checkUnknownSettings(
  (_member, name) => name.startsWith('ETCD_') && isMeantForEtcd(name),
  (named) => t`the variable ${named} matches no flag of this etcd, so it has no effect`,
);

export const unknownVariable: Cause = {
  id: 'unknown-variable',
  family: 'setting',
  title: t`etcd does not know a variable that begins with ETCD_, so it has no effect`,
  explanation: t`etcd only warns about it. Often a letter is wrong (ETCD_TRUSTED_CA instead of ETCD_TRUSTED_CA_FILE), and the setting that was meant is simply missing.`,
  patterns: [
    {
      match: /unrecognized environment variable:? ?"?(?<name>ETCD_\w{1,80})?(?:=(?<value>\S{0,200}))?/,
      on: 'text',
      certainty: 'possible',
      values: ({ groups }, line) => ({ name: groups?.name ?? line.fields['environment-variable'] ?? '' }),
      when: ({ raw }) => isMeantForEtcd(findVariable(raw)),
    },
    { match: /^-\s+["']?(?<name>ETCD_\w{1,80}): /, blames: 'nobody' },
  ],
  checks: [detectUnknownVariable],
  leadsTo: ['key-pair-incomplete', 'client-without-certificate'],
  instructions: [
    t`Correct {name}: the name is ETCD_ and the flag’s name, in capitals and with underscores.`,
    ifContainer(t`In a Compose file’s list, "=" separates name and value, not a colon.`),
  ],
  fixedBy: 'replay',
};
