/**
 * Collects the files that must stop working, before the run replaces or removes them. The revocation list is only one
 * reason to expect that, so that a certificate which the plan has overlooked is noticed.
 */

import { uniqBy } from 'es-toolkit/array/uniqBy';
import { t } from '../../../base/language.ts';
import type { Transport } from '../../../hosts/transport.ts';
import { inspectCertificates } from '../../../pki/certificate.ts';
import { canSkipHosts, skipsUnrelatedWork } from '../../../plan/allowed.ts';
import type { ControllerState } from '../../../plan/controller-state.ts';
import { chainsTo } from '../../../plan/leaves.ts';
import type { Plan } from '../../../plan/types.ts';
import type { Profile } from '../../../profile/schema.ts';
import { getLayout } from '../../../runtimes/index.ts';
import type { ConvergeOptions } from '../../options.ts';
import { hasFiles, type Party, type PartyWithFiles, parseFiles, readHostFiles } from './party.ts';
import { listStayingParties, readStoredClient } from './staying.ts';

/** All certificates on the host of a member that leaves: the member's, and those of programs. */
async function readFormerHost(options: ConvergeOptions, transports: ReadonlyMap<string, Transport>): Promise<Party[]> {
  const { profile, operation, signal, clients: programs } = options;
  const { formerHost } = operation;
  const transport = formerHost && transports.get(formerHost.name);
  const hasSuccessor = profile.hosts.some(
    ({ name, address }) => name === formerHost?.name || address === formerHost?.address,
  );
  if (!transport || hasSuccessor) return [];
  const { host: name, init } = transport;
  const pairs = Object.entries(getLayout(profile, { name, init }).certificates);
  const paths = pairs.flatMap(([, { cert, key }]) => [cert, key]);
  const texts = await readHostFiles(transport, paths, signal);
  const ofMember = pairs.map(([slot, { cert, key }]) => ({
    name,
    files: parseFiles(texts?.get(cert), texts?.get(key)),
    peerHost: slot === 'peer' ? transport : undefined,
  }));
  return [...ofMember, ...((await programs?.readFormerHost?.(options, transport)) ?? [])];
}

/**
 * The staying parties' copies of certificates that are revoked, or were issued to a member that leaves. `kubeadm join`
 * makes such copies, and they are the only way to try the files of a host that is lost.
 */
function listSharedCopies(
  { profile, operation }: ConvergeOptions,
  { issued }: ControllerState,
  staying: readonly PartyWithFiles[],
): Party[] {
  const { leavingName, absentMembers = [] } = operation.allowed;
  const isGone = (member: string) => ![...profile.hosts.map(({ name }) => name), ...absentMembers].includes(member);
  return Object.entries(issued).flatMap(([id, { certificatePem }]) => {
    const [member = '', slot] = id.split('/');
    if (slot !== 'apiserver' || !(isGone(member) || member === leavingName)) return [];
    // A successor on the same disk goes on with the files there.
    if (!isGone(member) && staying.some(({ name }) => name === member)) return [];
    const [certificate] = inspectCertificates(certificatePem);
    const copy = staying.find(({ files }) => files.certificate.fingerprint === certificate?.fingerprint);
    return copy ? { name: t`old files of ${member}`, files: copy.files } : [];
  });
}

/**
 * Whether the run answers for a client that is not in the profile. One that an earlier run has removed is left to a
 * replay by operations that do only their own work, and cannot be revoked where kubeadm owns the members' settings.
 */
function mustLockOut({ operation, history }: ConvergeOptions, { adopted = {} }: ControllerState, { client }: Party) {
  const leavesNow = history?.seenRecord?.profile.certificates.clients.some(({ commonName }) => commonName === client);
  const isManagedByKubeadm = Object.values(adopted).some(({ isControlPlane }) => isControlPlane);
  return leavesNow || !(skipsUnrelatedWork(operation) || canSkipHosts(operation) || isManagedByKubeadm);
}

const revokesNow = ({ actions }: Plan): boolean =>
  actions.some((each) => each.kind === 'files' && each.files.some(({ content }) => content.kind === 'revocations'));

/**
 * Also saves this computer's revoked bundles, so that a run after an interruption can still try them.
 * @param profile the settings that the cluster has after the run
 * @param transports includes the host of a member that leaves
 */
export async function collectLeavingParties(
  options: ConvergeOptions,
  profile: Profile,
  plan: Plan,
  transports: ReadonlyMap<string, Transport>,
): Promise<PartyWithFiles[]> {
  const { state, operation, now } = options;
  const known = await state.read();
  const revokedSerials = new Set(plan.resolved.revoked?.map(({ serial }) => serial));
  const isRevoked = ({ files }: PartyWithFiles) => revokedSerials.has(files.certificate.serial);
  const isListed = ({ client }: Party) => profile.certificates.clients.some(({ commonName }) => commonName === client);
  const asOldFiles = (party: Party): Party => ({ ...party, name: t`old files of ${party.name}` });

  const readStored = Object.keys(known.clients).map((client) => readStoredClient(state, client));
  const stored = (await Promise.all(readStored)).filter(hasFiles);
  for (const { files } of stored.filter(isListed).filter(isRevoked))
    await state.clients.saveRevoked(files.certificate.serial, files);
  const saved = (await state.clients.listRevoked()).map(({ certPem, keyPem }): Party => {
    const files = parseFiles(certPem, keyPem);
    const client = files?.certificate.commonName ?? files?.certificate.organization ?? '';
    return { name: client, client, files };
  });
  const readsHosts = plan.state !== 'new' && (revokesNow(plan) || operation.allowed.leavingName !== undefined);
  const present = readsHosts ? (await listStayingParties(options, profile, transports)).filter(hasFiles) : [];
  const parties = [
    ...stored.filter((party) => !isListed(party) && (isRevoked(party) || mustLockOut(options, known, party))),
    ...saved
      .filter(hasFiles)
      .filter(isRevoked)
      .map((party) => (isListed(party) ? asOldFiles(party) : party)),
    ...(await readFormerHost(options, transports)),
    ...listSharedCopies(options, known, present),
    ...present.filter(isRevoked).map(asOldFiles),
  ];
  // Members refuse an expired or foreign certificate anyway, so it would show nothing.
  const cas = Object.values(known.ca).flatMap(({ certificatePem }) => inspectCertificates(certificatePem));
  const wouldWork = ({ files: { certificate, intermediates } }: PartyWithFiles) =>
    certificate.notAfter > now() && cas.some((ca) => chainsTo(certificate, ca, intermediates));
  return uniqBy(parties.filter(hasFiles).filter(wouldWork), ({ files }) => files.certificate.fingerprint);
}
