/**
 * Adds to a plan the Vault roles, policies and logins that it needs, and creates them when the plan is applied.
 * Planning only reads.
 *
 * Guard: a run from a timer never changes Vault, and a password is reset only if a user reads the plan, or if a
 * machine that leaves has it. Every plan passes this, through engine/ca-access.ts.
 */

import { partition } from 'es-toolkit/array/partition';
import { uniq } from 'es-toolkit/array/uniq';
import { uniqBy } from 'es-toolkit/array/uniqBy';
import { WizardError } from '../../../base/errors.ts';
import { formatList } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { flattenFindings, note, type PreflightFinding, warn } from '../../../plan/finding.ts';
import type { Profile } from '../../../profile/schema.ts';
import type { AccessPlan, SourceOptions } from '../../types.ts';
import type { VaultClient } from '../client.ts';
import type { VaultCredentialSources } from '../credentials.ts';
import type { VaultIdentity } from '../identity.ts';
import { createLoginSteps, listLogins } from '../prepare/login-steps.ts';
import { performTask, requireTaskRights, type Task } from '../prepare/perform.ts';
import { planSteps } from '../prepare/plan.ts';
import type { PrepareStep } from '../prepare/types.ts';
import { getLoginVariable, hasUseLimit, writeCredentials } from '../prepare/write-credentials.ts';
import { getSavedCredentialsPath } from '../saved-credentials.ts';
import type { VaultSession } from '../session.ts';
import { Admin } from './admin.ts';
import { isPreparedByWizard } from './record.ts';
import { getActionId, selectReplacement, selectTasks, toAction } from './tasks.ts';

/** An identity that cannot do what the plan needs. */
export interface Gap {
  identity: VaultIdentity;
  /**
   * `secret`: it cannot log in. `permission`: it may not use its role. `role`: its role is missing, or refuses a name.
   */
  lacks: 'secret' | 'permission' | 'role';
  /** Its secret is to be installed on a host. */
  isForHost: boolean;
}

type Options = Pick<SourceOptions, 'profile' | 'state' | 'interaction' | 'now' | 'isUnattended'>;

export class AccessProvider {
  readonly #options: Options;
  readonly #client: VaultClient;
  readonly #sources: VaultCredentialSources;
  readonly #admin: Admin;
  #adminSession: VaultSession | undefined;
  /** The gaps that the last plan closes, each with its changes to Vault. */
  #plannedGaps: (Gap & { tasks: Task[] })[] = [];
  /** Hosts whose secret only `vault prepare` may replace. */
  needingReset: string[] = [];
  /** Exposed hosts whose old secret no longer works after the last plan. */
  replacedHosts: string[] = [];
  /** The secrets with which this run has replaced exposed ones, by host. */
  readonly newSecrets = new Map<string, string>();
  /** The run has asked for an admin token, or would have on a terminal. */
  wantsAdmin = false;

  /** @param sources new secrets are added to these, so that the rest of the run can log in with them */
  constructor(options: Options, client: VaultClient, sources: VaultCredentialSources) {
    this.#options = options;
    this.#client = client;
    this.#sources = sources;
    this.#admin = new Admin(client, sources, options.now);
  }

