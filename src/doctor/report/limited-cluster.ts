/** Corrects the answer to the JSON gateway's refusal if the saved cluster limits a client to a key prefix. */

import { formatSome } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { COMMON_NAME_AT_GATEWAY } from '../causes/access/auth-permission-denied/logins.ts';
import type { Evidence } from '../evidence.ts';
import type { Diagnosis, Finding } from '../types.ts';
import { chooseSavedCluster } from './next-step.ts';
import type { SavedCluster } from './suggest-commands.ts';

/** Such a cluster knows its users by their certificates, so the usual advice, one without a common name, would not help. */
export function blameLimits<Explained extends { evidence: Evidence; diagnosis: Diagnosis }>(
  explained: Explained,
  saved: readonly SavedCluster[],
  name = chooseSavedCluster(explained.evidence, saved),
): Explained {
  const { evidence, diagnosis } = explained;
  const cluster = saved.find((each) => each.name === name);
  // Patroni has no other API, so it does need such a certificate.
  if (!cluster?.limitedClients?.length || evidence.program?.id === 'patroni') return explained;
  if (!evidence.lines.some(({ raw }) => COMMON_NAME_AT_GATEWAY.test(raw))) return explained;
  const reason = t`${cluster.name} limits ${formatSome(cluster.limitedClients)} to a key prefix. That turns on authentication, and the gateway then accepts no certificate as a login.`;
  const advice = t`Use etcdctl or a gRPC library, or remove "access" from the profile’s clients and replay it.`;
  const correct = (finding: Finding): Finding => ({
    ...finding,
    title: t`A key prefix in ${cluster.name} locks out curl and other JSON clients`,
    evidence: [reason, ...finding.evidence],
    fix: { words: [advice], commands: [] },
  });
  const findings = diagnosis.findings.map((each) => (each.id === 'auth-permission-denied' ? correct(each) : each));
  return { ...explained, diagnosis: { ...diagnosis, findings } };
}
