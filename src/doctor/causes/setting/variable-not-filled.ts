/** Cause: etcd received a literal "$VARIABLE" or "%H", because nothing expanded it. */

import { t } from '../../../base/language.ts';
import { anyOf } from '../../any-of.ts';
import { citeLine } from '../../checks/helpers.ts';
import { type Cause, type Check, DOWNTIME_EFFECTS, type Observation } from '../types.ts';

/** Lines in which etcd shows the settings that it received. */
const RECEIVED_SETTINGS = anyOf([
  'recognized and used environment variable',
  '"variable-value"',
  /"args": ?\[/,
  /invalid character .{1,6} in host name/,
  'invalid URL escape',
]);
const UNEXPANDED_VARIABLE =
  /(?:=|["/@,])(?<variable>\$\{?[A-Za-z_]\w{1,60}\}?|\$\([A-Za-z_]\w{1,60}\)|%[HiImnv](?=[:"/,]|$))/;

/** Signs that etcd works. A variable in its log is then only the user's way of hiding an address. */
const ETCD_WORKS =
  /ready to serve|serving (?:insecure )?(?:client|peer)|listening for (?:peers|client)|became leader|published local member/;

const detectUnfilledVariable: Check = ({ lines }) =>
  lines.flatMap((line): Observation | [] => {
    const variable =
      RECEIVED_SETTINGS.test(line.raw) && !lines.some(({ raw }) => ETCD_WORKS.test(raw))
        ? UNEXPANDED_VARIABLE.exec(line.raw)?.groups?.variable
        : undefined;
    if (variable === undefined) return [];
    return {
      ...citeLine(line),
      title: t`etcd received a literal {variable} instead of its value`,
      values: { variable },
      instructions: t`Replace ${variable} with its value. Variables are not expanded in a systemd EnvironmentFile or an etcd configuration file, and systemd expands specifiers such as %H only in the unit itself.`,
      commands: [({ settings }) => settings],
    };
  });

export const variableNotFilled: Cause = {
  id: 'variable-not-filled',
  family: 'setting',
  title: t`A variable in etcd’s settings was not expanded`,
  explanation: t`A shell expands variables such as $IP before it starts etcd. systemd expands them only in a unit’s commands, Docker Compose only in its own file, and etcd never does.`,
  checks: [detectUnfilledVariable],
  leadsTo: [...DOWNTIME_EFFECTS, 'url-invalid', 'name-unknown', 'initial-cluster-mismatch'],
  instructions: t`Replace the variable with its value.`,
};
