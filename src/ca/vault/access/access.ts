/**
 * Manages a run's logins to Vault. Before a plan, it finds the "gaps": logins that lack a secret, a permission or a
 * role for the certificates that are due. provider.ts then plans the actions that close them.
 */

import { WizardError } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';
import { quote } from '../../../base/quote.ts';
import type { LeafSpec } from '../../../pki/types.ts';
import type { AuthorityFacts, LoginState } from '../../../plan/input.ts';
import type { AccessPlan, CaAccessControl, SourceOptions } from '../../types.ts';
import { assignRole, type RoleAssignment } from '../assignments.ts';
import type { VaultClient } from '../client.ts';
import { confirmAddress } from '../confirm-address.ts';
import { describeCredentials, findCredential, type VaultCredentialSources } from '../credentials.ts';
import { VaultError, WrongSecretError } from '../errors.ts';
import { readHealth } from '../health.ts';
import { listIdentities, type VaultIdentity, type VaultProfile } from '../identity.ts';
import { inspectLogin, requireMounts } from '../inspect.ts';
import { Logins } from '../logins.ts';
import type { VaultRole } from '../role.ts';
import type { VaultSession } from '../session.ts';
import { warnOfExposedLogins } from '../unused-logins.ts';
import { LoginTests } from './login-tests.ts';
import { AccessProvider, type Gap } from './provider.ts';

export type VaultSourceOptions = Omit<SourceOptions, 'transports' | 'caPassphrase'>;
/** What inspecting a login reports about the CA, in parts that the caller merges. */
type Reports = Partial<AuthorityFacts>[];

export class VaultAccess implements CaAccessControl {
  readonly logins: Logins;
  /** Roles that could be read, by path. */
  readonly roles = new Map<string, VaultRole>();
  readonly #options: VaultSourceOptions;
  readonly #vault: VaultProfile;
  readonly #client: VaultClient;
  readonly #sources: VaultCredentialSources;
  readonly #provider: AccessProvider;
  readonly #loginTests: LoginTests;
  /**
   * Inspections that `plan` started, by identity. The next `inspect` reuses them, because repeating one would count
   * another failed login toward a lockout, or spend more of a token's limited uses.
   */
  readonly #inspections = new Map<string, Promise<Reports>>();
  #addressConfirmation: Promise<void> | undefined;

