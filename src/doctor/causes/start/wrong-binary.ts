import { posix } from 'node:path';
import { t } from '../../../base/language.ts';
import { quote } from '../../../base/quote.ts';
import { unique } from '../../../base/unique.ts';
import { anyCaseOf, anyOf } from '../../any-of.ts';
import { etcdIsRunning } from '../../checks/contradictions.ts';
import { forEachMember, matchFirst } from '../../checks/helpers.ts';
import { quoteLine } from '../../engine/patterns.ts';
import type { Evidence, LogLine } from '../../evidence.ts';
import { ifText } from '../../log/whole-text.ts';
import { listFacts } from '../../printed/later.ts';
import type { PrintedFile } from '../../printed/types.ts';
import { describeMode, isClosed } from '../file/shared.ts';
import { type Cause, type Check, DOWN, type Observation, type Pattern, type Remedy } from '../types.ts';

/** systemd's exit code for a binary that it cannot execute. */
const EXEC_FAILED = 203;

const detectWrongBinary = forEachMember(({ name, facts, notRunning }) => {
  if (facts === undefined || facts.etcd !== undefined) return undefined;
  const { etcdBroken: broken, kernelArch, userlandBits } = facts;
  if (broken !== undefined)
    return t`${broken.path} on ${name} does not run (${kernelArch}, ${userlandBits} bits): ${broken.output}`;
  if (notRunning?.exitCode !== EXEC_FAILED) return undefined;
  return t`${notRunning.manager} on ${name} cannot execute etcd (status ${EXEC_FAILED}), and no etcd was found there.`;
});

const PROGRAM = String.raw`["'‘\`]?(?<program>[\w./~+-]{0,200}etcd(?:ctl|utl)?)["'’]?`;
const REFUSED = [
  String.raw`(?:fork/exec|EXEC spawning|executable|run command|execute|unable to start|spawn|exec:?) ${PROGRAM}:? \(?(?:permission denied|EACCES)`,
  String.raw`(?:sh|zsh|sudo|env|line \d+): ${PROGRAM}: permission denied`,
  `permission denied: ${PROGRAM}$`,
].map((text) => new RegExp(text, 'i'));

interface Refused {
  line: LogLine;
  program: string;
}

const findRefused = (lines: readonly LogLine[]): Refused[] =>
  lines.flatMap((line) => {
    const program = REFUSED.map((pattern) => pattern.exec(line.raw)?.groups?.program).find(Boolean);
    return program === undefined ? [] : { line, program };
  });

/** The data directory is often called etcd, too. */
const isOnPath = ({ path, isFolder }: PrintedFile, program: string): boolean =>
  isFolder === true ? program.startsWith(`${path}/`) : posix.basename(path) === posix.basename(program);

/** Red Hat's systems have SELinux, and ls then adds a dot to the mode. */
const HAS_SELINUX =
  /^[-d][rwxst-]{9}\. |\bselinux\b|\benforcing\b|\bavc: +denied|\b(?:centos|rhel|red ?hat|rocky|alma(?:linux)?|fedora|oracle linux)\b/i;
const HAS_NOEXEC = /\bnoexec\b/;

/** @param closed folders and programs */
const buildChmodRemedy = (closed: readonly string[], program: string): Remedy => ({
  instructions: [
    t`Let the user of etcd enter the folders above the program, and run it: mode 0755 for both. It is the program that is closed, and not the data: leave the data directory and its owner as they are.`,
    t`If an installer made these files, a later release of it may set them right by itself.`,
  ],
  commands: [
    'namei -l {program}',
    `sudo chmod 0755 ${unique([...closed, posix.dirname(program), program])
      .toSorted()
      .map(quote)
      .join(' ')}`,
  ],
});
const MOVE: Remedy = {
  instructions: t`Put the programs into a folder of another file system, such as /usr/local/bin, and start them there.`,
  commands: ['findmnt -T {program}', 'sudo install -m 0755 {program} /usr/local/bin/'],
};
const LABEL: Remedy = {
  instructions: t`A file that was moved keeps the label of the folder from which it came (as a home folder), and SELinux does not let systemd run it. Give it the label of its new place, then start etcd.`,
  commands: [
    'ls -Z {program}',
    'sudo restorecon -v {program}',
    'sudo ausearch -m avc -ts recent',
    ({ start }) => start,
  ],
};
const LOOK: Remedy = {
  instructions: [
    t`Look at the folders above the program and at itself: each needs an "x" for the user that runs etcd (chmod 0755).`,
    t`If they have it, the file system may forbid programs ("noexec": put them into /usr/local/bin), or SELinux or AppArmor does (restorecon).`,
  ],
  commands: ['namei -l {program}', 'findmnt -T {program}', 'ls -Z {program}'],
};

function explainDenial(
  { lines, printed = [] }: Evidence,
  program: string,
): Pick<Observation, 'title' | 'instructions' | 'commands'> & { text: string[] } {
  const files = listFacts(printed, 'files').flatMap(({ fact }) => fact.filter((file) => isOnPath(file, program)));
  const closed = files.filter(isClosed);
  if (closed.length > 0)
    return {
      title: t`The user that runs etcd may not run the program {program}`,
      text: closed.map(describeMode),
      ...buildChmodRemedy(
        closed.map(({ path }) => path),
        program,
      ),
    };
  const has = (pattern: RegExp): LogLine | undefined => lines.find(({ raw }) => pattern.test(raw));
  const noexec = has(HAS_NOEXEC);
  if (noexec !== undefined)
    return { title: t`The file system does not let programs run ("noexec")`, text: [quoteLine(noexec)], ...MOVE };
  const selinux = has(HAS_SELINUX);
  if (selinux !== undefined && files.length > 0)
    return { title: t`SELinux does not let systemd run the program {program}`, text: [quoteLine(selinux)], ...LABEL };
  return { title: t`The system does not let etcd’s program run ("permission denied")`, text: [], ...LOOK };
}

