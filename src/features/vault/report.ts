/** Output of `vault prepare`. */

import { cleanLine } from '../../base/clean.ts';
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import type { VaultProfile } from '../../ca/vault/identity.ts';
import { fillMount } from '../../ca/vault/path.ts';
import { formatEnvironment, formatPrepareStep, type StepReport, toStepJson } from '../../ca/vault/prepare/format.ts';
import type { InspectedStep } from '../../ca/vault/prepare/inspect.ts';
import { listLogins } from '../../ca/vault/prepare/login-steps.ts';
import type { Task } from '../../ca/vault/prepare/perform.ts';
import { getLoginVariable } from '../../ca/vault/prepare/write-credentials.ts';
import type { VaultSession } from '../../ca/vault/session.ts';
import { formatJsonLine } from '../../frontends/headless.ts';
import type { CommandIo } from '../../frontends/io.ts';
import type { LoadedProfile } from '../../profile/store.ts';

export interface PrepareCommandOptions {
  out?: string;
  dryRun?: boolean;
  rootMount?: string;
  changeExisting?: boolean;
  newCredentials: string[];
  /** Hosts that are about to join, as the wizard takes them: `pi4=10.0.11.4 pi4.home`. */
  newHost?: string[];
}

export interface PrepareRun {
  loaded: LoadedProfile;
  /** The commands that join the hosts of `--new-host`, without the leading `etcd-wizard`. */
  joinCommands: string[];
  /** The profile as typed by the user. */
  name: string;
  settings: VaultProfile;
  session: VaultSession;
  /** Names of logins that get a new secret. */
  renewals: Set<string>;
  options: PrepareCommandOptions;
  /** The file for new credentials. */
  credentialsPath: string;
}

export function formatTask({ inspected: { step }, work }: Task): string {
  if (work === 'renew') return t`new credentials for ${step.title}`;
  return work === 'change' ? `changed: ${step.title}` : step.title;
}

export function printSteps(print: (text: string) => void, settings: VaultProfile, steps: readonly StepReport[]): void {
  const httpWarning = settings.address.startsWith('http://')
    ? [t`▲ http: anyone on that network can read the token.`]
    : [];
  for (const line of [t`Vault at ${settings.address}`, ...httpWarning, '', ...formatEnvironment(settings), ''])
    print(cleanLine(line));
  for (const step of steps) {
    for (const line of formatPrepareStep(step)) print(line);
    if (step.state?.state !== 'done') print('');
  }
}

interface Outcome {
  /** The tasks that this run has performed. */
  all: readonly Task[];
  /** Names of the variables in the credentials file, also from earlier runs. Undefined if there is no such file. */
  inFile: ReadonlySet<string> | undefined;
  /** The same for the credentials saved in the state folder, which every run reads. */
  saved: ReadonlySet<string> | undefined;
  /** A line with the login name, which the user has to add to the profile. */
  missing: string | undefined;
  /** Differing settings that were not changed. */
  skipped: readonly Task[];
}

