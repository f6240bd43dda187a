/**
 * Guard: etcd compares the serial number of every presented certificate with its list, and ignores the issuer. So the
 * list never gets a number that a CA or a staying party also has, unless the same plan gives that party a new
 * certificate first. `getRevocations` builds every list, and is the only caller. Pure.
 */

import { hasOwnAuthority } from '../profile/authority.ts';
import { listClientsByRights } from '../profile/client-access.ts';
import { skipsUnrelatedWork } from './allowed.ts';
import type { RevokedCertificate } from './controller-state.ts';
import { listRunningPrograms } from './departures/holders.ts';
import { listIssued } from './issued.ts';
import { listLeafSpecs } from './leaves.ts';
import { hasExternalCa } from './requests.ts';
import { type ClusterView, inspectChain, tryInspect } from './view.ts';

/** A revoked certificate that stays off the list, and so keeps working. */
export interface Spared {
  certificate: RevokedCertificate;
  /**
   * - `ca`: a CA has the same serial number.
   * - `client`: another client has it, whose files may be anywhere.
   * - `no-key`: the party that has it cannot get a new certificate, because the CA's key is not on this computer.
   * - `successor`: that party gets its new certificate in a later run.
   */
  reason: 'ca' | 'client' | 'no-key' | 'successor';
  /** The CA, client or member that has the serial number. */
  party: string;
}

/** @param listedSerials the serial numbers that a member refuses already */
export function findSpared(
  cluster: ClusterView,
  revoked: readonly RevokedCertificate[],
  listedSerials: ReadonlySet<string>,
): Spared[] {
  if (revoked.length === 0) return [];
  const cas = listCas(cluster);
  const findParty = createPartyFinder(cluster);
  return revoked.flatMap((certificate): Spared | [] => {
    const ca = cas.find(({ serial }) => serial === certificate.serial);
    if (ca) return { certificate, reason: 'ca', party: ca.commonName ?? ca.subject };
    // Taking any other entry off the list would let its holder in again.
    const obstacle = listedSerials.has(certificate.serial) ? undefined : findParty(certificate);
    return obstacle ? { certificate, ...obstacle } : [];
  });
}

/** The trusted CAs, and all that a member or client presents after its own certificate. */
function listCas({ input, hosts, cas }: ClusterView) {
  const { ca, clients, requests = {} } = input.state;
  const pems = [
    ...Object.values(ca).flatMap(({ certificatePem, chainPem = '' }) => [certificatePem, chainPem]),
    ...Object.values(clients),
    ...Object.values(requests).map(({ certificatePem = '' }) => certificatePem),
  ];
  const trusted = [...Object.values(cas).flat(), ...pems.flatMap((pem) => inspectChain(input, pem))];
  const onHosts = hosts.flatMap(({ layout, facts }) =>
    Object.values(layout.certificates).flatMap(({ cert }) => inspectChain(input, facts.files[cert]?.content ?? '')),
  );
  // A host could keep any number off the list with a made-up CA, so its files count only for the cluster's former CAs.
  const formerCas = (input.state.formerCas ?? []).flatMap((pem) => inspectChain(input, pem));
  const stillPresented = formerCas.filter((each) =>
    onHosts.some(({ fingerprint }) => fingerprint === each.fingerprint),
  );
  return [...trusted.filter(({ isCa }) => isCa), ...stillPresented];
}

type Obstacle = Omit<Spared, 'certificate'>;

function createPartyFinder(cluster: ClusterView): (certificate: RevokedCertificate) => Obstacle | undefined {
  const { input, hosts } = cluster;
  const { profile, state, allowed, installedClients = [], outdatedClientHosts = [] } = input;
  const issued = listIssued(input);
  const clients = profile.certificates.clients.map(({ commonName }) => commonName);
  // A host's own client certificate is logged under its name, which kubeadm's layout shares with a client.
  const namesOnHosts = listLeafSpecs(profile).flatMap(({ host, commonName }) => (host ? commonName : []));
  const absentMembers = [...profile.hosts.map(({ name }) => name), ...(allowed.absentMembers ?? [])].filter((name) =>
    hosts.every((view) => view.name !== name),
  );
  const missedCopies = installedClients.filter(({ host, isGone }) => !isGone && outdatedClientHosts.includes(host));
  const lacksCaKey = hasOwnAuthority(profile) && state.ca.client?.hasKey === false;
  const unreplaced = listUnreplaced(cluster);
  return ({ serial, fingerprint, client, member, hasLeft }) => {
    const sameSerial = issued.filter((each) => each.serial === serial);
    const stayingClients = sameSerial.flatMap(({ client: name = '', member }) =>
      member === undefined && clients.includes(name) ? name : [],
    );
    const isNamed = client !== undefined || member !== undefined;
    const otherClient = stayingClients.find((name) => name !== client && !namesOnHosts.includes(name));
    const onHost = hosts.find((view) => listSerials(cluster, view).includes(serial));
    const stayingParty = stayingClients[0] ?? onHost?.name;
    // `certs revoke` stops without the key, but a departure has to go on.
    if (lacksCaKey && hasLeft && stayingParty) return { reason: 'no-key', party: stayingParty };
    if (isNamed && otherClient) return { reason: 'client', party: otherClient };
    const party =
      unreplaced.find((each) => each.serial === serial && (hasLeft || !each.isProgram))?.party ??
      sameSerial.find((each) => each.member !== member && absentMembers.includes(each.member ?? ''))?.member ??
      missedCopies.find((each) => hasLeft && fingerprint && each.certificate?.fingerprint === fingerprint)?.host;
    return party === undefined ? undefined : { reason: 'successor', party };
  };
}

const listSerials = ({ input }: ClusterView, { layout, facts }: ClusterView['hosts'][number]) =>
  Object.values(layout.certificates).map(({ cert }) => tryInspect(input, facts.files[cert]?.content ?? '')?.serial);

/**
 * The certificates in use whose successor an external CA has yet to sign: those on the members' hosts, the one with
 * which this computer reaches the members, and those of connected programs. A program whose own files have leaked does
 * not get to wait.
 */
function listUnreplaced(cluster: ClusterView): { serial: string | undefined; party: string; isProgram?: boolean }[] {
  const { input, hosts } = cluster;
  if (!hasExternalCa(input)) return [];
  const { profile, state } = input;
  const isSigned = (id: string) => state.requests?.[id]?.certificatePem !== undefined;
  const ofHosts = hosts.flatMap(({ name, layout, facts }) => {
    // A host gets its new certificates together.
    const isWaiting = Object.keys(state.requests ?? {}).some((id) => id.startsWith(`${name}/`) && !isSigned(id));
    return Object.entries(layout.certificates)
      .filter(([role]) => isWaiting || !isSigned(`${name}/${role}`))
      .map(([, { cert }]) => ({ serial: tryInspect(input, facts.files[cert]?.content ?? '')?.serial, party: name }));
  });
  const ownClient = listClientsByRights(profile).find(({ commonName }) => state.clients[commonName])?.commonName;
  const ofClients = [ownClient ?? [], listRunningPrograms(profile).map(({ client }) => client)]
    .flat()
    // An operation that does only its own work imports no client certificate.
    .filter((party) => skipsUnrelatedWork(input) || !isSigned(`client/${party}`))
    .map((party) => ({
      serial: tryInspect(input, state.clients[party] ?? '')?.serial,
      party,
      isProgram: party !== ownClient,
    }));
  return [...ofHosts, ...ofClients];
}
