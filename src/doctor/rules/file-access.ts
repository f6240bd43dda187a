/** Files, folders and programs that etcd may not use, and what the text shows of the reason. Pure. */

import { posix } from 'node:path';
import { t } from '../../base/language.ts';
import { countEdits } from '../../base/nearest.ts';
import { quote } from '../../base/quote.ts';
import { unique } from '../../base/unique.ts';
import { anyOf } from '../any-of.ts';
import { quoteLine } from '../engine/patterns.ts';
import type { Evidence, LogLine } from '../evidence.ts';
import { listFacts } from '../printed/later.ts';
import type { PrintedFile } from '../printed/types.ts';
import type { Steps } from '../types.ts';
import type { Rule, Sign } from './frame.ts';
import { ofLine } from './frame.ts';
import { detectMessageFault } from './known-faults.ts';

const CLOSED = /\bopen (?<file>\/[^\s:"]{1,300}\.(?:ya?ml|conf|json|env)): permission denied/;

/** A configuration file that etcd may not open. Its folder can look like one of data: /var/snap/etcd. */
export const detectClosedSettings: Rule = ({ lines }) =>
  lines.flatMap((line): Sign | [] => {
    const file = CLOSED.exec(line.raw)?.groups?.file;
    if (file === undefined || line.program === 'etcdctl') return [];
    return {
      ...ofLine(line),
      title: t`etcd is not allowed to read its configuration file {file}`,
      certainty: line.isOwn ? 'proved' : 'likely',
      values: { file },
      words: t`Let the user that etcd runs as read the file, and enter every folder above it. It holds no keys, so mode 0644 is enough.`,
      commands: ['namei -l {file}', 'sudo chmod 0644 {file}', ({ restart }) => restart],
    };
  });

const DENIED = /\bopen (?<file>\/[^\s:"']{1,300}): permission denied/i;
const OTHERS_READ = 0o004;

/** Access that is denied although the file's own mode allows it: a folder above it, SELinux, or the mount of a container. */
export const detectClosedPath: Rule = ({ lines, printed = [] }) => {
  // After a change of the mode the error above it may be over.
  if (lines.some(({ raw }) => /\bch(?:mod|own|con)\b|\bsetfacl\b/.test(raw))) return [];
  const files = listFacts(printed, 'files').flatMap(({ fact }) => fact);
  const open = files.flatMap(({ path, mode = 0, isFolder }) =>
    (mode & OTHERS_READ) !== 0 && isFolder !== true ? path : [],
  );
  return lines.flatMap((line): Sign | [] => {
    const file = DENIED.exec(line.raw)?.groups?.file;
    if (file === undefined || !open.includes(file)) return [];
    return {
      ...ofLine(line),
      title: t`etcd may not open {file}, although everybody may read it by its mode`,
      text: [
        t`Everybody may read ${file} by its mode, and yet etcd may not.`,
        ...files.filter((each) => isClosed(each) && file.startsWith(`${each.path}/`)).map(formatFile),
        quoteLine(line),
      ],
      values: { file },
    };
  });
};

/** As value of a setting. */
const NAMED = /[\w-]{2,60}["']?\s*[:=]\s*["']?(?<path>\/[\w./+-]{1,300}\.(?:pem|crt|key|cert|cer))(?=["'\s,]|$)/g;
/** Shows only a part of the folder. */
const IS_PART = /[*?|]|\bgrep\b|\bhead\b/;
const MAX_SLIPS = 2;

const listNamed = (lines: readonly LogLine[]): string[] => [
  ...new Set(
    lines
      .filter(({ isOwn }) => isOwn !== true)
      .flatMap(({ raw }) => [...raw.matchAll(NAMED)].flatMap(({ groups }) => groups?.path ?? [])),
  ),
];

/** Misspelt, or beside it. */
const isNear = (one: string, other: string): boolean =>
  posix.dirname(one) === posix.dirname(other) || countEdits(one, other) <= MAX_SLIPS;

/** Files that settings in a text name, and a listing in the same text has not, or has in another folder. */
export const detectUnlistedFile: Rule = ({ lines, printed = [] }) => {
  const files = listFacts(printed, 'files')
    .filter(({ command }) => /^(?:ls|ll)\b/.test(command) && !IS_PART.test(command))
    .flatMap(({ fact }) => fact.filter(({ exists }) => exists).map(({ path }) => path));
  const folders = [...new Set(files.map((path) => posix.dirname(path)))];
  if (folders.length === 0) return [];
  return listNamed(lines).flatMap((path): Sign | [] => {
    const [folder, name] = [posix.dirname(path), posix.basename(path)];
    if (files.includes(path)) return [];
    const other = files.find((each) => posix.basename(each) === name && isNear(posix.dirname(each), folder));
    if (other === undefined && !folders.includes(folder)) return [];
    return {
      text:
        other === undefined
          ? t`A setting names ${path}, and the listing of ${folder} has no such file.`
          : t`A setting names ${path}, but the file is ${other}.`,
      values: { file: path },
      ...(other !== undefined && { words: t`Correct the path in the settings: ${other}`, commands: [] }),
    };
  });
};

const REASONS = {
  'disk-full': /There is not enough space on the disk|The disk is full/i,
  'disk-error':
    /The media is write protected|because of an I\/O device error|Data error \(cyclic redundancy check\)|The (?:device|parameter) is (?:not ready|incorrect)|\bfile too large\b/i,
  'file-in-use':
    /being used by another process|another process has locked a portion of the file|(?:remove|rename) (?:[a-z]:)?\S*\\\S{1,300}(?: \S{1,300})?: Access is denied/i,
  'fd-limit': /too many open files|Insufficient system resources/i,
} as const;

/** Ports are no files. */
const OF_NETWORK = /\b(?:listen|dial|accept4?|read|write) (?:tcp|udp)|\bbind:|\bsocket\b/;
/** Only words of a program about a file; a folder that etcd has just made is on a file system that does not fit. */
const OF_FILE = /[\\/]\S|\b(?:wal|snap|database|backend|db|file)\b/i;
const RENAMES_NEW_FOLDER = /\.tmp \S+wal: /;

const isAboutFile = ({ raw }: LogLine): boolean =>
  OF_FILE.test(raw) && !OF_NETWORK.test(raw) && !RENAMES_NEW_FOLDER.test(raw);

/**
 * The reason that the operating system gives when etcd cannot write its files: it decides, and excludes the other causes of a
 * failed write. Those that all systems have are line rules of their causes; here are the words of Windows, and reasons beside a
 * failed write. Finds the lines with a reason, which then need no other cause.
 */
export const bySystemReason =
  (id: keyof typeof REASONS): Rule =>
  (evidence) => {
    const byRelease = detectMessageFault(evidence).flatMap(({ lines = [] }) => lines);
    return evidence.lines
      .filter((line) => REASONS[id].test(line.raw) && isAboutFile(line) && !byRelease.includes(line))
      .map((line) => ({ ...ofLine(line), certainty: line.isOwn ? 'proved' : 'likely' }));
  };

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

/** For users that neither own the file nor are in its group. */
const OTHERS_RUN = 0o001;
const isClosed = ({ exists, mode }: PrintedFile): boolean => exists && mode !== undefined && (mode & OTHERS_RUN) === 0;

const formatFile = ({ path, mode = 0, owner = '' }: PrintedFile): string =>
  t`${path} has mode ${(mode & 0o777).toString(8).padStart(4, '0')} and belongs to ${owner}.`;

/** The data directory is often called etcd, too. */
const isOnPath = ({ path, isFolder }: PrintedFile, program: string): boolean =>
  isFolder === true ? program.startsWith(`${path}/`) : posix.basename(path) === posix.basename(program);

/** Red Hat's systems have SELinux, and ls then adds a dot to the mode. */
const HAS_SELINUX =
  /^[-d][rwxst-]{9}\. |\bselinux\b|\benforcing\b|\bavc: +denied|\b(?:centos|rhel|red ?hat|rocky|alma(?:linux)?|fedora|oracle linux)\b/i;
const HAS_NOEXEC = /\bnoexec\b/;

/** @param closed folders and programs */
const open = (closed: readonly string[], program: string): Steps => ({
  words: [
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
const MOVE: Steps = {
  words: t`Put the programs into a folder of another file system, such as /usr/local/bin, and start them there.`,
  commands: ['findmnt -T {program}', 'sudo install -m 0755 {program} /usr/local/bin/'],
};
const LABEL: Steps = {
  words: t`A file that was moved keeps the label of the folder from which it came (as a home folder), and SELinux does not let systemd run it. Give it the label of its new place, then start etcd.`,
  commands: [
    'ls -Z {program}',
    'sudo restorecon -v {program}',
    'sudo ausearch -m avc -ts recent',
    ({ start }) => start,
  ],
};
const LOOK: Steps = {
  words: [
    t`Look at the folders above the program and at itself: each needs an "x" for the user that runs etcd (chmod 0755).`,
    t`If they have it, the file system may forbid programs ("noexec": put them into /usr/local/bin), or SELinux or AppArmor does (restorecon).`,
  ],
  commands: ['namei -l {program}', 'findmnt -T {program}', 'ls -Z {program}'],
};

function explain(
  { lines, printed = [] }: Evidence,
  program: string,
): Pick<Sign, 'title' | 'words' | 'commands'> & { text: string[] } {
  const files = listFacts(printed, 'files').flatMap(({ fact }) => fact.filter((file) => isOnPath(file, program)));
  const closed = files.filter(isClosed);
  if (closed.length > 0)
    return {
      title: t`The user that runs etcd may not run the program {program}`,
      text: closed.map(formatFile),
      ...open(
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

/** The kernel refuses to run etcd's program although it is there. What the text shows of files, mounts and the system decides why. */
export const detectRefusedProgram: Rule = (evidence) => {
  const refused = evidence.door === 'lines' ? findRefused(evidence.lines) : [];
  const [first] = refused;
  if (first === undefined) return [];
  const { text, ...explained } = explain(evidence, first.program);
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
