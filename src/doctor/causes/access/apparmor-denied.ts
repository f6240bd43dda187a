/**
 * Cause: a security module or systemd's sandbox denies etcd access, although owners and modes are right. Patterns find
 * SELinux and AppArmor messages; the checks evaluate the sandbox directives of an inspected unit.
 */

import { posix } from 'node:path';
import { uniq } from 'es-toolkit/array/uniq';
import { formatList } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import type { Directive } from '../../../hosts/discovery/types.ts';
import { anyOf } from '../../any-of.ts';
import { forEachMember } from '../../checks/helpers.ts';
import { correctLines, formatDirective, hasDefaults, isWithoutSettings } from '../../checks/units.ts';
import { quoteLine } from '../../engine/patterns.ts';
import type { MemberEvidence } from '../../evidence.ts';
import { type Cause, DOWNTIME_EFFECTS, type Observation } from '../types.ts';
import { PORT_DENIED } from './shared.ts';

type Access = 'none' | 'read' | 'write';
/** The access that a unit's directive leaves to a path and everything below it. */
interface PathRule {
  path: string;
  access: Access;
  directive: Directive;
}

const HOME_PATHS = ['/home', '/root', '/run/user'];
/** The paths that each value of ProtectSystem= makes read-only. */
const PROTECTED_PATHS: Readonly<Record<string, readonly string[]>> = {
  strict: ['/'],
  full: ['/usr', '/boot', '/efi', '/etc'],
  yes: ['/usr', '/boot', '/efi'],
};
/** ProtectSystem=strict does not change these. */
const KERNEL_PATHS = ['/dev', '/proc', '/sys'];

const isYes = (value: string): boolean => /^(?:1|yes|y|true|t|on)$/i.test(value);

