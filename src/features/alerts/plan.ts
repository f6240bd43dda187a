/** Plans the job by which hosts send alerts. */

import { posix } from 'node:path';
import type { HostFacts } from '../../base/facts.ts';
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { sha256 } from '../../base/sha256.ts';
import type { HostTimerFiles } from '../../etcd/host-timers.ts';
import { NOTIFY } from '../../etcd/host-timers.ts';
import { planAction } from '../../plan/action.ts';
import { warn } from '../../plan/finding.ts';
import { type JobHost, type JobPlan, LAST_ROUND } from '../../plan/host-jobs.ts';
import { isTimerOff, listStaleFiles, planTimerRemoval } from '../../plan/host-timers.ts';
import type { Check } from '../../plan/preflight/check.ts';
import { explainUpdate, isSetUp, readLastResult } from '../../plan/timer-result.ts';
import type { Action } from '../../plan/types.ts';
import type { ClusterView, HostView } from '../../plan/view.ts';
import { findService, isUnencrypted, type NotifyDestination, needsSecret } from '../../profile/notify-services.ts';
import { findAlertFailure } from './failure.ts';
import { canMoveWithoutToken, isSetUpFor } from './host-secret.ts';

declare module '../../plan/types.ts' {
  interface FeatureActions {
    /** The service's secret is added when the files are written. */
    'host-notify': HostTimerFiles;
  }
}

declare module '../../plan/input.ts' {
  interface JobInput {
    /** The job's files by member name; absent while alerts are off. */
    alertFiles?: Record<string, HostTimerFiles>;
    /** SHA-256 of the service's new secret, if there is one. */
    notifySecret?: string;
  }
}

export const WATCH_FILE = posix.join(NOTIFY.folder, 'watch.sh');
/** The service's password, token or address; empty if it needs none. */
export const SECRET_FILE = posix.join(NOTIFY.folder, 'secret');

const planRemoval = (host: JobHost, why: string): Action[] =>
  planTimerRemoval(NOTIFY, host, { id: 'host-notify-end', title: t`turn off alerts`, why });

export const hasSecretFor = (notify: NotifyDestination, { files }: HostFacts): boolean =>
  files[SECRET_FILE] !== undefined && isSetUpFor(notify, files[NOTIFY.settings]?.content);

/**
 * Whether the secret is available. One host is enough, because the others copy it from there. An empty secret on a host
 * also counts if the service's token is optional.
 */
const isSecretAvailable = ({ input, hosts }: ClusterView, notify: NotifyDestination): boolean =>
  input.notifySecret !== undefined ||
  needsSecret(notify) === 'no' ||
  hosts.some(
    ({ facts }) => hasSecretFor(notify, facts) || canMoveWithoutToken(notify, facts.files[SECRET_FILE]?.sha256),
  );

function planAlerts(cluster: ClusterView, view: HostView): Action[] {
  const { profile, alertFiles, notifySecret } = cluster.input;
  const { name, facts, layout } = view;
  // A member of the local cluster of `try` gets no alert job.
  if (layout.kind === 'embedded') return [];
  if (profile.notify === undefined) return planRemoval(view, t`The profile does not enable them.`);
  const wanted = alertFiles?.[name];
  if (wanted === undefined || !isSecretAvailable(cluster, profile.notify)) return [];
  const staleFiles = listStaleFiles(facts, wanted);
  const last = readLastResult(facts.files[NOTIFY.result]?.content);
  const hostSecretHash = facts.files[SECRET_FILE]?.sha256;
  // Without a new secret, whichever one the host has will do.
  const hasSecret = notifySecret === undefined ? hostSecretHash !== undefined : hostSecretHash === notifySecret;
  if (staleFiles.length === 0 && isSetUp(last) && hasSecret && !isTimerOff(facts, NOTIFY)) return [];
  return planAction('host-notify', name, {
    title: t`monitor the other hosts and alert ${profile.notify.to} when the cluster needs attention`,
    why:
      // "unready": the job's first run, which sends a test message, failed.
      last?.state === 'unready'
        ? t`The last attempt failed. ${last.text}`
        : (explainUpdate(staleFiles, last) ?? t`Enabled in the profile (notify).`),
    commands: [
      ...(staleFiles.length > 0 ? [`# ${formatList(staleFiles.map(({ path }) => path))}`] : []),
      ...wanted.start,
    ],
    files: wanted.files,
    start: wanted.start,
    round: LAST_ROUND,
  });
}

const checkEncryption: Check = ({ input: { profile, notifySecret }, hosts }) => {
  // For ntfy and Matrix, the first part of the destination is the server's URL.
  const [server = ''] = findService(profile.notify?.to ?? '')?.parts ?? [];
  const secretHashes =
    notifySecret === undefined ? hosts.map(({ facts }) => facts.files[SECRET_FILE]?.sha256) : [notifySecret];
  const isMissingOrEmpty = (hash: string | undefined) => hash === undefined || hash === sha256('');
  if (!isUnencrypted(server) || secretHashes.every(isMissingOrEmpty)) return [];
  return warn('notify-token-unencrypted', hosts, {
    what: t`The hosts send the access token to ${server} unencrypted.`,
    why: t`Anyone on the network can read it and use the account.`,
    remedy: [t`Use an https:// URL if the server supports it.`],
  });
};

/** Only warns, because the cluster itself works without alerts. */
const checkAlerts: Check = (cluster) => {
  const { input, hosts, profileArg } = cluster;
  const { notify } = input.profile;
  if (notify === undefined) return [];
  if (!isSecretAvailable(cluster, notify))
    return warn('notify-secret-missing', hosts, {
      // The run goes on, but cannot do all that the profile asks for.
      isUnmet: true,
      what: t`The hosts cannot send alerts to ${notify.to}: none of them has the password or token.`,
      why: t`It is not in the profile, and this computer has no copy.`,
      remedy: [t`To provide it:`, `etcd-wizard notify ${profileArg}`],
    });
  const failures = hosts.flatMap(({ name, facts }) => {
    const result = facts.files[NOTIFY.result]?.content;
    const last = readLastResult(result);
    const why = isSetUp(last) && findAlertFailure(result, input.now)?.why;
    if (!why) return [];
    return warn('host-notify-failed', [name], {
      what: t`${name} cannot alert you if the cluster needs attention.`,
      why,
      remedy: [
        t`The host keeps retrying. To retry now, run on that host:`,
        `sudo ${WATCH_FILE} first`,
        ...(needsSecret(notify) === 'no'
          ? []
          : [t`To replace an expired password or token:`, `etcd-wizard notify ${profileArg}`]),
      ],
    });
  });
  return [failures, checkEncryption(cluster)];
};

export const ALERTS_PLAN: JobPlan = {
  timer: NOTIFY,
  fields: ['notify'],
  isEnabled: ({ notify }) => notify !== undefined,
  listFiles: () => ({
    files: [NOTIFY.settings, WATCH_FILE, NOTIFY.result, ...Object.values(NOTIFY.starters)],
    secrets: [SECRET_FILE],
  }),
  listTools: () => ['curl', 'openssl'],
  toolsReason: t`The host checks the members with curl and openssl, whichever service delivers the alerts.`,
  check: checkAlerts,
  plan: planAlerts,
  planRemoval,
};
