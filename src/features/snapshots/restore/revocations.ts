/** Reads the revoked certificates that a snapshot carries. They may be newer than the recovery kit's, but any client could have written them. */

import { uniqueBy } from '../../../base/unique.ts';
import { inspectCertificates } from '../../../pki/certificate.ts';
import type { ControllerState, RevokedCertificate } from '../../../plan/controller-state.ts';
import { identifyAuthority, REVOKED_KEY } from '../../../plan/revocation.ts';
import { inspectChain } from '../../../plan/view.ts';
import { parseRevokedKey } from '../../../state/revoked-key.ts';
import { SnapshotKeys } from '../keys/snapshot-keys.ts';
import type { SnapshotRevocations } from './check-revocations.ts';

/** A snapshot cannot grow the list beyond this. etcd reads it at every handshake, and it has to fit into one key. */
const MAX_REVOKED = 1000;

/** @throws WizardError `bad-input` */
export async function readRevocations(
  path: string,
  known: ControllerState,
  signal: AbortSignal,
): Promise<SnapshotRevocations> {
  const { entries, invalid } = parseRevokedKey(await readValue(path, signal));
  const recorded = new Set(known.resolved?.revoked?.map(({ serial }) => serial));
  const unknown = entries.filter(({ serial }) => !recorded.has(serial));
  const usable = uniqueBy(keepClients(unknown, known), ({ serial }) => serial);
  const added = usable.slice(0, Math.max(0, MAX_REVOKED - recorded.size));
  return { added, ignored: invalid + unknown.length - added.length };
}

async function readValue(path: string, signal: AbortSignal): Promise<string | undefined> {
  const keys = await SnapshotKeys.open(path, REVOKED_KEY, signal);
  try {
    return keys.table.has(REVOKED_KEY) ? (await keys.read(REVOKED_KEY)).value.toString() : undefined;
  } finally {
    await keys.close();
  }
}

const inspectAll = (pems: readonly (string | undefined)[]) =>
  pems.flatMap((pem = '') => inspectChain({ inspect: inspectCertificates }, pem));

/** Keeps what `certs revoke` could have written: no member's certificate, and no CA, which would lock out all of its clients. */
function keepClients(entries: RevokedCertificate[], { ca, issued, formerCas = [] }: ControllerState) {
  if (ca.client === undefined) return entries;
  const ofMembers = Object.entries(issued).filter(([id]) => /\/(?:server|peer)$/.test(id));
  const spared = inspectAll([
    ...Object.values(ca).flatMap(({ certificatePem, chainPem }) => [certificatePem, chainPem]),
    ...ofMembers.map(([, { certificatePem }]) => certificatePem),
  ]).map(({ serial }) => serial);
  const trusted = inspectAll([ca.client.certificatePem]).map(identifyAuthority);
  const own = [...trusted, ...inspectAll(formerCas).map(identifyAuthority)];
  const kept = entries.filter(
    ({ serial, authorities }) => !spared.includes(serial) && authorities.some((id) => own.includes(id)),
  );
  // With other CAs, an entry would count as revoked without reaching the members' lists.
  return kept.map((each) => ({ ...each, authorities: trusted }));
}
