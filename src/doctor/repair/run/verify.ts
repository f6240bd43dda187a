/** Checks a signed certificate against its description, before it is installed anywhere. */

import { t } from '../../../base/language.ts';
import { DAY_MS } from '../../../base/time.ts';
import { inspectCertificate } from '../../../pki/certificate.ts';
import { isValidForHost } from '../../../pki/hostname.ts';
import { verifyLikeGo } from '../../../pki/verify.ts';
import type { Issuance } from '../plan/change.ts';
import { listIssuedNames } from '../plan/names.ts';
import { CLOCK_TOLERANCE_S } from '../plan/work-files.ts';

interface Signed {
  /** PEM texts. */
  leaf: string;
  intermediates: string;
  roots: string;
  /** The cluster's time, in epoch milliseconds. */
  now: number;
}

/**
 * Returns why etcd would reject the certificate, or that it differs from the plan; undefined if it is fine. @throws WizardError `bad-input` if it is not
 * a certificate
 */
export function findCertificateProblem({ now, ...files }: Signed, issuance: Issuance): string | undefined {
  const { usages, days, publicKey, digest } = issuance;
  const info = inspectCertificate(files.leaf);
  const latestSignerTime = now + CLOCK_TOLERANCE_S * 1000;
  // A CA may allow only one of the usages, so one that verifies is enough.
  const results = usages.map((usage) =>
    verifyLikeGo({ ...files, purpose: usage === 'serverAuth' ? 'server' : 'client', now: latestSignerTime }),
  );
  const [first] = results;
  if (first?.ok === false && results.every(({ ok }) => !ok)) return first.problems[0]?.message;
  // The plan has no public key for a new key, and no digest for an algorithm with a fixed one; those two then match anything. A wildcard name is tested
  // with a sample label.
  const isAsPlanned =
    !info.isCa &&
    (publicKey ?? info.publicKey) === info.publicKey &&
    info.extendedKeyUsage?.toSorted().join() === usages.toSorted().join() &&
    info.signatureAlgorithm.toLowerCase().includes(digest ?? '') &&
    info.notAfter <= latestSignerTime + days * DAY_MS &&
    listIssuedNames(issuance).every(
      (name) => isValidForHost(info, name.replace('*', 'a')) || info.dnsNames.includes(name),
    );
  return isAsPlanned ? undefined : t`The certificate for ${issuance.keyPath} is not the one that the plan describes.`;
}