/** The executable exists, but the kernel refuses to run it. Pasted listings, mounts and the distribution decide why. */
const detectRefusedProgram: Check = (evidence) => {
  const refused = evidence.source === 'lines' ? findRefused(evidence.lines) : [];
  const [first] = refused;
  if (first === undefined) return [];
  const { text, ...explained } = explainDenial(evidence, first.program);
  const { host } = first.line;
  return {
    ...explained,
    text: [...text, ...refused.map(({ line }) => quoteLine(line))],
    hosts: host === undefined ? [] : [host],
    values: { program: first.program },
    lines: [...refused.map(({ line }) => line), ...evidence.lines.filter(({ raw }) => RESULT.test(raw))],
  };
};

/** What systemd adds. */
const RESULT = anyOf([/status=203\/EXEC/, 'Failed at step EXEC', /Failed with result 'exit-code'/]);

const OF_CONTAINER = /\b(?:docker|podman|container)\b|\bstandard_init_linux|\bimage\b/i;

const PROGRAM_PATTERNS: readonly Pattern[] = [
  {
    match:
      /zsh: killed +\S*etcd|["“]?etcd(?:ctl)?["”]? (?:can['’]?t|cannot) be opened because|developer cannot be verified/,
    title: t`macOS does not let the downloaded program run`,
    instructions: t`Take the mark of a download off the programs; on an Apple processor take the release for arm64. Homebrew’s package ("brew install etcd") needs neither.`,
    commands: ['xattr -d com.apple.quarantine ./etcd ./etcdctl', 'file ./etcd', 'uname -m'],
  },
  {
    match: /exec format error|no matching manifest for (?<platform>[\w/]+)/i,
    title: t`The image is for another processor than this machine has`,
    when: ifText((lines) => lines.some(({ raw }) => OF_CONTAINER.test(raw))),
    instructions: [
      t`Take the image for the processor here. From 3.5 on etcd’s images choose it by themselves; older ones have it in the tag: quay.io/coreos/etcd:v3.4.27-arm64. There is none for 32-bit ARM.`,
      t`Remove the image that was pulled before, and pull it again: a local copy may be that of another machine.`,
    ],
    commands: ['uname -m', "sudo docker image inspect --format '{{.Architecture}}' IMAGE"],
  },
];

export const wrongBinary: Cause = {
  id: 'wrong-binary',
  family: 'start',
  title: t`etcd cannot be executed: it is missing, or for another processor or system`,
  explanation: t`There is no program at the path in ExecStart, or the kernel cannot execute it: it was built for another processor, needs a C library or loader that this system does not have (glibc on Alpine), or an error page was saved in its place.`,
  patterns: [
    {
      match: anyCaseOf([
        'exec format error',
        'cannot execute binary file',
        /(?:version `)?GLIBC_\S{1,12}'? not found/,
        'Illegal instruction',
        'Segmentation fault',
        'SIGILL',
        'kernel too old',
        'Error relocating',
        /ld-linux\S{0,40}: No such file/,
        'ld-musl',
        'error while loading shared libraries',
        'wrong ELF class',
        /Syntax error: .{0,40} unexpected.{0,20}etcd/,
        /(?:etcd|etcdctl): (?:line )?\d+: syntax error/,
      ]),
      certainty: 'proved',
    },
    {
      match: anyCaseOf([
        /(?:Failed at step EXEC spawning|Failed to locate executable|Unable to locate executable) .{0,200}(?:No such file|Permission denied)/,
        /(?:etcd|etcdctl): (?:command )?not found/,
        /exec: "?\S{0,100}etcd(?:ctl)?"?: (?:executable file not found|stat .{0,100}no such file|permission denied)/,
        /exec \/\S{0,100}etcd(?:ctl)?: no such file or directory/,
        /sh: (?:line \d+: )?\S{1,200}\/etcd(?:ctl|utl)?: Permission denied/,
      ]),
      certainty: 'proved',
    },
    {
      match: /'?etcd(?:ctl)?(?:\.exe)?'? is not recognized as (?:the name of|an internal)/,
      title: t`Windows does not look for etcd in the folder where you are`,
      instructions: t`Write the folder before the name: .\\etcd.exe and .\\etcdctl.exe; or add the folder to the variable Path.`,
    },
    { match: /code=exited, status=203\/EXEC|Failed at step EXEC|Failed to execute (?:command|\S{0,40}etcd)/ },
  ],
  checks: [detectWrongBinary, detectRefusedProgram, matchFirst(PROGRAM_PATTERNS)],
  ruledOutBy: [etcdIsRunning],
  leadsTo: DOWN,
  instructions: t`Install the release for this processor (etcd’s own are static and run on any Linux) at the path in ExecStart, check its checksum, and make it executable (chmod 0755).`,
  commands: [({ settings }) => settings, 'uname -m', 'file "$(command -v etcd)"', 'etcd --version'],
  fixedBy: 'replay',
  unitDirectives: /^ExecStart$/,
};
