/** Builds a health report from the members' answers, whether the health pane or the doctor has asked them. */

import { formatList } from '../base/format.ts';
import { t } from '../base/language.ts';
import type { EtcdMember } from '../etcd/members.ts';
import { isHttp } from '../etcd/peer-tls.ts';
import type { Progress } from '../plan/unfinished.ts';
import type { SizeRecord } from './database-size.ts';
import { evaluateHealth } from './evaluate.ts';
import type {
  ClusterHealth,
  FeatureCheck,
  FeatureHealth,
  HealthContext,
  PlainPeer,
  RecordedCertificate,
  Sample,
  Unmet,
} from './types.ts';

/** What this computer has saved: unfinished runs, warnings, an outdated profile export, and edits that are not applied yet. */
type Records = Progress & Pick<HealthContext, 'warnings'> & Pick<ClusterHealth, 'outdatedPack' | 'unappliedEdits'>;

export interface ReportOptions
  extends Pick<
    HealthContext,
    'expected' | 'renewsOnHosts' | 'isThrowaway' | 'upgradeTo' | 'insteadOfUpgrade' | 'quotaBytes'
  > {
  /**
   * Certificates that were installed on the members' hosts. Peer and client certificates are not seen on the client
   * port.
   */
  recorded?: readonly RecordedCertificate[];
  featureChecks?: readonly FeatureCheck[] | undefined;
  /** Records how many bytes the largest database has in use. @returns all recorded sizes, the latest last */
  recordSize?: (bytes: number) => Promise<readonly SizeRecord[]>;
  /** What this computer's records add to a report. Called with each sample. */
  readRecords?: () => Promise<Records>;
  /** Set for a saved cluster. */
  replayCommand?: string;
  /** Such limits need etcd's authentication. */
  hasLimitedClients?: boolean;
}

/** What the members answered. */
export interface Observation {
  samples: readonly Sample[];
  members: readonly EtcdMember[] | undefined;
  /** Undefined if no member was asked. */
  usesAuth: boolean | undefined;
  /** Members whose peer port answered without TLS. */
  plainPorts?: readonly string[] | undefined;
  brokenLinks?: HealthContext['brokenLinks'];
}

export interface Extras extends Records {
  features: FeatureHealth[];
}

/**
 * Reads what features and this computer's records add to a report. It needs no sample, so it can run while the members
 * answer.
 */
export async function readExtras({ featureChecks = [], readRecords }: ReportOptions): Promise<Extras> {
  const [features, records] = await Promise.all([Promise.all(featureChecks.map((check) => check())), readRecords?.()]);
  return { features, ...records };
}

export async function buildHealthReport(
  options: ReportOptions,
  { samples, members, usesAuth, plainPorts = [], brokenLinks }: Observation,
  { features, unfinished = [], running, waitingRotation, warnings = [], outdatedPack, unappliedEdits }: Extras,
): Promise<ClusterHealth> {
  const { expected, replayCommand, hasLimitedClients } = options;
  const lacksLimits = hasLimitedClients && usesAuth === false;
  // A replay refuses to run beside another operation, or while a host is off.
  const isBusy = unfinished.length > 0 || running !== undefined;
  const canReplay = replayCommand !== undefined && !isBusy && samples.every(({ failedAt }) => failedAt === undefined);
  const unapplied = [
    ...(lacksLimits ? [t`Client access limits are disabled: every client can read and write all keys.`] : []),
    ...features.flatMap(({ notSetUp }) => notSetUp ?? []),
  ].map((problem) => (canReplay ? [problem, t`To enable them: ${replayCommand}`].join(' ') : problem));
  const leaking = samples.flatMap(({ endpoint, gatewayUser }) => (gatewayUser === undefined ? [] : endpoint.name));
  const leaks = leaking.length > 0 ? [describeGatewayLeak(leaking, replayCommand)] : [];
  const canRetryBackups = canReplay && features.some(({ unmet }) => unmet?.backups === 'failing');
  const bytesInUse = Math.max(...samples.flatMap(({ dbInUseBytes }) => dbInUseBytes ?? []));
  const health = evaluateHealth(samples, {
    now: Date.now(),
    expected,
    listedMembers: members,
    extraCertificates: options.recorded?.map(({ member, certificate }) => ({ name: member, certificate })),
    renewsOnHosts: options.renewsOnHosts,
    features,
    // Without a profile (`expected`), nothing says that peers should use TLS.
    plainPeers: expected && listPlainPeers(plainPorts, members),
    brokenLinks,
    isThrowaway: options.isThrowaway,
    upgradeTo: options.upgradeTo,
    insteadOfUpgrade: options.insteadOfUpgrade,
    quotaBytes: options.quotaBytes,
    sizes: bytesInUse > 0 ? await options.recordSize?.(bytesInUse) : undefined,
    unfinished,
    running,
    waitingRotation,
    warnings: [
      ...(canRetryBackups ? [t`To retry the backups: ${replayCommand}`] : []),
      ...leaks,
      ...unapplied,
      ...warnings,
    ],
  });
  // A cluster that does not serve has more urgent problems, and may have no data to put into a new kit.
  const isServing = health.state === 'healthy' || health.state === 'degraded';
  const remarks = outdatedPack && isServing ? [...health.remarks, outdatedPack.remark] : health.remarks;
  const report = {
    ...health,
    remarks,
    ...(outdatedPack && { outdatedPack }),
    ...(unappliedEdits && { unappliedEdits }),
  };
  const areLimitsFailing = lacksLimits || (hasLimitedClients && leaks.length > 0);
  return withUnmet(report, [
    ...features.map(({ unmet }) => unmet),
    { limits: areLimitsFailing ? 'failing' : undefined },
  ]);
}

const describeGatewayLeak = (members: readonly string[], replayCommand: string | undefined): string =>
  [
    t`A client certificate without a common name can bypass etcd’s logins on ${formatList(members)}: the server certificate has the name of an etcd user, and JSON requests get that user’s rights.`,
    replayCommand === undefined
      ? t`Issue server certificates with a common name that no etcd user has, and restart the members.`
      : t`To replace it: ${replayCommand}`,
  ].join(' ');

/** Guard: a cluster is not healthy while a part of its profile is seen to be without effect. What is unknown does not count. */
function withUnmet(health: ClusterHealth, parts: readonly (Unmet | undefined)[]): ClusterHealth {
  const entries = parts.flatMap((part) => Object.entries(part ?? {})).filter(([, code]) => code !== undefined);
  if (entries.length === 0) return health;
  return {
    ...health,
    state: health.state === 'healthy' ? 'degraded' : health.state,
    unmet: Object.fromEntries(entries),
  };
}

/** Members without peer TLS. `listed`: the member list has an http URL. `mismatched`: only the probed port is plain. */
function listPlainPeers(probed: readonly string[], members: readonly EtcdMember[] = []): Map<string, PlainPeer> {
  const listed = members.filter(({ peerUrls }) => peerUrls.some(isHttp));
  return new Map([
    ...probed.map((name) => [name, 'mismatched'] as const),
    ...listed.map(({ name }) => [name, 'listed'] as const),
  ]);
}
