import { t } from '../../../base/language.ts';
import { anyCaseOf } from '../../any-of.ts';
import { etcdIsRunning } from '../../checks/contradictions.ts';
import { forEachMember, inPastedText } from '../../checks/helpers.ts';
import { COMMAND_STEPS, WITHOUT_DATA_DIR } from '../../checks/units.ts';
import { quoteLine } from '../../engine/patterns.ts';
import { ifText } from '../../log/whole-text.ts';
import { citeEvent } from '../machine/shared.ts';
import { listFailingPorts } from '../setting/shared.ts';
import { type Cause, type Check, DOWN } from '../types.ts';
import {
  detectBrokenCommand,
  detectFaultyUnitLine,
  detectUnitMisfit,
  detectUnitWithoutSettings,
} from './service-environment/unit-lines.ts';
import { detectFailedUnitStep } from './service-environment/unit-steps.ts';
import { MOUNTS_DENIED } from './shared.ts';

/** systemd starts a unit as it last read it, whatever its file has now. It reads environment files at each start. */
const detectOutdatedUnit = forEachMember((member, evidence) => {
  const { name, process, notRunning, needsReload } = member;
  if (needsReload !== true || listFailingPorts(evidence, member).size === 0) return undefined;
  return {
    // The known settings are then not those that etcd starts with, so no other cause can be proved.
    certainty: process === undefined ? 'proved' : 'likely',
    text: t`The unit on ${name} (${process?.manager ?? notRunning?.manager ?? 'systemd'}) was changed but not reloaded: systemd still starts etcd with the old unit.`,
  };
});

/** systemctl mask links the unit to /dev/null. */
const detectMaskedUnit = forEachMember(({ name, notRunning, process }) => {
  const unit = /^systemd: (\S+)$/.exec(notRunning?.manager ?? '')?.[1];
  if (unit === undefined || process !== undefined || notRunning?.said !== 'masked') return undefined;
  return t`${unit} on ${name} is masked, so systemd does not start it. To undo that: systemctl unmask ${unit}.`;
});

const DEPENDENCY = /Dependency failed for .*etcd|etcd\S*\.service: .*result 'dependency'|\bJob for etcd.* dependency/i;
const FAILED_FIRST =
  /Timed out waiting for device|Failed to mount|(?<unit>[\w@\\:-]+\.(?:mount|device|service|target|socket)): (?:Job .*failed with result|Failed with result|Main process exited|Mount process exited)/;

/** systemd did not try to start etcd: something that the unit requires failed before. */
const detectFailedDependency: Check = inPastedText(({ lines }) => {
  const failure = lines.find(({ raw }) => DEPENDENCY.test(raw));
  const first = lines.filter(({ raw }) => FAILED_FIRST.test(raw) && !/etcd\S*\.service: /.test(raw));
  const isMount = first.some(({ raw }) => /\.mount\b|device|mount/i.test(raw));
  return citeEvent(
    failure,
    {
      title: isMount
        ? t`systemd does not start etcd, because a disk that its unit needs is not mounted`
        : t`systemd does not start etcd, because another unit that it needs has failed`,
      lines: [...(failure === undefined ? [] : [failure]), ...first],
      instructions: isMount
        ? t`Unlock or attach the disk, mount it, and start etcd then. Do not take the dependency away: without the disk etcd would start with an empty folder, as a new member.`
        : t`Start the unit that failed first, and solve what keeps it from starting; then start etcd.`,
      commands: [
        'systemctl --failed',
        ({ unit }) => unit && `systemctl list-dependencies ${unit}`,
        ...(isMount ? ['findmnt', 'lsblk -f'] : []),
        ({ start }) => start,
      ],
    },
    first.slice(0, 3).map(quoteLine),
  );
});

const MISSING_ENVIRONMENT = /Failed to load environment files/;

const detectMissingEnvironment: Check = inPastedText(({ lines }) => {
  const failure = lines.find(({ raw }) => MISSING_ENVIRONMENT.test(raw));
  const file = lines.flatMap(({ raw }) => /^EnvironmentFile=(\/\S+)$/.exec(raw)?.[1] ?? [])[0];
  return citeEvent(failure, {
    title: t`The file in EnvironmentFile= of the unit is missing or cannot be read`,
    lines: lines.filter(({ raw }) => MISSING_ENVIRONMENT.test(raw) || /Failed to run '[\w-]+' task/.test(raw)),
    ...(file !== undefined && { values: { file } }),
    instructions: t`Create the file with etcd’s settings (ETCD_NAME=…, one in a line), or correct its path in the unit. If etcd gets its settings elsewhere, write "-" before the path: systemd then goes on without the file.`,
    commands: [({ settings }) => settings, 'ls -l {file}', ({ reload }) => reload, ({ restart }) => restart],
  });
});

