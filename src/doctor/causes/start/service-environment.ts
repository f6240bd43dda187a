/**
 * Cause: the unit is at fault: systemd cannot find, parse or carry it out. More checks are in ./service-environment/.
 */

import { t } from '../../../base/language.ts';
import { anyCaseOf, anyOf } from '../../any-of.ts';
import { etcdIsRunning } from '../../checks/contradictions.ts';
import { forEachMember, inPastedText } from '../../checks/helpers.ts';
import { COMMAND_STEPS, WITHOUT_DATA_DIR } from '../../checks/units.ts';
import { quoteLine } from '../../engine/patterns.ts';
import { ifText } from '../../log/whole-text.ts';
import { citeEvent } from '../machine/shared.ts';
import { listFailingPorts } from '../setting/shared.ts';
import { type Cause, type Check, DOWNTIME_EFFECTS } from '../types.ts';
import {
  detectBrokenCommand,
  detectFaultyUnitLine,
  detectUnitMisfit,
  detectUnitWithoutSettings,
} from './service-environment/unit-lines.ts';
import { detectFailedUnitStep } from './service-environment/unit-steps.ts';
import { MOUNTS_DENIED } from './shared.ts';

/** Finds a failing member whose unit file changed without a reload: systemd keeps using the unit as it last read it. */
const detectOutdatedUnit = forEachMember((member, evidence) => {
  const { name, process, notRunning, needsReload } = member;
  if (needsReload !== true || listFailingPorts(evidence, member).size === 0) return undefined;
  return {
    // For a stopped member this counts as proved: it starts with other settings than those on disk, so no other cause
    // can be proved from them.
    certainty: process === undefined ? 'proved' : 'likely',
    text: t`The unit on ${name} (${process?.manager ?? notRunning?.manager ?? 'systemd'}) was changed but not reloaded: systemd still starts etcd with the old unit.`,
  };
});

/** systemctl mask links the unit to /dev/null. */
const detectMaskedUnit = forEachMember(({ name, notRunning, process }) => {
  const unit = /^systemd: (\S+)$/.exec(notRunning?.manager ?? '')?.[1];
  const unitState = notRunning?.said;
  if (unit === undefined || process !== undefined || unitState !== 'masked') return undefined;
  return t`${unit} on ${name} is masked, so systemd does not start it. To undo this, run: systemctl unmask ${unit}.`;
});

const DEPENDENCY = /Dependency failed for .*etcd|etcd\S*\.service: .*result 'dependency'|\bJob for etcd.* dependency/i;
const DEPENDENCY_ERROR = anyOf([
  'Timed out waiting for device',
  'Failed to mount',
  /(?<![\w@\\:-])(?<unit>[\w@\\:-]+\.(?:mount|device|service|target|socket)): (?:Job .*failed with result|Failed with result|Main process exited|Mount process exited)/,
]);

/** systemd did not try to start etcd: something that the unit requires failed before. */
const detectFailedDependency: Check = inPastedText(({ lines }) => {
  const failure = lines.find(({ raw }) => DEPENDENCY.test(raw));
  const earlierFailures = lines.filter(({ raw }) => DEPENDENCY_ERROR.test(raw) && !/etcd\S*\.service: /.test(raw));
  const isMount = earlierFailures.some(({ raw }) => /\.mount\b|device|mount/i.test(raw));
  return citeEvent(
    failure,
    {
      title: isMount
        ? t`systemd does not start etcd because a required disk is not mounted`
        : t`systemd does not start etcd because a unit it depends on has failed`,
      lines: [...(failure === undefined ? [] : [failure]), ...earlierFailures],
      instructions: isMount
        ? t`Unlock or attach the disk, mount it and then start etcd. Do not remove the dependency: without the disk, etcd would start with an empty directory, as a new member.`
        : t`First fix and start the failed unit, then start etcd.`,
      commands: [
        'systemctl --failed',
        ({ unit }) => unit && `systemctl list-dependencies ${unit}`,
        ...(isMount ? ['findmnt', 'lsblk -f'] : []),
        ({ start }) => start,
      ],
    },
    earlierFailures.slice(0, 3).map(quoteLine),
  );
});

