/** Cause: a certificate was signed by a CA that the other side does not trust, or that side has no CA file set. */

import { t } from '../../../base/language.ts';
import { CERTIFICATE_REQUIRED, NONE_PROVIDED } from '../../checks/client-tls.ts';
import { chainIsVerified, refusingMemberIsHealthy } from '../../checks/contradictions.ts';
import { checkHandshakes, isShownByHandshakes } from '../../checks/handshake-causes.ts';
import { hasAutoTls } from '../../checks/handshakes.ts';
import { forEachMember } from '../../checks/helpers.ts';
import { checkPastedClients } from '../../checks/pasted-clients.ts';
import {
  describeCertificate,
  isIssuer,
  listCertificates,
  listLeaves,
  listVagueRefusals,
  nameFile,
} from '../../checks/printed-certificates.ts';
import { detectOutdatedCa, findRefusedDials, isRefusedByCa } from '../../checks/trust.ts';
import { quoteLine } from '../../engine/patterns.ts';
import { findProgram } from '../../log/client-program.ts';
import {
  CLIENT,
  findMemberAt,
  findSetting,
  formatSetting,
  getPeerUrls,
  getSettingValue,
  hasKnownSettings,
  isFlagOn,
} from '../../queries.ts';
import { FORMER_RANCHER } from '../remedies.ts';
import type { Cause, Check } from '../types.ts';
import { isRefusedByMember, UNKNOWN_AUTHORITY } from './shared.ts';

/** Some clients send no certificate at all if etcd does not list their CA as acceptable. */
const detectWithheldCertificate: Check = ({ lines, program, clientSettings }) => {
  if (clientSettings?.certificate === undefined || !findProgram(program)?.limits.withholdsCertificate) return [];
  const refusals = lines.filter(
    ({ error, port }) => port !== 'peer' && (CERTIFICATE_REQUIRED.test(error) || NONE_PROVIDED.test(error)),
  );
  if (refusals.length === 0) return [];
  return {
    title: t`${program?.name} does not send its certificate because etcd does not trust the issuing CA`,
    text: [
      t`${clientSettings.certificate} is configured, but etcd received no certificate.`,
      ...refusals.slice(0, 2).map(quoteLine),
    ],
    lines: refusals,
    instructions: t`Reissue the client certificate from the CA in etcd’s --trusted-ca-file.`,
  };
};

/** The CA names that the server accepts do not include the client's. */
const detectUnacceptableCa: Check = (evidence) =>
  findRefusedDials(evidence).flatMap((dial) => {
    const { certificates = [], path = '' } = evidence.client?.certificate ?? {};
    const { acceptableCas: names = [], to, url } = dial;
    const [leaf] = certificates;
    if (leaf === undefined || names.length === 0 || !isRefusedByCa(dial)) return [];
    if (certificates.some(({ issuer }) => names.includes(issuer))) return [];
    // The next two conditions leave the refusal to more specific causes: a CA file that etcd has not reloaded, or a
    // broken chain.
    if (detectOutdatedCa(evidence).some(({ hosts }) => hosts?.includes(to))) return [];
    if (isShownByHandshakes(evidence, ['intermediate-missing', 'ca-not-a-ca'])) return [];
    return {
      certainty: 'likely',
      hosts: [CLIENT],
      text: t`${url} accepts certificates issued by ${names.map((name) => `"${name}"`).join(', ')}, but the client’s was signed by "${leaf.issuer}".`,
      values: { file: path },
    };
  });

/**
 * Finds a member that requires client certificates but has no CA file. Go then verifies them against the system's CAs
 * (transport.TLSInfo.ServerConfig).
 */
const detectMissingTrustedCa = forEachMember((member, { members }) =>
  ['', 'peer-'].flatMap((prefix) => {
    // Automatic TLS replaces all TLS settings of the port (embed.Config.ClientSelfCert and PeerSelfCert).
    if (hasAutoTls(member, prefix === '' ? 'client' : 'peer')) return [];
    const setting = findSetting(member, `${prefix}client-cert-auth`);
    const caFlag = `${prefix}trusted-ca-file`;
    if (setting === undefined || !isFlagOn(member, setting.flag) || getSettingValue(member, caFlag) !== '') return [];
    const other = members.find((each) => getSettingValue(each, caFlag) !== '');
    return {
      text: [
        t`${member.name} has ${formatSetting(setting)} but no --${caFlag}, so it trusts only the system CAs and rejects all of the cluster’s certificates.`,
        ...(other ? [t`${other.name} has ${caFlag}=${getSettingValue(other, caFlag)}.`] : []),
      ],
    };
  }),
);

