/** The CA file, certificate and key that a failing client gets. New files are preferred, because other programs may use the present ones. */

import { t } from '../../../base/language.ts';
import { uniqueBy } from '../../../base/unique.ts';
import { parseCertificates } from '../../../pki/certificate.ts';
import type { ClientTest, Probe } from '../../client/evidence.ts';
import { hasReservedKey } from '../../client/find-files.ts';
import type { ClientFix } from '../../client/fixes.ts';
import type { FileEvidence } from '../../evidence.ts';
import {
  findChain,
  hasCa,
  isValid,
  labelCa,
  listCas,
  MAX_BUNDLE,
  readCertificates,
  type StoredCertificate,
} from './certificates.ts';
import { canOverwrite, hasConsent, type MemberChange } from './change.ts';
import { describeCertificate } from './identity.ts';
import { isRenewedElsewhere } from './ownership.ts';
import { type Context, completeChain, type Requirements } from './requirements.ts';
import { hasUnknownRevocations, isRevokedKey } from './revocations.ts';

export interface NewKey {
  /** The name of its issuance. */
  name: string;
  /** Where it is created. */
  path: string;
  /** The file that gets it afterward, if that is another one. */
  into?: FileEvidence;
  /** It follows the certificate in that file. */
  isAppended?: true;
}

type Change = MemberChange & { keys: NewKey[] };

/** `present`: the files that the settings name are repaired. `new`: the settings have to name others. */
type Place = 'present' | 'new';

const toNewFile = (path = ''): FileEvidence => ({ path, exists: false, certificates: [] });

/** The handshake is no source of trust: it only picks among the CAs in the user's and the members' files. */
function listServerCas({ port }: Probe, { evidence, now }: Context): StoredCertificate[] {
  const [leaf, ...sent] = parseCertificates(port.chainPem ?? '').map((each) => ({
    ...each,
    host: '',
    path: '',
    position: 0,
  }));
  if (leaf === undefined) return [];
  const cas = listCas(evidence).filter((each) => isValid(each, now));
  const rootsFirst = cas.toSorted((a, b) => Number(b.info.selfSigned) - Number(a.info.selfSigned));
  for (const root of rootsFirst) {
    const chain = findChain(leaf, [root], [...sent, ...cas]);
    if (chain !== undefined) return [root, ...chain.filter((each) => !sent.includes(each))];
  }
  return [];
}

/** @returns undefined if the CA is not known */
export function provideCa(change: Change, fix: ClientFix, context: Context): Place | undefined {
  const { evidence, changes, authorities, move } = context;
  const { test } = fix;
  const presented = test.probes.flatMap((probe) => listServerCas(probe, context));
  // A member may get a certificate from another CA in the same repair.
  const planned = changes.flatMap(({ presents: { client: [first, ...rest] = [] } }) =>
    [authorities.servers, move?.successor].flatMap((ca) => (ca && first && findChain(first, [ca], rest) ? ca : [])),
  );
  const needed = uniqueBy([...presented, ...planned], ({ info }) => info.fingerprint);
  if (needed.length === 0) {
    change.obstacles.push(t`The certificate of etcd’s CA was not found.`);
    return undefined;
  }
  const names = needed.map((each) => labelCa(evidence, each)).join(', ');
  const file = test.files.ca;
  const held = readCertificates(file, change.member.name);
  const isOnlyFix = Object.keys(fix.change).length === 1;
  if (file && isOnlyFix && held.length <= MAX_BUNDLE && mayUsePresent(change, file, held, context)) {
    const kept = held.filter((each) => isValid(each, context.now) && !hasCa(needed, each));
    change.installations.push({ target: file, certificates: [...kept, ...needed], isOfClient: true });
    change.summary.push({ text: t`Add the CA ${names} to ${file.path}.` });
    return 'present';
  }
  const target = toNewFile(fix.change.ca);
  change.installations.push({ target, certificates: needed, isOfClient: true });
  change.summary.push({ text: t`Write the CA ${names} to ${target.path}.` });
  return 'new';
}

/** Settings that cannot be edited go on naming this file. */
function mayUsePresent(change: Change, file: FileEvidence, [held]: StoredCertificate[], context: Context): boolean {
  if (context.evidence.failing?.isEditable || file.unreadable !== undefined || isRenewedElsewhere(file)) return false;
  if (!canOverwrite(change, file, [])) return false;
  if (held === undefined) return true;
  const { subject, issuer } = held.info;
  return hasConsent(change, { kind: 'foreign', path: file.path, subject, issuer }, context);
}

/** Without the members' files, the handshake names the CAs whose clients etcd accepts. */
function listClientCas(probe: Probe, context: Context): StoredCertificate[] {
  const ofServer = listServerCas(probe, context);
  const { acceptableCas = [], chain } = probe.port;
  if (acceptableCas.length === 0) return ofServer;
  // A CA with the name of the server's issuer, but another key, belongs to another cluster.
  const isLookalike = (ca: StoredCertificate) =>
    chain.some(({ issuer }) => issuer === ca.info.subject) && !hasCa(ofServer, ca);
  return listCas(context.evidence).filter((ca) => acceptableCas.includes(ca.info.subject) && !isLookalike(ca));
}

