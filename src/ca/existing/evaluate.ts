/**
 * Checks an existing CA before anything is changed. Members trust exactly the signing CA, and Go accepts it as an
 * anchor regardless of its issuers. So a fault in the signing CA stops the run, while a fault higher in the chain is a
 * warning: it affects only programs that trust just the root. Pure.
 */

import { cleanLine } from '../../base/clean.ts';
import { formatCount, formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { quotePath } from '../../base/quote.ts';
import { formatDay } from '../../base/time.ts';
import type { Certificate } from '../../pki/certificate.ts';
import { countDaysLeft, getValidity } from '../../pki/expiry.ts';
import { findConstraintViolation } from '../../pki/name-constraints.ts';
import { formatCertificateName } from '../../pki/problems.ts';
import type { LeafSpec } from '../../pki/types.ts';
import { type Findings, flattenFindings, note, type PreflightFinding, stop, warn } from '../../plan/finding.ts';
import { getRequiredDays } from '../../profile/validity.ts';

export interface RuleInput {
  /** The CA that signs. */
  ca: Certificate;
  /** The CAs above it, nearest first. */
  chain: readonly Certificate[];
  /** True if the CA signs only an intermediate CA for etcd, which then signs the certificates. */
  intermediate: boolean;
  /** Certificates to be issued. */
  due: readonly LeafSpec[];
  /** Path of its certificate, for commands. */
  certFile: string;
  /** The member that holds its files; empty for this machine. */
  hosts: string[];
  /** Epoch milliseconds. */
  now: number;
}

type Rule = (input: RuleInput) => Findings;

const REISSUE_REMEDY = t`Have this CA reissued to fix this, or use a different CA.`;
const ONLY_ROOT_CLIENTS_AFFECTED = t`Members and clients that trust the signing CA are not affected. Clients that trust only the root will reject the certificates.`;

const buildInspectCommand = ({ certFile, hosts: [host] }: RuleInput, extension: string): string[] => [
  host === undefined ? t`Inspect it:` : t`Inspect it on ${host}:`,
  `${host === undefined ? '' : 'sudo '}openssl x509 -noout -ext ${extension} -in ${quotePath(cleanLine(certFile))}`,
];

/**
 * Go must be able to parse the signing CA, and the CAs above it that are sent in a handshake. A root above it is not
 * sent.
 */
const checkEncoding: Rule = ({ ca, chain, hosts }) =>
  [ca, ...chain.filter(({ info }) => !info.selfSigned)].map(
    (each) =>
      each.malformed !== undefined &&
      stop('ca-malformed', hosts, {
        what: t`${formatCertificateName(each)} uses an encoding that etcd cannot parse.`,
        why: t`Go reports: "${cleanLine(each.malformed)}".`,
        remedy: [REISSUE_REMEDY],
      }),
  );

const checkIsCa: Rule = (input) => {
  const { ca, hosts } = input;
  const { info, version, rawSan } = ca;
  if (info.isCa) return undefined;
  if (version < 3)
    return stop('ca-version', hosts, {
      what: t`${formatCertificateName(ca)} is a version ${version} certificate, so it cannot be marked as a CA.`,
      why: t`Only version 3 supports basic constraints. Some clients accept older CA certificates and others reject them.`,
      remedy: [
        t`Create a new certificate with the same key:`,
        'openssl req -x509 -new -key KEY -subj SUBJECT -days 3650 -out CERTIFICATE',
      ],
    });
  // SANs, or an EKU on a certificate that another one has signed, suggest a leaf rather than a faulty CA.
  if (rawSan !== undefined || (info.extendedKeyUsage !== undefined && !info.selfSigned))
    return stop('ca-is-leaf', hosts, {
      what: t`${formatCertificateName(ca)} is a server or client certificate, not a CA certificate.`,
      why: t`Clients reject any certificate it signs.`,
      remedy: [t`Specify the certificate of the CA that issued it:`, cleanLine(info.issuer)],
    });
  return stop('ca-flag', hosts, {
    what: t`${formatCertificateName(ca)} cannot sign certificates: its basic constraints lack CA:TRUE.`,
    why: t`etcd rejects anything it signs (x509: parent certificate cannot sign this kind of certificate).`,
    remedy: buildInspectCommand(input, 'basicConstraints'),
  });
};

const checkKeyUsage: Rule = (input) => {
  const { keyUsage } = input.ca.info;
  if (keyUsage.length === 0 || keyUsage.includes('keyCertSign')) return undefined;
  return stop('ca-key-usage', input.hosts, {
    what: t`${formatCertificateName(input.ca)} cannot sign certificates: its key usage lacks keyCertSign.`,
    why: t`Its key usage is ${formatList(keyUsage)}, so etcd rejects anything it signs.`,
    remedy: buildInspectCommand(input, 'keyUsage'),
  });
};

/** The path length of a CA counts the CAs between itself and a leaf. */
const checkPathLength: Rule = ({ ca, chain, intermediate, hosts }) => {
  if (intermediate && ca.info.pathLength === 0)
    return stop('ca-path-length', hosts, {
      what: t`${formatCertificateName(ca)} cannot sign an intermediate CA for etcd: its path length is 0.`,
      why: t`It can sign only leaf certificates.`,
      remedy: [
        t`Use it to sign etcd’s certificates directly (ca.existing.intermediate: false),`,
        t`or have its parent CA sign an intermediate CA for etcd.`,
      ],
    });
  return chain.flatMap((parent, index) => {
    // The CAs of the chain below this one, the signing CA, and etcd's intermediate if there is one.
    const casBelow = index + 1 + (intermediate ? 1 : 0);
    const maxCasBelow = parent.info.pathLength;
    if (maxCasBelow === undefined || casBelow <= maxCasBelow) return [];
    return warn('ca-chain-path-length', hosts, {
      what: t`${formatCertificateName(parent)} has path length ${maxCasBelow}, but this chain needs ${casBelow}.`,
      why: ONLY_ROOT_CLIENTS_AFFECTED,
      remedy: [REISSUE_REMEDY],
    });
  });
};

/** Applies one check to the signing CA, where a fault stops the run, and to the CAs above it, where it is a warning. */
function checkCaAndChain(
  { ca, chain, hosts }: RuleInput,
  id: string,
  check: (certificate: Certificate) => Omit<PreflightFinding, 'id' | 'severity' | 'hosts'> | undefined,
): PreflightFinding[] {
  return [ca, ...chain].flatMap((each, index) => {
    const fault = check(each);
    if (fault === undefined) return [];
    return index === 0
      ? stop(`ca-${id}`, hosts, fault)
      : warn(`ca-chain-${id}`, hosts, { what: fault.what, why: ONLY_ROOT_CLIENTS_AFFECTED, remedy: [REISSUE_REMEDY] });
  });
}

/**
 * Usages on a CA bind every certificate below it (etcd-io/etcd#16802). etcd's servers are clients too: a member dials its own client
 * port for the JSON gateway with the server certificate.
 */
const checkExtendedUsage: Rule = (input) =>
  checkCaAndChain(input, 'usage', (certificate) => {
    const usages = certificate.info.extendedKeyUsage ?? [];
    if (usages.length === 0 || usages.includes('anyExtendedKeyUsage')) return undefined;
    const missing = ['serverAuth', 'clientAuth'].filter((usage) => !usages.includes(usage));
    if (missing.length === 0) return undefined;
    return {
      what: t`${formatCertificateName(certificate)} restricts certificates below it to ${formatList(usages)}, but etcd’s certificates also need ${formatList(missing)}.`,
      why: t`Its extended key usage applies to every certificate below it, so etcd would report "certificate specifies an incompatible key usage".`,
      remedy: [REISSUE_REMEDY, ...buildInspectCommand(input, 'extendedKeyUsage')],
    };
  });

/** Checks every name on its own, so that one finding lists all excluded names. */
const checkNameConstraints: Rule = (input) =>
  checkCaAndChain(input, 'names', (certificate) => {
    // Tests a made-up leaf that has only these names. It needs a `rawSan`, because a leaf without one is skipped.
    const isExcluded = (dnsNames: string[], ipAddresses: string[]) =>
      findConstraintViolation([{ info: { dnsNames, ipAddresses }, rawSan: Buffer.alloc(0) }, certificate]);
    const excluded = input.due.flatMap(({ dnsNames, ipAddresses }) => [
      ...dnsNames.filter((name) => isExcluded([name], [])),
      ...ipAddresses.filter((address) => isExcluded([], [address])),
    ]);
    if (excluded.length === 0) return undefined;
    return {
      what: t`${formatCertificateName(certificate)} is not allowed to sign for ${formatList([...new Set(excluded)].map(cleanLine))}.`,
      why: t`Its name constraints exclude these names, so etcd would reject the certificates. Every member needs localhost and the loopback addresses.`,
      remedy: [t`Get a CA that permits these names, or change the hosts’ dnsNames to names that this CA permits.`],
    };
  });

const checkCriticalExtensions: Rule = (input) =>
  checkCaAndChain(input, 'critical-extension', (certificate) =>
    certificate.unhandledCritical.length === 0
      ? undefined
      : {
          what: t`${formatCertificateName(certificate)} has a critical extension that Go does not recognize: ${formatList(certificate.unhandledCritical)}.`,
          why: t`etcd rejects any CA with an unrecognized critical extension.`,
          remedy: [REISSUE_REMEDY],
        },
  );

const formatMinute = (moment: number): string => `${new Date(moment).toISOString().slice(0, 16)}Z`;

const checkDates: Rule = ({ ca, chain, due, intermediate, now, hosts }) => {
  const { notBefore, notAfter } = ca.info;
  const validity = getValidity(ca.info, now);
  if (validity === 'expired')
    return stop('ca-expired', hosts, {
      what: t`${formatCertificateName(ca)} expired on ${formatDay(notAfter)}.`,
      why: t`Clients now reject anything it signs.`,
      remedy: [t`Specify its renewed certificate or a different CA. Is this computer’s clock correct?`, 'date -u'],
    });
  if (validity === 'not-yet-valid')
    return stop('ca-not-yet-valid', hosts, {
      what: t`${formatCertificateName(ca)} is not valid before ${formatMinute(notBefore)}.`,
      why: t`The time on this computer is ${formatMinute(now)}.`,
      remedy: [t`Check the clock on this computer and where the CA was created:`, 'date -u'],
    });
  const daysLeft = countDaysLeft(notAfter, now);
  const wantedDays = Math.max(0, ...due.map(({ validityDays }) => validityDays));
  return [
    getRequiredDays(wantedDays, intermediate) > daysLeft &&
      warn('ca-ends-early', hosts, {
        what: t`${formatCertificateName(ca)} expires on ${formatDay(notAfter)} (in ${formatCount(daysLeft, 'day')}), but certificates should be valid for ${formatCount(wantedDays, 'day')}.`,
        why: t`A certificate cannot outlive the CA that signed it, and a new CA must be trusted everywhere before that date.`,
        remedy: [t`Renew the CA first, or set a shorter lifetime in the profile (certificates.validityDays).`],
      }),
    chain.map((each) => {
      const chainValidity = getValidity(each.info, now);
      const expiredText = t`expired on ${formatDay(each.info.notAfter)}`;
      const notYetValidText = t`is not valid before ${formatDay(each.info.notBefore)}`;
      return (
        chainValidity !== 'valid' &&
        warn('ca-chain-expired', hosts, {
          what: t`${formatCertificateName(each)}, in the chain of ${formatCertificateName(ca)}, ${chainValidity === 'expired' ? expiredText : notYetValidText}.`,
          why: ONLY_ROOT_CLIENTS_AFFECTED,
          remedy: [t`Set ca.existing.chainFile to its renewed certificate.`],
        })
      );
    }),
  ];
};

const KEY_REMEDY = [t`Use a CA with an RSA key of at least 2048 bits, or a P-256 or P-384 EC key.`];

/** Runs before all other rules: Go cannot even parse certificates with some of these keys. */
const checkKeyKind: Rule = ({ ca, hosts }) =>
  /^(rsa-\d+|ecdsa-p\d+|ed25519)$/.test(ca.info.publicKeyAlgorithm)
    ? undefined
    : stop('ca-key-kind', hosts, {
        what: t`${formatCertificateName(ca)} has a key type that Go’s TLS library does not support: ${cleanLine(ca.info.publicKeyAlgorithm)}.`,
        why: t`etcd cannot verify its signatures.`,
        remedy: KEY_REMEDY,
      });

const checkKeyStrength: Rule = ({ ca, hosts }) => {
  const algorithm = ca.info.publicKeyAlgorithm;
  const bits = ca.publicKey.asymmetricKeyDetails?.modulusLength ?? 0;
  if (algorithm.startsWith('rsa-') && bits < 2048)
    return stop('ca-key-weak', hosts, {
      what: t`${formatCertificateName(ca)} has a ${bits}-bit RSA key.`,
      why: t`Keys shorter than 2048 bits are no longer secure, and newer versions of Go and OpenSSL reject them.`,
      remedy: KEY_REMEDY,
    });
  if (algorithm !== 'ecdsa-p521' && algorithm !== 'ed25519') return undefined;
  return warn('ca-key-uncommon', hosts, {
    what: t`${formatCertificateName(ca)} has a key of type ${algorithm === 'ed25519' ? 'Ed25519' : 'P-521'}.`,
    why: t`etcd and Go support this type, but some browsers, Java clients and hardware do not and would be unable to connect to this cluster.`,
    remedy: KEY_REMEDY,
  });
};

/** Go never checks the signature of an anchor, so an old root does not affect etcd itself. */
const checkSignature: Rule = ({ ca, chain, hosts }) =>
  [ca, ...chain]
    .filter(({ info }) => /sha1|md5/i.test(info.signatureAlgorithm))
    .map((each) =>
      each.info.selfSigned
        ? note('ca-weak-self-signature', hosts, {
            what: t`${formatCertificateName(each)} is self-signed with ${each.info.signatureAlgorithm}.`,
            why: t`Go and OpenSSL do not check a root’s signature, but some Java applications and scanners complain. New certificates are signed with SHA-256.`,
            remedy: [t`Use SHA-256 when you renew the CA.`],
          })
        : warn('ca-weak-signature', hosts, {
            what: t`${formatCertificateName(each)} was signed with ${each.info.signatureAlgorithm}, which is rejected as insecure.`,
            why: ONLY_ROOT_CLIENTS_AFFECTED,
            remedy: [t`Have it re-signed with SHA-256.`],
          }),
    );

/** Extensions that `openssl req -x509` omits by default and very old CAs lack. Go does not require them. */
const checkStrictness: Rule = ({ ca: { info }, ca, hosts }) => {
  const missing = [
    ...(info.keyUsage.length === 0 ? [t`a key usage extension`] : []),
    ...(info.subjectKeyId === undefined ? [t`a subject key identifier`] : []),
  ];
  if (missing.length === 0) return undefined;
  return note('ca-not-strict', hosts, {
    what: t`${formatCertificateName(ca)} lacks ${formatList(missing)}.`,
    why: t`etcd does not require this, but strict clients (Python 3.13 and later, "openssl verify -x509_strict") reject such a CA.`,
  });
};

/** Faults that make the other rules meaningless. The first of these rules that finds one ends the evaluation. */
const BASIC_RULES: readonly Rule[] = [checkKeyKind, checkEncoding, checkIsCa];

const RULES: readonly Rule[] = [
  checkKeyUsage,
  checkPathLength,
  checkExtendedUsage,
  checkNameConstraints,
  checkCriticalExtensions,
  checkDates,
  checkKeyStrength,
  checkSignature,
  checkStrictness,
];

/** Returns no findings for a CA that fits these certificates. */
export function evaluateCa(input: RuleInput): PreflightFinding[] {
  const apply = (rule: Rule) => flattenFindings(rule(input));
  return BASIC_RULES.map(apply).find((found) => found.length > 0) ?? RULES.flatMap(apply);
}

/** By leaf id: the shortened validity in days, where the CA expires before the certificate would. */
export function capDays(notAfter: number, due: readonly LeafSpec[], now: number): Record<string, number> {
  const daysLeft = Math.max(0, countDaysLeft(notAfter, now));
  return Object.fromEntries(due.filter(({ validityDays }) => validityDays > daysLeft).map(({ id }) => [id, daysLeft]));
}
