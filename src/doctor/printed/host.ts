/** Reads what commands print of a host: its files, its network, and its units. */

import { posix } from 'node:path';
import type { Listener } from '../../base/facts.ts';
import { unique } from '../../base/unique.ts';
import { stripBrackets } from '../../pki/hostname.ts';
import { normalizeIp, parseIp } from '../../pki/ip.ts';
import type { PrintedFacts, PrintedFile, PrintedOutput } from './types.ts';

const LISTED =
  /^(?:f: )?(?<kind>[-dlbcps])(?<mode>[r-][w-][xsS-][r-][w-][xsS-][r-][w-][xtT-])[.+@]? +\d+ +(?<owner>[\w.$@-]+) +[\w.$@-]+ +(?<size>[\d.]+[KMG]?) +(?:\w+\.? +\d+\.?|\d+\.? +\w+\.?|(?<date>\d{4}-\d\d-\d\d)) +[\d:.]+(?: [+-]\d{4})? +(?<name>\S.*?)(?: -> .*)?$/u;
/** namei -l, which prints each folder below the one before, and what is behind a link further to the right. */
const ON_PATH = /^(?<before>(?<kind>[-dl])(?<mode>[rwxsStT-]{9}) +(?<owner>[\w-]+) +[\w-]+ +)(?<name>\S+)(?: -> \S+)?$/;
const INDENT = 2;
const FOLDER = /^(?<folder>\/\S*):$/;
const MISSING =
  /(?:cannot (?:access|open|stat|statx)|^(?:cat|ls|head|tail|stat|file):) ['"‘]?(?<path>\/[^'"’:]+)['"’]?: No such file/;
const MOUNTED = /^\S+ +(?:\S+ +){2,4}(?<used>\d{1,3})% +(?<path>\/\S*)$/;
const STAT_FILE = /^\s*File: ['"‘]?(?<path>\/[^'"’]+?)['"’]?(?: -> .*)?$/;
/** "Access: (0600/-rw-------)  Uid: (    0/    root)" */
const STAT = /^Access: \((?<mode>\d{4})\/(?<kind>.).{9}\) +Uid: \( *\d+\/ *(?<owner>\S+)\)/;

const MULTIPLES: Readonly<Record<string, number>> = { K: 1024, M: 1024 ** 2, G: 1024 ** 3 };

const parseSize = (text: string): number => Number.parseFloat(text) * (MULTIPLES[text.slice(-1)] ?? 1);

/** "rwxr-x---" */
const parseMode = (text: string): number =>
  [...text].reduce((mode, letter) => mode * 2 + (/[-ST]/.test(letter) ? 0 : 1), 0);

/** Relative ones only where the prompt says what they begin with. */
const findArguments = ({ command, folder = '' }: PrintedOutput): string[] =>
  command
    .split(/\s+/)
    .slice(1)
    .filter((word) => /^[\w./]/.test(word) && !/[*?$]/.test(word))
    .map((word) => (word.startsWith('/') || folder === '' ? word : posix.join(folder, word)))
    .filter((path) => path.startsWith('/'));

/** ls without -l prints names alone. Prose below them has no such endings. */
const readNames = (folder: string, rows: readonly string[]): PrintedFile[] =>
  rows
    .flatMap((row) => row.split(/\s+/))
    .filter((name) => /^[\w.+-]+\.(?:pem|crt|key|cert|cer)$/.test(name))
    .map((name) => ({ path: posix.join(folder, name), exists: true }));

/** Everybody may read a link, which says nothing of the file behind it. */
const readRights = ({ kind, mode = '', owner = '' }: Record<string, string | undefined>) =>
  kind === 'l' ? {} : { mode: parseMode(mode), owner };

function readPath(rows: readonly string[]): PrintedFile[] {
  const folders = new Map<number, string>();
  return rows.flatMap((row) => {
    const found = ON_PATH.exec(row)?.groups;
    if (found === undefined) return [];
    const { before = '', name = '', kind } = found;
    const above = folders.get(before.length) ?? '/';
    const path = posix.resolve(above, name);
    folders.set(before.length, path).set(before.length + INDENT, above);
    return { path, exists: true, ...readRights(found), isFolder: kind === 'd' };
  });
}

