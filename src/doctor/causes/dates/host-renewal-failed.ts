/** Cause: a host that renews its own certificates from Vault (renewOnHosts) fails to do so. */

import { t } from '../../../base/language.ts';
import { findRenewalFailure } from '../../../plan/renewal-failure.ts';
import { getTrueTime } from '../../checks/clocks.ts';
import { forEachMember } from '../../checks/helpers.ts';
import type { Cause } from '../types.ts';

const detectRenewalFailure = forEachMember(({ name, facts, files }, evidence) => {
  // Only the server certificate itself is examined, without the rest of its chain.
  const why =
    facts &&
    findRenewalFailure(files['server-cert']?.certificates.slice(0, 1) ?? [], getTrueTime(evidence), facts.files);
  return why && t`${name} could not renew its certificates automatically. ${why}`;
});

export const hostRenewalFailed: Cause = {
  id: 'host-renewal-failed',
  family: 'dates',
  title: t`Automatic certificate renewal is failing on a host`,
  explanation: t`The profile sets renewOnHosts: each host asks Vault to sign new certificates after two thirds of the old ones’ lifetime, and retries hourly. The old certificates stay in use and will expire if renewal keeps failing.`,
  checks: [detectRenewalFailure],
  rankAfterEvent: { 'certificates-changed': 8 },
  leadsTo: ['certificate-expired'],
  instructions: [
    t`In the meantime, renew the certificates from this computer.`,
    t`Fix the cause. If Vault rejects the login, a replay gives the host new credentials.`,
  ],
  commands: [
    'etcd-wizard certs renew PROFILE',
    ({ unit }) => unit && 'sudo journalctl -u etcd-wizard-renewal -n 20 --no-pager',
  ],
  fixedBy: 'renew',
};
