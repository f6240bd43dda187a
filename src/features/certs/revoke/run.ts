/**
 * `certs revoke`: adds every known certificate of a client to the members' revocation list (CRL). The client gets a new
 * certificate, or with `--remove` leaves the profile.
 *
 * This file only selects the certificates and puts them in the run's state. The rest is a replay, whose plan writes the
 * CRL for all revoked certificates in the state (`plan/revocation.ts`).
 */

import { isAbsolute, join, resolve } from 'node:path';
import { partition } from 'es-toolkit/array/partition';
import { uniq } from 'es-toolkit/array/uniq';
import { uniqBy } from 'es-toolkit/array/uniqBy';
import { WizardError } from '../../../base/errors.ts';
import type { HostFacts } from '../../../base/facts.ts';
import { formatCount, formatList } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { MAX_BYTES } from '../../../base/limits.ts';
import { quote } from '../../../base/quote.ts';
import { readFileOrPipe } from '../../../base/regular-file.ts';
import { formatOwnCommand, formatRetry } from '../../../base/suggested-command.ts';
import type { Operation } from '../../../engine/options.ts';
import { inspectCluster } from '../../../engine/scope.ts';
import type { CommandIo } from '../../../frontends/io.ts';
import { inspectCertificate, inspectCertificates } from '../../../pki/certificate.ts';
import { toPem } from '../../../pki/pem.ts';
import { readPkiFile } from '../../../pki/pki-file.ts';
import type { CertificateInfo } from '../../../pki/types.ts';
import { listClientUpdates } from '../../../plan/client-places.ts';
import type { ControllerState, RevokedCertificate } from '../../../plan/controller-state.ts';
import { REVOCATION_SPARED } from '../../../plan/departures/findings.ts';
import { type IssuedCertificate, listIssued } from '../../../plan/issued.ts';
import { identifyAuthority } from '../../../plan/revocation.ts';
import { readProfile } from '../../../profile/read.ts';
import { writeProfile } from '../../../profile/rewrite.ts';
import type { Profile, ProfileFile } from '../../../profile/schema.ts';
import type { LoadedProfile } from '../../../profile/store.ts';
import type { ConvergeRequest } from '../../../runner/converge.ts';
import { createOwnFileError } from '../../../runner/profile-edit.ts';
import type { OperationRequest } from '../../../runner/run.ts';
import type { IssuedClient } from '../../../state/client-log.ts';
import { ClusterState } from '../../../state/cluster.ts';
import { expandHome } from '../../../state/paths.ts';

export interface RevokeOptions {
  client: string;
  /** Files with further certificates of the client, which this computer has no record of. */
  certificate?: string[];
  /** Removes the client from the profile, instead of issuing it a new certificate. */
  remove?: boolean;
  dryRun?: boolean;
}

