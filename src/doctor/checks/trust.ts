/** Rejected client certificates, outdated CA files and TLS interception, as connection attempts show them. */

import { t } from '../../base/language.ts';
import type { CauseId } from '../causes/ids.ts';
import type { DialEvidence, Evidence } from '../evidence.ts';
import { findMember, formatFile, formatTime, memoize } from '../queries.ts';
import { isShownByHandshakes } from './handshake-causes.ts';
import { collectCertificates, hasAutoTls, isFromController } from './handshakes.ts';
import { forEachDial, forEachMember } from './helpers.ts';

/** Dials in which the server refused the client's certificate: after the handshake in TLS 1.3, or by an alert. */
export const findRefusedDials = memoize((evidence: Evidence): DialEvidence[] =>
  evidence.dials.filter(
    (dial) =>
      isFromController(dial) &&
      dial.port === 'client' &&
      // The dial offered a client certificate; the other value is 'none'.
      dial.certificate === 'client' &&
      dial.answered !== true &&
      (dial.stage === 'after-handshake' || dial.alert !== undefined),
  ),
);

/**
 * Alerts with which Go refuses a client's certificate because of its CA: unknown_ca (48) since 1.21, before that
 * bad_certificate (42) for every reason.
 */
export const isRefusedByCa = ({ alert }: DialEvidence): boolean => alert === 48 || alert === 42;

/** Finds a CA file that was changed after etcd read it. The file's time and the start time come from the same clock. */
export const detectOutdatedCa = forEachMember(({ name, files, process }, evidence) =>
  (['client', 'peer'] as const).flatMap((port) => {
    const file = files[`${port}-ca`];
    const { startedAt = Number.POSITIVE_INFINITY } = process ?? {};
    // In the handshake, the running process names the CAs that it accepts.
    const dialWithCas = evidence.dials.find((dial) => dial.to === name && dial.port === port && dial.acceptableCas);
    if (file?.modifiedAt === undefined || file.modifiedAt <= startedAt || dialWithCas?.acceptableCas === undefined)
      return [];
    const inFile = new Set(file.certificates.map(({ subject }) => subject));
    const inUse = new Set(dialWithCas.acceptableCas);
    const haveSameNames = [...inFile].every((each) => inUse.has(each)) && [...inUse].every((each) => inFile.has(each));
    // If the names match and the process still refuses a certificate that the file accepts, the keys differ.
    // Refusals are collected only for the client port, so on the peer port the names alone decide.
    const isRefused = findRefusedDials(evidence).some((dial) => dial.to === name && isRefusedByCa(dial));
    if (haveSameNames && (port === 'peer' || !isRefused || isShownByHandshakes(evidence, CLIENT_FAULTS))) return [];
    return {
      text: t`${formatFile(file, name)} was modified at ${formatTime(file.modifiedAt)}, but etcd has been running since ${formatTime(startedAt)} and still uses the old contents.`,
      values: { file: file.path },
    };
  }),
);

/** Faults of the client's own certificate. They explain a refusal without an outdated CA file. */
const CLIENT_FAULTS: readonly CauseId[] = [
  'wrong-ca',
  'ca-same-name-other-key',
  'client-without-client-auth',
  'certificate-expired',
  'intermediate-missing',
  'weak-signature',
];

/** The member's own file is known, but the presented certificate comes from a CA that neither end knows. */
export const detectTlsInterception = forEachDial((dial, evidence) => {
  const member = findMember(evidence, dial.to);
  const file = member?.files[dial.port === 'peer' ? 'peer-cert' : 'server-cert'];
  const [leaf] = dial.chain;
  const [own] = file?.certificates ?? [];
  if (member === undefined || file === undefined || own === undefined || leaf === undefined) return undefined;
  // Only certificates from files count. Those without a path were seen on a connection.
  const known = collectCertificates(evidence).flatMap(({ path, certificates }) =>
    path === undefined ? [] : certificates,
  );
  if (hasAutoTls(member, dial.port) || known.some(({ fingerprint }) => fingerprint === leaf.fingerprint))
    return undefined;
  if (dial.chain.some(({ issuer }) => known.some(({ subject }) => subject === issuer))) return undefined;
  return {
    text: t`${formatFile(file, member.name)} is "${own.subject}" (${own.fingerprint}), but ${dial.url} presents "${leaf.subject}" issued by "${leaf.issuer}" (${leaf.fingerprint}), which is not in any of the files.`,
    values: { target: dial.url },
  };
});
