/**
 * Corrects the diagnosis of a pasted error from etcd's JSON gateway, if a saved cluster restricts a client to a key
 * prefix. That restriction turns on authentication, and the gateway then accepts no certificate as a login.
 */

import { t } from '../../base/language.ts';
import { COMMON_NAME_AT_GATEWAY } from '../causes/access/auth-permission-denied/logins.ts';
import type { Evidence } from '../evidence.ts';
import { explainLimitedGateway } from '../limited-gateway.ts';
import { chooseCluster, type SavedCluster } from '../route/choose-cluster.ts';
import type { Diagnosis, Finding } from '../types.ts';

export function explainKeyPrefixLimit<Explained extends { evidence: Evidence; diagnosis: Diagnosis }>(
  explained: Explained,
  saved: readonly SavedCluster[],
  choice = chooseCluster(explained, saved),
): Explained {
  const { evidence, diagnosis } = explained;
  const cluster = saved.find(({ name }) => choice.kind === 'saved' && name === choice.name);
  // Patroni can only use the gateway, so it keeps the usual advice: a certificate without a Common Name.
  if (!cluster?.limitedClients?.length || evidence.program?.id === 'patroni') return explained;
  if (!evidence.lines.some(({ raw }) => COMMON_NAME_AT_GATEWAY.test(raw))) return explained;
  const { reason, advice } = explainLimitedGateway(cluster.name, cluster.limitedClients);
  const correct = (finding: Finding): Finding => ({
    ...finding,
    title: t`A key prefix in ${cluster.name} locks out curl and other JSON clients`,
    evidence: [reason, ...finding.evidence],
    fix: { words: [advice], commands: [] },
  });
  const findings = diagnosis.findings.map((each) => (each.id === 'auth-permission-denied' ? correct(each) : each));
  return { ...explained, diagnosis: { ...diagnosis, findings } };
}