/** @throws WizardError for what cannot be revoked */
export async function buildRequest(
  io: CommandIo,
  loaded: LoadedProfile,
  name: string,
  { client, certificate: files = [], remove = false, dryRun }: RevokeOptions,
): Promise<OperationRequest> {
  const state = new ClusterState(io.paths.state, loaded.profile.name);
  const [savedState, clientLog, givenCertificates, issuedCount] = await Promise.all([
    state.read(),
    state.clientLog.read(),
    readCertificateFiles(files),
    state.countIssued(client),
  ]);
  const command = formatOwnCommand(['certs', 'revoke', name, client], {
    '--certificate': files.map((file) => resolve(expandHome(file))),
    '--remove': remove,
  });
  assertRevocable(loaded, savedState, givenCertificates);
  const logEntries = clientLog.filter((each) => each.client === client);
  const inFiles = [...givenCertificates, ...(await readExported(client, logEntries))];
  const listRevocable = (facts: HostFacts[]): CertificateId[] => {
    const sources = { profile: loaded.profile, state: savedState, clientLog, facts, allowed: {} };
    const issued = listIssued({ ...sources, inspect: inspectCertificates });
    const [onHosts, others] = partition(issued, ({ member }) => member !== undefined);
    const ofClient = [...others, ...onHosts].filter((each) => each.client === client);
    return uniqBy([...inFiles, ...ofClient], ({ serial }) => serial);
  };
  const revocable = listRevocable([]);
  const { revoked: alreadyRevoked = [] } = savedState.resolved ?? {};
  const isUnknownClient =
    revocable.length + logEntries.length === 0 && alreadyRevoked.every((each) => each.client !== client);
  // If the cluster exists, its members may still know the client; `settle` checks that.
  if (isUnknownClient && savedState.bootstrappedAt === undefined)
    throw createUnknownError(loaded, command, client, clientLog);
  const isResumed =
    savedState.operations?.some(({ decided }) => decided.client === client) === true ||
    Object.values(savedState.requests ?? {}).some(({ resume }) => resume === command);
  // The earlier run has saved its revocations, and may have issued the replacement certificate. So as not to revoke
  // that one, a resumed run adds only certificates that have left this computer, and spares all others.
  const exposedFingerprints = [...givenCertificates, ...logEntries.filter(({ copies }) => copies.length > 0)].map(
    (each) => each.fingerprint,
  );
  const trustedCas = savedState.ca.client ? inspectCertificates(savedState.ca.client.certificatePem) : [];
  const at = Date.now();
  const authorities = trustedCas.map(identifyAuthority);
  const toEntries = (certificates: readonly CertificateId[]): RevokedCertificate[] =>
    certificates
      // An entry under another name may be one that the plan has spared for this client's sake.
      .filter(({ serial }) =>
        alreadyRevoked.every((each) => each.serial !== serial || (each.member ?? each.client ?? client) !== client),
      )
      .filter(({ fingerprint = '' }) => !isResumed || exposedFingerprints.includes(fingerprint))
      .map(({ serial, fingerprint }) => ({ serial, fingerprint, client, at, authorities }));
  const toRevoke = toEntries(revocable);
  const unrevocableCount = countUnrevocable(client, { revocable, logEntries, alreadyRevoked, issuedCount }, at);
  const notes = noteUnrevocable(unrevocableCount, name, client);
  if (toRevoke.length === 0 && !isResumed && !isUnknownClient)
    notes.push(t`All known certificates of ${client} are already revoked.`);
  if (dryRun) for (const text of notes) io.err(text);
  const operation: Operation = {
    command,
    allowed: {},
    journal: { kind: 'revocation', decided: { client } },
    headline: ({ findings }) =>
      findings.some(({ id }) => id === REVOCATION_SPARED)
        ? t`Not every certificate could be revoked.`
        : t`The certificates of ${client} are on the revocation list.`,
    // Runs before the hosts are connected. The run shares the array, so it also gets what `settle` adds.
    async open(runState) {
      runState.revocation = { certificates: toRevoke };
      return operation;
    },
    // Runs once the members' hosts are connected, before the plan is made.
    async settle(run, members) {
      // The hosts add their own files, and the certificates that other computers have issued.
      const all = listRevocable((await inspectCluster(run, members)).input.facts);
      if (isUnknownClient && all.length === 0) throw createUnknownError(loaded, command, client, clientLog);
      toRevoke.splice(0, toRevoke.length, ...toEntries(all));
      return run;
    },
  };
  const request: ConvergeRequest = {
    ...resolveProfileEdit(loaded, command, client, remove),
    profileName: name,
    operation,
  };
  return {
    ...request,
    async around(converge, run) {
      for (const text of notes) run.emit({ type: 'note', text });
      const { outcome, summary } = await converge(request, run);
      if (outcome === 'declined') return { outcome, summary };
      return {
        outcome,
        summary: [...summary, ...(await listUpdateSteps(request.profile.profile, state, name, client))],
      };
    },
  };
}

/** The commands that install the client's new certificate where its files are. None if the client has left the profile. */
async function listUpdateSteps(profile: Profile, state: ClusterState, name: string, client: string): Promise<string[]> {
  if (profile.certificates.clients.every(({ commonName }) => commonName !== client)) return [];
  const places = await state.readClientPlaces();
  const updates = listClientUpdates({ profile, profileArg: quote(name), places }, [client]);
  if (updates.length === 0) return [];
  return [
    '',
    t`If ${client} is still in use, give it its new certificate, but only on hosts that you trust:`,
    ...updates.map((update) => `  ${update}`),
  ];
}

interface ClientRecords {
  /** The client's certificates whose serial number is known. */
  revocable: readonly CertificateId[];
  logEntries: readonly IssuedClient[];
  /** The revoked certificates of all clients. */
  alreadyRevoked: readonly RevokedCertificate[];
  /** How many certificates this computer has issued to the client. */
  issuedCount: number;
}

/** Counts the certificates that cannot be revoked without their files: release 0.1 logged no serial numbers, or no entry at all. */
function countUnrevocable(client: string, records: ClientRecords, now: number): number {
  const { revocable, logEntries, alreadyRevoked, issuedCount } = records;
  const withSerial = new Set([...revocable, ...alreadyRevoked].map(({ fingerprint }) => fingerprint));
  const withoutSerial = logEntries.filter(
    ({ serial, fingerprint, notAfter }) => serial === undefined && notAfter > now && !withSerial.has(fingerprint),
  );
  const recorded = [...revocable, ...logEntries, ...alreadyRevoked.filter((each) => each.client === client)];
  const unrecordedCount = issuedCount - new Set(recorded.flatMap(({ fingerprint }) => fingerprint ?? [])).size;
  return withoutSerial.length + Math.max(0, unrecordedCount);
}

type CertificateId = Pick<IssuedCertificate, 'serial' | 'fingerprint'>;

/** The log of release 0.1 has no serial numbers, so the exported files that are still here are read instead. */
async function readExported(client: string, log: readonly IssuedClient[]): Promise<CertificateInfo[]> {
  const read = async ({ fingerprint, copies }: IssuedClient) => {
    // Only an export on this computer has a folder as its destination; others read like "patroni on 10.0.0.1".
    const paths = copies.flatMap(({ to }) => (isAbsolute(to) ? join(to, `${client}.pem`) : []));
    // A file may have been moved, replaced or damaged since its export.
    const certificates = await Promise.all(paths.map((path) => readCertificateFiles([path]).catch(() => [])));
    return certificates.flat().filter((each) => each.fingerprint === fingerprint);
  };
  return (await Promise.all(log.filter(({ serial }) => serial === undefined).map(read))).flat();
}

