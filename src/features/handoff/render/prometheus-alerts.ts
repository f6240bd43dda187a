/** Alert rules for Prometheus, with the names and limits of etcd's own (contrib/mixin). Pure. */

interface Alert {
  name: string;
  severity: 'warning' | 'critical';
  /** How long the condition has to hold before the alert fires. */
  for: string;
  expr: string;
  summary: string;
}

/** The gRPC codes of server faults. Codes that the caller causes, such as NotFound and Canceled, are left out. */
const SERVER_ERRORS = 'Unknown|FailedPrecondition|ResourceExhausted|Internal|Unavailable|DataLoss|DeadlineExceeded';
/** The gauges that `certs list --textfile` writes: when a certificate expires, and when it is due for renewal. */
export const EXPIRY_METRIC = 'etcd_wizard_certificate_expiry_timestamp_seconds';
export const DUE_METRIC = 'etcd_wizard_certificate_due_timestamp_seconds';

const alert = (name: string, severity: Alert['severity'], minutes: number, expr: string, summary: string): Alert => ({
  name,
  severity,
  for: `${minutes}m`,
  expr,
  summary,
});

/** @param job name of the scrape job */
export const listAlerts = (cluster: string, job: string): Alert[] => [
  ...listMemberAlerts(job),
  ...listCertificateAlerts(cluster),
];

function listMemberAlerts(job: string): Alert[] {
  const select = (metric: string, extraLabels = '') => `${metric}{job="${job}"${extraLabels}}`;
  const p99 = (metric: string) => `histogram_quantile(0.99, rate(${select(`${metric}_bucket`)}[5m]))`;
  const calls = (extraLabels?: string) =>
    `sum by (job, grpc_method) (rate(${select('grpc_server_handled_total', extraLabels)}[5m]))`;
  const failedCallsPercent = `100 * ${calls(`, grpc_code=~"${SERVER_ERRORS}"`)} / ${calls()}`;
  const [used, size] = [select('etcd_mvcc_db_total_size_in_use_in_bytes'), select('etcd_mvcc_db_total_size_in_bytes')];
  const member = '{{ $labels.instance }}';
  return [
    alert('etcdMembersDown', 'warning', 20, `${select('up')} == 0`, `${member} is down`),
    alert(
      'etcdInsufficientMembers',
      'critical',
      3,
      // Summing by job also works if targets have more labels. etcd's own expression would then take each member for a cluster.
      `sum by (job) (${select('up')}) < (count by (job) (${select('up')}) + 1) / 2`,
      'Too few members are up for a quorum',
    ),
    alert('etcdNoLeader', 'critical', 1, `${select('etcd_server_has_leader')} == 0`, `${member} has no leader`),
    alert(
      'etcdHighNumberOfLeaderChanges',
      'warning',
      5,
      `max by (job) (increase(${select('etcd_server_leader_changes_seen_total')}[15m])) >= 4`,
      'The leader changed {{ $value }} times in 15 minutes',
    ),
    alert(
      'etcdHighFsyncDurations',
      'warning',
      10,
      `${p99('etcd_disk_wal_fsync_duration_seconds')} > 0.5`,
      `The disk of ${member} is slow`,
    ),
    alert(
      'etcdHighFsyncDurations',
      'critical',
      10,
      `${p99('etcd_disk_wal_fsync_duration_seconds')} > 1`,
      `The disk of ${member} is very slow`,
    ),
    alert(
      'etcdHighCommitDurations',
      'warning',
      10,
      `${p99('etcd_disk_backend_commit_duration_seconds')} > 0.25`,
      `${member} commits slowly`,
    ),
    alert(
      'etcdMemberCommunicationSlow',
      'warning',
      10,
      `${p99('etcd_network_peer_round_trip_time_seconds')} > 0.15`,
      `${member} reaches another member slowly`,
    ),
    alert(
      'etcdHighNumberOfFailedProposals',
      'warning',
      15,
      `rate(${select('etcd_server_proposals_failed_total')}[15m]) > 5`,
      `Writes through ${member} fail`,
    ),
    alert(
      'etcdDatabaseQuotaLowSpace',
      'critical',
      10,
      `100 * ${size} / ${select('etcd_server_quota_backend_bytes')} > 95`,
      `The database of ${member} is nearly full`,
    ),
    alert(
      'etcdDatabaseHighFragmentationRatio',
      'warning',
      10,
      // Databases with less than 100 MiB in use are ignored.
      `${used} / ${size} < 0.5 and ${used} > 104857600`,
      `Half of ${member}’s database is unused: defragment it`,
    ),
    alert(
      'etcdHighNumberOfFailedGRPCRequests',
      'warning',
      10,
      `${failedCallsPercent} > 1`,
      'Calls of {{ $labels.grpc_method }} fail',
    ),
    alert(
      'etcdHighNumberOfFailedGRPCRequests',
      'critical',
      5,
      `${failedCallsPercent} > 5`,
      'Calls of {{ $labels.grpc_method }} fail',
    ),
  ];
}

function listCertificateAlerts(cluster: string): Alert[] {
  const [expiry, due] = [EXPIRY_METRIC, DUE_METRIC].map((metric) => `${metric}{cluster="${cluster}"}`);
  const certificate = 'The {{ $labels.certificate }} certificate of {{ $labels.host }}';
  const timeLeft = '{{ $value | humanizeDuration }}';
  return [
    alert(
      'etcdCertificateExpiresSoon',
      'warning',
      60,
      // Fires halfway between the renewal date and the expiry, but no earlier than 30 days (2592000 s) before the
      // expiry.
      `${expiry} - time() < clamp_max((${expiry} - ${due}) / 2, 2592000)`,
      `${certificate} expires in ${timeLeft}`,
    ),
    alert('etcdCertificateExpired', 'critical', 1, `${expiry} - time() < 0`, `${certificate} has expired`),
  ];
}