export const serviceEnvironment: Cause = {
  id: 'service-environment',
  family: 'start',
  title: t`systemd cannot start the unit: its file is wrong or masked, or something that it names is missing`,
  explanation: t`systemd does not know the unit, or ignores a line of it that it cannot parse: a command may continue on the next line only if the line ends with a backslash, with nothing after it. A masked unit is a link to /dev/null: an administrator or a package forbade to start it. Before systemd runs etcd it also needs the unit’s user and group, working directory, environment files and mount points.`,
  patterns: [
    {
      match:
        /Failed to (?:run '[\w-]+' task|load environment files|set up (?:mount namespacing|credentials)|determine user credentials)|status=2(?!03)\d\d\/[A-Z_]{3,}|Failed at step (?!EXEC)[A-Z_]+ spawning|chown: (?:invalid|unknown) user|Changing to the requested working directory failed/i,
      certainty: 'proved',
      when: ifText((lines) => !lines.some(({ raw }) => MOUNTS_DENIED.test(raw))),
    },
    {
      match: /etcd\S{0,30}\.(?:service|conf):\d+\]?:? (?:Unknown (?:lvalue|key)\b.{0,8} '-|Missing '=')/,
      certainty: 'proved',
      instructions: COMMAND_STEPS['two backslashes'],
      commands: [({ reload }) => reload, ({ restart }) => restart],
    },
    {
      match: /Neither a valid executable name nor an absolute path|(?:Executable path|path) is not absolute/i,
      certainty: 'proved',
      title: t`The unit does not name the program with its whole path`,
      instructions: t`Write the whole path at the begin of ExecStart=, such as /usr/local/bin/etcd. systemd fills variables only into the arguments behind it.`,
      commands: ['command -v etcd', ({ settings }) => settings, ({ reload }) => reload, ({ restart }) => restart],
    },
    {
      match: /Unit etcd(?:\.service)? (?:could not be found|not found|not loaded)/,
      certainty: 'proved',
      title: t`This host has no service named etcd`,
      instructions: [
        t`See what is installed. On Debian and Ubuntu the package etcd-client has only etcdctl: the service comes with etcd-server (older releases: etcd).`,
        t`Releases from the project’s own page bring no unit: write one, or look for the name that an installer gave it.`,
      ],
      commands: ['command -v etcd', ({ all }) => all, 'apt-cache policy etcd-server'],
    },
    {
      match: WITHOUT_DATA_DIR,
      certainty: 'proved',
      title: t`The unit starts etcd without the settings of its cluster`,
      instructions: t`See whether the unit still has the line EnvironmentFile=, or the flags that name the settings. Without them etcd would begin with empty data in its working directory, which is read-only here.`,
      commands: [({ settings }) => settings, ({ reload }) => reload, ({ restart }) => restart],
    },
    {
      match: /etcd\S*: Watchdog timeout/,
      certainty: 'proved',
      title: t`systemd ends etcd because of WatchdogSec= in its unit`,
      instructions: t`etcd tells systemd when it is ready, and nothing after that, so a watchdog always ends it. Take WatchdogSec= out of the unit.`,
      commands: [({ settings }) => settings, ({ reload }) => reload, ({ restart }) => restart],
    },
    {
      match: /Unit etcd2(?:\.service)? (?:could not be found|not found|not loaded)/,
      certainty: 'proved',
      title: t`This release of Container Linux has no etcd2 any more: its unit is etcd-member`,
      when: ifText((lines) => lines.some(({ raw }) => /\b(?:core ?os|container linux|flatcar)\b|\bcore@/i.test(raw))),
      instructions: [
        t`Later releases come without etcd 2. Its data in /var/lib/etcd2 is still there: save it before anything else.`,
        t`etcd-member runs etcd 3 in a container. Members go from 2.3 to 3.0 first, and from there one minor version at a time: set ETCD_IMAGE_TAG=v3.0.17 and ETCD_DATA_DIR=/var/lib/etcd2 in a drop-in.`,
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
      title: t`etcd.exe does not speak with the service manager of Windows, which therefore gives up`,
      instructions: [
        t`Let a program that can be a service start etcd: WinSW, or NSSM ("nssm install etcd", then its path and arguments). Remove the service that fails first: sc.exe delete etcd`,
        t`Without another program, a task of the task scheduler can start it with Windows ("At startup", without a time limit).`,
      ],
    },
    {
      match: /System has not been booted with systemd/,
      instructions: t`This system runs without systemd, as containers and older WSL do: start etcd itself (etcd --config-file FILE). In WSL 2 systemd can be switched on: write [boot] and systemd=true into /etc/wsl.conf, then run "wsl --shutdown" in Windows.`,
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
  ruledOutBy: [etcdIsRunning],
  leadsTo: [
    ...DOWN,
    'unknown-flag',
    'peer-http-https-mix',
    'peer-url-not-registered',
    'listens-elsewhere',
    'advertised-client-url-wrong',
  ],
  instructions: t`Correct or unmask the unit, create what it names, then run: systemctl daemon-reload, systemctl restart etcd.`,
  commands: [
    ({ unit }) => unit && `systemd-analyze verify ${unit}.service`,
    ({ unit }) => unit && `sudo systemctl unmask ${unit}`,
    ({ reload }) => reload,
  ],
  fixedBy: 'replay',
  unitDirectives: /^(?:User|Group|WorkingDirectory|RootDirectory|EnvironmentFile|ExecStartPre)$/,
};