  /**
   * Without an admin token nothing is planned, and Vault is left to its owner.
   * @param exposed the logins whose secret is on a machine that leaves
   */
  async plan(gaps: readonly Gap[], exposed: readonly VaultIdentity[]): Promise<Omit<AccessPlan, 'withoutLogin'>> {
    const { profile, interaction } = this.#options;
    this.#plannedGaps = [];
    const adminView = await this.#readAsAdmin(gaps, exposed);
    if (adminView === undefined) return { actions: [], findings: [] };
    const replacements = exposed.flatMap((identity) => {
      const tasks = selectReplacement(adminView.steps, identity.name);
      return tasks ? { identity, lacks: 'secret' as const, isForHost: true, tasks } : [];
    });
    this.replacedHosts = replacements.flatMap(({ identity }) => identity.subjects);
    const renewals = replacements.filter(({ tasks }) => tasks.length > 0);
    const isRenewed = ({ identity }: Gap) => renewals.some((each) => each.identity.key === identity.key);
    const gapsWithTasks = gaps.map((gap) => {
      const lacksSecret = gap.lacks === 'secret' && !isRenewed(gap);
      const mayResetPassword = gap.isForHost && interaction.readsPlans === true;
      const tasks = listLogins(profile)
        .filter(({ principals }) => principals.some((each) => gap.identity.subjects.includes(each)))
        .flatMap((login) => selectTasks(adminView.steps, { login, lacksSecret, mayResetPassword }));
      return { ...gap, tasks };
    });
    // The admin's token can sign in place of a login, but a host needs its own secret.
    const blockedGaps = gapsWithTasks.filter(
      (gap) => gap.lacks === 'secret' && gap.isForHost && !hasTask(gap.tasks, 'identity') && !isRenewed(gap),
    );
    this.needingReset = blockedGaps.flatMap(({ identity }) => identity.subjects);
    const plannedGaps = [
      ...gapsWithTasks.filter((gap) => !blockedGaps.includes(gap) && !isRenewed(gap)),
      ...renewals.map((renewal) => {
        const { tasks = [] } = gapsWithTasks.find(({ identity }) => identity.key === renewal.identity.key) ?? {};
        return { ...renewal, tasks: [...tasks, ...renewal.tasks] };
      }),
    ];
    const tasks = uniqBy(
      plannedGaps.flatMap((each) => each.tasks),
      getActionId,
    );
    await requireTaskRights(adminView.session, tasks);
    this.#adminSession = adminView.session;
    this.#plannedGaps = plannedGaps;
    return { actions: tasks.flatMap(toAction), findings: this.#listFindings() };
  }

  /** The admin's session, while the identity has no login of its own that could sign. */
  getSubstitute(identity: VaultIdentity): VaultSession | undefined {
    const gap = this.#findGap(identity);
    return gap && needsSubstitute(gap) ? this.#adminSession : undefined;
  }

  /** Whether the plan creates a secret for this login. A step of the kind `identity` is the login itself. */
  getsSecret = (identity: VaultIdentity): boolean => this.#hasPlannedTask(identity, 'identity');

  /** Whether the planned actions remove the cause of this finding about the identity. */
  resolves(identity: VaultIdentity, { id }: PreflightFinding): boolean {
    if (id === 'vault-unknown-role' || id === 'vault-role-domains') return this.#hasPlannedTask(identity, 'role');
    if (id !== 'vault-permission') return false;
    // With the admin's token standing in, the missing permission counts as fixed only if the identity gets a new login.
    return this.getSubstitute(identity) ? this.getsSecret(identity) : this.#hasPlannedTask(identity, 'policy');
  }

  async apply(actionId: string): Promise<void> {
    const task = this.#plannedGaps.flatMap(({ tasks }) => tasks).find((each) => getActionId(each) === actionId);
    if (task === undefined || this.#adminSession === undefined)
      throw new WizardError('bug', t`No step for ${actionId}.`);
    const secret = await this.#createSecret(task);
    // The empty list stands for the other steps, which only the creation of an intermediate CA reads.
    await performTask(this.#adminSession, { ...task, secret }, [], this.#options.now());
    this.#client.forgetAnswers();
    // The login now has a secret, so its gap is closed, and the admin's token no longer signs in its place.
    if (secret !== undefined) this.#plannedGaps = this.#plannedGaps.filter(({ tasks }) => !tasks.includes(task));
  }

  /**
   * Creates a login's secret, and saves it before Vault gets it. An earlier secret is never reused, because it may have
   * been revoked on purpose.
   */
  async #createSecret({ inspected, isExposed }: Task): Promise<string | undefined> {
    if (inspected.step.kind !== 'identity') return undefined;
    const { identity, type: auth } = inspected.step;
    const { profile, state } = this.#options;
    const secrets = await writeCredentials({
      path: getSavedCredentialsPath(state.folder),
      comment: [
        t`Credentials of cluster ${profile.name} for Vault at ${this.#client.origin}. Anyone who has them can obtain certificates for this cluster.`,
      ],
      auth,
      logins: [{ identity, renewed: true, isLimited: hasUseLimit(inspected) }],
    });
    const secret = secrets.get(identity.name) ?? '';
    const { given } = this.#sources;
    const byVariable = { ...given?.byVariable, [getLoginVariable(auth, identity)]: secret };
    this.#sources.given = { ...given, byVariable };
    if (isExposed) for (const principal of identity.principals) this.newSecrets.set(principal, secret);
    return secret;
  }

  /** Reads Vault's state with an admin token. @returns undefined if this run must not, or cannot, change Vault */
  async #readAsAdmin(gaps: readonly Gap[], exposed: readonly VaultIdentity[]) {
    const { profile, state, isUnattended } = this.#options;
    const identities = [...gaps.map(({ identity }) => identity), ...exposed];
    if (identities.length === 0 || isUnattended) return undefined;
    const steps = listAccessSteps(
      profile,
      exposed.flatMap(({ subjects }) => subjects),
    );
    if (steps === undefined) return undefined;
    const mayAskForToken = (await isPreparedByWizard(profile.name, state)) || (await this.#hasNewLogin(gaps));
    this.wantsAdmin = mayAskForToken;
    if (!mayAskForToken && this.#sources.given?.token === undefined) return undefined;
    // With no subjects to name, the user is not prompted.
    const subjectsInPrompt = mayAskForToken ? uniq(identities.flatMap(({ subjects }) => subjects)) : [];
    const adminView = await this.#admin.read(steps, subjectsInPrompt);
    // A missing auth method is a mistake in the profile, or a task for `vault prepare`.
    const lacksMethod = adminView?.steps.some((each) => each.step.kind === 'auth' && each.state.state !== 'done');
    return lacksMethod ? undefined : adminView;
  }

  /**
   * Whether a host or client that is new to a running cluster lacks a secret. Its login probably does not exist yet.
   */
  async #hasNewLogin(gaps: readonly Gap[]): Promise<boolean> {
    const { bootstrappedAt, clients, resolved } = await this.#options.state.read();
    if (bootstrappedAt === undefined) return false;
    // Each host that an earlier run has set up has a stored version.
    const isKnown = (name: string) => name in clients || name in (resolved?.versions ?? {});
    const loginsWithoutSecret = gaps.filter(({ lacks }) => lacks === 'secret').map(({ identity }) => identity.name);
    return listLogins(this.#options.profile).some(
      ({ name, principals }) => loginsWithoutSecret.includes(name) && !principals.some(isKnown),
    );
  }

  #listFindings(): PreflightFinding[] {
    const listSubjects = (gaps: readonly Gap[]) => formatList(gaps.flatMap(({ identity }) => identity.subjects));
    const { profile, state } = this.#options;
    const path = getSavedCredentialsPath(state.folder);
    const renewed = this.#plannedGaps.filter(({ tasks }) => tasks.some(({ work }) => work === 'renew'));
    const [exposed, withNewPassword] = partition(renewed, ({ tasks }) => tasks.some(({ isExposed }) => isExposed));
    const successors = exposed.filter(({ identity }) =>
      profile.hosts.some(({ name }) => identity.subjects.includes(name)),
    );
    const withNewSecret = this.#plannedGaps.filter(({ identity }) => this.getsSecret(identity));
    const signedByAdmin = this.#plannedGaps.filter((gap) => needsSubstitute(gap) && !withNewSecret.includes(gap));
    return flattenFindings([
      withNewPassword.length > 0 &&
        warn('vault-password-reset', [], {
          what: t`The old Vault password stops working for ${listSubjects(withNewPassword)}, also on other computers.`,
          why: t`If you still have it, decline and pass it with --vault-credentials FILE.`,
          isLoss: true,
        }),
      successors.length > 0 &&
        warn('vault-secret-replaced', [], {
          what: t`The old Vault secret of ${listSubjects(successors)} stops working, also on other computers.`,
          why: t`If you pass it in a file or a variable, take the new one from ${path}.`,
        }),
      withNewSecret.length > 0 &&
        note('vault-logins-saved', [], {
          what: t`New Vault secrets are saved in ${path}.`,
          why: t`Later runs on this computer use them. The admin token is not saved.`,
        }),
      signedByAdmin.length > 0 &&
        note('vault-admin-signs', [], {
          what: t`Your admin token signs for ${listSubjects(signedByAdmin)} in this run.`,
          why: t`This computer has no other login for that. Unattended renewal needs one: pass it with --vault-credentials FILE.`,
        }),
    ]);
  }

  #findGap = ({ key }: VaultIdentity) => this.#plannedGaps.find(({ identity }) => identity.key === key);

  #hasPlannedTask = (identity: VaultIdentity, kind: PrepareStep['kind']): boolean =>
    hasTask(this.#findGap(identity)?.tasks ?? [], kind);
}

const hasTask = (tasks: readonly Task[], kind: PrepareStep['kind']): boolean =>
  tasks.some(({ inspected }) => inspected.step.kind === kind);

/**
 * Whether the admin's token has to sign in this identity's place: it has no secret, or it is a token without
 * permission, whose policies cannot be extended.
 */
const needsSubstitute = ({ identity, lacks }: Gap): boolean =>
  lacks === 'secret' || (lacks === 'permission' && identity.auth === 'token');

/**
 * The steps of `vault prepare`, without those that create CAs.
 * @param moreHosts hosts whose login is included, even if they have left the profile
 * @returns undefined for a layout that it cannot create, such as one mount for each host
 */
function listAccessSteps(profile: Profile, moreHosts: readonly string[]): PrepareStep[] | undefined {
  try {
    // A login depends only on the name of its host.
    const hosts = moreHosts.flatMap((name) => profile.hosts.slice(0, 1).map((host) => ({ ...host, name })));
    const moreLogins = hosts.length > 0 ? createLoginSteps(profile, listLogins({ ...profile, hosts })) : [];
    const steps = planSteps(profile).filter(({ kind }) => kind !== 'root' && kind !== 'intermediate');
    return uniqBy([...steps, ...moreLogins], ({ id }) => id);
  } catch (thrown) {
    if (thrown instanceof WizardError && thrown.code === 'bad-input') return undefined;
    throw thrown;
  }
}