/** @throws WizardError `bad-input` for a file without a certificate */
async function readCertificateFiles(files: readonly string[]): Promise<CertificateInfo[]> {
  const read = async (file: string) => {
    const { bytes } = await readFileOrPipe(expandHome(file), MAX_BYTES.pem).catch((cause: Error) => {
      throw new WizardError('bad-input', t`Could not read ${file}.`, { why: cause.message, cause });
    });
    const [leaf] = readPkiFile(bytes).certificates;
    if (leaf === undefined) throw new WizardError('bad-input', t`${file} does not contain a certificate.`);
    return inspectCertificate(toPem('CERTIFICATE', leaf));
  };
  return Promise.all(files.map(read));
}

/** @throws WizardError for a cluster that kubeadm manages, and for the certificate of a member or a CA */
function assertRevocable(
  { profile }: LoadedProfile,
  savedState: ControllerState,
  given: readonly CertificateInfo[],
): void {
  if (Object.values(savedState.adopted ?? {}).some(({ isControlPlane }) => isControlPlane))
    throw new WizardError('unsupported', t`The wizard cannot revoke certificates for ${profile.name}.`, {
      why: t`kubeadm manages its members’ settings, including the certificate revocation list.`,
      next: [t`To invalidate all old certificates, create a new CA for this etcd with kubeadm.`],
    });
  const memberCertificates = Object.entries(savedState.issued).flatMap(([id, { certificatePem }]) =>
    /\/(?:server|peer)$/.test(id) ? [{ id, fingerprint: inspectCertificate(certificatePem).fingerprint }] : [],
  );
  const memberCertificate = memberCertificates.find(({ fingerprint }) =>
    given.some((each) => each.fingerprint === fingerprint),
  );
  if (memberCertificate)
    throw new WizardError(
      'bad-input',
      t`This is a member certificate (${memberCertificate.id}), not a client certificate.`,
    );
  if (given.some(({ isCa }) => isCa))
    throw new WizardError('bad-input', t`This is a CA certificate, not a client certificate.`, {
      next: [
        t`To replace a CA whose key is compromised:`,
        `etcd-wizard certs rotate-ca ${quote(profile.name)} --stolen`,
      ],
    });
}

function createUnknownError(
  { profile }: LoadedProfile,
  command: string,
  client: string,
  log: readonly IssuedClient[],
): WizardError {
  const names = uniq([
    ...profile.certificates.clients.map(({ commonName }) => commonName),
    ...log.map((each) => each.client),
  ]);
  return new WizardError('bad-input', t`This computer has no record of a certificate for client "${client}".`, {
    why: t`Known clients: ${formatList(names)}.`,
    next: [t`If you have the certificate, specify its file:`, formatRetry(command, { '--certificate': ['FILE'] })],
  });
}

/** @param count how many certificates release 0.1 issued and replaced */
const noteUnrevocable = (count: number, name: string, client: string): string[] =>
  count === 0
    ? []
    : [
        t`${formatCount(count, 'older certificate')} of ${client} cannot be revoked by name because etcd-wizard 0.1 did not record serial numbers. If you have the certificate file, pass it with --certificate. Otherwise, only a new CA invalidates it: etcd-wizard certs rotate-ca ${quote(name)}`,
      ];

/** The run's profile and its edit. The client is removed only with `--remove`, or if the user has already deleted it. */
function resolveProfileEdit(
  loaded: LoadedProfile,
  command: string,
  client: string,
  remove: boolean,
): Pick<ConvergeRequest, 'profile' | 'edit'> {
  const { clients } = loaded.profile.certificates;
  const others = clients.filter(({ commonName }) => commonName !== client);
  const apply = (file: ProfileFile): ProfileFile => {
    const kept = file.certificates?.clients?.filter(({ commonName }) => commonName !== client);
    return kept ? { ...file, certificates: { ...file.certificates, clients: kept } } : file;
  };
  // If the user has already deleted its line, that edit belongs to the revocation.
  // `when: 'planned'` saves the edit once the plan is accepted.
  if (others.length === clients.length) return { profile: loaded, edit: { apply, when: 'planned' } };
  if (!remove) return { profile: loaded };
  if (others.length === 0)
    throw new WizardError('bad-input', t`${client} is the only client of ${loaded.profile.name}.`, {
      why: t`etcd-wizard needs a client to connect to the members.`,
      next: [t`Omit --remove to issue it a new certificate:`, formatRetry(command, { '--remove': false })],
    });
  if (!loaded.stored)
    throw createOwnFileError(loaded, [
      t`Remove client ${client} from the file (certificates.clients), then run the command again without --remove.`,
    ]);
  const { profile } = readProfile(writeProfile(apply(loaded.file)), t`${loaded.profile.name} without ${client}`);
  return { profile: { ...loaded, profile }, edit: { apply, when: 'planned' } };
}