/**
 * Finds a member without a peer CA file, which it needs to verify the peers that it dials. Their CA may be among the
 * system's, so a logged rejection must confirm the fault.
 */
const detectMissingPeerCa = forEachMember((member, evidence) => {
  // Pasted text (the source 'lines') cannot prove that a flag is unset. With --peer-auto-tls, no CA file is needed.
  if (evidence.source === 'lines' || !hasKnownSettings(member) || hasAutoTls(member, 'peer')) return [];
  // With --peer-client-cert-auth, `detectMissingTrustedCa` reports it.
  if (getSettingValue(member, 'peer-trusted-ca-file') !== '' || isFlagOn(member, 'peer-client-cert-auth')) return [];
  const dialedUrls = evidence.members.flatMap((other) => (other === member ? [] : getPeerUrls(member, other)));
  if (dialedUrls.length > 0 && dialedUrls.every(({ scheme }) => scheme === 'http')) return [];
  const rejection = evidence.lines.find(({ host, remote = '', port, error }) => {
    if (port !== 'peer') return false;
    // Either this member logs that it rejects a peer, or the peer logs the alert that this member has sent.
    if (host === member.name) return UNKNOWN_AUTHORITY.test(error);
    return findMemberAt(evidence, remote) === member && /remote error: tls: (?:bad|unknown) certificate/.test(error);
  });
  if (rejection === undefined) return [];
  return {
    title: t`peer-trusted-ca-file is not set, so the other members’ certificates are rejected`,
    text: [t`${member.name} connects to its peers over https, but trusts only the system CAs.`, quoteLine(rejection)],
    instructions: t`Set --peer-trusted-ca-file to the CA that signed the peer certificates, and restart the member.`,
  };
});

/** A handshake fails without a reason, and a pasted certificate's issuer is none of the pasted CAs. */
const detectPrintedOtherIssuer: Check = (evidence) => {
  const printedCertificates = listCertificates(evidence);
  const cas = printedCertificates.filter((each) => each.subject !== undefined && isIssuer(each, printedCertificates));
  const refusals = listVagueRefusals(evidence);
  if (refusals.length === 0 || cas.length === 0) return [];
  return listLeaves(evidence).flatMap((leaf) =>
    leaf.issuer === undefined || cas.some(({ subject }) => subject === leaf.issuer)
      ? []
      : {
          text: [
            t`"${leaf.issuer}" signed ${describeCertificate(leaf)}; the CA in the text is "${cas[0]?.subject}".`,
            ...refusals.map(quoteLine),
          ],
          values: nameFile(leaf),
          lines: refusals,
        },
  );
};

export const wrongCa: Cause = {
  id: 'wrong-ca',
  family: 'trust',
  title: t`The certificate was signed by a CA that the other side does not trust`,
  explanation: t`Each side accepts only certificates signed by a CA in its own CA file. This certificate was signed by a different CA: the wrong CA file is configured, the certificate belongs to another cluster, or the CA was replaced on only one side.`,
  confusedWith: {
    'intermediate-missing': t`If the trusted CA signed the certificate’s issuer, only the intermediate is missing.`,
    'ca-file-empty': t`If openssl s_client lists no "Acceptable client certificate CA names", the CA file is empty; etcd does not report this at startup.`,
    'client-without-ca': t`If the client sets neither --cacert nor ETCDCTL_CACERT (or its equivalent option), it has no CA file.`,
  },
  patterns: [{ match: UNKNOWN_AUTHORITY, searchIn: 'error', blames: 'other-end', when: isRefusedByMember }],
  checks: [
    checkHandshakes,
    checkPastedClients,
    detectWithheldCertificate,
    detectUnacceptableCa,
    detectMissingTrustedCa,
    detectMissingPeerCa,
    detectPrintedOtherIssuer,
  ],
  ruledOutByLaterOutput: [chainIsVerified, refusingMemberIsHealthy],
  blocksRequests: true,
  rankAfterEvent: { 'host-remade': 6, 'certificates-changed': 1, 'member-added': 7 },
  leadsTo: ['no-existing-cluster'],
  instructions: [
    t`Add the certificate’s CA to the CA file on the rejecting side, or reissue the certificate from a CA in that file.`,
    t`A member reads its CA file only at startup, so restart it after a change. A member with --client-cert-auth but no --trusted-ca-file (or the peer equivalents) trusts none of your CAs: configure the file.`,
  ],
  commands: [
    'openssl x509 -in CERTIFICATE-FILE -noout -issuer',
    'openssl x509 -in CA-FILE -noout -subject -fingerprint -sha256',
  ],
  fixedBy: 'replay',
  remedies: { rke: FORMER_RANCHER },
};
