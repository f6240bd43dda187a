/** Lines of a systemd unit, or of a drop-in, that keep etcd from starting. What shows is only their effect. Pure. */

import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import type { Directive } from '../../hosts/discovery/types.ts';
import { quoteLine } from '../engine/patterns.ts';
import type { Evidence, LogLine, MemberEvidence } from '../evidence.ts';
import { isOfOtherService } from '../log/manager.ts';
import { listFacts } from '../printed/later.ts';
import { findCommand } from '../queries.ts';
import type { Steps } from '../types.ts';
import { ofMembers, type Rule, type Sign } from './frame.ts';

/** systemd's exit codes for what it could not do before it ran etcd (systemd.exec, "Process Exit Codes"). */
const BY_EXIT_CODE: Readonly<Record<number, string>> = {
  200: 'WorkingDirectory',
  // The program is looked for below it.
  203: 'RootDirectory',
  210: 'RootDirectory',
  216: 'Group',
  217: 'User',
};

/** A failure of what begins with "-" does not count. */
const find = ({ directives = [] }: MemberEvidence, key: string): Directive[] =>
  directives.filter((each) => each.key === key && !/^[@:+!|]*-/.test(each.value));

function listFaulty(member: MemberEvidence): Directive[] {
  const { said = '', exitCode } = member.notRunning ?? {};
  // The exit code may be that of an earlier run.
  if (/\bresources\b/.test(said))
    return find(member, 'EnvironmentFile').filter(({ value }) => member.facts?.files[value] === undefined);
  if (exitCode !== undefined) return find(member, BY_EXIT_CODE[exitCode] ?? '');
  // Without a code of its own, etcd has not run: a command before it failed.
  return /\bexit-code\b/.test(said) ? find(member, 'ExecStartPre') : [];
}

const REFUSED_FLAGS = /valid flag|verify(?:ing)? flags|provided but not defined|etcd --help/;

/** What follows where the command ends too early or too late. */
export const COMMAND_STEPS = {
  'two backslashes': t`End each line of the command with one backslash, and nothing behind it. Two are for a shell that writes the file (cat <<EOF): systemd ends the command there, and etcd gets none of the flags below.`,
  'one backslash too many': t`Take the backslash off the last line of the command: it makes the next line of the unit an argument of etcd.`,
  'open quotation': t`Close the quotation in this line, or take its mark away: systemd does not accept a line with an open one.`,
};

/** An etcd that logs something else got its flags, so the text is not the unit as it is. Without a variable etcd runs all the same. */
export const detectBrokenCommand: Rule = ({ printed = [], lines }) => {
  const hasFlags = lines.some(({ program, message }) => program === 'etcd' && !REFUSED_FLAGS.test(message));
  return listFacts(printed, 'brokenCommand')
    .filter(({ fact: { rows } }) => !hasFlags || rows.some((row) => /^\s*Environment=/.test(row)))
    .map(({ fact: { fault, rows } }) => ({
      text: rows.map((row) => row.trim()),
      words: COMMAND_STEPS[fault],
      commands: [({ reload }) => reload, ({ restart }) => restart],
    }));
};

const format = ({ key, value, from }: Directive): string => `${key}=${value} (${from})`;

const correctLines = (lines: string): Pick<Sign, 'words' | 'commands'> => ({
  words: t`Correct or remove this line, or create what it names: ${lines}. Then have systemd read its files again, and start etcd.`,
  commands: [({ settings }) => settings, ({ reload }) => reload, ({ restart }) => restart],
});

export const detectFaultyUnitLine = ofMembers((member) => {
  const faulty = member.notRunning === undefined ? [] : listFaulty(member);
  const lines = formatList(faulty.map(format));
  if (faulty.length === 0) return undefined;
  return {
    certainty: faulty.length === 1 ? 'proved' : 'likely',
    text: t`systemd does not get as far as etcd on ${member.name}, because of ${lines}.`,
    ...correctLines(lines),
  };
});

/** What the system says to a program because of a line of its unit, as if the host itself were at fault (systemd.exec). */
const LIMITS: readonly (readonly [said: RegExp, keys: RegExp])[] = [
  [/file too large|status=25\/XFSZ/, /^LimitFSIZE$/],
  [/operation not permitted|bad system call|status=31\/SYS/, /^SystemCallFilter$/],
  [/cannot allocate memory|out of memory|failed to reserve page summary memory/i, /^Limit(?:AS|DATA|STACK)$/],
  [/resource temporarily unavailable|pthread_create failed/i, /^(?:LimitNPROC|TasksMax)$/],
  [/status=24\/XCPU/, /^LimitCPU$/],
  [/\bopen \S+: permission denied/, /^Group$/],
];

