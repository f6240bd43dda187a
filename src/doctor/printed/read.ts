/** Turns what the commands of a pasted text printed into facts. */

import { anyOf } from '../any-of.ts';
import { readCertificates } from './certificates.ts';
import { readCluster } from './cluster.ts';
import { readFiles, readNetwork, readUnits } from './host.ts';
import { readPlannedCertificates } from './planned-certificates.ts';
import type { Printed, PrintedFacts, PrintedOutput } from './types.ts';

const ETCD_REQUEST =
  /\betcdctl\b.*\s(?:get|ls|put|set|del|rm|user|role|member|auth|lease|endpoint|cluster-health)\b|\bcurl\b.*:(?:2379|4001)\b/;
/** Commands that change etcd. Their second run may rightly end differently, so their outcome is not recorded. */
const WRITE_COMMAND =
  /\s(?:put|set|mk|mkdir|del|rm|add|remove|grant\S*|revoke\S*|delete|passwd|enable|disable|defrag)\b/;
const DENIED =
  /permission denied|insufficient credentials|authentication failed|invalid auth token|requires user authentication|user name (?:is empty|not found)/i;
const HAS_FAILED =
  /^(?:Error\b|curl: \()|deadline exceeded|connection refused|timed out|unavailable or misconfigured|is unhealthy|\b100: Key not found/im;

/** Records how a read request to etcd ended, so that repeated runs can be compared. */
function readOutcome({ command, rows }: PrintedOutput): PrintedFacts {
  if (!ETCD_REQUEST.test(command) || WRITE_COMMAND.test(command) || /\s-?-?(?:help|h)\b/.test(command)) return {};
  const text = rows.join('\n').trim();
  if (DENIED.test(text)) return { outcome: 'denied' };
  return { outcome: text === '' ? 'empty' : HAS_FAILED.test(text) ? 'failed' : 'answered' };
}

/** Ansible's line for a failed task, or for a failed item of a loop. */
const FAILED_TASK =
  /^\s*(?:fatal|failed): \[(?<host>[\w.:-]{1,253})(?: -> [^\]]{1,253})?\](?:: (?:FAILED|UNREACHABLE)!| \(item=.{1,200}?\)) =>/;
/** A failed start of etcd in Ansible's output. */
const START_FAILURE = anyOf([
  // Ansible's service module
  /Unable to (?:re)?start service \S{0,60}etcd/,
  // systemd's own message
  /Job for \S{0,60}etcd\S{0,20} failed/,
  // A task that runs systemctl
  /"cmd": ?\[?"[^\]]{0,400}?systemctl\b[^\]]{0,200}?\b(?:re)?(?:start|is-active|status)\b[^\]]{0,60}?etcd/,
]);
/** A task that checks the members after their start. It counts only with "connection refused": other errors may be the client's fault. */
const HEALTH_CHECK = /"cmd": ?\[?"[^\]]{0,400}?etcdctl\b[^\]]{0,300}?\b(?:health|status|cluster-health|member list)\b/;
const MISSING_SERVICE = /Could not find the requested service \S*etcd|Unit \S*etcd\S* (?:not found|could not be found)/;
const START_TIMEOUT = /timeout was exceeded|"stdout": ?"activating"|timed out/;

/** Reads which hosts Ansible could not start etcd on. The message of such a task is systemd’s, and has no reason. */
function readAnsibleTasks({ rows }: PrintedOutput): PrintedFacts {
  const failedStarts = rows.flatMap((row) => {
    const isRefusedHealthCheck = HEALTH_CHECK.test(row) && row.includes('connection refused');
    const isMissing = MISSING_SERVICE.test(row);
    const host =
      isRefusedHealthCheck || isMissing || START_FAILURE.test(row) ? FAILED_TASK.exec(row)?.groups?.host : undefined;
    return host === undefined
      ? []
      : { host, isWaiting: isRefusedHealthCheck || START_TIMEOUT.test(row), ...(isMissing && { isMissing }) };
  });
  return failedStarts.length > 0 ? { failedStarts } : {};
}

/** Reads the output of `date`, if JavaScript can parse it. */
function readTime({ command, rows }: PrintedOutput): PrintedFacts {
  const time = /^date\b/.test(command) ? Date.parse(rows[0] ?? '') : Number.NaN;
  return Number.isNaN(time) ? {} : { time };
}

const READERS = [
  readFiles,
  readCertificates,
  readPlannedCertificates,
  readNetwork,
  readCluster,
  readOutcome,
  readUnits,
  readAnsibleTasks,
  readTime,
];

export function readPrinted(outputs: readonly PrintedOutput[]): Printed[] {
  return outputs.flatMap((output) => {
    const facts: PrintedFacts = Object.assign({}, ...READERS.map((read) => read(output)));
    const { command, host, end } = output;
    return Object.keys(facts).length === 0 ? [] : [{ ...facts, command, ...(host !== undefined && { host }), end }];
  });
}
