import { t } from '../../../base/language.ts';
import { forEachMember, matchFirst } from '../../checks/helpers.ts';
import { detectSystemError } from '../file/shared.ts';
import { type Cause, DOWN, type Pattern } from '../types.ts';

/**
 * etcd reserves this many descriptors and does not start with fewer. Further clients wait without an error (embed,
 * reservedInternalFDNum).
 */
const RESERVED_FILES = 150;
/** etcd itself warns at 80 percent (etcdserver, monitorFileDescriptor). */
const FULL = 0.8;

const detectLowFileLimit = forEachMember(({ name, process, directives = [] }) => {
  const { used = 0, limit = Number.POSITIVE_INFINITY } = process?.openFiles ?? {};
  if (used >= Math.min(limit * FULL, limit - RESERVED_FILES))
    return t`etcd on ${name} has ${used} files and connections open; the limit is ${limit}, and etcd reserves ${RESERVED_FILES} of them.`;
  const set = directives.find(({ key }) => key === 'LimitNOFILE');
  // "soft:hard": the soft limit counts.
  const most = Number(set?.value.split(':')[0] ?? Number.NaN);
  return process === undefined && set !== undefined && most <= RESERVED_FILES
    ? t`etcd on ${name} has a limit of ${most} open files (${set.key}=${set.value}, ${set.from}), but needs more than ${RESERVED_FILES}.`
    : undefined;
});

/** A seccomp profile that is older than the image's C library, or a thread limit. */
const THREAD_PATTERNS: readonly Pattern[] = [
  {
    match:
      /(?:pthread_create|netpollBreak write) failed[:;] Operation not permitted|failed to create new OS thread .*errno=1\)/,
    title: t`This Docker is too old for the image, and forbids it a system call`,
    instructions: [
      t`Upgrade Docker (20.10.10 or later, with a current libseccomp and runc): its filter of system calls does not know a call that newer images make. Data and settings are sound.`,
      t`Until then an older image runs, or for a trial one without the filter: --security-opt seccomp=unconfined`,
    ],
    commands: ['sudo docker version', 'runc --version'],
  },
  {
    match:
      /failed to create new OS thread .*errno=11\)|increase max user processes|fork: (?:retry: )?Resource temporarily unavailable|fork rejected by pids|newosproc/,
    title: t`The user or the service of etcd may have no more processes and threads`,
    instructions: [
      t`Count the threads by user: another program of the same user may use them up. Let etcd run as a user of its own.`,
      t`Raise the limit that is reached: TasksMax= and LimitNPROC= in the unit, --pids-limit of a container, or "nproc" in /etc/security/limits.conf for what is started from a shell. Then start etcd again.`,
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
  title: t`A limit is too low: of open files, or of threads`,
  explanation: t`Each connection takes a file descriptor. Under systemd the limit is that of the unit (LimitNOFILE), not that of the shell. Threads are limited by TasksMax or the cgroup’s pids; an old Docker with a strict seccomp profile forbids them, too.`,
  patterns: [
    {
      match:
        /of the file descriptor limit is used|of file descriptors are used|file descriptor limit(?:\[\d+\])? of etcd process is too low|too many open files|EMFILE|ENFILE/,
      certainty: 'proved',
    },
    {
      match:
        /failed to create new OS thread|pthread_create failed|fork: (?:retry: )?Resource temporarily unavailable|cgroup: fork rejected by pids|newosproc/i,
      certainty: 'proved',
    },
  ],
  checks: [
    detectLowFileLimit,
    detectSystemError(/too many open files|Insufficient system resources/i),
    matchFirst(THREAD_PATTERNS),
  ],
  suggestedBy: { busy: 3 },
  // If etcd cannot open its ports or files at its start, it stops at once.
  leadsTo: [...DOWN, 'silent-port'],
  instructions: [
    t`Count the connections by client: one that opens new ones and never closes them uses up any limit. Correct or stop that client first.`,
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
        t`Count the connections by client: one that opens new ones and never closes them uses up any limit.`,
        t`A pod gets its limit of open files from the container runtime of its node: raise LimitNOFILE in the unit of containerd or CRI-O there, and restart it.`,
      ],
      commands: [({ status }) => status],
    },
    container: {
      instructions: [
        t`Count the connections by client: one that opens new ones and never closes them uses up any limit.`,
        t`Make the container anew with a higher limit: --ulimit nofile=65536:65536, or "ulimits:" in a compose file.`,
      ],
      commands: [({ settings }) => settings],
    },
  },
};
