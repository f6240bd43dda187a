/**
 * Reads the list of revoked certificates that a snapshot has in one of its keys, for a restore. The list may be newer than this
 * computer's, as with an old recovery kit. Any client could have written it, so its entries are checked.
 */

import { uniqBy } from 'es-toolkit/array/uniqBy';
import { inspectCertificates } from '../../../pki/certificate.ts';
import type { ControllerState, RevokedCertificate } from '../../../plan/controller-state.ts';
import { identifyAuthority, REVOKED_KEY } from '../../../plan/revocation.ts';
import { inspectChain } from '../../../plan/view.ts';
import { parseRevokedKey } from '../../../state/revoked-key.ts';
import type { DataFile } from '../file/data-file.ts';
import { SnapshotKeys } from '../keys/snapshot-keys.ts';
import type { SnapshotRevocations } from './check-revocations.ts';

/** A snapshot cannot grow the CRL beyond this. etcd reads it at every handshake, and it has to fit into one key. */
const MAX_REVOKED = 1000;

/**
 * @param known what this computer has saved about the cluster
 * @returns the revocations that this computer lacks, and the number of entries that are invalid, unusable or over the limit
 * @throws WizardError `bad-input`
 */
export async function readRevocations(
  file: DataFile,
  known: ControllerState,
  signal: AbortSignal,
): Promise<SnapshotRevocations> {
  const { entries, invalid } = parseRevokedKey(await readValue(file, signal));
  const recordedSerials = new Set(known.resolved?.revoked?.map(({ serial }) => serial));
  const newEntries = entries.filter(({ serial }) => !recordedSerials.has(serial));
  const usableEntries = uniqBy(keepClients(newEntries, known), ({ serial }) => serial);
  const added = usableEntries.slice(0, Math.max(0, MAX_REVOKED - recordedSerials.size));
  return { added, ignored: invalid + newEntries.length - added.length };
}

async function readValue(file: DataFile, signal: AbortSignal): Promise<string | undefined> {
  const keys = await SnapshotKeys.open(file, REVOKED_KEY, signal);
  try {
    return keys.table.has(REVOKED_KEY) ? (await keys.read(REVOKED_KEY)).value.toString() : undefined;
  } finally {
    await keys.close();
  }
}

const inspectAll = (pems: readonly (string | undefined)[]) =>
  pems.flatMap((pem = '') => inspectChain({ inspect: inspectCertificates }, pem));

/**
 * Keeps only the entries that `certs revoke` could have written for one of this cluster's CAs. That excludes members'
 * certificates, and CAs, whose revocation would lock out all of their clients.
 */
function keepClients(entries: RevokedCertificate[], { ca, issued, clients, formerCas = [] }: ControllerState) {
  // Without the client CA on this computer, there is nothing to check the entries against.
  if (ca.client === undefined) return entries;
  const memberCertificates = Object.entries(issued).filter(([id]) => /\/(?:server|peer)$/.test(id));
  const protectedSerials = inspectAll([
    ...Object.values(ca).flatMap(({ certificatePem, chainPem }) => [certificatePem, chainPem]),
    ...memberCertificates.map(([, { certificatePem }]) => certificatePem),
  ]).map(({ serial }) => serial);
  const trustedCaIds = inspectAll([ca.client.certificatePem]).map(identifyAuthority);
  const ownCaIds = [...trustedCaIds, ...inspectAll(formerCas).map(identifyAuthority)];
  const clientEntries = entries.filter(
    ({ serial, authorities }) => !protectedSerials.includes(serial) && authorities.some((id) => ownCaIds.includes(id)),
  );
  // Under a false name, a client's certificate would look like another one with the same serial number, and be spared.
  const clientBySerial = new Map(Object.entries(clients).map(([name, pem]) => [inspectAll([pem])[0]?.serial, name]));
  const withRealName = (entry: RevokedCertificate): RevokedCertificate => {
    const client = clientBySerial.get(entry.serial);
    return client === undefined ? entry : { ...entry, client };
  };
  // Each entry is assigned to the trusted CAs. Under a former CA, it would count as revoked without reaching the members' CRLs.
  return clientEntries.map((each) => ({ ...withRealName(each), authorities: trustedCaIds }));
}
