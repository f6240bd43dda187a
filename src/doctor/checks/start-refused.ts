/** The refusals that the start check in a member's service logs (runtimes/start-check/start-check.sh). */

import type { LogLine } from '../evidence.ts';

/** For a static pod, it is the kubelet that refuses (runtimes/static-pod/manifest.ts). */
export const WAL_MISSING =
  /Start check: \S+ does not start: its write-ahead log is missing|(?:failed for volume|unmounted volumes=)\W{1,4}etcd-start-check\b/;

const matchRefusal = (reason: string): RegExp =>
  new RegExp(
    String.raw`Start check: \S+ does not start: the cluster at \S+ ${reason}(?: \(recorded in (?<record>/.{1,300}?/member/(?:refused|left-out))\))?`,
  );
export const LEFT_OUT = matchRefusal('was restored or rescued without it');
export const REVOKED = matchRefusal('rejects its certificate');

/** systemd reports such a refusal as a failed ExecStartPre= command, which is no fault of the unit. */
export const isStartRefusal = ({ raw }: Pick<LogLine, 'raw'>): boolean => /Start check: \S+ does not start: /.test(raw);
