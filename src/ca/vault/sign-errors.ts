/** Classifies why Vault refused to sign, by its messages (builtin/logical/pki: path_issue_sign.go, cert_util.go). Pure. */

import { cleanLine } from '../../base/clean.ts';
import { t } from '../../base/language.ts';
import type { LeafSpec } from '../../pki/types.ts';
import {
  createUnknownRoleError,
  formatNamespaceFlag,
  formatPolicyRule,
  formatVaultErrors,
  VaultError,
  type VaultKind,
} from './errors.ts';
import type { VaultResponse } from './response.ts';
import type { SessionRequest, VaultSession } from './session.ts';

export interface SignAttempt {
  session: VaultSession;
  request: SessionRequest;
  spec: LeafSpec;
  mount: string;
  role: string;
}

/**
 * Vault's messages for each kind of refusal. The plan normally predicts these; they occur if the login may not read its
 * role.
 */
const REFUSALS: readonly [VaultKind, RegExp][] = [
  [
    'name-not-allowed',
    /name .* not allowed by this role|IP Subject Alternative Names are not allowed|IP address .* is not allowed|common_name field is required|require_cn/i,
  ],
  [
    'ttl-too-long',
    /as TTL would result in notAfter|beyond the expiration of the CA|beyond the maximum timestamp|beyond the TTL|ttl or not_after/i,
  ],
  ['key-type', /role requires keys of type|minimum of a \d+-bit key|unsupported key type|unknown key type/i],
  [
    'no-issuer',
    /could not fetch the CA certificate|no default issuer|unable to find PKI issuer|unable to fetch corresponding key|attempting to use issuer/i,
  ],
];

/** @param response with a status of 400 or above */
export function createSignError(response: VaultResponse, attempt: SignAttempt): VaultError {
  const { session, request, spec } = attempt;
  const message = formatVaultErrors(response.errors);
  const details = {
    why: t`Vault reports: ${message.replace(/\.$/, '')}.`,
    step: t`issuing ${spec.id}`,
    ...(spec.host !== undefined && { host: spec.host }),
  };
  if (/unknown role/i.test(message))
    return createUnknownRoleError(session.client, attempt.mount, attempt.role, details);
  const [kind] = REFUSALS.find(([, pattern]) => pattern.test(message)) ?? [];
  if (kind === undefined) return session.createError(response, request);
  const [mount, role] = [cleanLine(attempt.mount), cleanLine(attempt.role)];
  return new VaultError(kind, t`Role ${role} (mount ${mount}) will not sign ${spec.id} as specified in the profile.`, {
    ...details,
    next: [
      t`View its settings:`,
      `vault read${formatNamespaceFlag(session.client.namespace)} ${mount}/roles/${role}`,
      t`If a policy lets the login read these settings, etcd-wizard shows which one to change and picks a matching key type and lifetime:`,
      formatPolicyRule(`${mount}/roles/${role}`, 'read'),
    ],
  });
}