/** Of units as they are. A group matters only for files that the user alone may read. */
function isUsual({ key, value }: Directive, { files, directives = [] }: MemberEvidence): boolean {
  if (key !== 'Group') return /^(?:infinity|@system-service)$/.test(value);
  const all = Object.values(files);
  return (
    all.some(({ group, denied }) => group === value || denied !== undefined) ||
    directives.some((other) => other.key === 'User' && other.value === value)
  );
}

export const detectLimitingUnitLine = ofMembers((member, { lines }) =>
  LIMITS.flatMap(([said, keys]): Sign[] => {
    const limits = (member.directives ?? []).filter((each) => keys.test(each.key) && !isUsual(each, member));
    const refused = lines.filter(({ host, raw }) => host === member.name && said.test(raw));
    if (member.notRunning === undefined || limits.length === 0 || refused.length === 0) return [];
    const shown = formatList(limits.map(format));
    return [
      {
        certainty: limits.length === 1 ? 'proved' : 'likely',
        text: [shown, ...refused.map(quoteLine)],
        lines: refused,
        ...correctLines(shown),
      },
    ];
  }),
);

/** etcd has only defaults: it listens where others cannot reach it, without TLS and with other data. */
export const isWithoutSettings = ({ settings }: MemberEvidence, { members }: Evidence): boolean => {
  const urls = settings.filter(({ flag }) => /-(?:client|peer)-urls$/.test(flag));
  return members.length > 1 && urls.length > 0 && urls.every(({ kind }) => kind === 'default');
};

/** Its default data directory, of which each cluster has another one. */
export const WITHOUT_DATA_DIR = /mkdir default\.etcd: read-only file system/;

/** A unit that does not name the settings any more, or a package's own in the place of one that is gone. */
export const detectUnitWithoutSettings = ofMembers((member, evidence) => {
  const { name, manager, directives = [] } = member;
  const source = directives.filter(({ key }) => /^(?:ExecStart|EnvironmentFile)$/.test(key));
  if (source.length === 0 || !isWithoutSettings(member, evidence)) return undefined;
  const changes = (evidence.sinceHealthy?.changes ?? []).filter(
    ({ host, path }) => host === name && path?.includes(`/${manager?.name}.service`),
  );
  return {
    title: t`The unit starts etcd without the settings of its cluster`,
    text: [formatList(source.map(format)), ...changes.map(({ what }) => what)],
  };
});

/**
 * Another user than that of the data. Without User= it is root, which may not open the files of others if the unit leaves it few
 * capabilities.
 */
export const detectWrongUnitUser = ofMembers((member, { lines }) => {
  const { name, manager, notRunning, dataDir, directives = [] } = member;
  const { path, owner, denied } = dataDir ?? {};
  if (manager?.kind !== 'systemd' || notRunning === undefined || path === undefined || owner === undefined)
    return undefined;
  const user = directives.find(({ key }) => key === 'User');
  const refused = lines.filter(
    ({ host, raw }) => host === name && raw.includes(path) && raw.includes('permission denied'),
  );
  if (owner === 'root' || notRunning.user === owner || (refused.length === 0 && denied === undefined)) return undefined;
  // The data of a user that was chosen later still belongs to the former one.
  if (user !== undefined && !user.from.includes('.conf')) return undefined;
  return {
    text:
      user === undefined
        ? t`The unit ${manager.name ?? 'etcd'} on ${name} has no User=, so etcd starts as root, and ${path} belongs to ${owner}.`
        : t`${format(user)} on ${name} has another user than the data: ${path} belongs to ${owner}.`,
    certainty: 'proved',
    lines: refused,
    values: { path, file: path },
    words:
      user === undefined
        ? t`Write User=${owner} under [Service] in the unit, and start it again. The owner of the data is right: leave it as it is.`
        : t`Correct or remove that line, and start etcd again. The owner of the data is right: leave it as it is.`,
    commands: [({ settings }) => settings, ({ reload }) => reload, ({ restart }) => restart],
  };
});

const START_AGAIN: NonNullable<Steps['commands']> = [({ reload }) => reload, ({ restart }) => restart];

const findValue = (lines: readonly LogLine[], key: string): string | undefined =>
  lines.flatMap(({ raw }) => (raw.startsWith(`${key}=`) ? raw.slice(key.length + 1).trim() : []))[0];

