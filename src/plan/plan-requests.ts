/** Plans requests to an external CA, and which hosts wait for their certificates. Pure. */

import { formatList, pluralize } from '../base/format.ts';
import { t } from '../base/language.ts';
import { planAction } from './action.ts';
import { isMove, skipsUnrelatedWork } from './allowed.ts';
import { checkClientCertificates, checkHostCertificates, type DueLeaf, isDue } from './certificates.ts';
import type { Findings, PreflightFinding } from './finding.ts';
import { note, warn } from './finding.ts';
import { getPendingFolder, getPendingKeyPath, hasExternalCa } from './requests.ts';
import type { Action, Waiting } from './types.ts';
import type { ClusterView, HostView } from './view.ts';

export interface RequestPlan {
  /** The certificates that the external CA has yet to sign. Absent if none is missing. */
  waiting?: Waiting;
  /**
   * Whether the host's changes have to wait: its own certificates are missing, or the cluster cannot start before it
   * has all of them.
   */
  isHeldBack(host: string): boolean;
  /** New keys and requests for certificates without an open request. */
  actionsFor(view: HostView): Action[];
  findings: Findings;
  /** Requests and imports of client certificates on this machine. */
  controllerActions: Action[];
}

/** @returns undefined without an external CA */
export function planRequests(cluster: ClusterView): RequestPlan | undefined {
  const { input, state, hosts } = cluster;
  if (!hasExternalCa(input)) return undefined;
  const dueByHost = new Map(hosts.map((view) => [view.name, checkHostCertificates(cluster, view).filter(isDue)]));
  const { joining } = input.allowed;
  // Whether the run needs this host's certificates. The CA may take weeks to sign a renewal, and members must be able
  // to join or leave meanwhile. So an operation that does only its own work needs just those of joining hosts, unless
  // it moves all members to new addresses.
  const isNeeded = (host: string) => !skipsUnrelatedWork(input) || isMove(input) || joining?.includes(host) === true;
  // The controller is this computer, which stores the clients' certificates.
  const clients = isNeeded('controller') ? checkClientCertificates(cluster).filter(isDue) : [];
  const neededHostLeaves = [...dueByHost].flatMap(([host, leaves]) => (isNeeded(host) ? leaves : []));
  const neededLeaves = [...neededHostLeaves, ...clients];
  const missing = neededLeaves.filter(isMissing).map(({ leaf }) => leaf.id);
  // A running cluster is renewed member by member. A new or stopped one only starts when all certificates are there.
  const waitsForAll = state !== 'running' && missing.length > 0;
  return {
    ...(missing.length > 0 && { waiting: { missing, total: neededLeaves.length } }),
    isHeldBack: (host) => waitsForAll || dueByHost.get(host)?.some(isMissing) === true,
    actionsFor: (view) =>
      isNeeded(view.name) ? planRequest(view.name, dueByHost.get(view.name) ?? [], getPendingFolder(view.layout)) : [],
    findings: warnOfUnknownKeys(cluster, dueByHost),
    controllerActions: [
      ...planRequest('controller', clients, undefined),
      ...(waitsForAll ? [] : clients.flatMap(planImport)),
    ],
  };
}

const isMissing = ({ request }: DueLeaf): boolean => request?.certificatePem === undefined;

/**
 * Warns of pending keys (keys on a host that wait for their certificate) for which this computer has no request. They
 * come from an interrupted run, or from another computer's requests.
 */