/** Paths may have a prefix: "-" if the path may be missing, "+" for a path below the service's own root. */
const parsePaths = (value: string): string[] =>
  value
    .split(/\s+/)
    .map((word) => word.replace(/^["']?[-+]*/, '').replace(/["']$/, ''))
    .filter((path) => path.startsWith('/'))
    .map((path) => posix.normalize(path).replace(/(.)\/$/, '$1'));

function toPathRules(directive: Directive): PathRule[] {
  const { key, value } = directive;
  const createRules = (paths: readonly string[], access: Access): PathRule[] =>
    paths.map((path) => ({ path, access, directive }));
  switch (key) {
    case 'ProtectSystem': {
      const paths = PROTECTED_PATHS[isYes(value) ? 'yes' : value.toLowerCase()] ?? [];
      return [...createRules(paths, 'read'), ...(paths.includes('/') ? createRules(KERNEL_PATHS, 'write') : [])];
    }
    case 'ProtectHome':
      if (value === 'read-only') return createRules(HOME_PATHS, 'read');
      return isYes(value) || value === 'tmpfs' ? createRules(HOME_PATHS, 'none') : [];
    case 'ReadOnlyPaths':
      return createRules(parsePaths(value), 'read');
    case 'ReadWritePaths':
      return createRules(parsePaths(value), 'write');
    case 'InaccessiblePaths':
      return createRules(parsePaths(value), 'none');
    default:
      return [];
  }
}

const isInFolder = (path: string, folder: string): boolean =>
  folder === '/' || path === folder || path.startsWith(`${folder}/`);

/** Finds the rule that applies to a path, as systemd does: the longest path wins, and then the strictest rule. */
function findPathRule(path: string, directives: readonly Directive[]): PathRule | undefined {
  const strictness: readonly Access[] = ['none', 'read', 'write'];
  const coveringRules = directives.flatMap(toPathRules).filter((rule) => isInFolder(path, rule.path));
  // A service cannot open anything below an inaccessible folder.
  const inaccessibleRule = coveringRules.find(
    ({ access, directive }) => access === 'none' && directive.key === 'InaccessiblePaths',
  );
  if (inaccessibleRule !== undefined) return inaccessibleRule;
  return coveringRules.toSorted(
    (a, b) => b.path.length - a.path.length || strictness.indexOf(a.access) - strictness.indexOf(b.access),
  )[0];
}

/**
 * Finds a directive that hides a needed file or makes the data directory read-only. Only a stopped member is reported:
 * a running one may have been started with another unit.
 */
const detectSystemdPathRules = forEachMember((member, evidence) => {
  const { name, process, directives = [], needsReload, dataDir, files } = member;
  const filesToRead = Object.values(files).flatMap(({ path, exists }) => (exists && path.startsWith('/') ? path : []));
  // A member whose settings do not reach it has only etcd's default data directory, which is not the intended one.
  const lacksSettings = isWithoutSettings(member, evidence) || hasDefaults(member, /^data-dir$|-urls$/);
  const paths = [
    ...(dataDir === undefined || lacksSettings ? [] : [{ path: dataDir.path, access: 'write' }]),
    ...uniq(filesToRead).map((path) => ({ path, access: 'read' })),
  ];
  return paths.flatMap(({ path, access }) => {
    const rule = findPathRule(path, directives);
    if (process !== undefined || rule === undefined || rule.access === 'write' || rule.access === access) return [];
    const { key, value, from } = rule.directive;
    const restriction =
      rule.access === 'read'
        ? t`gives etcd on ${name} read-only access to ${path}`
        : t`hides ${path} from etcd on ${name}`;
    return {
      // If systemd has not reloaded the edited unit, the directive may not be in effect.
      certainty: needsReload === true ? ('likely' as const) : ('proved' as const),
      text: t`systemd ${restriction}: ${key}=${value} (${from}).`,
    };
  });
});

/**
 * Finds a directive that blocks the network. Lookups and connections then fail without a "denied" message
 * (systemd.resource-control, systemd.exec).
 */
function findNetworkBlock(directives: readonly Directive[]): Directive | undefined {
  const listByKey = (key: string) => directives.filter((each) => each.key === key);
  const privateNetwork = listByKey('PrivateNetwork').find(({ value }) => isYes(value));
  if (privateNetwork !== undefined) return privateNetwork;
  const denyAll = listByKey('IPAddressDeny').find(({ value }) => /\bany\b|(?:^|\s)0\.0\.0\.0\/0/.test(value));
  if (denyAll !== undefined && listByKey('IPAddressAllow').length === 0) return denyAll;
  const families = listByKey('RestrictAddressFamilies');
  const allowed = families.map(({ value }) => value).join(' ');
  // With "~", the list names the denied families instead of the allowed ones.
  const forbidsIp = allowed !== '' && !allowed.includes('~') && !/\bAF_INET6?\b/.test(allowed);
  return forbidsIp ? families.at(-1) : undefined;
}

/** Reports a network block, unless the member is healthy or systemd has not loaded the edited unit yet. */
const detectSystemdNetworkRules = forEachMember(({ name, directives = [], sample, needsReload }) => {
  const directive = findNetworkBlock(directives);
  if (directive === undefined || sample?.healthy === true || needsReload === true) return undefined;
  return t`systemd blocks network access for etcd on ${name}: ${directive.key}=${directive.value} (${directive.from}).`;
});

/** Errors that look like faults of the host, each with the unit's directives that can cause it (systemd.exec). */
const ERRORS_OF_LIMITS: readonly (readonly [error: RegExp, keys: RegExp])[] = [
  [/file too large|status=25\/XFSZ/, /^LimitFSIZE$/],
  [/operation not permitted|bad system call|status=31\/SYS/, /^SystemCallFilter$/],
  [/cannot allocate memory|out of memory|failed to reserve page summary memory/i, /^Limit(?:AS|DATA|STACK)$/],
  [/resource temporarily unavailable|pthread_create failed/i, /^(?:LimitNPROC|TasksMax)$/],
  [/status=24\/XCPU/, /^LimitCPU$/],
  [/\bopen \S+: permission denied/, /^Group$/],
];

/**
 * Whether the directive is common, and so no suspect. Group= is common if it matches the user's name or a file's group.
 * It is also no suspect if a file is already known to be denied.
 */
function isUsual({ key, value }: Directive, { files, directives = [] }: MemberEvidence): boolean {
  if (key !== 'Group') return /^(?:infinity|@system-service)$/.test(value);
  const memberFiles = Object.values(files);
  return (
    memberFiles.some(({ group, denied }) => group === value || denied !== undefined) ||
    directives.some((other) => other.key === 'User' && other.value === value)
  );
}

const detectLimitingUnitLine = forEachMember((member, { lines }) =>
  ERRORS_OF_LIMITS.flatMap(([errorPattern, keys]): Observation[] => {
    const limits = (member.directives ?? []).filter((each) => keys.test(each.key) && !isUsual(each, member));
    const errorLines = lines.filter(({ host, raw }) => host === member.name && errorPattern.test(raw));
    if (member.notRunning === undefined || limits.length === 0 || errorLines.length === 0) return [];
    const limitsText = formatList(limits.map(formatDirective));
    return [
      {
        certainty: limits.length === 1 ? 'proved' : 'likely',
        text: [limitsText, ...errorLines.map(quoteLine)],
        lines: errorLines,
        ...correctLines(limitsText),
      },
    ];
  }),
);

export const apparmorDenied: Cause = {
  id: 'apparmor-denied',
  family: 'access',
  title: t`SELinux, AppArmor, seccomp or systemd’s sandbox denies access`,
  explanation: t`File modes and owners may be correct, but a security module or a hardening option in the unit (ProtectHome, ProtectSystem, ReadOnlyPaths) blocks the path or system call. SELinux checks labels, and files copied from a home directory or host directories mounted in a container have the wrong label.`,
  patterns: [
    {
      match: anyOf([
        /avc: +denied/,
        'SELinux is preventing',
        'audit2allow',
        'restorecon',
        'apparmor="DENIED"',
        'audit: type=1326',
        /SECCOMP.{0,80}etcd/,
        /seccomp.{0,40}denied/,
        PORT_DENIED,
      ]),
      certainty: 'proved',
    },
  ],
  checks: [detectSystemdPathRules, detectSystemdNetworkRules, detectLimitingUnitLine],
  leadsTo: [
    ...DOWNTIME_EFFECTS,
    'name-unknown',
    'peer-unreachable',
    'listens-elsewhere',
    'address-not-local',
    'file-unreadable',
    'file-missing',
    'data-dir-not-writable',
    'disk-error',
    'wrong-binary',
    'service-environment',
  ],
  instructions: [
    t`Add the path to the profile or to the unit’s ReadWritePaths. Remove any unit options that block network access.`,
    t`SELinux: restore the files’ default labels (restorecon); mount host directories in a container with :Z. Disabling SELinux is not a fix.`,
  ],
  commands: [
    'sudo dmesg | grep -i denied',
    ({ settings }) => settings,
    'sudo restorecon -Rv /etc/etcd /var/lib/etcd /usr/local/bin/etcd',
  ],
  fixedBy: 'replay',
  unitDirectives:
    /^(?:Protect(?:System|Home)|(?:ReadOnly|ReadWrite|Inaccessible)Paths|PrivateNetwork|IPAddressDeny|RestrictAddressFamilies)$/,
};
