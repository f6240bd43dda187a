/** Steps that systemd failed to perform before running etcd (systemd.exec). */

import { t } from '../../../../base/language.ts';
import { inPastedText } from '../../../checks/helpers.ts';
import { quoteLine } from '../../../engine/patterns.ts';
import type { LogLine } from '../../../evidence.ts';
import { isOfOtherService } from '../../../log/manager.ts';
import type { Check, Remedy } from '../../types.ts';
import { START_AGAIN } from './unit-lines.ts';

interface StepFault extends Remedy {
  title: string;
  /** Line of the unit that has the value. */
  directive?: string;
}

/** A limit or priority that etcd does not need. */
const createLimit = (directive: string): StepFault => ({
  title: t`systemd may not apply ${directive}= of the unit, so it does not start etcd`,
  directive,
  instructions: [
    t`Take the line ${directive}= out of the unit or its drop-ins, or lower its value to what this system allows; etcd does not need it.`,
    t`In a container the host decides what is allowed, and the unit may not ask for more.`,
  ],
  commands: [({ settings }) => settings, ...START_AGAIN],
});

const createOutput = (directive: string): StepFault => ({
  title: t`systemd cannot open the file that the unit names for etcd’s output`,
  directive,
  instructions: t`Create the folder of the file in ${directive}=, or delete that line: the output then goes to the journal. systemd opens the file before it runs etcd, and makes no folders for it.`,
  commands: [({ settings }) => settings, ...START_AGAIN],
});

const createFolder = (directive: string, parent: string): StepFault => ({
  title: t`systemd cannot make the folder that the unit names in ${directive}=`,
  directive,
  instructions: t`Look at ${parent}: a file or a broken link may have that name, or its disk is full or read-only. Remove nothing that holds etcd’s data; deleting the line ${directive}= is enough if the folder exists already.`,
  commands: [`ls -la ${parent}`, ({ settings }) => settings, ...START_AGAIN],
});

const ACCOUNT: StepFault = {
  title: t`The unit starts etcd as a user or group that this host does not have`,
  directive: 'User',
  instructions: t`Create the account that User= and Group= of the unit name, and give it the data directory; or write an account there that exists.`,
  commands: [
    ({ settings }) => settings,
    'sudo useradd --system --user-group --no-create-home --shell /usr/sbin/nologin {user}',
    'sudo chown -R {user}: /var/lib/etcd',
    ({ restart }) => restart,
  ],
};

const FOLDER: StepFault = {
  title: t`The working directory of the unit is missing, or its user may not enter it`,
  directive: 'WorkingDirectory',
  instructions: [
    t`See whether the folder in WorkingDirectory= is on a disk that is not mounted: then mount it, because an empty folder in its place would let etcd start without its data.`,
    t`Otherwise create the folder, and give it to the user of the unit, who also needs access to every folder above it.`,
  ],
  commands: [
    ({ settings }) => settings,
    'namei -l {directory}',
    'findmnt --target {directory}',
    ({ restart }) => restart,
  ],
};

const SANDBOX: StepFault = {
  title: t`A path that the unit names for its sandbox does not exist`,
  instructions: t`Create each path in ReadWritePaths=, BindPaths=, ReadOnlyPaths= and InaccessiblePaths= of the unit, or mount its disk; "-" before a path lets systemd go on without it. The line before this one often names the path.`,
  commands: [({ settings }) => settings, ...START_AGAIN],
};

/** EXEC is `wrong-binary`. */
const FAULTS: Readonly<Record<string, StepFault>> = {
  CHDIR: FOLDER,
  CHROOT: createLimit('RootDirectory'),
  USER: ACCOUNT,
  GROUP: ACCOUNT,
  STDIN: createOutput('StandardInput'),
  STDOUT: createOutput('StandardOutput'),
  STDERR: createOutput('StandardError'),
  NAMESPACE: SANDBOX,
  STATE_DIRECTORY: createFolder('StateDirectory', '/var/lib'),
  LOGS_DIRECTORY: createFolder('LogsDirectory', '/var/log'),
  CACHE_DIRECTORY: createFolder('CacheDirectory', '/var/cache'),
  RUNTIME_DIRECTORY: createFolder('RuntimeDirectory', '/run'),
  CONFIGURATION_DIRECTORY: createFolder('ConfigurationDirectory', '/etc'),
  NICE: createLimit('Nice'),
  LIMITS: createLimit('Limit…'),
  OOM_ADJUST: createLimit('OOMScoreAdjust'),
  IOPRIO: createLimit('IOSchedulingClass'),
  SETSCHEDULER: createLimit('CPUSchedulingPolicy'),
  CPUAFFINITY: createLimit('CPUAffinity'),
  NUMA_POLICY: createLimit('NUMAPolicy'),
  CAPABILITIES: createLimit('CapabilityBoundingSet'),
  NO_NEW_PRIVILEGES: createLimit('NoNewPrivileges'),
  SECCOMP: createLimit('SystemCallFilter'),
  ADDRESS_FAMILIES: createLimit('RestrictAddressFamilies'),
  NETWORK: createLimit('PrivateNetwork'),
  SELINUX_CONTEXT: createLimit('SELinuxContext'),
  APPARMOR: createLimit('AppArmorProfile'),
  BPF: createLimit('RestrictFileSystems'),
};

const STEP = /\bstatus=2\d\d\/(?<code>[A-Z_]+)|\bFailed at step (?<step>[A-Z_]+) spawning/;
/** The reason, which systemd logs before the step. */
const REASONS: readonly (readonly [keyof typeof FAULTS, RegExp])[] = [
  ['CHDIR', /Changing to the requested working directory failed/],
  ['USER', /Failed to determine user credentials/],
  ['STDOUT', /Failed to set up standard output/],
  ['STDERR', /Failed to set up standard error/],
  ['NAMESPACE', /Failed to set up mount namespacing/],
];
const DENIED = /Permission denied|Operation not permitted/;

const nameStep = ({ raw }: LogLine): string | undefined => {
  const { code, step } = STEP.exec(raw)?.groups ?? {};
  return code ?? step ?? REASONS.find(([, pattern]) => pattern.test(raw))?.[0];
};

/** From the pasted unit, else the defaults of packages. */
function readValues(lines: readonly LogLine[]): Record<string, string> {
  const find = (key: string) =>
    lines.flatMap(({ raw }) => new RegExp(String.raw`^${key}=-?(\S+)$`).exec(raw)?.[1] ?? [])[0];
  return { user: find('User') ?? 'etcd', directory: find('WorkingDirectory') ?? '/var/lib/etcd' };
}

/** What systemd could not do before it ran etcd: each step has a name, and an exit code of its own (systemd.exec, "Process Exit Codes"). */
export const detectFailedUnitStep: Check = inPastedText(({ lines }) => {
  const failed = lines.filter((line) => nameStep(line) !== undefined && !isOfOtherService(line, lines));
  const [step = ''] = failed.flatMap((line) => nameStep(line) ?? []);
  const fault = FAULTS[step];
  // An LXC container that forbids mounts has a cause of its own.
  if (fault === undefined || (step === 'NAMESPACE' && failed.some(({ raw }) => DENIED.test(raw)))) return [];
  const { directive } = fault;
  const shown = lines.filter(({ raw }) => directive !== undefined && raw.startsWith(`${directive}=`));
  return {
    title: fault.title,
    text: [...failed, ...shown].map(quoteLine),
    hosts: failed.flatMap(({ host }) => host ?? []).slice(0, 1),
    values: readValues(lines),
    lines: failed,
    instructions: fault.instructions,
    commands: fault.commands,
  };
});
