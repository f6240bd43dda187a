/**
 * Chooses one cluster on each host that runs several. This happens before any connection to etcd, so that the other
 * clusters are never probed.
 */

import { cleanLine } from '../../base/clean.ts';
import { WizardError } from '../../base/errors.ts';
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { type HostCluster, listClusters } from '../../hosts/discovery/clusters.ts';
import type { EtcdInstance } from '../../hosts/discovery/instances.ts';
import { pauseHostTimeouts } from '../../hosts/prompt-clock.ts';
import type { Transport } from '../../hosts/transport.ts';
import { markBystanders, readInstanceFiles } from './bystanders.ts';
import { type Candidate, selectClusters } from './choose-etcd.ts';
import { readLocalClientFiles } from './client.ts';
import type { HostEvidence } from './host.ts';
import type { GatherRequest, RunCheck } from './request.ts';

export interface InspectedHost {
  name: string;
  transport: Transport;
  inspection: HostEvidence | undefined;
  inspect(instance: string): Promise<HostEvidence | undefined>;
}

/**
 * Chooses the cluster that the user means on each host that runs several. If another one was inspected there, the host
 * is inspected again, and its `inspection` is replaced.
 * @throws WizardError `usage` if no host has the requested instance
 */
export async function switchToChosenClusters(
  request: GatherRequest,
  hosts: readonly InspectedHost[],
  runCheck: RunCheck,
): Promise<void> {
  const clustersByHost = hosts.map((host) => ({ host, clusters: listClusters(host.inspection?.instances ?? []) }));
  const isRequested = ({ names }: HostCluster) => names.includes(request.instance ?? '');
  const allClusters = clustersByHost.flatMap(({ clusters }) => clusters);
  if (request.instance !== undefined && allClusters.length > 0 && !allClusters.some(isRequested))
    throw new WizardError('usage', cleanLine(t`No etcd named "${request.instance}" was found.`), {
      why: cleanLine(t`These were found: ${formatList(allClusters)}.`),
    });

  // The members on hosts with a single cluster show which cluster is meant on the other hosts.
  const knownMembers = clustersByHost.flatMap(({ clusters: [only, second] }) =>
    only && !second ? only.instances : [],
  );
  const sharedHosts = clustersByHost.filter(({ clusters }) => clusters.length > 1);
  // The host with the requested instance is decided first, so that the others can follow it.
  sharedHosts.sort((a, b) => Number(b.clusters.some(isRequested)) - Number(a.clusters.some(isRequested)));
  for (const { host, clusters } of sharedHosts) {
    const candidates = await readCandidates(host, clusters, runCheck);
    const inspectedCluster = candidates.find(({ names }) => names.includes(host.inspection?.clusters?.[0] ?? ''));
    // A transport without a login is this computer. There, the endpoint has already selected the cluster.
    const chosen = host.transport.login
      ? await chooseCluster(request, host.name, candidates, knownMembers)
      : inspectedCluster;
    if (chosen === undefined) continue;
    knownMembers.push(...chosen.instances);
    if (chosen !== inspectedCluster) host.inspection = await host.inspect(chosen.name);
    // Marks the files of the host's other clusters as in use, so that no repair changes them.
    if (host.inspection !== undefined) markBystanders(host.inspection, chosen, candidates);
  }
}

async function readCandidates(
  { name, transport }: InspectedHost,
  clusters: readonly HostCluster[],
  runCheck: RunCheck,
): Promise<Candidate[]> {
  const candidates = clusters.map((cluster): Candidate => ({ ...cluster, files: [] }));
  await runCheck(name, t`certificates of each etcd`, async (signal) => {
    for (const { instances, files } of candidates)
      for (const etcd of instances) files.push(await readInstanceFiles(transport, etcd, signal));
  });
  return candidates;
}

async function chooseCluster(
  request: GatherRequest,
  host: string,
  candidates: readonly Candidate[],
  fellows: readonly EtcdInstance[],
): Promise<Candidate | undefined> {
  const { instance, pasted: text, members, clientUrls = [], breakTie } = request;
  const hostUrl = members.find(({ name }) => name === host)?.clientUrl;
  const endpoints = hostUrl ? [hostUrl] : [...members.flatMap(({ clientUrl }) => clientUrl ?? []), ...clientUrls];
  const { evidence: client } = await readLocalClientFiles(request.files, request.environment);
  const fitting = selectClusters(candidates, { instance, text, endpoints, fellows, client });
  if (fitting.length === 1 || breakTie === undefined) return fitting[0];
  return fitting[await pauseHostTimeouts(() => breakTie(host, fitting))];
}
