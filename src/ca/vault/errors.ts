/** Errors from Vault’s responses, classified and with the command that fixes them. Pure. */

import { cleanLine } from '../../base/clean.ts';
import { type ErrorCode, type ErrorDetails, WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import type { VaultResponse } from './response.ts';

/** The error code of each kind of failure. A finding’s id is `vault-KIND`. */
const KINDS = {
  // Connection.
  unresolved: 'connect',
  refused: 'connect',
  unreachable: 'connect',
  timeout: 'timeout',
  closed: 'connect',
  'plain-http': 'connect',
  'https-only': 'connect',
  'ca-file': 'bad-input',
  'tls-unknown-ca': 'connect',
  'tls-expired': 'connect',
  'tls-not-yet-valid': 'connect',
  'tls-name': 'connect',
  'tls-client-certificate': 'unsupported',
  tls: 'connect',
  'not-vault': 'connect',
  redirect: 'connect',
  // State of Vault.
  sealed: 'vault',
  uninitialised: 'vault',
  standby: 'vault',
  'rate-limit': 'vault',
  namespace: 'vault',
  mount: 'vault',
  'unknown-role': 'vault',
  'no-issuer': 'vault',
  internal: 'vault',
  'refused-request': 'vault',
  // Authentication.
  login: 'authentication',
  'login-mount': 'authentication',
  'login-locked': 'authentication',
  'login-mfa': 'unsupported',
  'token-invalid': 'authentication',
  'token-file': 'bad-input',
  'credentials-variable': 'usage',
  'not-confirmed': 'vault',
  permission: 'privilege',
  // Signing.
  'name-not-allowed': 'pki',
  'ttl-too-long': 'pki',
  'key-type': 'pki',
  'usage-not-allowed': 'pki',
  clock: 'pki',
  'wrong-certificate': 'pki',
} as const satisfies Record<string, ErrorCode>;

export type VaultKind = keyof typeof KINDS;

/** An error about Vault. Its texts never contain a token or a password. */
export class VaultError extends WizardError {
  readonly kind: VaultKind;

  constructor(kind: VaultKind, what: string, details: ErrorDetails = {}) {
    super(KINDS[kind], what, details);
    this.kind = kind;
  }
}

/** Vault rejects the secret itself, so it works nowhere else either. */
export class WrongSecretError extends VaultError {}

export interface RequestContext {
  method: 'GET' | 'LIST' | 'POST';
  /** Without `/v1/`, as in policies: `pki/sign/etcd-pi1`. */
  path: string;
  /** Completes "Vault refused to …": "sign pi1/server". */
  purpose?: string;
  namespace?: string;
  /** The login that sends the request, as named in messages: "etcd-pi1 (userpass)". */
  as?: string;
  /** Member name. */
  host?: string;
  /** The request carried a token. */
  authenticated?: boolean;
}

/** The capability that a policy must grant for a request (Vault’s policies, "Capabilities"). */
const CAPABILITY: Record<RequestContext['method'], string> = {
  GET: 'read',
  LIST: 'list',
  POST: 'update',
};

export const formatPolicyRule = (path: string, capability: string): string =>
  `path "${cleanLine(path)}" { capabilities = ["${capability}"] }`;

export const formatNamespaceFlag = (namespace: string | undefined): string =>
  namespace === undefined ? '' : ` ${quote(`-namespace=${cleanLine(namespace)}`)}`;

/** Vault’s own messages on one line, without the headings of its lists ("2 errors occurred:"). */
export function formatVaultErrors(errors: readonly string[]): string {
  const lines = errors
    .flatMap((error) => error.split('\n'))
    .map((line) => line.replace(/^\s*\*\s*/, '').trim())
    .filter((line) => line !== '' && !/^\d+ errors? occurred:$/.test(line));
  return cleanLine([...new Set(lines)].join('; ')).slice(0, 600);
}

/** @param response with a status of 400 or above */
export function createResponseError(
  response: Pick<VaultResponse, 'status' | 'errors'>,
  context: RequestContext,
  origin: string,
): VaultError {
  const { status, errors } = response;
  const { namespace, as: identity = t`the token`, method, host } = context;
  const message = formatVaultErrors(errors);
  const vaultReport =
    message === '' ? t`It returned status ${status}.` : t`Vault reports: ${message.replace(/\.$/, '')}.`;
  const create = (kind: VaultKind, what: string, why: string, next: string[]) =>
    new VaultError(kind, what, { ...(host !== undefined && { host }), why, next });
  const path = cleanLine(context.path);
  const action = context.purpose ?? `${CAPABILITY[method]} ${path}`;
  const scope = namespace === undefined ? '' : t` in namespace ${cleanLine(namespace)}`;
  const namespaceFlag = formatNamespaceFlag(namespace);

  if (/is sealed/i.test(message)) return createSealedError(origin);
  if (/local node not active|active cluster node not found/i.test(message))
    return create('standby', t`Vault at ${origin} is a standby, and no node is active.`, vaultReport, [
      t`Check the other nodes: one of them must be unsealed and become active.`,
      `VAULT_ADDR=${origin} vault status`,
    ]);
  if (status === 429 || /rate limit quota/i.test(message))
    return create('rate-limit', t`Vault’s rate limit was exceeded.`, vaultReport, [
      t`Wait and run the same command again, or raise the quota:`,
      'vault list sys/quotas/rate-limit',
    ]);
  if (/namespace not found/i.test(message))
    return create('namespace', t`Vault has no namespace ${cleanLine(namespace ?? t`(root)`)}.`, vaultReport, [
      t`Correct or remove ca.vault.namespace in the profile. Existing namespaces:`,
      'vault namespace list',
    ]);
  if (/operation unavailable in namespaces/i.test(message))
    return create('namespace', t`Vault cannot ${action} within a namespace.`, vaultReport, [
      t`Remove ca.vault.namespace, or use the namespace that contains the PKI mount.`,
    ]);
  if (status === 404 || /no handler for route|unsupported path/i.test(message))
    return create('mount', t`Path ${path} does not exist in Vault${scope}.`, vaultReport, [
      t`Check that ca.vault.mount points to a PKI mount. Mounts${scope}:`,
      `vault secrets list${namespaceFlag}`,
      ...(namespace === undefined
        ? [t`If you use namespaces (Vault Enterprise, OpenBao), also set ca.vault.namespace.`]
        : []),
    ]);
  if (status === 403) {
    // For an unknown token, the error is exactly "permission denied". A policy's refusal wraps that text in a list ("1
    // error occurred: …").
    const isUnknownToken =
      context.authenticated === true && errors.some((error) => error.trim() === 'permission denied');
    if (isUnknownToken || /invalid token|bad token|token.*expired/i.test(message))
      return create(
        'token-invalid',
        t`Vault rejected ${formatTokenName(identity)}.`,
        t`${vaultReport} The token has expired, was revoked, or belongs to a different Vault or namespace.`,
        [t`Log in again:`, `VAULT_ADDR=${origin} vault login${namespaceFlag}`],
      );
    return create(
      'permission',
      t`${context.as ?? t`This token`} is not allowed to ${action}${scope}.`,
      t`${vaultReport} Vault returns the same error for a missing mount or the wrong namespace.`,
      [t`Add this to its policy with "vault policy write":`, formatPolicyRule(path, CAPABILITY[method])],
    );
  }
  if (status >= 500)
    return create('internal', t`Vault failed to ${action}.`, vaultReport, [
      t`Check its log:`,
      'journalctl -u vault -n 50',
    ]);
  return create('refused-request', t`Vault refused to ${action}.`, vaultReport, []);
}

/** "the token (VAULT_TOKEN)", "your token", "the token of etcd-pi1 (userpass)". */
const formatTokenName = (identity: string): string =>
  /^(the|your) token/i.test(identity)
    ? `${identity.charAt(0).toLowerCase()}${identity.slice(1)}`
    : t`the token for ${identity}`;

export const createSealedError = (origin: string): VaultError =>
  new VaultError('sealed', t`Vault at ${origin} is sealed.`, {
    why: t`It was restarted or manually sealed. It cannot sign or accept logins until it is unsealed.`,
    next: [
      t`Unseal it (once per required key), then run the same command again:`,
      `VAULT_ADDR=${origin} vault operator unseal`,
    ],
  });

export const createUninitialisedError = (origin: string): VaultError =>
  new VaultError('uninitialised', t`Vault at ${origin} is not initialized.`, {
    why: t`It is running but has no keys, mounts or users yet.`,
    next: [
      t`Initialize it and save the unseal keys and root token, which are shown only once:`,
      `VAULT_ADDR=${origin} vault operator init`,
    ],
  });

export const createUnknownRoleError = (
  client: { namespace: string | undefined; profileArg: string },
  mount: string,
  role: string,
  details: ErrorDetails,
): VaultError =>
  new VaultError('unknown-role', t`Mount ${cleanLine(mount)} has no role named ${cleanLine(role)}.`, {
    ...details,
    next: [
      t`Correct ca.vault.roles in the profile, or have the wizard create the role:`,
      `vault list${formatNamespaceFlag(client.namespace)} ${cleanLine(mount)}/roles`,
      `etcd-wizard vault prepare ${client.profileArg}`,
    ],
  });
