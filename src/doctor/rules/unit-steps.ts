/** What systemd forbids etcd, or could not do before it ran etcd (systemd.exec). Pure. */

import { posix } from 'node:path';
import { t } from '../../base/language.ts';
import { unique } from '../../base/unique.ts';
import type { Directive } from '../../hosts/discovery/types.ts';
import { quoteLine } from '../engine/patterns.ts';
import type { LogLine } from '../evidence.ts';
import { isOfOtherService } from '../log/manager.ts';
import type { Steps } from '../types.ts';
import { inText, ofMembers, type Rule } from './frame.ts';
import { isWithoutSettings } from './unit-lines.ts';

interface StepFault extends Steps {
  title: string;
  /** Line of the unit that has the value. */
  directive?: string;
}

const START_AGAIN: NonNullable<Steps['commands']> = [({ reload }) => reload, ({ restart }) => restart];

/** A step that only limits or ranks etcd: it runs without it, too. */
const createLimit = (directive: string): StepFault => ({
  title: t`systemd may not apply ${directive}= of the unit, so it does not start etcd`,
  directive,
  words: [
    t`Take the line ${directive}= out of the unit or its drop-ins, or lower its value to what this system allows; etcd does not need it.`,
    t`In a container the host decides what is allowed, and the unit may not ask for more.`,
  ],
  commands: [({ settings }) => settings, ...START_AGAIN],
});

const createOutput = (directive: string): StepFault => ({
  title: t`systemd cannot open the file that the unit names for etcd’s output`,
  directive,
  words: t`Create the folder of the file in ${directive}=, or delete that line: the output then goes to the journal. systemd opens the file before it runs etcd, and makes no folders for it.`,
  commands: [({ settings }) => settings, ...START_AGAIN],
});

const createFolder = (directive: string, parent: string): StepFault => ({
  title: t`systemd cannot make the folder that the unit names in ${directive}=`,
  directive,
  words: t`Look at ${parent}: a file or a broken link may have that name, or its disk is full or read-only. Remove nothing that holds etcd’s data; deleting the line ${directive}= is enough if the folder exists already.`,
  commands: [`ls -la ${parent}`, ({ settings }) => settings, ...START_AGAIN],
});

const ACCOUNT: StepFault = {
  title: t`The unit starts etcd as a user or group that this host does not have`,
  directive: 'User',
  words: t`Create the account that User= and Group= of the unit name, and give it the data directory; or write an account there that exists.`,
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
  words: [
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
  words: t`Create each path in ReadWritePaths=, BindPaths=, ReadOnlyPaths= and InaccessiblePaths= of the unit, or mount its disk; "-" before a path lets systemd go on without it. The line before this one often names the path.`,
  commands: [({ settings }) => settings, ...START_AGAIN],
};

/** EXEC has a cause of its own. */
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

/** Of the unit, or as packages have them. */
function readValues(lines: readonly LogLine[]): Record<string, string> {
  const find = (key: string) =>
    lines.flatMap(({ raw }) => new RegExp(String.raw`^${key}=-?(\S+)$`).exec(raw)?.[1] ?? [])[0];
  return { user: find('User') ?? 'etcd', directory: find('WorkingDirectory') ?? '/var/lib/etcd' };
}

/** What systemd could not do before it ran etcd: each step has a name, and an exit code of its own (systemd.exec, "Process Exit Codes"). */
export const detectFailedUnitStep: Rule = inText(({ lines }) => {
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
    words: fault.words,
    commands: fault.commands,
  };
});

/** Only ports below 1024 are for root. */
export const PORT_DENIED =
  /:(?!(?:\d{1,3}|10[01]\d|102[0-3]): )\d{4,5}: bind: (?:permission denied|operation not permitted)/;

type Access = 'none' | 'read' | 'write';
interface PathRule {
  path: string;
  access: Access;
  directive: Directive;
}

const HOMES = ['/home', '/root', '/run/user'];
const STRICT: Readonly<Record<string, readonly string[]>> = {
  strict: ['/'],
  full: ['/usr', '/boot', '/efi', '/etc'],
  yes: ['/usr', '/boot', '/efi'],
};
/** ProtectSystem=strict does not change these. */
const KERNEL = ['/dev', '/proc', '/sys'];

const isYes = (value: string): boolean => /^(?:1|yes|y|true|t|on)$/i.test(value);

