/**
 * A check for the cause `service-environment`. Before it runs etcd, systemd performs named steps such as CHDIR and
 * USER, and logs the one that fails (systemd.exec). This file has the remedy for each step.
 */

import { t } from '../../../../base/language.ts';
import { inPastedText } from '../../../checks/helpers.ts';
import { quoteLine } from '../../../engine/patterns.ts';
import type { LogLine } from '../../../evidence.ts';
import { isOfOtherService } from '../../../log/manager.ts';
import type { Check, Remedy } from '../../types.ts';
import { START_AGAIN } from './unit-lines.ts';

interface StepFault extends Remedy {
  title: string;
  /** The unit directive that causes this step, such as "User". Its pasted line is quoted as evidence. */
  directive?: string;
}

/** Builds the remedy for a limit, priority or restriction that etcd does not need. */
const describeLimitFault = (directive: string): StepFault => ({
  title: t`systemd is not allowed to apply the unit’s ${directive}=, so it does not start etcd`,
  directive,
  instructions: [
    t`Remove ${directive}= from the unit or its drop-ins, or lower its value to what this system allows; etcd does not need it.`,
    t`In a container, the host sets the limits, and the unit cannot exceed them.`,
  ],
  commands: [({ settings }) => settings, ...START_AGAIN],
});

const describeOutputFault = (directive: string): StepFault => ({
  title: t`systemd cannot open the unit’s output file for etcd`,
  directive,
  instructions: t`Create the directory for the file in ${directive}=, or delete that line to send output to the journal. systemd opens the file before it runs etcd and does not create directories for it.`,
  commands: [({ settings }) => settings, ...START_AGAIN],
});

const describeFolderFault = (directive: string, parent: string): StepFault => ({
  title: t`systemd cannot create the directory set in the unit’s ${directive}=`,
  directive,
  instructions: t`Check ${parent}: a file or broken link may have that name, or the disk is full or read-only. Do not remove anything that holds etcd data; if the directory already exists, just delete the ${directive}= line.`,
  commands: [`ls -la ${parent}`, ({ settings }) => settings, ...START_AGAIN],
});

const ACCOUNT_FAULT: StepFault = {
  title: t`The unit runs etcd as a user or group that does not exist on this host`,
  directive: 'User',
  instructions: t`Create the account set in the unit’s User= and Group= and make it the owner of the data directory, or specify an existing account.`,
  commands: [
    ({ settings }) => settings,
    'sudo useradd --system --user-group --no-create-home --shell /usr/sbin/nologin {user}',
    'sudo chown -R {user}: /var/lib/etcd',
    ({ restart }) => restart,
  ],
};

const WORKING_DIRECTORY_FAULT: StepFault = {
  title: t`The unit’s working directory is missing, or its user cannot access it`,
  directive: 'WorkingDirectory',
  instructions: [
    t`Check whether WorkingDirectory= is on an unmounted disk: if so, mount it, because an empty directory in its place would let etcd start without its data.`,
    t`Otherwise, create the directory and assign it to the unit’s user, who also needs access to every parent directory.`,
  ],
  commands: [
    ({ settings }) => settings,
    'namei -l {directory}',
    'findmnt --target {directory}',
    ({ restart }) => restart,
  ],
};

const ROOT_DIRECTORY_FAULT: StepFault = {
  title: t`systemd cannot enter the unit’s root directory`,
  directive: 'RootDirectory',
  instructions: t`Correct the path in RootDirectory=, or mount its disk. Do not just delete the line: etcd’s paths, including its data directory, are inside that directory.`,
  commands: [({ settings }) => settings, ...START_AGAIN],
};

const INPUT_FAULT: StepFault = {
  title: t`systemd cannot open the unit’s standard input`,
  directive: 'StandardInput',
  instructions: t`Remove StandardInput= from the unit or its drop-ins; etcd reads no input.`,
  commands: [({ settings }) => settings, ...START_AGAIN],
};

const SANDBOX_FAULT: StepFault = {
  title: t`A path in the unit’s sandbox settings does not exist`,
  instructions: t`Create each path in the unit’s ReadWritePaths=, BindPaths=, ReadOnlyPaths= and InaccessiblePaths=, or mount its disk; a "-" prefix makes a path optional. The previous log line often shows the path.`,
  commands: [({ settings }) => settings, ...START_AGAIN],
};

