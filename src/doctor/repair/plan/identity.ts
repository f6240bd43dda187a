/** The subject, names, lifetime and signer of a new certificate. */

import { t } from '../../../base/language.ts';
import { unique } from '../../../base/unique.ts';
import { isValidForHost } from '../../../pki/hostname.ts';
import type { MemberEvidence } from '../../evidence.ts';
import { getSettingValue, isIpAddress, splitList } from '../../queries.ts';
import { isMoving } from './ca-move.ts';
import {
  findChain,
  isIssuedBy,
  isValid,
  listCas,
  listKeyCopies,
  readCertificates,
  type StoredCertificate,
} from './certificates.ts';
import { type Issuance, NoStepsError, type Port } from './change.ts';
import { type Context, completeChain, type Requirements } from './requirements.ts';

const DAY_MS = 86_400_000;
/** Other characters have a meaning in openssl's list of extensions. */
const PLAIN_SAN = /^(?:DNS:[\w*.-]+|IP:[\da-f.:]+|(?:URI|email):[\w@:/.+-]+)$/i;

/** The previous lifetime, between one year and ten. */
function chooseDays(old: StoredCertificate | undefined): number {
  const days = old === undefined ? 0 : Math.round((old.info.notAfter - old.info.notBefore) / DAY_MS);
  return Math.min(Math.max(days, 365), 3650);
}

/** @returns `added`: the names that the old certificate lacks */
export function describeIdentity(
  old: StoredCertificate | undefined,
  { names, usefulNames }: Requirements,
  member: MemberEvidence,
  ports: readonly Port[],
): Pick<Issuance, 'subject' | 'names' | 'days'> & { added: string[] } {
  const readAllowed = (flag: string) =>
    ports.includes('peer') ? splitList(getSettingValue(member, flag)).slice(0, 1) : [];
  const wanted = [...names, ...usefulNames];
  if (old === undefined)
    wanted.push(member.name, 'localhost', '127.0.0.1', ...readAllowed('peer-cert-allowed-hostname'));
  const added = unique(wanted).filter((name) => old === undefined || !isValidForHost(old.info, name));
  const sans = [
    ...(old?.info.dnsNames ?? []).map((name) => `DNS:${name}`),
    ...(old?.info.ipAddresses ?? []).map((address) => `IP:${address}`),
    ...(old?.x509.subjectAltName?.split(', ') ?? []).filter((each) => /^(?:URI|email):/.test(each)),
    ...added.map((name) => `${isIpAddress(name) ? 'IP' : 'DNS'}:${name}`),
  ];
  const [commonName = member.name] = readAllowed('peer-cert-allowed-cn');
  // Node prints one attribute per line, with backslash escapes that openssl also reads.
  const attributes = old?.x509.subject?.split('\n') ?? [`CN=${commonName}`];
  return {
    subject: attributes.map((each) => `/${each.replaceAll('/', '\\/').replaceAll(' + ', '/')}`).join(''),
    names: sans.filter((each) => PLAIN_SAN.test(each)),
    days: chooseDays(old),
    added,
  };
}

/** Prefers a CA whose key was found, then the one that signs the members' certificates now. */
export function chooseSigner(
  old: StoredCertificate | undefined,
  requirements: Requirements,
  context: Context,
): { signer: StoredCertificate; chain: StoredCertificate[] } {
  const { evidence, now, move } = context;
  const { authority, verifiers } = requirements;
  const cas = listCas(evidence).filter((each) => isValid(each, now));
  // Clients may rely on a public CA, which a private one cannot replace.
  const isOfUnknownCa =
    old !== undefined && !old.info.selfSigned && verifiers.length === 0 && !findChain(old, listCas(evidence), []);
  if (move !== undefined && !isOfUnknownCa && isMoving(context, authority))
    return { signer: move.successor, chain: [] };
  const leaves = evidence.members.flatMap(({ name, files }) =>
    [files['server-cert'], files['peer-cert']].flatMap((file) => readCertificates(file, name).slice(0, 1)),
  );
  const inUse = cas.filter((ca) => leaves.some((leaf) => isIssuedBy(leaf, ca)));
  if (authority === undefined || isOfUnknownCa) throw new NoStepsError(t`The cluster’s CA certificate was not found.`);
  const listAccepted = (signers: StoredCertificate[], roots: StoredCertificate[][]) =>
    signers.flatMap((signer) => {
      const above = completeChain(signer, { ...requirements, verifiers: roots }, cas);
      if (above === undefined) return [];
      return { signer, chain: signer.info.selfSigned ? [] : [signer, ...above] };
    });
  const usual = listAccepted([...inUse, authority, ...cas], [...verifiers, [authority]]);
  // Halfway through a change of CA, everything trusts a second one.
  const others = verifiers.length > 0 ? listAccepted(inUse, verifiers) : [];
  const chosen = [...usual, ...others].find(({ signer }) => listKeyCopies(evidence, signer).length > 0) ?? usual[0];
  if (chosen === undefined) throw new NoStepsError(t`The cluster’s CA certificate was not found.`);
  return chosen;
}