const MISSING_ENVIRONMENT = /Failed to load environment files/;

const detectMissingEnvironment: Check = inPastedText(({ lines }) => {
  const failure = lines.find(({ raw }) => MISSING_ENVIRONMENT.test(raw));
  const file = lines.flatMap(({ raw }) => /^EnvironmentFile=(\/\S+)$/.exec(raw)?.[1] ?? [])[0];
  return citeEvent(failure, {
    title: t`The unit’s EnvironmentFile= is missing or unreadable`,
    lines: lines.filter(({ raw }) => MISSING_ENVIRONMENT.test(raw) || /Failed to run '[\w-]+' task/.test(raw)),
    ...(file !== undefined && { values: { file } }),
    instructions: t`Create the file with etcd’s settings (ETCD_NAME=…, one per line), or correct its path in the unit. If etcd gets its settings elsewhere, prefix the path with "-": systemd then continues without the file.`,
    commands: [({ settings }) => settings, 'ls -l {file}', ({ reload }) => reload, ({ restart }) => restart],
  });
});

export const serviceEnvironment: Cause = {
  id: 'service-environment',
  family: 'start',
  title: t`systemd cannot start the unit: it is invalid, masked or refers to something that is missing`,
  explanation: t`systemd cannot find the unit, or ignores a line that it cannot parse: a command continues on the next line only if the line ends with a backslash and nothing after it. A masked unit is a link to /dev/null: an administrator or a package blocked it from starting. Before systemd runs etcd, it also needs the unit’s user and group, working directory, environment files and mount points.`,
  patterns: [
    {
      match: anyCaseOf([
        /Failed to (?:run '[\w-]+' task|load environment files|set up (?:mount namespacing|credentials)|determine user credentials)/,
        // systemd's statuses from 200 on mean that it could not prepare the process. 203/EXEC is about the program file
        // itself, not about what the unit needs around it.
        /status=2(?!03)\d\d\/[A-Z_]{3,}/,
        /Failed at step (?!EXEC)[A-Z_]+ spawning/,
        /chown: (?:invalid|unknown) user/,
        'Changing to the requested working directory failed',
      ]),
      certainty: 'proved',
      // Denied mounts belong to the cause `nesting-forbidden`.
      when: ifText((lines) => !lines.some(({ raw }) => MOUNTS_DENIED.test(raw))),
    },
    {
      // systemd reads a flag as a line of its own, because the previous line is not continued properly.
      match: /etcd\S{0,30}\.(?:service|conf):\d+\]?:? (?:Unknown (?:lvalue|key)\b.{0,8} '-|Missing '=')/,
      certainty: 'proved',
      instructions: COMMAND_STEPS['two backslashes'],
      commands: [({ reload }) => reload, ({ restart }) => restart],
    },
    {
      match: /Neither a valid executable name nor an absolute path|(?:Executable path|path) is not absolute/i,
      certainty: 'proved',
      title: t`The unit does not give an absolute path to the program`,
      instructions: t`Start ExecStart= with the absolute path, such as /usr/local/bin/etcd. systemd expands variables only in the arguments that follow.`,
      commands: ['command -v etcd', ({ settings }) => settings, ({ reload }) => reload, ({ restart }) => restart],
    },
    {
      match: /Unit etcd(?:\.service)? (?:could not be found|not found|not loaded)/,
      certainty: 'proved',
      title: t`This host has no service named etcd`,
      instructions: [
        t`Check what is installed. On Debian and Ubuntu, the etcd-client package contains only etcdctl: the service comes with etcd-server (older releases: etcd).`,
        t`Upstream etcd releases do not include a unit: write one, or check whether an installer used a different name.`,
      ],
      commands: ['command -v etcd', ({ all }) => all, 'apt-cache policy etcd-server'],
    },
    {
      match: WITHOUT_DATA_DIR,
      certainty: 'proved',
      title: t`The unit starts etcd without its cluster settings`,
      instructions: t`Check that the unit still has its EnvironmentFile= line or the flags with the settings. Without them, etcd would start with no data in its working directory, which is read-only here.`,
      commands: [({ settings }) => settings, ({ reload }) => reload, ({ restart }) => restart],
    },
    {
      match: /etcd\S*: Watchdog timeout/,
      certainty: 'proved',
      title: t`systemd kills etcd because of WatchdogSec= in its unit`,
      instructions: t`etcd notifies systemd only once, when it is ready, so a watchdog always kills it. Remove WatchdogSec= from the unit.`,
      commands: [({ settings }) => settings, ({ reload }) => reload, ({ restart }) => restart],
    },
    {
      match: /Unit etcd2(?:\.service)? (?:could not be found|not found|not loaded)/,
      certainty: 'proved',
      title: t`This Container Linux release no longer has etcd2: the unit is now etcd-member`,
      when: ifText((lines) => lines.some(({ raw }) => /\b(?:core ?os|container linux|flatcar)\b|\bcore@/i.test(raw))),
      instructions: [
        t`Newer releases do not include etcd 2. Its data is still in /var/lib/etcd2: back it up before you do anything else.`,
        t`etcd-member runs etcd 3 in a container. Upgrade members from 2.3 to 3.0 first, then one minor version at a time: set ETCD_IMAGE_TAG=v3.0.17 and ETCD_DATA_DIR=/var/lib/etcd2 in a drop-in.`,
      ],
      commands: ['sudo cp -a /var/lib/etcd2 /var/lib/etcd2.saved', 'systemctl cat etcd-member'],
    },
    {
      match: anyCaseOf([
        /Unit etcd\S{0,20} (?:could not be found|not found|has a bad unit|is masked|not loaded)/,
        /etcd\S{0,20}: .{0,80}(?:bad unit file setting|Unit .{0,40}masked)/,
        /etcd\S{0,30}\.(?:service|conf):\d+\]?:? (?:Unknown|Missing|Invalid|Failed to parse|Unbalanced|Assignment outside)/,
        /Failed to (?:start|enable|restart) etcd\S{0,20}: Unit/,
      ]),
      certainty: 'proved',
    },
    {
      match:
        /StartService FAILED 1053|\bError 1053\b|did not respond to the start or control request in a timely fashion/,
      title: t`etcd.exe does not respond to the Windows service manager, so the start times out`,
      instructions: [
        t`Run etcd through a service wrapper: WinSW or NSSM ("nssm install etcd", then its path and arguments). Before that, remove the failing service: sc.exe delete etcd`,
        t`To avoid extra software, use Task Scheduler to start etcd with Windows ("At startup", with no time limit).`,
      ],
    },
    {
      match: /System has not been booted with systemd/,
      instructions: t`Start etcd directly (etcd --config-file FILE): this system has no systemd. To enable it in WSL 2, add [boot] and systemd=true to /etc/wsl.conf, then run "wsl --shutdown" in Windows.`,
    },
  ],
  checks: [
    detectOutdatedUnit,
    detectMaskedUnit,
    detectFaultyUnitLine,
    detectBrokenCommand,
    detectFailedUnitStep,
    detectFailedDependency,
    detectMissingEnvironment,
    detectUnitMisfit,
    detectUnitWithoutSettings,
  ],
  ruledOutByLaterOutput: [etcdIsRunning],
  leadsTo: [
    ...DOWNTIME_EFFECTS,
    'unknown-flag',
    'peer-http-https-mix',
    'peer-url-not-registered',
    'listens-elsewhere',
    'advertised-client-url-wrong',
  ],
  instructions: t`Correct or unmask the unit, create what it refers to, then run: systemctl daemon-reload, systemctl restart etcd.`,
  commands: [
    ({ unit }) => unit && `systemd-analyze verify ${unit}.service`,
    ({ unit }) => unit && `sudo systemctl unmask ${unit}`,
    ({ reload }) => reload,
  ],
  fixedBy: 'replay',
  // `doctor --fix` moves aside the drop-ins that have one of these directives.
  unitDirectives: /^(?:User|Group|WorkingDirectory|RootDirectory|EnvironmentFile|ExecStartPre)$/,
};
