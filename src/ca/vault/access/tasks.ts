/**
 * Selects the steps of `vault prepare` that give one login its missing access, as tasks of an ordinary plan. They only
 * add access or replace an exposed secret, and leave Vault's other settings alone. Pure.
 */

import { uniq } from 'es-toolkit/array/uniq';
import { formatList } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { planAction } from '../../../plan/action.ts';
import type { Action } from '../../../plan/types.ts';
import type { InspectedStep } from '../prepare/inspect.ts';
import { formatFields } from '../prepare/parts.ts';
import type { Task } from '../prepare/perform.ts';
import { isGeneratedPolicy } from '../prepare/policy.ts';
import type { PlannedLogin } from '../prepare/types.ts';
import { getStrings } from '../response.ts';

export interface Need {
  login: PlannedLogin;
  /** This computer has no secret that Vault accepts. */
  lacksSecret: boolean;
  /** A host needs the password, and a person confirms the plan. */
  mayResetPassword: boolean;
}

/**
 * Whether the wizard manages this cluster's part of Vault. The sign of that is a policy whose text the wizard
 * generated.
 */
export const isManaged = (steps: readonly InspectedStep[]): boolean => steps.some(isOwnPolicy);

/** Whether the step is a policy that the wizard wrote: Vault has the wanted text, or an earlier generated one. */
function isOwnPolicy({ step, state }: InspectedStep): boolean {
  if (step.kind !== 'policy') return false;
  return state.state === 'done' || state.differences.some(({ has }) => isGeneratedPolicy(String(has)));
}

/**
 * The tasks that give the login its roles, its policy and a secret, in the order in which they depend on each other.
 */
export function selectTasks(steps: readonly InspectedStep[], need: Need): Task[] {
  const { login } = need;
  const roles = steps.filter(({ step }) => login.roles.some((role) => step.id === `role:${role}`));
  const tasks = roles.flatMap((inspected): Task[] => {
    if (inspected.state.state === 'missing') return [{ inspected, work: 'make' }];
    // An existing role is extended only in a Vault that the wizard manages.
    return isManaged(steps) ? planAddedNames(inspected) : [];
  });
  const account = steps.find(({ step }) => step.kind === 'identity' && step.identity.name === login.name);
  if (account && isCreatedByOwner(account, need)) return tasks;
  const policy = steps.find(({ step }) => step.id === `policy:${login.policy}`);
  if (policy?.state.state === 'missing') tasks.push({ inspected: policy, work: 'make' });
  if (policy?.state.state === 'different' && isOwnPolicy(policy)) tasks.push({ inspected: policy, work: 'change' });
  if (account?.step.kind !== 'identity' || !need.lacksSecret) return tasks;
  if (account.state.state === 'missing') tasks.push({ inspected: account, work: 'make' });
  else if (account.step.type === 'approle') tasks.push({ inspected: account, work: 'add-secret' });
  // A userpass login has only one password, so a new one locks out every other computer.
  else if (need.mayResetPassword) tasks.push({ inspected: account, work: 'renew' });
  return tasks;
}

/**
 * The tasks that invalidate the secret of a machine that leaves.
 * @returns undefined if the wizard does not manage that login, so that only Vault's owner can do it
 */
export function selectReplacement(steps: readonly InspectedStep[], name: string | undefined): Task[] | undefined {
  const account = steps.find(({ step }) => step.kind === 'identity' && step.identity.name === name);
  if (account === undefined) return undefined;
  // The owner's AppRole may be at another path than its role ID.
  if (account.state.state === 'missing') return isManaged(steps) ? [] : undefined;
  return isCreatedByOwner(account, { lacksSecret: false })
    ? undefined
    : [{ inspected: account, work: 'renew', isExposed: true }];
}

/**
 * Whether Vault's owner created this login by hand. Either nothing exists at the expected path although this computer
 * has a working secret, or the login there has other policies or another role ID.
 */
function isCreatedByOwner({ state }: InspectedStep, { lacksSecret }: Pick<Need, 'lacksSecret'>): boolean {
  if (state.state === 'missing') return !lacksSecret;
  return state.differences.some(({ field }) => field === 'token_policies' || field === 'role_id');
}

/** A task that adds the missing names to a role's allowed_domains; none if it has them all. */
function planAddedNames({ step, state, object = {} }: InspectedStep): Task[] {
  if (step.kind !== 'role') return [];
  const allowedNames = getStrings(object.allowed_domains);
  const missingNames = getStrings(step.wanted.allowed_domains).filter((name) => !allowedNames.includes(name));
  if (missingNames.length === 0) return [];
  const changedFields = { allowed_domains: uniq([...allowedNames, ...missingNames]) };
  const commands = [`vault patch ${step.path} ${formatFields(changedFields)}`];
  // A write resets the fields that it does not name.
  const requests = [{ method: 'POST' as const, path: step.path, body: { ...object, ...changedFields } }];
  const why = t`It also has to sign for ${formatList(missingNames)}. Its other settings stay as they are.`;
  return [{ inspected: { step: { ...step, why }, state: { ...state, commands, requests } }, work: 'change' }];
}

export const getActionId = ({ inspected }: Task): string => `ca-access:${inspected.step.id}`;

/** The task as an action of the plan, which runs on this computer (the "controller"). */
export const toAction = (task: Task): Action[] =>
  planAction('ca-access', 'controller', { id: getActionId(task), column: 'vault', ...describeTask(task) });

function describeTask({
  inspected: { step, state },
  work,
  isExposed,
}: Task): Pick<Action, 'title' | 'why' | 'commands'> {
  const { title, why, commands } = step;
  if (work === 'change') return { title: t`update in Vault: ${title}`, why, commands: state.commands };
  if (work === 'make' || step.kind !== 'identity') return { title: t`create in Vault: ${title}`, why, commands };
  if (isExposed)
    return {
      title: t`replace the secret in Vault: ${title}`,
      why: t`The machine that leaves has it, and could get new certificates.`,
      commands: [],
    };
  if (work === 'renew')
    return {
      title: t`set a new password in Vault: ${title}`,
      why: t`The host needs it to renew its certificates, and this computer has none that works.`,
      commands: [`vault write ${step.path}/password password=-`],
    };
  return {
    title: t`add a secret ID in Vault: ${title}`,
    why: t`This computer has none that works. Other secret IDs stay valid.`,
    commands: [`vault write ${step.path}/custom-secret-id secret_id=-`],
  };
}
