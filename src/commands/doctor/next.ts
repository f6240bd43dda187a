/** What to run after an inspection of endpoints. */

import { isInitName } from '../../base/facts.ts';
import { quote } from '../../base/quote.ts';
import type { Evidence } from '../../doctor/evidence.ts';
import type { Finding } from '../../doctor/types.ts';
import type { Inspection } from './diagnosis.ts';
import { formatDoctorCommand } from './format-command.ts';
import { type EndpointsInspection, getUrlHost, parseSshHost } from './inspect.ts';
import type { DoctorOptions, EndpointOptions } from './options.ts';
import { findOtherLogins } from './other-members.ts';

/** Seconds, as in the command's definition. */
const DEFAULT_TIMEOUT = 60;

/** The same command with --ssh for hosts that were only dialled. Undefined if there are none, or if SSH to them was tried. */
export function buildSshCommand({ members }: Evidence, given: EndpointOptions): string | undefined {
  const tried = given.ssh.map((each) => parseSshHost(each).host.toLowerCase());
  const open = members
    .filter(({ host }) => host === undefined)
    .map(({ clientUrl }) => getUrlHost(clientUrl))
    .filter((host) => host !== '' && !tried.includes(host));
  if (open.length === 0) return undefined;
  return formatDoctorCommand({ ...given, ssh: [...given.ssh, ...open] });
}

/** After an inspection of endpoints: the next step for the cluster, then a test for each client on its hosts. */
export const suggestNext = (inspection: EndpointsInspection, given: EndpointOptions): string[] => [
  ...suggestForCluster(inspection, given),
  ...(inspection.clients ?? []).map(
    ({ file, login }) => `etcd-wizard doctor --client ${quote(file)} --ssh ${quote(login)}`,
  ),
];

/** What would decide; for a running cluster with findings, how it gets a profile. */
function suggestForCluster({ evidence, diagnosis }: Inspection, given: EndpointOptions): string[] {
  const { findings, ownCluster } = diagnosis;
  if (ownCluster !== undefined) return [];
  const others = findOtherLogins({ evidence, diagnosis }, given);
  const more = others || findings.every(isProved) ? undefined : buildSshCommand(evidence, given);
  if (more !== undefined) return [more];
  const isAdoptable =
    !findings.every(isPossible) &&
    evidence.members.some(({ sample }) => sample?.healthy === true) &&
    canAdopt(evidence);
  const adopt = isAdoptable ? given.ssh.slice(0, 1).map((login) => `etcd-wizard adopt ${quote(login)}`) : [];
  return others ? [repeatCommand({ ...given, ssh: [...given.ssh, ...others.logins] }), ...adopt] : adopt;
}

/** `adopt` cannot be told which of a host's clusters is meant, and refuses an etcd that has no service of its own. */
export const canAdopt = ({ members, clusters }: Evidence): boolean =>
  clusters === undefined &&
  members.every(({ manager, process }) => (manager ? isInitName(manager.kind) : process === undefined));

const isProved = ({ certainty }: Finding): boolean => certainty === 'proved';
const isPossible = ({ certainty }: Finding): boolean => certainty === 'possible';

/** The same command with --fix, if the findings have steps. */
export function suggestFix({ diagnosis }: Inspection, given: EndpointOptions): string | undefined {
  const hasSteps = diagnosis.ownCluster === undefined && diagnosis.findings.some(({ fix }) => fix.steps !== undefined);
  return hasSteps ? repeatCommand({ ...given, fix: true }) : undefined;
}

/** The same command with --fix, which asks for the failing program. Missing logins and a profile come first. */
export function suggestCheck({ evidence, diagnosis }: Inspection, given: EndpointOptions): string | undefined {
  const isComplete = given.ssh.length > 0 && buildSshCommand(evidence, given) === undefined;
  const isReached = evidence.members.some(({ host }) => host !== undefined);
  if (!isComplete || !isReached || diagnosis.uncheckedMembers || diagnosis.ownCluster) return undefined;
  return repeatCommand({ ...given, fix: true });
}

/** With the user's other flags. A bundle is left out, since its file exists by then. */
export function repeatCommand(given: EndpointOptions & Partial<DoctorOptions>): string {
  const values = {
    'new-ca': given.newCa,
    'ssh-password-file': given.sshPasswordFile,
    'sudo-password-file': given.sudoPasswordFile,
    'ca-passphrase-file': given.caPassphraseFile,
    timeout: given.timeout === DEFAULT_TIMEOUT ? undefined : given.timeout?.toString(),
  };
  const switches = {
    'all-members': given.allMembers,
    'accept-new-host-keys': given.acceptNewHostKeys,
    restart: given.restart,
    fix: given.fix,
  };
  return [
    formatDoctorCommand(given),
    ...(given.caKey ?? []).map((each) => `--ca-key ${quote(each)}`),
    ...(given.replace ?? []).map((each) => `--replace ${quote(each)}`),
    ...Object.entries(values).flatMap(([name, value]) => (value ? [`--${name} ${quote(value)}`] : [])),
    ...Object.entries(switches).flatMap(([name, isOn]) => (isOn ? [`--${name}`] : [])),
  ].join(' ');
}
