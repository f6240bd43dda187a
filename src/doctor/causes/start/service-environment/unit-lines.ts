/** Checks for the cause `service-environment` that find the line of a unit or drop-in that keeps etcd from starting. */

import { formatList } from '../../../../base/format.ts';
import { t } from '../../../../base/language.ts';
import type { Directive } from '../../../../hosts/discovery/types.ts';
import { anyCaseOf } from '../../../any-of.ts';
import { findMissingDisks } from '../../../checks/data-disk.ts';
import { forEachMember } from '../../../checks/helpers.ts';
import { isStartRefusal } from '../../../checks/start-refused.ts';
import { COMMAND_STEPS, correctLines, formatDirective, isWithoutSettings } from '../../../checks/units.ts';
import { quoteLine } from '../../../engine/patterns.ts';
import type { Evidence, LogLine, MemberEvidence } from '../../../evidence.ts';
import { isOfOtherService } from '../../../log/manager.ts';
import { listFacts } from '../../../printed/later.ts';
import { findCommand } from '../../../queries.ts';
import { START_CHECK_DENIED } from '../../file/shared.ts';
import type { Check, Observation, Remedy } from '../../types.ts';

/**
 * The directive behind each exit code with which systemd fails before it runs etcd (systemd.exec, "Process Exit
 * Codes").
 */
const DIRECTIVE_BY_EXIT_CODE: Readonly<Record<number, string>> = {
  200: 'WorkingDirectory',
  // The executable is looked up below RootDirectory=.
  203: 'RootDirectory',
  210: 'RootDirectory',
  216: 'Group',
  217: 'User',
};

/** The unit's directives with this key, except those with the prefix "-", whose failures systemd ignores. */
const listDirectives = ({ directives = [] }: MemberEvidence, key: string): Directive[] =>
  directives.filter((each) => each.key === key && !/^[@:+!|]*-/.test(each.value));

function listFaultyDirectives(member: MemberEvidence): Directive[] {
  const { said: status = '', exitCode } = member.notRunning ?? {};
  // The result "resources" means a missing environment file. It is checked first, because the exit code may be that of
  // an earlier run.
  if (/\bresources\b/.test(status))
    return listDirectives(member, 'EnvironmentFile').filter(({ value }) => member.facts?.files[value] === undefined);
  if (exitCode !== undefined) return listDirectives(member, DIRECTIVE_BY_EXIT_CODE[exitCode] ?? '');
  // The unit failed with an exit code, but etcd has none: so a command before etcd failed.
  return /\bexit-code\b/.test(status) ? listDirectives(member, 'ExecStartPre') : [];
}

const REFUSED_FLAGS = /valid flag|verify(?:ing)? flags|provided but not defined|etcd --help/;

/**
 * Finds a pasted unit with a broken line continuation. If etcd logs anything but an error about its flags, it did
 * receive them, so a broken command cannot be the real one. A broken Environment= line counts anyway, because etcd
 * still starts with it.
 */
export const detectBrokenCommand: Check = ({ printed = [], lines }) => {
  const hasReceivedFlags = lines.some(({ program, message }) => program === 'etcd' && !REFUSED_FLAGS.test(message));
  return listFacts(printed, 'brokenCommand')
    .filter(({ fact: { rows } }) => !hasReceivedFlags || rows.some((row) => /^\s*Environment=/.test(row)))
    .map(({ fact: { fault, rows } }) => ({
      text: rows.map((row) => row.trim()),
      instructions: COMMAND_STEPS[fault],
      commands: [({ reload }) => reload, ({ restart }) => restart],
    }));
};

/** The line that runs the start check is right, even if the check refuses the start or cannot be read. */
const isStartCheckFailure = (line: LogLine): boolean => isStartRefusal(line) || START_CHECK_DENIED.test(line.raw);

