/** `certs revoke`: from then on members refuse every certificate that a client has had. */

import { readFile } from 'node:fs/promises';
import { isAbsolute, join, resolve } from 'node:path';
import { WizardError } from '../../../base/errors.ts';
import { formatCount, formatList } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { quote } from '../../../base/quote.ts';
import { formatOwnCommand, formatRetry } from '../../../base/retry.ts';
import { unique } from '../../../base/unique.ts';
import { readRecord } from '../../../engine/applied-record.ts';
import type { Operation } from '../../../engine/options.ts';
import type { CommandIo } from '../../../frontends/io.ts';
import type { Transport } from '../../../hosts/transport.ts';
import { inspectCertificate, inspectCertificates } from '../../../pki/certificate.ts';
import { toPem } from '../../../pki/pem.ts';
import { readPkiFile } from '../../../pki/pki-file.ts';
import type { CertificateInfo } from '../../../pki/types.ts';
import { listClientUpdates } from '../../../plan/client-places.ts';
import type { ControllerState } from '../../../plan/controller-state.ts';
import { identifyAuthority } from '../../../plan/revocation.ts';
import { readProfile } from '../../../profile/read.ts';
import { writeProfile } from '../../../profile/rewrite.ts';
import type { ProfileFile } from '../../../profile/schema.ts';
import type { LoadedProfile } from '../../../profile/store.ts';
import type { ConvergeRequest } from '../../../runner/converge.ts';
import { createOwnFileError } from '../../../runner/profile-edit.ts';
import type { OperationRequest } from '../../../runner/run.ts';
import type { IssuedClient } from '../../../state/client-log.ts';
import { ClusterState } from '../../../state/cluster.ts';
import { expandHome } from '../../../state/paths.ts';

export interface RevokeOptions {
  client: string;
  /** Files of certificates that this machine does not know. */
  certificate?: string[];
  /** Takes the client out of the profile; else it gets a new certificate. */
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
  const [known, log, given, count] = await Promise.all([
    state.read(),
    state.clientLog.read(),
    readGiven(files),
    state.countIssued(client),
  ]);
  const command = formatOwnCommand(['certs', 'revoke', name, client], {
    '--certificate': files.map((file) => resolve(expandHome(file))),
    '--remove': remove,
  });
  assertRevocable(loaded, known, given);
  const issued = log.filter((each) => each.client === client);
  const found = [...given, ...(await findCertificates(client, known, issued))];
  const { revoked = [] } = known.resolved ?? {};
  const isUnknown = found.length + issued.length === 0 && revoked.every((each) => each.client !== client);
  if (isUnknown && known.bootstrappedAt === undefined) throw createUnknownError(loaded, command, client, log);
  // A run that continues an interrupted one spares the replacement certificate, unless that has left this machine.
  const continues =
    known.operations?.some(({ decided }) => decided.client === client) === true ||
    Object.values(known.requests ?? {}).some(({ resume }) => resume === command);
  const exposed = [...given, ...issued.filter(({ copies }) => copies.length > 0)].map((each) => each.fingerprint);
  const chosen = found.filter(
    ({ serial, fingerprint }, index) =>
      revoked.every((each) => each.serial !== serial) &&
      (!continues || exposed.includes(fingerprint)) &&
      found.findIndex((each) => each.serial === serial) === index,
  );
  const trusted = known.ca.client ? inspectCertificates(known.ca.client.certificatePem) : [];
  const at = Date.now();
  const certificates = chosen.map(({ serial, fingerprint }) => ({
    serial,
    fingerprint,
    client,
    at,
    authorities: trusted.map(identifyAuthority),
  }));
  const bundle = await state.clients.read(client);
  const isChosen = bundle && chosen.some(({ serial }) => serial === inspectCertificate(bundle.certPem).serial);
  const nameless = issued.filter(
    ({ fingerprint, notAfter }) =>
      notAfter > at && [...found, ...revoked].every((each) => each.fingerprint !== fingerprint),
  );
  const unrecorded =
    count -
    new Set([...found, ...issued, ...revoked.filter((each) => each.client === client)].map((each) => each.fingerprint))
      .size;
  const notes = [
    ...noteUnknown(nameless.length + Math.max(0, unrecorded), name, client),
    ...(chosen.length > 0 || continues || isUnknown
      ? []
      : [t`All known certificates of ${client} are already revoked.`]),
  ];
  if (dryRun) for (const text of notes) io.err(text);
  const operation: Operation = {
    command,
    allowed: {},
    journal: { kind: 'revocation', decided: { client } },
    headline: () => t`The revocation for ${client} is in effect.`,
    async open(present) {
      present.revocation = { certificates };
      return operation;
    },
    async settle(run, members) {
      // Other computers may have issued more.
      const recorded = await listRecorded(members, client, known, run.signal);
      if (isUnknown && recorded.length === 0) throw createUnknownError(loaded, command, client, log);
      const isNew = ({ serial }: Found) =>
        [...found, ...revoked, ...certificates].every((each) => each.serial !== serial);
      for (const { serial, fingerprint } of recorded.filter(isNew))
        certificates.push({ serial, fingerprint, client, at, authorities: trusted.map(identifyAuthority) });
      return run;
    },
    // The run replaces this key, and whichever run finishes the job needs it to verify that members refuse it.
    begin: async ({ state }) => (isChosen ? state.clients.saveRevoked(bundle) : undefined),
  };
  const request: ConvergeRequest = {
    ...withoutClient(loaded, command, client, remove),
    profileName: name,
    operation,
  };
  return {
    ...request,
    async around(converge, run) {
      for (const text of notes) run.emit({ type: 'note', text });
      const { outcome, summary } = await converge(request, run);
      const stays = request.profile.profile.certificates.clients.some(({ commonName }) => commonName === client);
      if (outcome === 'declined' || !stays) return { outcome, summary };
      const places = await state.readClientPlaces();
      const updates = listClientUpdates({ profile: request.profile.profile, profileArg: quote(name), places }, [
        client,
      ]);
      if (updates.length === 0) return { outcome, summary };
      return {
        outcome,
        summary: [
          ...summary,
          '',
          t`If ${client} is still in use, give it its new certificate, but only on hosts that you trust:`,
          ...updates.map((update) => `  ${update}`),
        ],
      };
    },
  };
}

