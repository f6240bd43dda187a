import { t } from '../../../base/language.ts';
import { getHostTime } from '../../checks/clocks.ts';
import { certificateHasUsages } from '../../checks/contradictions.ts';
import { findServerCertificate, hasClientAuth, locate, verifyHandshake } from '../../checks/handshakes.ts';
import { forEachMember } from '../../checks/helpers.ts';
import { checkPastedClients } from '../../checks/pasted-clients.ts';
import {
  allowsUsage,
  describeCertificate,
  isShownAlone,
  listLeaves,
  nameFile,
} from '../../checks/printed-certificates.ts';
import { buildUsagePatterns } from '../../checks/refused-usage.ts';
import type { DialAnswers } from '../../dial-answers.ts';
import { getSettingValue } from '../../queries.ts';
import type { Cause, Check } from '../types.ts';

/** gRPC's code for "unavailable": the gateway could not reach its own port. */
const UNAVAILABLE = 14;

/** Depending on the release, a gateway that is refused reports that, or keeps retrying while the member is healthy. */
const hasFailingGateway = ({ gateway, health }: DialAnswers): boolean =>
  gateway?.code === UNAVAILABLE || (gateway?.status === 0 && health?.healthy === true);

/**
 * The gateway dials its own client port with the server's certificate. Reported only if that failed, because etcdctl works
 * without it.
 */
const detectRefusedGateway = forEachMember((member, evidence) => {
  const held = findServerCertificate(evidence, member, 'client');
  const dials = evidence.dials.filter(({ to, port }) => to === member.name && port === 'client');
  const failed = dials.find(({ etcd }) => etcd !== undefined && hasFailingGateway(etcd));
  const verifies = hasClientAuth(member, 'client') || dials.some(({ asksCertificate }) => asksCertificate);
  if (held === undefined || failed === undefined || !verifies) return undefined;
  const problems = verifyHandshake({ presented: held, purpose: 'client' }, getHostTime(evidence, member.name));
  if (getSettingValue(member, 'client-cert-file') !== '' || !problems.some(({ code }) => code === 'incompatible-usage'))
    return undefined;
  return {
    text: t`${held.label} has only the usage ${held.certificates[0]?.extendedKeyUsage?.join(', ')}; etcd’s JSON gateway at ${failed.url} cannot reach its own port.`,
    values: locate(held),
  };
});

const detectServerUsageAlone: Check = (evidence) =>
  isShownAlone(evidence)
    ? listLeaves(evidence).flatMap((leaf) =>
        leaf.usages !== undefined && allowsUsage(leaf, 'serverAuth') && !allowsUsage(leaf, 'clientAuth')
          ? { text: t`${describeCertificate(leaf)} is for servers only.`, values: nameFile(leaf) }
          : [],
      )
    : [];

export const serverWithoutClientAuth: Cause = {
  id: 'server-without-client-auth',
  family: 'usage',
  title: t`The server certificate lacks the clientAuth usage that etcd’s own gateway needs`,
  explanation: t`etcd serves JSON requests (curl, /v3/kv/range) by connecting to itself over gRPC and presenting its server certificate. If that certificate is for servers only (extended key usage serverAuth), etcd rejects its own connection: etcdctl works, JSON does not, and the log fills with rejected connections from its own address.`,
  confusedWith: {
    'client-without-client-auth': t`If the server certificate has clientAuth, the rejected certificate belongs to a client on the same host.`,
  },
  patterns: buildUsagePatterns('gateway'),
  checks: [checkPastedClients, detectRefusedGateway, detectServerUsageAlone],
  ruledOutBy: [certificateHasUsages],
  instructions: [
    t`Reissue the server certificate with both usages, serverAuth and clientAuth.`,
    t`etcd 3.5 and later can instead use a separate pair: --client-cert-file and --client-key-file.`,
    t`If no client uses JSON, the log lines are harmless.`,
  ],
  commands: ['openssl x509 -in {file} -noout -ext extendedKeyUsage'],
  fixedBy: 'replay',
};