/** Reads ls, stat, namei, df and what any tool says of a missing file. */
export function readFiles(output: PrintedOutput): PrintedFacts {
  const { command, rows, folder: current = '' } = output;
  if (/^namei /.test(command)) return { files: readPath(rows) };
  const files: PrintedFile[] = [];
  const given = findArguments(output);
  // With one folder ls prints no heading.
  let folder = /^(?:ls|ll)\b/.test(command) ? (given[0] ?? current) : '';
  let described = given[0];
  for (const row of rows) {
    folder = FOLDER.exec(row)?.groups?.folder ?? folder;
    const missing = MISSING.exec(row)?.groups?.path;
    if (missing !== undefined) files.push({ path: missing, exists: false });
    described = STAT_FILE.exec(row)?.groups?.path ?? described;
    const stat = STAT.exec(row)?.groups;
    if (stat !== undefined && described !== undefined)
      files.push({
        path: described,
        exists: true,
        mode: Number.parseInt(stat.mode ?? '', 8),
        owner: stat.owner ?? '',
        isFolder: stat.kind === 'd',
      });
    const listed = LISTED.exec(row)?.groups;
    if (listed === undefined) continue;
    const { name = '', size = '', date } = listed;
    // A file that was named alone, and not as the content of a folder.
    const path = given.find((each) => each === posix.join(current, name)) ?? posix.resolve(folder || '/', name);
    if (!name.startsWith('/') && folder === '') continue;
    files.push({
      path,
      exists: true,
      ...readRights(listed),
      ...(listed.kind !== 'l' && { bytes: parseSize(size) }),
      ...(date !== undefined && { date }),
      isFolder: listed.kind === 'd',
    });
  }
  if (files.length === 0 && folder !== '' && given.length === 1) files.push(...readNames(folder, rows));
  const disks = rows.flatMap((row) => {
    const { used, path } = MOUNTED.exec(row)?.groups ?? {};
    return used === undefined || path === undefined ? [] : { mountedOn: path, usedPercent: Number(used) };
  });
  return { ...(files.length > 0 && { files }), ...(disks.length > 0 && { disks }) };
}