type Found = Pick<CertificateInfo, 'serial' | 'fingerprint'>;

/** The record is untrusted. Revoking a CA's serial number would lock out all of its clients. */
async function listRecorded(
  members: ReadonlyMap<string, Transport>,
  client: string,
  { ca }: ControllerState,
  signal: AbortSignal,
): Promise<Found[]> {
  const record = await readRecord(members, signal);
  if (!record?.isAgreed) return [];
  const cas = Object.values(ca).flatMap(({ certificatePem, chainPem = '' }) =>
    inspectCertificates(certificatePem + chainPem),
  );
  return record.clients.filter((each) => each.client === client && cas.every(({ serial }) => serial !== each.serial));
}

/** Records of 0.1 have no serial numbers: those are read from the certificates that are still here. */
async function findCertificates(
  client: string,
  { clients, issued }: ControllerState,
  log: readonly IssuedClient[],
): Promise<Found[]> {
  const copies = log.flatMap((each) =>
    each.copies.flatMap(({ to }) => (isAbsolute(to) ? join(to, `${client}.pem`) : [])),
  );
  const texts = await Promise.all(unique(copies).map((path) => readFile(path, 'utf8').catch(() => '')));
  const ofHosts = Object.entries(issued).flatMap(([id, { certificatePem }]) =>
    /\/(?:client|apiserver)$/.test(id) ? certificatePem : [],
  );
  const present = [clients[client] ?? '', ...ofHosts, ...texts].flatMap((pem) => {
    try {
      return inspectCertificates(pem).slice(0, 1);
    } catch {
      // Moved, replaced or damaged since.
      return [];
    }
  });
  return [
    ...present.filter(({ commonName, organization }) => (commonName ?? organization) === client),
    ...log.flatMap(({ serial, fingerprint }) => (serial === undefined ? [] : { serial, fingerprint })),
  ];
}

/** @throws WizardError `bad-input` for a file without a certificate */
async function readGiven(files: readonly string[]): Promise<CertificateInfo[]> {
  const read = async (file: string) => {
    const bytes = await readFile(expandHome(file)).catch((cause: Error) => {
      throw new WizardError('bad-input', t`Could not read ${file}.`, { why: cause.message, cause });
    });
    const [leaf] = readPkiFile(bytes).certificates;
    if (leaf === undefined) throw new WizardError('bad-input', t`${file} does not contain a certificate.`);
    return inspectCertificate(toPem('CERTIFICATE', leaf));
  };
  return Promise.all(files.map(read));
}

/** @throws WizardError where the list would not work, or would keep members from each other */
function assertRevocable({ profile }: LoadedProfile, known: ControllerState, given: readonly CertificateInfo[]): void {
  if (Object.values(known.adopted ?? {}).some(({ isControlPlane }) => isControlPlane))
    throw new WizardError('unsupported', t`The wizard cannot revoke certificates for ${profile.name}.`, {
      why: t`kubeadm manages its members’ settings, including the certificate revocation list.`,
      next: [t`To invalidate all old certificates, create a new CA for this etcd with kubeadm.`],
    });
  const ofMembers = Object.entries(known.issued).flatMap(([id, { certificatePem }]) =>
    /\/(?:server|peer)$/.test(id) ? [{ id, fingerprint: inspectCertificate(certificatePem).fingerprint }] : [],
  );
  const own = ofMembers.find(({ fingerprint }) => given.some((each) => each.fingerprint === fingerprint));
  if (own)
    throw new WizardError('bad-input', t`This is a member certificate (${own.id}), not a client certificate.`, {
      why: t`Revoking it would make the other members reject that member.`,
    });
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
  const names = unique([
    ...profile.certificates.clients.map(({ commonName }) => commonName),
    ...log.map((each) => each.client),
  ]);
  return new WizardError('bad-input', t`This computer has no record of a certificate for client "${client}".`, {
    why: t`Known clients: ${formatList(names)}.`,
    next: [t`If you have the certificate, specify its file:`, formatRetry(command, { '--certificate': ['FILE'] })],
  });
}

/** @param count of certificates that 0.1 issued and replaced */
const noteUnknown = (count: number, name: string, client: string): string[] =>
  count === 0
    ? []
    : [
        t`${formatCount(count, 'older certificate')} of ${client} cannot be revoked by name because etcd-wizard 0.1 did not record serial numbers. If you have the certificate file, pass it with --certificate. Otherwise, only a new CA invalidates it: etcd-wizard certs rotate-ca ${quote(name)}`,
      ];

/** The profile as it will be. */
function withoutClient(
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
