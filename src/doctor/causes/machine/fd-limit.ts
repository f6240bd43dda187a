/** Cause: etcd has reached its limit of open files or threads. */

import { t } from '../../../base/language.ts';
import { anyCaseOf, anyOf } from '../../any-of.ts';
import { forEachMember, matchFirst } from '../../checks/helpers.ts';
import { detectSystemError } from '../file/shared.ts';
import { type Cause, DOWNTIME_EFFECTS, type Pattern } from '../types.ts';

/**
 * etcd reserves this many file descriptors for itself, and does not start with a lower limit (embed,
 * reservedInternalFDNum). Once clients have used up the rest, further ones wait without an error.
 */
const RESERVED_FILES = 150;
/** etcd itself warns at 80 percent (etcdserver, monitorFileDescriptor). */
const WARNING_SHARE = 0.8;

const detectLowFileLimit = forEachMember(({ name, process, directives = [] }) => {
  const { used = 0, limit = Number.POSITIVE_INFINITY } = process?.openFiles ?? {};
  if (used >= Math.min(limit * WARNING_SHARE, limit - RESERVED_FILES))
    return t`etcd on ${name} has ${used} files and connections open; the limit is ${limit}, and etcd reserves ${RESERVED_FILES} of them.`;
  const directive = directives.find(({ key }) => key === 'LimitNOFILE');
  // "soft:hard": the soft limit counts.
  const unitLimit = Number(directive?.value.split(':')[0] ?? Number.NaN);
  return process === undefined && directive !== undefined && unitLimit <= RESERVED_FILES
    ? t`etcd on ${name} has a limit of ${unitLimit} open files (${directive.key}=${directive.value}, ${directive.from}), but needs more than ${RESERVED_FILES}.`
    : undefined;
});

/** A seccomp profile that is older than the image's C library, or a thread limit. */
const THREAD_PATTERNS: readonly Pattern[] = [
  {
    match:
      /(?:pthread_create|netpollBreak write) failed[:;] Operation not permitted|failed to create new OS thread .*errno=1\)/,
    title: t`This Docker version is too old for the image and blocks a system call`,
    instructions: [
      t`Upgrade Docker (20.10.10 or later, with a current libseccomp and runc): its system call filter does not recognize a call that newer images make. The data and settings are fine.`,
      t`Until then, use an older image, or test without the filter: --security-opt seccomp=unconfined`,
    ],
    commands: ['sudo docker version', 'runc --version'],
  },
  {
    match: anyOf([
      /failed to create new OS thread .*errno=11\)/,
      'increase max user processes',
      /fork: (?:retry: )?Resource temporarily unavailable/,
      'fork rejected by pids',
      'newosproc',
    ]),
    title: t`etcd’s user or service has reached its process and thread limit`,
    instructions: [
      t`Count threads by user: another program running as the same user may be using them up. Run etcd as a dedicated user.`,
      t`Raise the limit that was reached: TasksMax= and LimitNPROC= in the unit, --pids-limit for a container, or "nproc" in /etc/security/limits.conf for processes started from a shell. Then start etcd again.`,
    ],
    commands: [
      'ps -eLo user= | sort | uniq -c | sort -n | tail',
      ({ select }) => select('TasksMax', 'LimitNPROC'),
      ({ restart }) => restart,
    ],
  },
];

export const fdLimit: Cause = {
  id: 'fd-limit',
  family: 'machine',
  title: t`The open file or thread limit is too low`,
  explanation: t`Each connection uses a file descriptor. Under systemd, the unit’s limit (LimitNOFILE) applies, not the shell’s. Threads are limited by TasksMax or the cgroup’s pids; an old Docker with a strict seccomp profile also blocks them.`,
  patterns: [
    {
      match: anyOf([
        'of the file descriptor limit is used',
        'of file descriptors are used',
        /file descriptor limit(?:\[\d+\])? of etcd process is too low/,
        'too many open files',
        'EMFILE',
        'ENFILE',
      ]),
      certainty: 'proved',
    },
    {
      match: anyCaseOf([
        'failed to create new OS thread',
        'pthread_create failed',
        /fork: (?:retry: )?Resource temporarily unavailable/,
        'cgroup: fork rejected by pids',
        'newosproc',
      ]),
      certainty: 'proved',
    },
  ],
  checks: [
    detectLowFileLimit,
    detectSystemError(/too many open files|Insufficient system resources/i),
    matchFirst(THREAD_PATTERNS),
  ],
  rankAfterEvent: { busy: 3 },
  // If etcd cannot open its ports or files at its start, it stops at once.
  leadsTo: [...DOWNTIME_EFFECTS, 'silent-port'],
  instructions: [
    t`Count connections by client: a client that leaks connections exhausts any limit. Fix or stop that client first.`,
    t`Set LimitNOFILE=65536 in the unit, or raise TasksMax for threads, then daemon-reload and restart.`,
  ],
  commands: [
    `ss -Htn state established '( sport = :2379 )' | awk '{ sub(/:[0-9]+$/, "", $4); print $4 }' | sort | uniq -c | sort -n`,
    ({ select }) => select('LimitNOFILE', 'TasksMax'),
    'cat /proc/"$(pidof etcd)"/limits',
  ],
  fixedBy: 'replay',
  unitDirectives: /^(?:LimitNOFILE|TasksMax|LimitNPROC)$/,
  remedies: {
    pod: {
      instructions: [
        t`Count connections by client: a client that leaks connections exhausts any limit.`,
        t`A pod inherits its open file limit from the node’s container runtime: raise LimitNOFILE in the node’s containerd or CRI-O unit and restart it.`,
      ],
      commands: [({ status }) => status],
    },
    container: {
      instructions: [
        t`Count connections by client: a client that leaks connections exhausts any limit.`,
        t`Recreate the container with a higher limit: --ulimit nofile=65536:65536, or "ulimits:" in a compose file.`,
      ],
      commands: [({ settings }) => settings],
    },
  },
};
