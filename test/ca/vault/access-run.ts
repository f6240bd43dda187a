/** A run's access to a fake Vault that is set up for two hosts, without a cluster. */
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, onTestFinished, vi } from 'vitest';
import { VaultAccess, type VaultSourceOptions } from '../../../src/ca/vault/access/access.ts';
import { updateLoginRecord } from '../../../src/ca/vault/access/record.ts';
import { assignRole } from '../../../src/ca/vault/assignments.ts';
import { getVariable } from '../../../src/ca/vault/identity.ts';
import { inspectSteps } from '../../../src/ca/vault/prepare/inspect.ts';
import { getVaultSettings } from '../../../src/ca/vault/prepare/parts.ts';
import { performTask } from '../../../src/ca/vault/prepare/perform.ts';
import { planSteps } from '../../../src/ca/vault/prepare/plan.ts';
import type { Interaction } from '../../../src/plan/interaction.ts';
import { listLeafSpecs } from '../../../src/plan/leaves.ts';
import { ClusterState } from '../../../src/state/cluster.ts';
import { createFolder } from '../../create-folder.ts';
import { SigningVault } from '../../support/signing-vault.ts';
import type { Fields, Replies, Reply } from '../../support/vault-replies.ts';
import { profileFor } from './under-test.ts';

/** The secret of every login. Its prefix marks a secret ID without a use limit. */
export const RIGHT = 'unlimited-right';
export const WRONG = 'unlimited-wrong';
export const ADMIN_TOKEN = 'admin-token';

type Settings = Parameters<typeof profileFor>[1];

export interface RunOptions {
  settings?: Settings;
  /** By host. */
  secrets?: Record<string, string>;
  /** The secrets come from the state folder, not from the user. */
  isSaved?: boolean;
  /** `VAULT_TOKEN`. */
  token?: string;
  /** This computer has run `vault prepare`. Default: true. */
  isPrepared?: boolean;
  replies?: Replies;
  interaction?: Partial<Interaction>;
  overrides?: Partial<VaultSourceOptions>;
}

export class AccessVault extends SigningVault {
  readonly #folder = createFolder();
  readonly #setups = new Map<string, Pick<SigningVault, 'objects' | 'cas'>>();

  constructor() {
    super();
    beforeAll(this.start);
    afterAll(this.stop);
  }

  protected override async answerFromState(method: string, path: string, body: Fields): Promise<Reply> {
    if (!path.startsWith('auth/userpass/login/')) return super.answerFromState(method, path, body);
    const user = path.replace('/login/', '/users/');
    const { password } = this.objects.get(`${user}/password`) ?? this.objects.get(user) ?? {};
    if (password !== body.password) return { errors: ['invalid username or password'] };
    return { more: { auth: { client_token: 's.of-a-host' } } };
  }

  countLogins = (): number => this.seen.filter((line) => line.includes('/login')).length;

  change(path: string, fields: Fields): void {
    this.objects.set(path, { ...this.objects.get(path), ...fields });
  }

  /** Replaces the text of every policy, so that the wizard no longer manages this Vault. */
  disown(): void {
    for (const path of this.objects.keys())
      if (path.startsWith('sys/policies/')) this.change(path, { policy: '# mine' });
  }

  #getProfile(settings: Settings) {
    const name = { token: {}, approle: { roleId: '{host}' }, userpass: { username: '{host}' } };
    const { auth = 'approle' } = settings;
    return profileFor(this, { auth, ...name[auth], ...settings });
  }

  async #setUp(settings: Settings) {
    this.reset();
    const session = this.openSession();
    const steps = await inspectSteps(session, planSteps(this.#getProfile({ ...settings, mount: 'pki' })), Date.now());
    for (const inspected of steps)
      await performTask(session, { inspected, work: 'make', secret: RIGHT }, steps, Date.now());
    return { objects: new Map(this.objects), cas: new Map(this.cas) };
  }

  /** Resets this Vault to its state after `vault prepare`, and begins a run. */
  async startRun({ settings = {}, secrets = {}, isSaved, token, isPrepared = true, ...options }: RunOptions = {}) {
    const key = JSON.stringify(settings);
    const setup = this.#setups.get(key) ?? (await this.#setUp(settings));
    this.#setups.set(key, setup);
    this.reset(options.replies);
    for (const [path, fields] of setup.objects) this.objects.set(path, fields);
    for (const [mount, ca] of setup.cas) this.cas.set(mount, ca);

    const profile = this.#getProfile(settings);
    const vault = getVaultSettings(profile);
    const home = mkdtempSync(join(this.#folder, 'home-'));
    const state = new ClusterState(home, profile.name);
    if (isPrepared) await updateLoginRecord(state, (record) => Object.assign(record, { isPrepared }));
    const byVariable = Object.fromEntries(
      Object.entries(secrets).map(([host, secret]) => [getVariable(vault.auth, host), secret]),
    );
    const prompt = vi.fn<Interaction['secret']>(async () => undefined);
    const runOptions: VaultSourceOptions = {
      profile,
      profileArg: profile.name,
      state,
      interaction: { secret: prompt, sendCredentials: async () => false, ...options.interaction },
      vault: { token, byVariable, saved: isSaved ? Object.keys(byVariable) : [] },
      environment: { HOME: home, VAULT_ADDR: this.address },
      signal: new AbortController().signal,
      now: Date.now,
      ...options.overrides,
    };
    const access = new VaultAccess(runOptions, vault, this.connect());
    onTestFinished(() => access.logins.close({ revoke: false }));

    const listLeaves = (subjects: readonly string[]) =>
      listLeafSpecs(profile).filter(({ host, commonName }) => subjects.includes(host ?? commonName));
    const getIdentity = (subject: string) => access.listIdentities([subject])[0] as Parameters<typeof access.open>[0];
    return {
      access,
      state,
      home,
      prompt,
      /** @param due the hosts and clients that need certificates @param renewing the hosts that need a login */
      async plan(due = ['pi1'], renewing: string[] = []) {
        const { actions, findings, withoutLogin } = await access.plan(listLeaves(due), renewing);
        return {
          actions,
          steps: actions.map(({ id }) => id.replace('ca-access:', '')),
          findings: findings.map(({ id }) => id),
          withoutLogin,
        };
      },
      async listStops(subject = 'pi1') {
        const assignments = listLeaves([subject]).map((leaf) => assignRole(vault, leaf));
        const reports = await access.inspect(getIdentity(subject), assignments);
        const findings = reports.flatMap((report) => report.findings ?? []);
        return [...new Set(findings.flatMap(({ id, severity }) => (severity === 'stop' ? id : [])))];
      },
      /** The label of the session that signs for the host. */
      getSigner: async (subject = 'pi1') => (await access.open(getIdentity(subject))).label,
    };
  }
}