const LISTENERS: readonly RegExp[] = [
  /^(?:tcp6? +)?LISTEN +\d+ +\d+ +(?<address>\S+?)(?:%\w+)?:(?<port>\d+) +\S+(?: +users:\(\("(?<process>[^"]+)",pid=(?<pid>\d+))?/,
  /^tcp6? +\d+ +\d+ +(?<address>\S+):(?<port>\d+) +\S+ +LISTEN(?: +(?:\d+ +\d+ +)?(?<pid>\d+)\/(?<process>[\w.-]+))?/,
  /^(?<process>\S+) +(?<pid>\d+) .* TCP (?<address>\S+):(?<port>\d+) \(LISTEN\)/,
];
const OWN_ADDRESS = /^inet6? (?:addr: ?)?(?<address>[\d.a-f:]+)/;
/** ip -brief address */
const BRIEF = /^\S+ +(?:UP|UNKNOWN|DOWN) +(?<all>[\d.a-f:]+\/\d+.*)$/;
const ASKS =
  /^(?:getent (?:ahosts(?:v4)?|hosts) |host (?:-\S+ )*|nslookup |dig (?:\+\S+ |@\S+ )*|ping (?:-\S+ (?:\d+ )?)*)(?<name>[\w.-]+)/;
const ANSWERED =
  /^(?<first>[\d.a-f:]{3,45})(?:\s|$)|has (?:IPv6 )?address (?<host>\S+)|^Address: (?<looked>[\d.a-f:]+)$|\bIN\s+A{1,4}\s+(?<dig>\S+)|^PING \S+ \((?<ping>[\d.a-f:]+)\)/;

const readListener = (row: string): Listener[] =>
  LISTENERS.flatMap((pattern) => {
    const { address, port, process, pid } = pattern.exec(row)?.groups ?? {};
    if (address === undefined || port === undefined) return [];
    return {
      address: stripBrackets(address),
      port: Number(port),
      ...(process !== undefined && { process }),
      ...(pid !== undefined && { pid: Number(pid) }),
    };
  }).slice(0, 1);

const isAddress = (text: string): boolean => parseIp(text) !== undefined;

/** Reads ss, netstat, lsof, ip, ifconfig, and what asks for names. */
export function readNetwork({ command, rows: given }: PrintedOutput): PrintedFacts {
  const rows = given.map((row) => row.trim());
  const listeners = rows.flatMap(readListener);
  const addresses = rows
    .flatMap((row) => OWN_ADDRESS.exec(row)?.groups?.address ?? BRIEF.exec(row)?.groups?.all?.split(/ +/) ?? [])
    .map((each) => normalizeIp(each.replace(/\/\d+$/, '')))
    .filter(isAddress);
  const name = ASKS.exec(command)?.groups?.name;
  const answers = rows
    .flatMap((row) => Object.values(ANSWERED.exec(row)?.groups ?? {}).filter((each) => each !== undefined))
    .filter(isAddress);
  return {
    ...(listeners.length > 0 && { listeners }),
    ...(addresses.length > 0 && { addresses }),
    ...(name !== undefined &&
      answers.length > 0 && { lookups: [{ name, addresses: unique(answers.map(normalizeIp)) }] }),
  };
}

const COMMAND = /^\s*ExecStart=.*\betcd\b/;
const VARIABLE = /^\s*Environment=["']?ETCD_/;
const FLAG = /^\s+["']?--?[a-z]/;
/** The next line of the unit. */
const DIRECTIVE = /^\s*(?:[A-Z][A-Za-z]+=|\[[A-Z])/;
/** A program cut the row off. */
const CUT = /(?:…|\.{3}|»|>)["'`\s]*$/;
/** A shell takes one of two backslashes away before it writes the unit, unless the mark of the text is quoted. */
const WRITTEN_BY_SHELL = /<<-?\s?\w/;

const countBackslashes = (row: string): number => /\\*$/.exec(row.trimEnd())?.[0].length ?? 0;

function hasOpenQuote(text: string): boolean {
  let open = '';
  for (const [each] of text.matchAll(/\\.|["']/gs))
    if (open === '') open = /^["']$/.test(each) ? each : '';
    else if (each === open) open = '';
  return open !== '';
}

/** @param rows from ExecStart on */
function findFault(rows: readonly string[]): NonNullable<PrintedFacts['brokenCommand']> | undefined {
  const [first = ''] = rows;
  if (countBackslashes(first) === 2 && FLAG.test(rows[1] ?? '')) return { fault: 'two backslashes', rows: [first] };
  let end = 0;
  while (countBackslashes(rows[end] ?? '') % 2 === 1 && end + 1 < rows.length) end++;
  const last = rows[end] ?? '';
  if (end > 0 && DIRECTIVE.test(last)) return { fault: 'one backslash too many', rows: [rows[end - 1] ?? '', last] };
  // Web pages leave out the backslashes.
  while (FLAG.test(rows[end + 1] ?? '')) end++;
  const command = rows.slice(0, end + 1);
  return !command.some((row) => CUT.test(row)) &&
    countBackslashes(command.at(-1) ?? '') === 0 &&
    hasOpenQuote(command.join('\n'))
    ? { fault: 'open quotation', rows: [first] }
    : undefined;
}

const isUnclosed = (row: string): boolean =>
  VARIABLE.test(row) && !/\\\s*$/.test(row) && !CUT.test(row) && hasOpenQuote(row);

/**
 * Reads the command of a unit as systemd does (systemd.service, "Command lines"): it goes on after one backslash at the end of a
 * line, and a quotation has to be closed.
 */
export function readUnits({ command, rows: given }: PrintedOutput): PrintedFacts {
  const rows = given.map((row) => row.replace(/^(?:> ?)+/, ''));
  const variable = rows.find(isUnclosed);
  if (variable !== undefined) return { brokenCommand: { fault: 'open quotation', rows: [variable] } };
  const at = rows.findIndex((row) => COMMAND.test(row));
  if (at < 0 || [command, ...rows.slice(0, at)].some((row) => WRITTEN_BY_SHELL.test(row))) return {};
  const brokenCommand = findFault(rows.slice(at));
  return brokenCommand === undefined ? {} : { brokenCommand };
}