export const detectFaultyUnitLine = forEachMember((member, { lines }) => {
  // The wait for a missing disk and the start check fail on purpose.
  const isRefused = lines.some((line) => line.host === member.name && isStartCheckFailure(line));
  if (member.notRunning === undefined || isRefused || findMissingDisks(member) !== undefined) return undefined;
  const faulty = listFaultyDirectives(member);
  const quotedDirectives = formatList(faulty.map(formatDirective));
  if (faulty.length === 0) return undefined;
  return {
    certainty: faulty.length === 1 ? 'proved' : 'likely',
    text: t`systemd fails before running etcd on ${member.name} because of ${quotedDirectives}.`,
    ...correctLines(quotedDirectives),
  };
});

/** A unit that no longer names the settings, or a package's unit that replaced the cluster's. */
export const detectUnitWithoutSettings = forEachMember((member, evidence) => {
  const { name, manager, directives = [] } = member;
  const settingDirectives = directives.filter(({ key }) => /^(?:ExecStart|EnvironmentFile)$/.test(key));
  if (settingDirectives.length === 0 || !isWithoutSettings(member, evidence)) return undefined;
  const changes = (evidence.sinceHealthy?.changes ?? []).filter(
    ({ host, path }) => host === name && path?.includes(`/${manager?.name}.service`),
  );
  return {
    title: t`The unit starts etcd without its cluster settings`,
    text: [formatList(settingDirectives.map(formatDirective)), ...changes.map(({ what }) => what)],
  };
});

export const START_AGAIN: NonNullable<Remedy['commands']> = [({ reload }) => reload, ({ restart }) => restart];

const findValue = (lines: readonly LogLine[], key: string): string | undefined =>
  lines.flatMap(({ raw }) => (raw.startsWith(`${key}=`) ? raw.slice(key.length + 1).trim() : []))[0];

