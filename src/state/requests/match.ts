/**
 * Matches the certificates that an external CA returned to their requests, by public key, whatever the file name. Each
 * is then verified as etcd does, and by the planner's rules: otherwise the next run would request it again. No I/O.
 */

import { cleanLine } from '../../base/clean.ts';
import { formatRelativeTime } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { DAY_MS, formatDay } from '../../base/time.ts';
import {
  type Certificate,
  parseCertificates,
  parseChain,
  toCertificatePem,
  uniqueCertificates,
} from '../../pki/certificate.ts';
import { orderChain } from '../../pki/chain-order.ts';
import { SHORT_LIFE_DAYS } from '../../pki/expiry.ts';
import { toPem } from '../../pki/pem.ts';
import type { Anchor, CertificateInfo, LeafSpec } from '../../pki/types.ts';
import { verifyForRole } from '../../pki/verify.ts';
import type { RequestRecord } from '../../plan/controller-state.ts';
import { findLeafProblems } from '../../plan/leaves.ts';
import type { CaResponse } from './ca-response.ts';

export interface MatchInput {
  requests: Readonly<Record<string, RequestRecord>>;
  answers: readonly CaResponse[];
  /** PEM of the CAs that the cluster trusts, for the client port and for the peer port. */
  anchors: Partial<Record<Anchor, string>>;
  /** PEM of other known CAs above and below those. */
  chainPem?: string;
  /** base64 SubjectPublicKeyInfo of certificates that are already installed, whose files may still be here. */
  settled: readonly string[];
  /** Epoch milliseconds. */
  now: number;
}

/** One sentence about one file, free of control characters. */
export interface ResponseWarning {
  file: string;
  text: string;
}

export interface MatchResult {
  /** By leaf id: PEM of the leaf, followed by the CAs above it without the root. */
  certificates: Record<string, string>;
  /** Files that certificates were taken from. */
  used: string[];
  refused: ResponseWarning[];
  /** Tolerated differences from the request, by leaf id. A short life is tolerated, but not harmless. */
  notes: { leaf: string; text: string; isShortLived?: true }[];
}

interface Candidate {
  file: string;
  pem: string;
  certificate: Certificate;
  info: CertificateInfo;
}

export function matchResponses(input: MatchInput): MatchResult {
  const { answers, settled } = input;
  const result: MatchResult = { certificates: {}, used: [], refused: [], notes: [] };
  const refuse = (file: string, text: string) => result.refused.push({ file, text: cleanLine(text) });
  const candidates = answers.flatMap((answer) => parseCandidates(answer, refuse));
  const authorities = candidates.filter(({ info }) => info.isCa);
  const requests = Object.entries(input.requests);
  const knownKeys = [...settled, ...requests.map(([, { publicKey }]) => publicKey)];
  for (const { file, info } of candidates)
    if (!info.isCa && !knownKeys.includes(info.publicKey))
      refuse(file, t`${formatName(info)} does not match any open CSR: it has a different key.`);
  for (const [id, { spec, publicKey }] of requests) {
    // If several were returned, the one that expires last.
    const evaluated = uniqueCertificates(candidates.filter(({ info }) => info.publicKey === publicKey))
      .sort((a, b) => b.info.notAfter - a.info.notAfter)
      .map((candidate) => ({ candidate, ...evaluateCandidate(spec, candidate, authorities, input) }));
    const accepted = evaluated.find(({ problems }) => problems.length === 0);
    if (accepted === undefined) {
      for (const { candidate, problems } of evaluated)
        refuse(candidate.file, t`The certificate for ${id} cannot be used: ${problems.join('; ')}.`);
      continue;
    }
    result.certificates[id] = accepted.pem;
    result.used.push(accepted.candidate.file);
    for (const text of accepted.notes) result.notes.push({ leaf: id, text: cleanLine(text) });
    result.notes.push(
      ...describeLifetime(spec, accepted.candidate.info, input.now).map((note) => ({ leaf: id, ...note })),
    );
  }
  return result;
}

/** The certificates of a file; the rest is reported. */
function parseCandidates(answer: CaResponse, refuse: (file: string, text: string) => void): Candidate[] {
  const { name, certificates, privateKey: hasPrivateKey, request: isCsr, problem: readProblem } = answer;
  if (hasPrivateKey && readProblem === undefined) {
    refuse(
      name,
      t`It contains a private key, which cannot belong to these CSRs: their keys never left the hosts. Remove it from this folder; only the certificate is needed.`,
    );
    return [];
  }
  if (readProblem !== undefined) refuse(name, readProblem);
  else if (isCsr && certificates.length === 0)
    refuse(name, t`This is still an unsigned CSR. The CA should return a certificate.`);
  else if (certificates.length === 0) refuse(name, t`It contains no certificate.`);
  return certificates.flatMap((der) => {
    const pem = toPem('CERTIFICATE', der);
    try {
      return parseCertificates(pem).map((certificate) => ({ file: name, pem, certificate, info: certificate.info }));
    } catch {
      refuse(name, t`It contains a corrupt certificate that cannot be read.`);
      return [];
    }
  });
}