  constructor(options: VaultSourceOptions, vault: VaultProfile, client: VaultClient) {
    const { profile, environment, interaction } = options;
    this.#options = options;
    this.#vault = vault;
    this.#client = client;
    this.#sources = { profile: profile.name, origin: client.origin, given: options.vault, environment, interaction };
    this.logins = new Logins(client, this.#sources);
    this.#provider = new AccessProvider(options, client, this.#sources);
    this.#loginTests = new LoginTests(options, vault);
  }

  async plan(due: readonly LeafSpec[], renewing: readonly string[], exposed: readonly string[] = []) {
    const accessPlan = await this.#plan(due, renewing, exposed);
    const remaining = exposed.filter((host) => !this.#provider.replacedHosts.includes(host));
    if (remaining.length === 0) return accessPlan;
    const warning = warnOfExposedLogins(this.#options.profile, this.#client.profileArg, remaining);
    return { ...accessPlan, findings: [...accessPlan.findings, warning] };
  }

  /** @returns also `withoutLogin`: those of the renewing hosts whose secret this run neither has nor creates */
  async #plan(due: readonly LeafSpec[], renewing: readonly string[], exposed: readonly string[]): Promise<AccessPlan> {
    this.#provider.replacedHosts = [];
    const assignments = due.map((leaf) => assignRole(this.#vault, leaf));
    // The hosts that still need a working login.
    const hosts = renewing.filter((host) => !this.#loginTests.working.has(host));
    const emptyPlan = { actions: [], findings: [], withoutLogin: hosts };
    if (assignments.length + hosts.length + exposed.length === 0) return emptyPlan;
    this.#inspections.clear();
    let identities: VaultIdentity[];
    try {
      identities = this.listIdentities([...assignments.map(({ subject }) => subject), ...hosts]);
      await readHealth(this.#client);
      await requireMounts(this.#client, assignments);
      await this.confirm([...identities, ...this.listIdentities(exposed)]);
    } catch (thrown) {
      // Nothing is lost by returning: the later inspection, or the first step that needs Vault, reports the same error.
      if (thrown instanceof VaultError || isUnansweredPrompt(thrown)) return emptyPlan;
      throw thrown;
    }
    const gapByIdentity = await Promise.all(identities.map((identity) => this.#findGap(identity, assignments, hosts)));
    const gaps = gapByIdentity.filter((gap) => gap !== undefined);
    // No new secret is planned if the user supplies one by flag or environment: the supplied one would override the new
    // one in every later run.
    const accessPlan = await this.#provider.plan(
      gaps.filter(({ identity, lacks }) => lacks !== 'secret' || !this.#isSecretFromUser(identity)),
      this.listIdentities(exposed),
    );
    const gapsWithoutSecret = gaps.filter(
      ({ identity, lacks }) => lacks === 'secret' && !this.#provider.getsSecret(identity),
    );
    const withoutLogin = hosts.filter((host) =>
      gapsWithoutSecret.some(({ identity }) => identity.subjects.includes(host)),
    );
    return { ...accessPlan, withoutLogin };
  }

  /** What the identity lacks to sign its certificates or to be installed on its host; undefined if nothing. */
  async #findGap(
    identity: VaultIdentity,
    assignments: readonly RoleAssignment[],
    hosts: readonly string[],
  ): Promise<Gap | undefined> {
    const ownAssignments = assignments.filter(({ subject }) => identity.subjects.includes(subject));
    const gap = { identity, isForHost: hosts.some((host) => identity.subjects.includes(host)) };
    if (identity.auth !== 'token') {
      const secret = (await findCredential(identity, this.#sources))?.value;
      if (secret === undefined) return { ...gap, lacks: 'secret' };
      // If the user supplied the secret and certificates are due, the inspection below logs in and so tests it.
      const needsLoginTest = ownAssignments.length === 0 || !this.#isSecretFromUser(identity);
      if (needsLoginTest && (await this.#loginTests.test(identity.subjects[0] ?? '', secret)) === 'refused')
        return { ...gap, lacks: 'secret' };
    }
    if (ownAssignments.length === 0) return undefined;
    const inspection = this.#inspectWith(this.logins.open(identity), identity, ownAssignments);
    this.#inspections.set(identity.key, inspection);
    try {
      const findingIds = (await inspection).flatMap(({ findings = [] }) => findings.map(({ id }) => id));
      if (findingIds.includes('vault-permission')) return { ...gap, lacks: 'permission' };
      if (findingIds.includes('vault-unknown-role') || findingIds.includes('vault-role-domains'))
        return { ...gap, lacks: 'role' };
    } catch (thrown) {
      // Any other error is reported when `inspect` awaits the same promise.
      if (thrown instanceof WrongSecretError) return { ...gap, lacks: 'secret' };
    }
    return undefined;
  }

  /** Whether the secret comes from a flag or the environment, rather than from the cluster's state folder. */
  #isSecretFromUser = ({ variable }: VaultIdentity): boolean =>
    variable !== undefined && !this.#options.vault?.saved?.includes(variable);

  apply = (actionId: string): Promise<void> => this.#provider.apply(actionId);

  testHostLogin = (host: string, login: string): Promise<LoginState> => this.#loginTests.testHost(host, login);

  /** What the identity may do once the planned actions are done. @throws as {@link open} */
  async inspect(identity: VaultIdentity, ownAssignments: readonly RoleAssignment[]): Promise<Reports> {
    // If the admin's session signs in place of this login, the earlier inspection of the login does not apply.
    const earlierInspection = this.#provider.getSubstitute(identity) ? undefined : this.#inspections.get(identity.key);
    this.#inspections.delete(identity.key);
    // Without the mount, Vault is not set up, and a prompt would ask for a secret that does not exist.
    if (this.#needsSecretPrompt(identity)) await requireMounts(this.#client, ownAssignments);
    const reports = await (earlierInspection ?? this.#inspectWith(this.open(identity), identity, ownAssignments));
    return reports.map(({ findings = [], ...report }) => ({
      ...report,
      findings: findings.filter((finding) => !this.#provider.resolves(identity, finding)),
    }));
  }

  #needsSecretPrompt = ({ auth, variable }: VaultIdentity): boolean => auth !== 'token' && variable === undefined;

  async #inspectWith(
    session: Promise<VaultSession>,
    identity: VaultIdentity,
    ownAssignments: readonly RoleAssignment[],
  ) {
    return inspectLogin(identity, await session, ownAssignments, this.roles, this.#options.now());
  }

  /** @throws VaultError; WizardError `no-terminal`, `interrupted` */
  async open(identity: VaultIdentity): Promise<VaultSession> {
    try {
      return this.#provider.getSubstitute(identity) ?? (await this.logins.open(identity));
    } catch (thrown) {
      // Advice is added only if the secret's prompt had no terminal, and the plan wanted to ask for an admin token.
      if (!this.#provider.wantsAdmin || !isUnansweredPrompt(thrown)) throw thrown;
      throw thrown.extend({ next: [...thrown.next, ...this.#adviseOnSecret()] });
    }
  }

  #adviseOnSecret(): string[] {
    const flags = this.#provider.needingReset.map((host) => `--new-credentials ${quote(host)}`);
    if (flags.length > 0)
      return [t`To replace lost secrets:`, `etcd-wizard vault prepare ${this.#client.profileArg} ${flags.join(' ')}`];
    return [
      t`If you have no such secret, run this again in a terminal and enter an admin token. If etcd-wizard set up this Vault, VAULT_TOKEN works too.`,
    ];
  }

  /** The body of the host's login request. A host keeps a secret that works. @throws as {@link open} */
  async getHostLogin(host: string): Promise<string> {
    const [identity] = this.listIdentities([host]);
    if (identity === undefined) throw new WizardError('bug', t`${host} has no Vault login.`);
    // The run may have logged in with a secret that it has replaced since.
    const newSecret = this.#provider.newSecrets.get(host);
    let secret = newSecret === undefined ? this.#loginTests.working.get(host) : undefined;
    if (secret === undefined) {
      await this.confirm([identity]);
      secret = newSecret ?? (await this.logins.getSecret(identity));
      await this.#loginTests.recordDelivery(host, secret);
    }
    return JSON.stringify(
      identity.auth === 'approle' ? { role_id: identity.name, secret_id: secret } : { password: secret },
    );
  }

  /** Has the user confirm Vault's address before the first credential is sent, once in a run. */
  confirm(identities: readonly VaultIdentity[]): Promise<void> {
    const { state, environment, interaction, now } = this.#options;
    this.#addressConfirmation ??= confirmAddress({
      origin: this.#client.origin,
      caFile: this.#vault.caFile,
      what: describeCredentials(identities),
      folder: state.folder,
      environment,
      interaction,
      now,
    });
    return this.#addressConfirmation;
  }

  listIdentities(subjects: readonly string[]): VaultIdentity[] {
    return listIdentities(this.#vault, subjects, this.#sources.given?.byVariable ?? {});
  }
}

const isUnansweredPrompt = (thrown: unknown): thrown is WizardError =>
  thrown instanceof WizardError && thrown.code === 'no-terminal';