/** `/bin/sh -c …`. A command in a unit may start with systemd's prefixes, such as "-" or "+". */
const SHELL_COMMAND = /^[-@:+!]*\S*\/(?:ba|da|k|z)?sh\b.* -\w*c\b/;
/** A shell replaces itself with a single command, but stays for "a && b", pipes and redirections. */
const KEEPS_SHELL = /[|;>]|&&/;
/** `/usr/bin/docker run …` */
const CONTAINER_COMMAND = /^[-@:+!]*\S*\b(?:docker|podman|nerdctl)\b.* (?:run|start)\b/;
/** `nohup etcd …`, or a single "&" at the end. */
const BACKGROUND = /(?:^|\s)nohup\s|(?<!&)&["'\s]*$/;

const START_TIMED_OUT =
  /start operation timed out|because a timeout|Result: timeout|result 'timeout'|activating \(start\)/i;
const CLEAN_EXIT = /Deactivated successfully|status=0\/SUCCESS|inactive \(dead\)/;

type Advice = Pick<Observation, 'title' | 'instructions' | 'commands'>;

const STAY_IN_FOREGROUND: Advice = {
  title: t`The unit runs etcd in the background, so systemd kills it`,
  instructions: t`Remove "&" and "nohup" from ExecStart: systemd keeps etcd running itself and kills any processes that a command leaves behind.`,
  commands: START_AGAIN,
};

/** Explains why systemd never hears that etcd is ready, although it serves. */
function explainMissingReadiness(type: string, command: string, notifyAccess: string | undefined): Advice | undefined {
  if (type === 'forking')
    return {
      title: t`systemd waits for etcd to go into the background (Type=forking), which it never does`,
      instructions: t`Set Type=notify in the unit: etcd notifies systemd when it is ready.`,
      commands: START_AGAIN,
    };
  if (type !== 'notify' || notifyAccess === 'all') return undefined;
  if (CONTAINER_COMMAND.test(command))
    return {
      title: t`systemd waits for a readiness notification that etcd cannot send from its container`,
      instructions: t`Set Type=simple in the unit: with Type=notify, systemd kills the container after 90 seconds.`,
      commands: START_AGAIN,
    };
  if (!SHELL_COMMAND.test(command) || !KEEPS_SHELL.test(command) || /["'\s;]exec\s/.test(command)) return undefined;
  return {
    title: t`systemd rejects etcd’s readiness notification because etcd runs under a shell`,
    instructions: t`Put "exec" before etcd in ExecStart so that etcd replaces the shell, or start etcd without a shell: its output goes to the journal automatically.`,
    commands: START_AGAIN,
  };
}

function checkServiceType({ lines }: Evidence): Observation[] {
  const { rows, text } = findCommand(lines, /^ExecStart=.*\S/);
  const command = text.replace(/^ExecStart=/, '');
  if (!/\betcd\b/.test(command)) return [];
  const type = findValue(lines, 'Type') ?? 'simple';
  const cite = (logged: readonly LogLine[], advice: Advice | undefined): Observation[] => {
    if (advice === undefined || logged.length === 0) return [];
    const typeLine = type === 'simple' ? [] : [`Type=${type}`];
    const evidence = [...typeLine, ...rows.slice(0, 1).map(quoteLine), ...logged.map(quoteLine)];
    return [{ ...advice, text: evidence, lines: logged }];
  };
  const timeouts = lines.filter((line) => START_TIMED_OUT.test(line.raw) && !isOfOtherService(line, lines));
  const cleanExits = lines.filter((line) => CLEAN_EXIT.test(line.raw) && !isOfOtherService(line, lines));
  return [
    ...cite(timeouts, explainMissingReadiness(type, command, findValue(lines, 'NotifyAccess'))),
    ...cite(cleanExits, BACKGROUND.test(command) ? STAY_IN_FOREGROUND : undefined),
  ];
}

/** "Control process" is what runs before etcd. With Type=forking it is etcd itself. */
const PRE_COMMAND_FAILED = anyCaseOf([
  /: Control process exited, code=\w+,? status=(?!0)/,
  /^Process: \d+ ExecStartPre=.*status=(?!0)\d+/,
  /\(code=exited, status=(?!0)\d+.*ExecStartPre/,
]);
/** `mkdir /var/lib/etcd` without -p. */
const MAKES_FOLDER = /\bmkdir (?!.*-\w*p)(?:-\S+ )*(?<folder>\/\S+)/;

function findFailedCommand({ lines }: Evidence): Observation | [] {
  const failed = lines.filter((line) => PRE_COMMAND_FAILED.test(line.raw) && !isOfOtherService(line, lines));
  // systemd ignores the failure of a command with the prefix "-".
  const preCommands = lines.filter(({ raw }) => /^ExecStartPre=(?![@:+!|]*-)\S/.test(raw));
  if (failed.length === 0 || lines.some(isStartCheckFailure) || findValue(lines, 'Type') === 'forking') return [];
  const folder = preCommands.flatMap(({ raw }) => MAKES_FOLDER.exec(raw)?.groups?.folder ?? [])[0];
  return {
    title: t`A command that the unit runs before etcd (ExecStartPre=) fails, so etcd does not start`,
    text: [...failed, ...preCommands].map(quoteLine),
    hosts: failed.flatMap(({ host }) => host ?? []).slice(0, 1),
    lines: failed,
    instructions: [
      ...(folder === undefined
        ? []
        : [
            t`"mkdir" without -p fails if the directory exists, as it does after the first start: use mkdir -p ${folder}`,
          ]),
      t`Run the ExecStartPre= commands manually as the unit’s user; their errors are also in the journal. Correct them, or remove them if etcd does not need them.`,
    ],
    commands: [({ settings }) => settings, ({ log }) => log(), ...START_AGAIN],
  };
}

/** A pasted unit that does not fit how etcd behaves, or runs something before it that fails. */
export const detectUnitMisfit: Check = (evidence) =>
  evidence.source === 'lines' ? [checkServiceType(evidence), findFailedCommand(evidence)].flat() : [];
