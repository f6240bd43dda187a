import { t } from '../../../base/language.ts';
import { citeLine } from '../../checks/helpers.ts';
import { type Cause, type Check, DOWN, type Observation } from '../types.ts';

/** etcd logs the settings that it received. A shell expands all variables, an environment file or unit only some. */
const GOT =
  /recognized and used environment variable|"variable-value"|"args": ?\[|invalid character .{1,6} in host name|invalid URL escape/;
const UNFILLED = /(?:=|["/@,])(?<variable>\$\{?[A-Za-z_]\w{1,60}\}?|\$\([A-Za-z_]\w{1,60}\)|%[HiImnv](?=[:"/,]|$))/;

/** Users also replace addresses in logs with variables to hide them. */
const WORKS =
  /ready to serve|serving (?:insecure )?(?:client|peer)|listening for (?:peers|client)|became leader|published local member/;

const detectUnfilledVariable: Check = ({ lines }) =>
  lines.flatMap((line): Observation | [] => {
    const variable =
      GOT.test(line.raw) && !lines.some(({ raw }) => WORKS.test(raw))
        ? UNFILLED.exec(line.raw)?.groups?.variable
        : undefined;
    if (variable === undefined) return [];
    return {
      ...citeLine(line),
      title: t`etcd got {variable} itself, and not its value`,
      values: { variable },
      instructions: t`Write the value in the place of ${variable}. An EnvironmentFile of systemd and a configuration file of etcd fill in no variables, and systemd knows %H and the like only in the unit itself.`,
      commands: [({ settings }) => settings],
    };
  });

export const variableNotFilled: Cause = {
  id: 'variable-not-filled',
  family: 'setting',
  title: t`A variable in etcd’s settings was not replaced by its value`,
  explanation: t`A shell replaces variables such as $IP before it starts etcd. systemd does so only in the commands of a unit, Docker Compose only in its own file, and etcd never.`,
  checks: [detectUnfilledVariable],
  leadsTo: [...DOWN, 'url-invalid', 'name-unknown', 'initial-cluster-mismatch'],
  instructions: t`Write the value in the place of the variable.`,
};
