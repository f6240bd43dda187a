/**
 * The faults that the full-screen app can inject into a sandbox cluster, so that the user can practice diagnosing them.
 * Each is common on real hosts, possible on every system, and repaired by the doctor's fix.
 */

import { t } from '../../base/language.ts';

/** One faulty member and a healthy majority. */
export const PRACTICE_MEMBERS = 3;

export const PRACTICE_FAULTS: readonly { id: string; title: string }[] = [
  { id: 'member-down', title: t`A member is stopped` },
  { id: 'certificate-expired', title: t`A certificate has expired` },
  { id: 'wrong-ca', title: t`A certificate is from the wrong CA` },
  { id: 'peer-san-missing', title: t`A certificate has the wrong address` },
  { id: 'key-mismatch', title: t`A key does not match its certificate` },
  { id: 'file-missing:ca', title: t`The CA file is missing` },
  { id: 'tls-off-despite-files:peer', title: t`A peer URL uses http` },
];
