/**
 * Members of an adopted cluster: built by hand or by another tool, and recorded by `adopt`. Until a member has this cluster's
 * configuration, the plan treats its process and data as ours, replaces its service in place and keeps its data. Pure.
 */

import { formatList } from '../base/format.ts';
import { t } from '../base/language.ts';
import { quoteAll } from '../base/quote.ts';
import { normalizeUrl } from '../etcd/members.ts';
import { getInit } from '../runtimes/init.ts';
import { listDataFolders } from '../runtimes/layout.ts';
import { planAction } from './action.ts';
import type { AdoptedMember, ControllerState } from './controller-state.ts';
import { describeServiceStop, planMoveAside } from './stop-member.ts';
import type { Action } from './types.ts';
import type { ClusterView, HostView } from './view.ts';

/**
 * Adopted members may serve without TLS until the first replay (a run that applies the whole profile) has converted
 * them all. The members of a kubeadm control plane always have TLS.
 */
export const canServeWithoutTls = ({ adopted = {} }: Pick<ControllerState, 'adopted'>): boolean =>
  Object.values(adopted).some(({ isControlPlane }) => !isControlPlane);

/** The client URLs of adopted members whose configuration a replay has yet to replace. */
export const listAdoptedUrls = ({ adopted = {} }: Pick<ControllerState, 'adopted'>): string[] =>
  Object.values(adopted).flatMap(({ settings, isControlPlane }) =>
    isControlPlane ? [] : (settings['advertise-client-urls'] ?? '').split(',').filter(Boolean).map(normalizeUrl),
  );

/** The trusted CA files in an adopted member's settings. */
export const listTrustFiles = (member: AdoptedMember | undefined): string[] => [
  ...new Set(['trusted-ca-file', 'peer-trusted-ca-file'].flatMap((flag) => member?.settings[flag] || [])),
];

/** In the first phase of a CA rotation, an adopted member only gets the new CA added to its trust files. */
export const isTrustUpdateOnly = (
  { input: { state } }: Pick<ClusterView, 'input'>,
  { originalSetup }: HostView,
): boolean => originalSetup !== undefined && state.rotation?.phase === 'trust';

/**
 * Prepares an adopted member for its new files while the others keep the quorum. Its data changes owner while it is stopped, so that
 * etcd writes no further file as the former user.
 */
export function planConversion({ input }: ClusterView, view: HostView): Action[] {
  const { name, originalSetup, layout, runtime, process, facts } = view;
  const { serviceName } = layout;
  // A static pod has no service to replace.
  if (originalSetup === undefined || serviceName === undefined || runtime.usesKubelet) return [];
  const init = getInit(facts.init);
  // The original service is stopped for good if its name is not the cluster's own.
  const otherService = originalSetup.service === serviceName ? undefined : originalSetup.service;
  const why = t`It belongs to the previous unit and would affect the new one; nothing is deleted.`;
  return [
    ...runtime.listOverrides(view).flatMap((path) => planMoveAside(name, layout, path, input.stamp, why)),
    ...(otherService === undefined
      ? []
      : planAction('stop-foreign', name, {
          id: `stop-member:${name}:${otherService}`,
          title: t`stop ${init.label(otherService)}; ${init.label(serviceName)} replaces it`,
          why: t`The member keeps its data and runs under the new service.`,
          ...describeServiceStop(init, otherService),
        })),
    ...(process?.user === 'etcd'
      ? []
      : planAction('mend', name, {
          id: `owner:${name}`,
          title: t`${otherService === undefined ? t`stop the member and ` : ''}make the etcd user own its data`,
          why: t`${process === undefined ? t`It may have run as another user` : t`It runs as ${process.user}`}; etcd gets a dedicated user.`,
          commands: [
            ...(otherService === undefined ? [init.start(serviceName, 'stop')] : []),
            `chown -hR etcd:etcd ${quoteAll(listDataFolders(layout))}`,
          ],
        })),
  ];
}

/**
 * Flags whose change is not listed one by one: etcd-wizard sets them, etcd stores them in its data, or a separate
 * message explains them.
 */
const UNREPORTED_FLAGS = [
  /^(name|data-dir|wal-dir|config-file|initial-.*)$/,
  /^(listen|advertise)-(client|peer)-urls$/,
  /^(peer-)?(cert|key|trusted-ca)-file$/,
  // The new lists of revoked certificates include the entries of the present ones.
  /^(client|peer)-crl-file$/,
  /^(peer-)?client-cert-auth$/,
  /^(logger|log-outputs?|debug)$/,
];

const getUrlHosts = (urls = ''): string[] =>
  urls.split(',').flatMap((url) => (URL.canParse(url) ? new URL(url).hostname : []));

/**
 * Lists the changes that clients and the administrator will notice, one sentence each.
 * @param before the member's settings when it was adopted, by flag
 * @param after this cluster's settings
 */
export function listNoticeableChanges(
  before: Readonly<Record<string, string>>,
  after: Readonly<Record<string, string>>,
): string[] {
  const newHosts = getUrlHosts(after['listen-client-urls']);
  const droppedListenHosts = getUrlHosts(before['listen-client-urls']).filter(
    (host) => !newHosts.includes(host) && host !== 'localhost',
  );
  const changes: string[] = [];
  if (droppedListenHosts.length > 0) {
    const wasEverywhere = droppedListenHosts.some((host) => ['0.0.0.0', '[::]'].includes(host));
    const where = wasEverywhere ? t`at every address of the host` : t`at ${formatList(droppedListenHosts)}`;
    changes.push(t`Clients can reach a member only at its own address and locally on its host, no longer ${where}.`);
  }
  const oldListenUrls = before['listen-client-urls'] ?? '';
  if (oldListenUrls.includes('http:') && !after['listen-client-urls']?.includes('http:'))
    changes.push(t`Clients without TLS are rejected: each needs an https:// endpoint and a certificate.`);
  if (oldListenUrls.includes('https:') && before['client-cert-auth'] !== 'true')
    changes.push(t`Clients need a certificate from the cluster’s CA; until now, any client was accepted.`);
  const flags = Object.keys(before).filter((flag) => !UNREPORTED_FLAGS.some((pattern) => pattern.test(flag)));
  const droppedFlags = flags.filter((flag) => after[flag] === undefined);
  const changedFlags = flags.filter((flag) => after[flag] !== undefined && after[flag] !== before[flag]);
  return [
    ...changes,
    ...droppedFlags.map((flag) => t`--${flag}=${before[flag]} is removed.`),
    ...changedFlags.map((flag) => t`--${flag} changes from ${before[flag]} to ${after[flag]}.`),
  ];
}