function listRequirements(probe: Probe, context: Context): Requirements | undefined {
  const ofMembers = context.changes.flatMap(({ trusts }) => (trusts.client?.length ? [trusts.client] : []));
  const verifiers = ofMembers.length > 0 ? ofMembers : [listClientCas(probe, context)];
  const authority = ofMembers.length > 0 ? context.authorities.clients : verifiers[0]?.[0];
  return authority && { names: [], usefulNames: [], usages: ['clientAuth'], verifiers, authority };
}

/** Nothing else relies on its key: not a member, a CA or another certificate. */
function hasOwnKey(test: ClientTest, { info }: StoredCertificate): boolean {
  const { key, certificate } = test.files;
  if (key === undefined || !key.exists || hasReservedKey(test, key) || isRenewedElsewhere(key)) return false;
  const publicKey = key.key?.publicKey;
  const others = test.nearby.filter(({ path }) => path !== certificate?.path).flatMap((each) => each.certificates);
  const isShared = others.some((each) => each.publicKey === publicKey && each.notAfter > test.now);
  return publicKey === info.publicKey && !isShared;
}

/** @returns undefined if no certificate can be issued */
export function providePair(change: Change, fix: ClientFix, context: Context): Place | undefined {
  const { evidence, now } = context;
  const { test, probe, needs } = fix;
  const requirements = probe && listRequirements(probe, context);
  if (requirements === undefined) {
    change.obstacles.push(t`The certificate of the CA that signs etcd’s clients was not found.`);
    return undefined;
  }
  const { certificate: file, key } = test.files;
  const [leaf, ...rest] = readCertificates(file, change.member.name);
  if (leaf && isRevokedKey(evidence, leaf.info.publicKey)) {
    change.obstacles.push(t`${file?.path} was revoked, so the doctor issues no certificate in its place.`);
    return undefined;
  }
  const isOurs = leaf && completeChain(leaf, requirements, [...rest, ...listCas(evidence)]) !== undefined;
  const isOnlyFix = fix.change.ca === undefined && fix.change.scheme === undefined;
  const isRenewal = Boolean(leaf && isOurs && !isValid(leaf, now) && !needs.isAnonymous && hasOwnKey(test, leaf));
  const isPresent = isOnlyFix && (isRenewal ? isReplaceable(change, test) : mayReplacePair(change, test, context));
  // Only a member shows whether the key was revoked.
  const isKnownGood = context.changes.length > 0 && !hasUnknownRevocations(evidence);
  const keepsKey = isPresent && isRenewal && isKnownGood;

  const target = isPresent && file ? file : toNewFile(fix.change.certificate);
  const name = `client-${change.installations.length + 1}`;
  const newKey = keepsKey ? undefined : placeKey(name, target, isPresent ? key : undefined, fix, context);
  const previous =
    leaf && !leaf.info.isCa && !needs.isAnonymous && !(key && hasReservedKey(test, key)) ? leaf : undefined;
  const keyFile = newKey ? toNewFile(newKey.path) : (key ?? target);
  const subject = { name, member: change.member, ports: [], key: keyFile, isNewKey: !keepsKey, previous };
  const issuance = describeCertificate(subject, requirements, context);
  if (!isRenewal) Object.assign(issuance, { names: [], usages: ['clientAuth'] });
  if (previous === undefined) issuance.subject = nameClient(test, needs.isAnonymous);

  if (newKey) change.keys.push(newKey);
  change.installations.push({ target, issuance, certificates: issuance.chain, isOfClient: true });
  const text = isRenewal
    ? t`Reissue the client certificate ${target.path}.`
    : t`Issue the client certificate ${target.path}.`;
  change.summary.push({ text, issuance });
  if (newKey && !newKey.isAppended)
    change.summary.push({ text: t`Create the key ${newKey.into?.path ?? newKey.path}.` });
  return isPresent ? 'present' : 'new';
}

const isReplaceable = (change: Change, { files: { certificate } }: ClientTest): boolean =>
  certificate !== undefined && certificate.unreadable === undefined && canOverwrite(change, certificate, []);

function mayReplacePair(change: Change, test: ClientTest, context: Context): boolean {
  const { certificate, key } = test.files;
  if (certificate === undefined || key === undefined || key.unreadable !== undefined) return false;
  if (hasReservedKey(test, key) || isRenewedElsewhere(key) || key.certificates.length > 0) return false;
  return mayUsePresent(change, certificate, readCertificates(certificate, change.member.name), context);
}

function placeKey(
  name: string,
  certificate: FileEvidence,
  present: FileEvidence | undefined,
  { change, test }: ClientFix,
  { stamp }: Context,
): NewKey {
  if (present !== undefined) return { name, path: `${present.path}.${stamp}`, into: present };
  const { limits } = test.config.program;
  if (limits.readsKeyBesideCertificate) return { name, path: `${certificate.path}.key` };
  const hasSetting = test.config.edit({ key: change.key }).length > 0 || !limits.readsKeyFromCertificate;
  if (change.key !== undefined && hasSetting) return { name, path: change.key };
  return { name, path: `${certificate.path}.${stamp}`, into: certificate, isAppended: true };
}

/** With authentication enabled, the Common Name is the user, and etcd's JSON gateway accepts none. */
const nameClient = ({ config: { program } }: ClientTest, isAnonymous: boolean): string =>
  `/${isAnonymous ? 'O' : 'CN'}=${program.id === 'other' ? 'client' : program.id}`;
