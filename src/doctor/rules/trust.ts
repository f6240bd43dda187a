/** CAs and trust, from files and from dials. Pure. */

import { t } from '../../base/language.ts';
import type { DialEvidence, Evidence } from '../evidence.ts';
import {
  CLIENT,
  findMember,
  findSetting,
  formatFile,
  formatSetting,
  formatTime,
  getSettingValue,
  isFlagOn,
  memoize,
} from '../queries.ts';
import { ofDials, ofMembers, type Rule } from './frame.ts';
import { collectCertificates, hasAutoTls, isFromController } from './handshakes.ts';
import { isShownByHandshakes } from './verdicts.ts';

/** Dials in which the server refused the client's certificate: after the handshake in TLS 1.3, or by an alert. */
export const findRefusedDials = memoize((evidence: Evidence): DialEvidence[] =>
  evidence.dials.filter(
    (dial) =>
      isFromController(dial) &&
      dial.port === 'client' &&
      dial.certificate === 'client' &&
      dial.answered !== true &&
      (dial.stage === 'after-handshake' || dial.alert !== undefined),
  ),
);

/**
 * Alerts with which Go refuses a client's certificate because of its CA: unknown_ca (48) since 1.21, before that
 * bad_certificate (42) for every reason.
 */
const isRefusedByCa = ({ alert }: DialEvidence): boolean => alert === 48 || alert === 42;

/** The CA names that the server accepts do not include the client's. */
export const detectUnacceptableCa: Rule = (evidence) =>
  findRefusedDials(evidence).flatMap((dial) => {
    const { certificates = [], path = '' } = evidence.client?.certificate ?? {};
    const { acceptableCas: names = [], to, url } = dial;
    const [leaf] = certificates;
    if (leaf === undefined || names.length === 0 || !isRefusedByCa(dial)) return [];
    if (certificates.some(({ issuer }) => names.includes(issuer))) return [];
    if (detectOutdatedCa(evidence).some(({ hosts }) => hosts?.includes(to))) return [];
    if (isShownByHandshakes(evidence, ['intermediate-missing', 'ca-not-a-ca'])) return [];
    return {
      certainty: 'likely',
      hosts: [CLIENT],
      text: t`${url} accepts certificates of ${names.map((name) => `"${name}"`).join(', ')}, but "${leaf.issuer}" signed the client’s.`,
      values: { file: path },
    };
  });

/** RequireAndVerifyClientCert without ClientCAs: crypto/tls then uses the system's CAs (transport.TLSInfo.ServerConfig). */
export const detectMissingTrustedCa = ofMembers((member, { members }) =>
  ['', 'peer-'].flatMap((prefix) => {
    const setting = findSetting(member, `${prefix}client-cert-auth`);
    const file = `${prefix}trusted-ca-file`;
    if (setting === undefined || !isFlagOn(member, setting.flag) || getSettingValue(member, file) !== '') return [];
    const other = members.find((each) => getSettingValue(each, file) !== '');
    return {
      text: [
        t`${member.name} has ${formatSetting(setting)} and no --${file}, so it trusts only the system’s CAs and refuses every certificate of the cluster.`,
        ...(other ? [t`${other.name} has ${file}=${getSettingValue(other, file)}.`] : []),
      ],
    };
  }),
);

/** A CA file that was changed after etcd read it. Both times are by the same host's clock. */
export const detectOutdatedCa = ofMembers(({ name, files, process }, evidence) =>
  (['client', 'peer'] as const).flatMap((port) => {
    const file = files[`${port}-ca`];
    const { startedAt = Number.POSITIVE_INFINITY } = process ?? {};
    const accepted = evidence.dials.find((dial) => dial.to === name && dial.port === port && dial.acceptableCas);
    if (file?.modifiedAt === undefined || file.modifiedAt <= startedAt || accepted?.acceptableCas === undefined)
      return [];
    const inFile = new Set(file.certificates.map(({ subject }) => subject));
    const inUse = new Set(accepted.acceptableCas);
    const isSame = [...inFile].every((each) => inUse.has(each)) && [...inUse].every((each) => inFile.has(each));
    // If the names match and the process still refuses a certificate that the file accepts, the keys differ.
    const isRefused = findRefusedDials(evidence).some((dial) => dial.to === name && isRefusedByCa(dial));
    if (isSame && (port === 'peer' || !isRefused || isShownByHandshakes(evidence, CLIENT_FAULTS))) return [];
    return {
      text: t`${formatFile(file, name)} was changed at ${formatTime(file.modifiedAt)}, but etcd has been running since ${formatTime(startedAt)} and still uses the old content.`,
      values: { file: file.path },
    };
  }),
);

/** Reasons in the client's own certificate. */
const CLIENT_FAULTS = [
  'wrong-ca',
  'ca-same-name-other-key',
  'client-without-client-auth',
  'certificate-expired',
  'intermediate-missing',
  'weak-signature',
];

export const detectClientWithoutCa: Rule = ({ client, dials }) => {
  // A client that dials http verifies no certificate: the scheme is wrong then, and a CA would not help.
  const presented = dials.find(
    (dial) => isFromController(dial) && dial.port === 'client' && dial.chain.length > 0 && !/^http:/i.test(dial.url),
  );
  if (client === undefined || client.ca !== undefined || presented === undefined) return [];
  const text = t`${presented.url} presents a certificate of "${presented.chain.at(-1)?.issuer}", but the client has no CA file.`;
  return { hosts: [CLIENT], text };
};

export const detectAutoTls = ofMembers((member, { dials }) => {
  const [leaf] = dials.find(({ to, port, chain }) => to === member.name && port === 'client' && chain[0])?.chain ?? [];
  if (!hasAutoTls(member, 'client') || leaf?.selfSigned !== true) return undefined;
  return t`${member.name} runs with --auto-tls and presents the self-signed certificate "${leaf.subject}".`;
});

/** The member's own file is known, but the presented certificate comes from a CA that neither end knows. */
export const detectTlsInterception = ofDials((dial, evidence) => {
  const member = findMember(evidence, dial.to);
  const file = member?.files[dial.port === 'peer' ? 'peer-cert' : 'server-cert'];
  const [leaf] = dial.chain;
  const [own] = file?.certificates ?? [];
  if (member === undefined || file === undefined || own === undefined || leaf === undefined) return undefined;
  const known = collectCertificates(evidence).flatMap(({ path, certificates }) =>
    path === undefined ? [] : certificates,
  );
  if (hasAutoTls(member, dial.port) || known.some(({ fingerprint }) => fingerprint === leaf.fingerprint))
    return undefined;
  if (dial.chain.some(({ issuer }) => known.some(({ subject }) => subject === issuer))) return undefined;
  return {
    text: t`${formatFile(file, member.name)} is "${own.subject}" (${own.fingerprint}), but ${dial.url} presents "${leaf.subject}" of "${leaf.issuer}" (${leaf.fingerprint}), which is in none of the files.`,
    values: { target: dial.url },
  };
});
