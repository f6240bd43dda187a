import { t } from '../../../base/language.ts';
import { findRenewalFailure } from '../../../plan/renewal-failure.ts';
import { getTrueTime } from '../../checks/clocks.ts';
import { forEachMember } from '../../checks/helpers.ts';
import type { Cause } from '../types.ts';

const detectRenewalFailure = forEachMember(({ name, facts, files }, evidence) => {
  const why =
    facts &&
    findRenewalFailure(files['server-cert']?.certificates.slice(0, 1) ?? [], getTrueTime(evidence), facts.files);
  return why && t`${name} could not renew its certificates by itself. ${why}`;
});

export const hostRenewalFailed: Cause = {
  id: 'host-renewal-failed',
  family: 'dates',
  title: t`A host fails to renew its certificates by itself`,
  explanation: t`The profile has renewOnHosts: each host has Vault sign new certificates when two thirds of the life of the old ones are over, and tries every hour. The old ones stay in use, and expire if that goes on.`,
  checks: [detectRenewalFailure],
  suggestedBy: { 'certificates-changed': 8 },
  leadsTo: ['certificate-expired'],
  instructions: [
    t`Renew the certificates from here meanwhile.`,
    t`Correct the reason. If Vault refuses the login, a replay gives the host a new one.`,
  ],
  commands: [
    'etcd-wizard certs renew PROFILE',
    ({ unit }) => unit && 'sudo journalctl -u etcd-wizard-renewal -n 20 --no-pager',
  ],
  fixedBy: 'renew',
};