export function reportOutcome(
  io: CommandIo,
  inspectedSteps: readonly InspectedStep[],
  prepared: PrepareRun,
  outcome: Outcome,
): void {
  const { settings, credentialsPath: file } = prepared;
  const { all: performedTasks, missing: missingProfileLine, skipped } = outcome;
  const variables = performedTasks.flatMap(({ secret, inspected: { step } }) =>
    secret !== undefined && step.kind === 'identity' ? [getLoginVariable(settings.auth, step.identity)] : [],
  );
  if (io.flags.json) {
    const credentials = variables.length === 0 ? null : { file, variables };
    const made = performedTasks.map(({ inspected: { step } }) => step.id);
    io.out(formatJsonLine({ ...toJsonDocument(settings, inspectedSteps), made, credentials }));
    return;
  }
  if (performedTasks.length === 0 && skipped.length === 0) io.out(t`Nothing to do: everything already exists.`);
  if (skipped.length > 0) {
    io.out(t`Different but left unchanged (use --change-existing to update them):`);
    for (const { inspected } of skipped) io.out(`  ${cleanLine(inspected.step.title)}`);
  }
  if (variables.length > 0)
    io.out(
      t`Credentials (${variables.length} ${variables.length === 1 ? t`line` : t`lines`}, provided only once): ${cleanLine(file)}`,
    );
  if (missingProfileLine !== undefined) io.out(t`Add under ca.vault in the profile: ${missingProfileLine}`);
  // A mount that was just created signs only for this cluster. Whether an existing one does, only the user knows.
  const hasCreatedMount = performedTasks.some(
    ({ inspected: { step } }) => step.kind === 'mount' && step.mount === fillMount(settings.mount),
  );
  if (hasCreatedMount && !prepared.loaded.profile.ca.dedicated)
    io.out(
      t`This mount signs only for this etcd. As long as that is true, add under ca in the profile: dedicated: true`,
    );
  const loginsWithoutSecret = listLoginsWithoutSecret(inspectedSteps, settings, outcome);
  if (loginsWithoutSecret.length > 0) io.out(describeEarlierSecrets(loginsWithoutSecret, prepared, outcome));
  // `vault check` needs every login's secret. It is not suggested if this run wrote some secrets while others are missing.
  const canCheck = variables.length === 0 || loginsWithoutSecret.length === 0;
  io.out(['', 'Next:', ...listTokenCommands(prepared), ...listNextCommands(prepared, outcome, canCheck)].join('\n'));
}

/** The logins whose secret is neither in the credentials file nor in the state folder. */
function listLoginsWithoutSecret(
  inspectedSteps: readonly InspectedStep[],
  { auth }: VaultProfile,
  { inFile, saved }: Outcome,
): string[] {
  return inspectedSteps.flatMap(({ step }) => {
    if (step.kind !== 'identity') return [];
    const variable = getLoginVariable(auth, step.identity);
    return inFile?.has(variable) || saved?.has(variable) ? [] : [step.identity.name];
  });
}

function describeEarlierSecrets(logins: string[], { name }: PrepareRun, { inFile }: Outcome): string {
  const [noun, verb] = logins.length === 1 ? [t`secret`, t`was`] : [t`secrets`, t`were`];
  const mergeHint = inFile === undefined ? '' : t`, in another file: merge all lines into one file`;
  return [
    t`The ${noun} for ${formatList(logins)} ${verb} provided by an earlier run${mergeHint}.`,
    t`To get a new secret, run: etcd-wizard vault prepare ${quote(name)} --new-credentials HOST`,
  ].join(' ');
}

function listNextCommands(prepared: PrepareRun, { inFile }: Outcome, canCheck: boolean): string[] {
  const { settings, name, joinCommands, credentialsPath } = prepared;
  const hasCredentialsFile = inFile !== undefined && settings.auth !== 'token';
  const flag = hasCredentialsFile ? ` --vault-credentials ${quote(credentialsPath)}` : '';
  const check = canCheck ? [`vault check ${quote(name)}`] : [];
  // The profile's file does not have joining hosts yet, so a replay would leave them out.
  const commands = joinCommands.length > 0 ? joinCommands : [...check, `replay ${quote(name)}`];
  return commands.map((command) => `  etcd-wizard ${command}${flag}`);
}

/** With token authentication there are no logins: the user creates tokens with the policy. */
export function listTokenCommands({
  loaded: { profile },
  settings,
}: Pick<PrepareRun, 'loaded' | 'settings'>): string[] {
  if (settings.auth !== 'token') return [];
  return listLogins(profile).map(
    (identity) =>
      `  vault token create -orphan -policy=${identity.policy} -ttl=24h   # its token is ${getLoginVariable('token', identity)}`,
  );
}

export const toJsonDocument = (settings: VaultProfile, steps: readonly StepReport[]): Record<string, unknown> => ({
  address: settings.address,
  ...(settings.namespace !== undefined && { namespace: settings.namespace }),
  steps: steps.map(toStepJson),
});
