/** Last check of an existing CA: signs throwaway certificates in memory and verifies them as etcd would. */
import { t } from '../../base/language.ts';
import { createIntermediate, openCa } from '../../pki/ca.ts';
import { toCertificatePem } from '../../pki/certificate.ts';
import { issueLeaf } from '../../pki/leaf.ts';
import { formatCertificateName } from '../../pki/problems.ts';
import { verifyForRole } from '../../pki/verify.ts';
import type { PreflightFinding } from '../../plan/finding.ts';
import { stop, warn } from '../../plan/finding.ts';
import type { RuleInput } from './evaluate.ts';
import type { ExistingCa } from './load.ts';

interface TrialOptions extends Omit<RuleInput, 'certFile'> {
  key: NonNullable<ExistingCa['key']>;
}

/**
 * Signs and verifies one certificate of each role, with all names that are to be issued for that role. P-256 keys are
 * fast, and the key type does not affect the result.
 * @param options `due` are the certificates to be issued; `hosts` has the member that holds the CA's files, if any
 */
export async function signTrialCertificates({
  ca,
  key,
  chain,
  intermediate: usesIntermediate,
  due,
  hosts,
  now,
}: TrialOptions): Promise<PreflightFinding[]> {
  const existingCa = { certificate: ca, key, chain: [...chain] };
  const trialFields = { commonName: 'trial', keyAlgorithm: 'ecdsa-p256', validityDays: 1 } as const;
  const trialIntermediate = usesIntermediate
    ? await createIntermediate(existingCa, { ...trialFields, now })
    : undefined;
  const signingCaPem = trialIntermediate?.certificatePem ?? toCertificatePem(ca);
  const root = [ca, ...chain].findLast(({ info }) => info.selfSigned);
  // Even if no certificate is due, one is signed to test the CA.
  const roles = due.length === 0 ? (['server'] as const) : new Set(due.map(({ role }) => role));
  for (const role of roles) {
    const specsOfRole = due.filter((spec) => spec.role === role);
    const dnsNames = [...new Set(specsOfRole.flatMap((spec) => spec.dnsNames))];
    const ipAddresses = [...new Set(specsOfRole.flatMap((spec) => spec.ipAddresses))];
    const { certificatePem: leaf } = await issueLeaf(
      trialIntermediate ? openCa(trialIntermediate) : existingCa,
      { ...trialFields, id: 'trial', role, anchor: 'client', dnsNames, ipAddresses },
      now,
    );
    const againstSigningCa = verifyForRole(role, { leaf, roots: signingCaPem, now });
    if (!againstSigningCa.ok)
      return [
        stop('ca-refused', hosts, {
          what: t`etcd would reject certificates signed by ${formatCertificateName(ca)}.`,
          why: formatProblem(againstSigningCa.problems[0]),
          remedy: [t`Use a different CA.`],
        }),
      ];
    const againstRoot = root && verifyForRole(role, { leaf, roots: toCertificatePem(root), now });
    if (root && againstRoot?.ok === false)
      return [
        warn('ca-root-refuses', hosts, {
          what: t`Clients that trust only ${formatCertificateName(root)} would reject etcd’s certificates.`,
          why: formatProblem(againstRoot.problems[0]),
          remedy: [t`Configure them to trust the signing CA: ca.pem is exported with every client certificate.`],
        }),
      ];
  }
  return [];
}

const formatProblem = (problem?: { message: string; go: string }): string =>
  problem === undefined ? t`No reason was reported.` : t`${problem.message} Go reports: "${problem.go}".`;