/** Paths may have a prefix: "-" if the path may be missing, "+" for a path below the service's own root. */
const pathsOf = (value: string): string[] =>
  value
    .split(/\s+/)
    .map((word) => word.replace(/^["']?[-+]*/, '').replace(/["']$/, ''))
    .filter((path) => path.startsWith('/'))
    .map((path) => posix.normalize(path).replace(/(.)\/$/, '$1'));

function rulesOf(directive: Directive): PathRule[] {
  const { key, value } = directive;
  const all = (paths: readonly string[], access: Access): PathRule[] =>
    paths.map((path) => ({ path, access, directive }));
  switch (key) {
    case 'ProtectSystem': {
      const paths = STRICT[isYes(value) ? 'yes' : value.toLowerCase()] ?? [];
      return [...all(paths, 'read'), ...(paths.includes('/') ? all(KERNEL, 'write') : [])];
    }
    case 'ProtectHome':
      if (value === 'read-only') return all(HOMES, 'read');
      return isYes(value) || value === 'tmpfs' ? all(HOMES, 'none') : [];
    case 'ReadOnlyPaths':
      return all(pathsOf(value), 'read');
    case 'ReadWritePaths':
      return all(pathsOf(value), 'write');
    case 'InaccessiblePaths':
      return all(pathsOf(value), 'none');
    default:
      return [];
  }
}

const isIn = (path: string, folder: string): boolean =>
  folder === '/' || path === folder || path.startsWith(`${folder}/`);

/** The longest path counts; for the same path the strictest rule, as systemd mounts them. */
function ruleFor(path: string, directives: readonly Directive[]): PathRule | undefined {
  const strictness: readonly Access[] = ['none', 'read', 'write'];
  const above = directives.flatMap(rulesOf).filter((rule) => isIn(path, rule.path));
  // A service cannot open anything below an inaccessible folder.
  const shut = above.find(({ access, directive }) => access === 'none' && directive.key === 'InaccessiblePaths');
  if (shut !== undefined) return shut;
  return above.toSorted(
    (a, b) => b.path.length - a.path.length || strictness.indexOf(a.access) - strictness.indexOf(b.access),
  )[0];
}

/** Only for a stopped member: a running one may have been started with another unit. */
export const detectSystemdPathRules = ofMembers((member, evidence) => {
  const { name, process, directives = [], needsReload, dataDir, files } = member;
  const read = Object.values(files).flatMap(({ path, exists }) => (exists && path.startsWith('/') ? path : []));
  const paths = [
    ...(dataDir === undefined || isWithoutSettings(member, evidence) ? [] : [{ path: dataDir.path, access: 'write' }]),
    ...unique(read).map((path) => ({ path, access: 'read' })),
  ];
  return paths.flatMap(({ path, access }) => {
    const rule = ruleFor(path, directives);
    if (process !== undefined || rule === undefined || rule.access === 'write' || rule.access === access) return [];
    const { key, value, from } = rule.directive;
    const does =
      rule.access === 'read'
        ? t`gives etcd on ${name} only read access to ${path}`
        : t`hides ${path} from etcd on ${name}`;
    return {
      certainty: needsReload === true ? ('likely' as const) : ('proved' as const),
      text: t`systemd ${does}: ${key}=${value} (${from}).`,
    };
  });
});

/** With these options names and connections just fail, without a "denied" message (systemd.resource-control, systemd.exec). */
function offline(directives: readonly Directive[]): Directive | undefined {
  const all = (key: string) => directives.filter((each) => each.key === key);
  const alone = all('PrivateNetwork').find(({ value }) => isYes(value));
  const dropped = all('IPAddressDeny').find(({ value }) => /\bany\b|(?:^|\s)0\.0\.0\.0\/0/.test(value));
  const families = all('RestrictAddressFamilies');
  const allowed = families.map(({ value }) => value).join(' ');
  const none = allowed !== '' && !allowed.includes('~') && !/\bAF_INET6?\b/.test(allowed);
  return alone ?? (all('IPAddressAllow').length === 0 ? dropped : undefined) ?? (none ? families.at(-1) : undefined);
}

/** Restrictions of a systemd unit that apply although owners and modes are right (systemd.exec, "Sandboxing"). */
export const detectSystemdNetworkRules = ofMembers(({ name, directives = [], sample, needsReload }) => {
  const directive = offline(directives);
  if (directive === undefined || sample?.healthy === true || needsReload === true) return undefined;
  return t`systemd blocks the network of etcd on ${name}: ${directive.key}=${directive.value} (${directive.from}).`;
});