/** The remedies by the name of the step. The step EXEC belongs to the cause `wrong-binary`. */
const FAULTS: Readonly<Record<string, StepFault>> = {
  CHDIR: WORKING_DIRECTORY_FAULT,
  CHROOT: ROOT_DIRECTORY_FAULT,
  USER: ACCOUNT_FAULT,
  GROUP: ACCOUNT_FAULT,
  STDIN: INPUT_FAULT,
  STDOUT: describeOutputFault('StandardOutput'),
  STDERR: describeOutputFault('StandardError'),
  NAMESPACE: SANDBOX_FAULT,
  STATE_DIRECTORY: describeFolderFault('StateDirectory', '/var/lib'),
  LOGS_DIRECTORY: describeFolderFault('LogsDirectory', '/var/log'),
  CACHE_DIRECTORY: describeFolderFault('CacheDirectory', '/var/cache'),
  RUNTIME_DIRECTORY: describeFolderFault('RuntimeDirectory', '/run'),
  CONFIGURATION_DIRECTORY: describeFolderFault('ConfigurationDirectory', '/etc'),
  NICE: describeLimitFault('Nice'),
  LIMITS: describeLimitFault('Limit…'),
  OOM_ADJUST: describeLimitFault('OOMScoreAdjust'),
  IOPRIO: describeLimitFault('IOSchedulingClass'),
  SETSCHEDULER: describeLimitFault('CPUSchedulingPolicy'),
  CPUAFFINITY: describeLimitFault('CPUAffinity'),
  NUMA_POLICY: describeLimitFault('NUMAPolicy'),
  CAPABILITIES: describeLimitFault('CapabilityBoundingSet'),
  NO_NEW_PRIVILEGES: describeLimitFault('NoNewPrivileges'),
  SECCOMP: describeLimitFault('SystemCallFilter'),
  ADDRESS_FAMILIES: describeLimitFault('RestrictAddressFamilies'),
  NETWORK: describeLimitFault('PrivateNetwork'),
  SELINUX_CONTEXT: describeLimitFault('SELinuxContext'),
  APPARMOR: describeLimitFault('AppArmorProfile'),
  BPF: describeLimitFault('RestrictFileSystems'),
};

const STEP = /\bstatus=2\d\d\/(?<code>[A-Z_]+)|\bFailed at step (?<step>[A-Z_]+) spawning/;
/** Messages that identify a step without naming it. systemd logs them just before the line that does. */
const REASONS: readonly (readonly [keyof typeof FAULTS, RegExp])[] = [
  ['CHDIR', /Changing to the requested working directory failed/],
  ['USER', /Failed to determine user credentials/],
  ['STDOUT', /Failed to set up standard output/],
  ['STDERR', /Failed to set up standard error/],
  ['NAMESPACE', /Failed to set up mount namespacing/],
];
const DENIED = /Permission denied|Operation not permitted/;

const readStepName = ({ raw }: LogLine): string | undefined => {
  const { code, step } = STEP.exec(raw)?.groups ?? {};
  return code ?? step ?? REASONS.find(([, pattern]) => pattern.test(raw))?.[0];
};

/** Reads {user} and {directory} from the pasted unit; the defaults are those of etcd's packages. */
function readValues(lines: readonly LogLine[]): Record<string, string> {
  const find = (key: string) =>
    lines.flatMap(({ raw }) => new RegExp(String.raw`^${key}=-?(\S+)$`).exec(raw)?.[1] ?? [])[0];
  return { user: find('User') ?? 'etcd', directory: find('WorkingDirectory') ?? '/var/lib/etcd' };
}

/**
 * What systemd could not do before it ran etcd: each step has a name, and an exit code of its own (systemd.exec,
 * "Process Exit Codes").
 */
export const detectFailedUnitStep: Check = inPastedText(({ lines }) => {
  const failureLines = lines.filter((line) => readStepName(line) !== undefined && !isOfOtherService(line, lines));
  const [step = ''] = failureLines.flatMap((line) => readStepName(line) ?? []);
  const fault = FAULTS[step];
  // An LXC container that forbids mounts has a cause of its own.
  if (fault === undefined || (step === 'NAMESPACE' && failureLines.some(({ raw }) => DENIED.test(raw)))) return [];
  const { directive } = fault;
  const directiveLines = lines.filter(({ raw }) => directive !== undefined && raw.startsWith(`${directive}=`));
  return {
    title: fault.title,
    text: [...failureLines, ...directiveLines].map(quoteLine),
    hosts: failureLines.flatMap(({ host }) => host ?? []).slice(0, 1),
    values: readValues(lines),
    lines: failureLines,
    instructions: fault.instructions,
    commands: fault.commands,
  };
});
