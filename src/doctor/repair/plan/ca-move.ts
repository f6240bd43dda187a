/** Moves a cluster to another CA if the key of its own is lost. The members trust both, so existing certificates stay valid. */

import { t } from '../../../base/language.ts';
import type { FileRole, MemberEvidence } from '../../evidence.ts';
import { isSizeUnknown } from '../../membership.ts';
import { CLIENT } from '../../queries.ts';
import type { Authorities } from './authority.ts';
import {
  findChain,
  hasCa,
  isIssuedBy,
  isValid,
  listCas,
  listKeyCopies,
  readCertificates,
  type StoredCertificate,
} from './certificates.ts';
import type { CaMove, Cluster } from './change.ts';
import { NoStepsError } from './change.ts';

/** A member that the doctor does not know of would reject the certificates of the new CA. */
export class UnknownSizeError extends NoStepsError {}

const CA_ROLES = ['client-ca', 'peer-ca'] as const;

const readTrusted = ({ name, files }: MemberEvidence, role: FileRole) => readCertificates(files[role], name);

/**
 * @param missingKeys the CAs that a repair without a move would have to sign with
 * @returns undefined if no move is needed, or there is no CA to move to
 * @throws UnknownSizeError
 */
export function planCaMove(
  cluster: Cluster,
  authorities: Authorities,
  missingKeys: readonly StoredCertificate[],
): CaMove | undefined {
  const { evidence } = cluster;
  const cas = listCas(evidence);
  const isBelow = (ca: StoredCertificate, root: StoredCertificate) => findChain(ca, [root], cas) !== undefined;
  const keyless = Object.values(authorities)
    .filter((root) => root !== undefined)
    .filter((root) => !cas.some((ca) => listKeyCopies(evidence, ca).length > 0 && isBelow(ca, root)));
  const successor = findSuccessor(cluster);
  if (successor === undefined) return undefined;

  const ofClient = readCertificates(evidence.client?.ca, CLIENT);
  const lost = keyless.filter(
    (root) =>
      missingKeys.some((ca) => isBelow(ca, root)) ||
      hasBegun(cluster, root, successor) ||
      (root === authorities.servers && hasCa(ofClient, successor) && !hasCa(ofClient, root)),
  );
  if (lost.length === 0) return undefined;
  if (isSizeUnknown(evidence) && !evidence.hasAllMembers)
    throw new UnknownSizeError(
      t`The member list could not be read, and a new CA would cut off any member that is left out. If the logins cover every member, add --all-members.`,
    );
  return { successor, lost };
}

/** An earlier run has given a member the successor, or a peer certificate from it. */
const hasBegun = ({ evidence }: Cluster, lost: StoredCertificate, successor: StoredCertificate): boolean =>
  evidence.members.some((member) => {
    const [peer] = readTrusted(member, 'peer-cert');
    if (peer && isIssuedBy(peer, successor) && hasCa(readTrusted(member, 'peer-ca'), lost)) return true;
    return CA_ROLES.some((role) => [lost, successor].every((ca) => hasCa(readTrusted(member, role), ca)));
  });

/** A CA that merely lies on this computer may be another cluster's, even if it has the same name. So the user has to name its key. */
function findSuccessor(cluster: Cluster): StoredCertificate | undefined {
  const { evidence, now } = cluster;
  const isNamed = (ca: StoredCertificate): boolean => listKeyCopies(evidence, ca).some(({ isGiven }) => isGiven);
  return listCas(evidence).find((ca) => isValid(ca, now) && isNamed(ca) && !isOfOnePort(cluster, ca));
}

/** With separate CAs for clients and peers, one must not replace the other: every client could then act as a member. */
function isOfOnePort({ evidence: { members } }: Cluster, ca: StoredCertificate): boolean {
  const ports = members.map((member) => CA_ROLES.map((role) => readTrusted(member, role)));
  const separating = ports.filter(
    (files) =>
      files.some((trusted) => trusted.length === 1 && hasCa(trusted, ca)) &&
      files.some((trusted) => trusted.length > 0 && !hasCa(trusted, ca)),
  );
  return separating.length > members.length / 2;
}

/** Whether the successor takes over from that CA, or already has. */
export const isMoving = ({ move }: Cluster, ca: StoredCertificate | undefined): boolean =>
  move !== undefined && ca !== undefined && hasCa([...move.lost, move.successor], ca);
