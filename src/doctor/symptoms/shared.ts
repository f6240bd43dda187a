/** Diagnostic steps and lists of causes that several symptoms share. */

import { t } from '../../base/language.ts';
import { type CauseId, CERTIFICATE_CAUSE_IDS } from '../causes/ids.ts';

export const CHECK_TARGET_LOG = t`Check the target member’s log at the same timestamp: the reason is next to "rejected connection".`;
export const TEST_CONNECTION = t`Test the connection step by step with the client’s own files: etcd-wizard doctor prompts for them.`;

/** Likely handshake failures behind a client error without a reason, most common first. */
export const HANDSHAKE_CAUSES: readonly CauseId[] = [
  'client-without-certificate',
  'wrong-ca',
  'server-san-missing',
  'http-to-tls-port',
  'certificate-expired',
  'client-without-ca',
  'intermediate-missing',
  'client-without-client-auth',
  'tls-to-http-port',
  'client-dials-peer-port',
  'certificate-not-yet-valid',
];

/** Once one of these is found, it explains any refused or closed connection. */
export const CERTIFICATE_CAUSES: readonly CauseId[] = [
  ...CERTIFICATE_CAUSE_IDS,
  'client-name-not-allowed',
  'certificate-revoked',
];