function warnOfUnknownKeys(
  { input, hosts, profileArg }: ClusterView,
  byHost: ReadonlyMap<string, DueLeaf[]>,
): Findings {
  const hostsWithUnknownKeys = hosts.filter(({ name, layout, facts }) =>
    byHost
      .get(name)
      ?.some(({ leaf }) => !input.state.requests?.[leaf.id] && facts.files[getPendingKeyPath(layout, leaf)]),
  );
  if (hostsWithUnknownKeys.length === 0) return [];
  return warn('waiting-key-unknown', hostsWithUnknownKeys, {
    what: t`${formatList(hostsWithUnknownKeys, t`has a pending key`, t`have pending keys`)} for certificates that were not requested from this computer; ${pluralize(hostsWithUnknownKeys.length, t`it will be`, t`they will be`)} replaced.`,
    why: t`Either a run was interrupted, or another computer created the CSRs. In the latter case its keys are lost, and certificates signed for them are unusable.`,
    remedy: [
      t`If the CSRs are already being signed, continue on the computer that created them:`,
      `etcd-wizard replay ${profileArg}`,
    ],
    isLoss: true,
  });
}

/**
 * @param folder where the host holds the new keys; undefined for client certificates, whose keys stay on this computer
 */
function planRequest(host: string, leaves: readonly DueLeaf[], folder: string | undefined): Action[] {
  const leavesWithoutRequest = leaves.filter(({ request }) => !request);
  if (leavesWithoutRequest.length === 0) return [];
  const reason = [...new Set(leavesWithoutRequest.flatMap(({ reasons }) => reasons))].join(', ');
  // A host's certificate is named by the last part of its id, such as "server" in `pi1/server`.
  const names = leavesWithoutRequest.map(({ leaf }) =>
    folder === undefined ? t`the client ${leaf.commonName}` : leaf.id.slice(leaf.id.lastIndexOf('/') + 1),
  );
  return planAction('request', host, {
    title: t`create ${names.length === 1 ? t`a CSR` : t`CSRs`} for ${formatList(names)}; ${names.length === 1 ? t`its key is held` : t`their keys are held`} ${folder === undefined ? t`here` : t`in ${folder}`}`,
    why: `${reason}.`,
    leaves: leavesWithoutRequest.map(({ leaf }) => leaf),
    reason,
    ...(folder !== undefined && { folder }),
  });
}

const planImport = ({ leaf, request }: DueLeaf): Action[] =>
  request?.certificatePem === undefined
    ? []
    : planAction('import-client', 'controller', {
        id: `import-client:${leaf.commonName}`,
        title: t`import the signed client certificate ${leaf.commonName}`,
        why: t`Its key is already on this computer.`,
        leaf,
        certificatePem: request.certificatePem,
      });

/** Reports which certificates the external CA has to sign, or which are still missing. */
export function noteWaiting(
  { profileArg, input }: ClusterView,
  waiting: Waiting,
  actions: readonly Action[],
): PreflightFinding {
  const { missing, total } = waiting;
  const names = missing.join(', ');
  const hosts = input.profile.hosts
    .map(({ name }) => name)
    .filter((name) => missing.some((id) => id.startsWith(`${name}/`)));
  const newRequestCount = actions.flatMap((action) => (action.kind === 'request' ? action.leaves : [])).length;
  const isOne = missing.length === 1;
  const consequence = isOne
    ? t`until it arrives, anything that needs it is left unchanged.`
    : t`until they arrive, the members that need them are left unchanged.`;
  const areAllRequestsNew = newRequestCount === total;
  if (areAllRequestsNew)
    return note('waiting-for-certificates', hosts, {
      what: t`${total} ${total === 1 ? t`certificate needs` : t`certificates need`} to be signed by the external CA: ${names}.`,
      why: `${isOne ? t`A CSR is created for it` : t`CSRs are created for them`}; ${consequence}`,
    });
  return note('waiting-for-certificates', hosts, {
    what: `${formatMissing(waiting)}: ${names}.`,
    why: t`The external CA must sign ${isOne ? t`it` : t`them`}; ${consequence}`,
    remedy: [t`To list the CSRs and their locations:`, `etcd-wizard certs requests ${profileArg}`],
  });
}

/** "7 of 10 certificates are still missing". */
export const formatMissing = ({ missing, total }: Waiting): string =>
  total === 1
    ? t`The certificate is still missing`
    : t`${missing.length} of ${total} certificates ${missing.length === 1 ? t`is` : t`are`} still missing`;
