/** One interface for the cluster's own CA, an existing CA and Vault. */

import type { Transport } from '../hosts/transport.ts';
import type { CaMaterials } from '../pki/ca.ts';
import type { Anchor, CertificateAuthority, LeafSpec } from '../pki/types.ts';
import type { AuthorityFacts, LoginState } from '../plan/input.ts';
import type { Interaction } from '../plan/interaction.ts';
import type { Plan } from '../plan/types.ts';
import type { Profile } from '../profile/schema.ts';
import type { ClusterState } from '../state/cluster.ts';
import type { VaultSecrets } from './vault/secrets.ts';

/** The CA of one run. It may hold secrets in memory, such as a passphrase or a token, until `close`. */
export interface CaSource {
  /**
   * Checks whether the CA can sign these certificates; changes nothing. May prompt for secrets. Cheap when repeated for the
   * same certificates. Reports failures as findings.
   * @throws WizardError `interrupted`, `no-terminal` (a secret is needed, and there is no terminal)
   */
  inspect(due: readonly LeafSpec[]): Promise<AuthorityFacts>;
  /**
   * Creates a CA of the cluster's own: a root, or an intermediate.
   * @throws WizardError `pki`; `bug` if the profile has no such CA
   */
  mint(anchor: Anchor, options: { commonName: string; validityDays: number }): Promise<CaMaterials>;
  /** The passphrase of the key that signs what `mint` creates; undefined if it has none. May prompt for it. */
  getParentPassphrase?(): Promise<string | undefined>;
  /** Opens the CA for signing. @throws WizardError */
  open(): Promise<CertificateAuthority>;
  /** Absent for a CA without roles and logins. */
  access?: CaAccessControl;
  /** The body of a host's own login request, as installed on the host. A secret. Only Vault has logins. */
  getHostLogin?(host: string): Promise<string>;
  /** Forgets secrets and revokes a token that this run obtained. Never rejects. */
  close(): Promise<void>;
}

export interface CaAccessControl {
  /**
   * Plans the missing roles and logins; changes nothing. May prompt for an admin token. From then on,
   * `CaSource.inspect` counts them as present.
   * @param due the certificates to be issued
   * @param renewing hosts that renew their own certificates, and so need a login installed
   * @param exposed hosts whose secret is on a machine that leaves, and has to stop working
   */
  plan(due: readonly LeafSpec[], renewing: readonly string[], exposed?: readonly string[]): Promise<AccessPlan>;
  /** Carries out one action of the last plan. */
  apply(actionId: string): Promise<void>;
  /** @param login as installed on the host */
  testHostLogin(host: string, login: string): Promise<LoginState>;
}

export interface AccessPlan extends Pick<Plan, 'actions' | 'findings'> {
  /** Hosts that are to renew their own certificates, but whose Vault secret this run neither has nor creates. */
  withoutLogin: string[];
}

/**
 * Empty facts about a CA, which its source then fills in.
 * @param signs 'now': this run signs; 'requests': it writes CSRs for an external CA
 */
export const createFacts = (name: string, signs: AuthorityFacts['signs'] = 'now'): AuthorityFacts => ({
  name,
  anchors: {},
  signs,
  checks: [],
  findings: [],
  keyAlgorithms: {},
  cappedDays: {},
});

export interface SourceOptions {
  profile: Profile;
  /** The profile as an argument of a command, quoted. */
  profileArg: string;
  /** A host that joins and is not in the saved profile yet, in the format of `vault prepare --new-host`. */
  newHost?: string;
  state: ClusterState;
  /** Connected hosts, for a CA whose files are on one of them. */
  transports: ReadonlyMap<string, Transport>;
  interaction: Pick<Interaction, 'secret' | 'sendCredentials' | 'readsPlans'>;
  /** True in a run that a timer started, which never changes the CA's roles or logins. */
  isUnattended?: boolean | undefined;
  /** From a flag or the environment. */
  caPassphrase?: string;
  vault?: VaultSecrets;
  /** Environment variables, with the secrets removed. */
  environment: Readonly<Record<string, string | undefined>>;
  signal: AbortSignal;
  /** Tells the user why a step takes long. */
  report?(text: string): void;
  /** Epoch milliseconds. */
  now(): number;
}