const formatName = ({ commonName, subject, serial }: CertificateInfo): string =>
  `"${commonName ?? (subject || t`serial ${serial}`)}"`;

/** Returns a certificate's faults, its notes, and the PEM to install on the member. */
function evaluateCandidate(
  spec: LeafSpec,
  { pem, info, certificate }: Candidate,
  authorities: readonly Candidate[],
  { anchors, chainPem = '', now }: MatchInput,
): { problems: string[]; notes: string[]; pem: string } {
  const emptyResult = { notes: [], pem };
  const roots = anchors[spec.anchor];
  if (roots === undefined) return { ...emptyResult, problems: [t`the CA that should have signed it is unknown`] };
  // A malformed CA matters only if it is the leaf's issuer: Go fails only on certificates that the member sends.
  const usable = authorities.filter(
    (each) => each.certificate.malformed === undefined || each.certificate.rawSubject.equals(certificate.rawIssuer),
  );
  const intermediates = usable.map((each) => each.pem).join('') + chainPem;
  const verified = verifyForRole(spec.role, { leaf: pem, intermediates, roots, now });
  // Problems that the plan would find use its wording; chain problems use the verification's.
  // No issuer or intermediates are passed, since the chain was just verified. `listDifferences` reports the additions.
  const toleratesAdditions = true;
  const leafProblems = findLeafProblems(spec, info, now, undefined, [], toleratesAdditions);
  const chainProblems = (verified.ok ? [] : verified.problems)
    .filter(({ code }) => leafProblems.length === 0 || !REPORTED_BY_PLAN.includes(code))
    .map(({ message }) => message.replace(/\.$/, ''));
  const problems = [...new Set([...leafProblems, ...chainProblems])];
  // A CA may put the host's name in the place of the requested one.
  if (spec.role === 'server' && info.commonName !== spec.commonName && info.commonName === spec.host)
    problems.push(t`it has the name of the host’s client certificate, whose rights etcd would give to JSON requests`);
  if (!verified.ok && isIssuerMissing(certificate, roots, intermediates, now))
    problems.push(t`if that is an intermediate CA below the cluster’s CA, add its certificate to the returned files`);
  if (problems.length > 0 || !verified.ok) return { ...emptyResult, problems };
  const path = verified.chain.slice(1);
  // The verified chain ends at a trusted CA, which may itself be an intermediate. These are the CAs above that one.
  const upperChain = orderChain(
    path.at(-1) ?? certificate,
    [...parseChain(roots), ...parseChain(intermediates)],
    now,
  ).chain;
  return {
    problems,
    notes: listDifferences(spec, info),
    // From the leaf's issuer up to, but excluding, the root, which is never sent in a handshake.
    pem: pem + toCertificatePem(...[...path, ...upperChain].filter(({ info }) => !info.selfSigned)),
  };
}

/** The chain ends before it reaches a trusted CA, at an issuer whose name no known certificate has. */
function isIssuerMissing(leaf: Certificate, roots: string, intermediates: string, now: number): boolean {
  const trusted = parseChain(roots);
  const knownCas = [...trusted, ...parseChain(intermediates)];
  const { chain, missing } = orderChain(leaf, knownCas, now);
  if (missing === undefined || knownCas.some(({ info }) => info.subject === missing)) return false;
  return !chain.some(({ info }) => trusted.some((each) => each.info.fingerprint === info.fingerprint));
}

/** Codes of verification problems that `findLeafProblems` also reports, in its own words. */
const REPORTED_BY_PLAN = ['incompatible-usage', 'expired', 'not-yet-valid'];

/**
 * Tolerated differences from the request: extra names or usages, or another subject where it does not matter. The
 * check uses the start of the certificate's life as its time, so that it reports nothing about dates.
 */
const listDifferences = (spec: LeafSpec, info: CertificateInfo): string[] =>
  findLeafProblems(spec, info, info.notBefore);

function describeLifetime(
  { validityDays }: LeafSpec,
  { notAfter }: CertificateInfo,
  now: number,
): Omit<MatchResult['notes'][number], 'leaf'>[] {
  const days = Math.floor((notAfter - now) / DAY_MS);
  // Tolerates one day, for the CA's clock or rounding to the end of a day.
  if (days >= validityDays - 1) return [];
  if (days < SHORT_LIFE_DAYS)
    return [{ text: t`it expires ${formatRelativeTime(notAfter, now)}, and nothing renews it`, isShortLived: true }];
  return [{ text: t`it is valid for ${days} ${t`days`} instead of ${validityDays}, until ${formatDay(notAfter)}` }];
}