const SHELL = /^[-@:+!]*\S*\/(?:ba|da|k|z)?sh\b.* -\w*c\b/;
/** A shell gives its place to a single plain command, and stays beside others: "a && b", pipes, output to a file. */
const STAYS = /[|;>]|&&/;
const CONTAINER = /^[-@:+!]*\S*\b(?:docker|podman|nerdctl)\b.* (?:run|start)\b/;
const BACKGROUND = /(?:^|\s)nohup\s|(?<!&)&["'\s]*$/;

const WAITS = /start operation timed out|because a timeout|Result: timeout|result 'timeout'|activating \(start\)/i;
const ENDED_WELL = /Deactivated successfully|status=0\/SUCCESS|inactive \(dead\)/;

/** Why systemd never hears that etcd is ready, although it serves. */
function explainSilence(
  type: string,
  command: string,
  access: string | undefined,
): Pick<Sign, 'title' | 'words' | 'commands'> | undefined {
  if (type === 'forking')
    return {
      title: t`systemd waits for etcd to go into the background (Type=forking), which it never does`,
      words: t`Write Type=notify in the unit: etcd reports by itself when it is ready.`,
      commands: START_AGAIN,
    };
  if (type !== 'notify' || access === 'all') return undefined;
  if (CONTAINER.test(command))
    return {
      title: t`systemd waits for a report that etcd cannot send out of its container`,
      words: t`Write Type=simple in the unit: with Type=notify systemd ends the container after 90 seconds.`,
      commands: START_AGAIN,
    };
  if (!SHELL.test(command) || !STAYS.test(command) || /["'\s;]exec\s/.test(command)) return undefined;
  return {
    title: t`systemd does not accept etcd’s report that it is ready, because it comes from below a shell`,
    words: t`Write "exec" before etcd in the command of ExecStart, so that etcd takes the shell’s place; or start it without a shell: its output goes to the journal by itself.`,
    commands: START_AGAIN,
  };
}

function judgeType({ lines }: Evidence): Sign[] {
  const { rows, text } = findCommand(lines, /^ExecStart=.*\S/);
  const command = text.replace(/^ExecStart=/, '');
  if (!/\betcd\b/.test(command)) return [];
  const type = findValue(lines, 'Type') ?? 'simple';
  const create = (signs: readonly LogLine[], found: Pick<Sign, 'title' | 'words' | 'commands'> | undefined): Sign[] =>
    found === undefined || signs.length === 0
      ? []
      : [
          {
            ...found,
            text: [
              ...(type === 'simple' ? [] : [`Type=${type}`]),
              ...rows.slice(0, 1).map(quoteLine),
              ...signs.map(quoteLine),
            ],
            lines: signs,
          },
        ];
  const waits = lines.filter((line) => WAITS.test(line.raw) && !isOfOtherService(line, lines));
  const ended = lines.filter((line) => ENDED_WELL.test(line.raw) && !isOfOtherService(line, lines));
  return [
    ...create(waits, explainSilence(type, command, findValue(lines, 'NotifyAccess'))),
    ...create(
      ended,
      BACKGROUND.test(command)
        ? {
            title: t`The unit sends etcd into the background, and systemd then ends it`,
            words: t`Take "&" and "nohup" out of ExecStart: systemd itself keeps etcd running, and ends what a command leaves behind.`,
            commands: START_AGAIN,
          }
        : undefined,
    ),
  ];
}

/** "Control process" is what runs before etcd. With Type=forking it is etcd itself. */
const BEFORE_FAILS =
  /: Control process exited, code=\w+,? status=(?!0)|^Process: \d+ ExecStartPre=.*status=(?!0)\d+|\(code=exited, status=(?!0)\d+.*ExecStartPre/i;
const MAKES_FOLDER = /\bmkdir (?!.*-\w*p)(?:-\S+ )*(?<folder>\/\S+)/;

function findFailedCommand({ lines }: Evidence): Sign | [] {
  const failed = lines.filter((line) => BEFORE_FAILS.test(line.raw) && !isOfOtherService(line, lines));
  const shown = lines.filter(({ raw }) => /^ExecStartPre=(?![@:+!|]*-)\S/.test(raw));
  if (failed.length === 0 || findValue(lines, 'Type') === 'forking') return [];
  const folder = shown.flatMap(({ raw }) => MAKES_FOLDER.exec(raw)?.groups?.folder ?? [])[0];
  return {
    title: t`A command that the unit runs before etcd (ExecStartPre=) fails, so etcd does not start`,
    text: [...failed, ...shown].map(quoteLine),
    hosts: failed.flatMap(({ host }) => host ?? []).slice(0, 1),
    lines: failed,
    words: [
      ...(folder === undefined
        ? []
        : [
            t`"mkdir" without -p fails if the folder exists, as it does from the second start on: write mkdir -p ${folder}`,
          ]),
      t`Run the commands of ExecStartPre= by hand, as the user of the unit: their message is also in the journal. Correct them, or take them out if etcd does not need them.`,
    ],
    commands: [({ settings }) => settings, ({ log }) => log(), ...START_AGAIN],
  };
}

/** A pasted unit that does not fit how etcd behaves, or runs something before it that fails. */
export const detectUnitMisfit: Rule = (evidence) =>
  evidence.door === 'lines' ? [judgeType(evidence), findFailedCommand(evidence)].flat() : [];
