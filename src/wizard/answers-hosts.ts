/** Hosts in an answers file: lines as typed in the wizard, or objects with the profile's fields. */

import { isHostile } from '../base/clean.ts';
import { t } from '../base/language.ts';
import { MAX_COUNT } from '../base/limits.ts';
import { isObject } from '../base/objects.ts';
import { type SelectionOptions, selectFromLists } from './answers-selection.ts';
import { validateLine } from './file-paths.ts';
import { describeFailures, listUnresolvedNames, type ParsedHosts, parseHosts } from './host-lines.ts';
import { noteUnusedJumpHost } from './host-lists/notes.ts';
import type { HostProposal, ListResult } from './host-lists/types.ts';
import { type HostLookups, readAnyList, resolveInOrder } from './host-lookups.ts';
import { editHost } from './hosts.ts';
import type { HostAnswer, HostField, ResolvedNames } from './types.ts';

/** A problem never includes the rejected value, which may be a password. */
interface HostProblem {
  /** Position in the list, such as `[1].address`. */
  where: string;
  expected: string;
  /** The DNS names that still need resolving. Set only if nothing else is wrong with the entry. */
  names?: string[];
}

export interface HostAnswers {
  hosts: HostAnswer[];
  problems: HostProblem[];
  /** Which hosts of a list were left out. */
  notes: string[];
  /** Hosts of lists that were not added, because the user has to select them. */
  proposal?: HostProposal;
}

const FIELDS = ['name', 'address', 'dnsNames', 'zone', 'ssh'];
const SSH_FIELDS = ['host', 'user', 'port', 'identityFile', 'jump'];

/**
 * @param value any text that the wizard's field takes, the path of a file with it, or the same as YAML or JSON
 * @returns valid hosts, and a problem for each invalid one
 */
export async function readHostAnswers(
  value: unknown,
  { readHostFile, resolveNames }: Partial<HostLookups>,
  options: SelectionOptions = {},
): Promise<HostAnswers> {
  const givenEntries: Entry[] = [];
  if (isObject(value)) {
    const list = (await import('./host-lists/documents.ts')).readValue(value);
    givenEntries.push({ where: '', value, list: list && noteUnusedJumpHost(JSON.stringify(value), list) });
  } else
    for (const [index, entry] of (Array.isArray(value) ? value : [value ?? '']).entries())
      givenEntries.push({
        where: Array.isArray(value) ? `[${index}]` : '',
        value: entry,
        list: typeof entry === 'string' ? await readAnyList(entry, readHostFile) : undefined,
      });
  const { lists, proposal } = selectFromLists(
    givenEntries.map(({ list }) => list),
    options,
  );
  const entries = givenEntries.map((each, index) => ({ ...each, list: lists[index] }));
  // The first pass has no resolved names, and so finds the names that need resolving.
  const parsed = parseEntries(entries, {});
  // Names are resolved only if nothing else is wrong: a misread word may be a password, which must not reach DNS.
  const lacksOnlyAddresses = parsed.problems.every((each) => each.names);
  const names = lacksOnlyAddresses ? parsed.problems.flatMap((each) => each.names ?? []) : [];
  const resolved = names.length > 0 && resolveNames !== undefined && (await resolveInOrder(names, resolveNames));
  return { ...(resolved ? parseEntries(entries, resolved) : parsed), ...(proposal && { proposal }) };
}

interface Entry {
  where: string;
  value: unknown;
  /** Absent for an object with a profile's fields. */
  list?: ListResult;
}

function parseEntries(entries: readonly Entry[], resolved: ResolvedNames): HostAnswers {
  const parsed: HostAnswers = { hosts: [], problems: [], notes: [] };
  for (const { where, value, list } of entries) {
    if (list !== undefined) addParsed(parseHosts(list, parsed.hosts, resolved), where, parsed);
    else if (isObject(value)) addObject(value, where, parsed);
    else
      parsed.problems.push({
        where,
        expected: t`Use a string such as pi@10.0.11.1, or an object with name and address.`,
      });
  }
  return parsed;
}

function addParsed({ hosts, rejected, note }: ParsedHosts, where: string, parsed: HostAnswers): void {
  parsed.hosts = hosts;
  const expected = describeFailures(rejected);
  const names = listUnresolvedNames({ rejected });
  if (expected !== undefined) parsed.problems.push({ where, expected, ...(names.length > 0 && { names }) });
  if (note !== undefined) parsed.notes.push(note);
}

/** Validates each field like the wizard's host form. */
function addObject(entry: Record<string, unknown>, where: string, parsed: HostAnswers): void {
  const earlierProblemCount = parsed.problems.length;
  const report = (field: string, expected: string) => parsed.problems.push({ where: `${where}${field}`, expected });
  if (parsed.hosts.length >= MAX_COUNT.hosts) return void report('', t`You can add at most ${MAX_COUNT.hosts} hosts.`);
  for (const key of Object.keys(entry))
    if (!FIELDS.includes(key)) report(`.${key}`, t`Unknown field; expected one of ${FIELDS.join(', ')}.`);
  const ssh = entry.ssh ?? {};
  if (!isObject(ssh)) return void report('.ssh', t`Expected an object with ${SSH_FIELDS.join(', ')}.`);
  for (const key of Object.keys(ssh))
    if (!SSH_FIELDS.includes(key)) report(`.ssh.${key}`, t`Unknown field; expected one of ${SSH_FIELDS.join(', ')}.`);

  const names = [entry.dnsNames ?? []].flat().map(toText).join(' ');
  // Parsing the address and DNS names as a typed line yields the default name, for an entry that has none.
  const parsedAsLine = parseHosts(`${toText(entry.address)} ${names}`.replace(/[,;\r\n]/g, ' '), parsed.hosts);
  // The host starts as a placeholder, and each field is then set as in the form, which reports its own problem.
  const draft = parsedAsLine.hosts[parsed.hosts.length];
  let hosts: HostAnswer[] = [
    ...parsed.hosts,
    { name: draft?.name ?? '-', address: draft?.address ?? '-', dnsNames: [], ssh: {} },
  ];
  // Each entry: the field, its given value (undefined skips the field), and the text to enter for it.
  const fields: [HostField, unknown, string][] = [
    ['address', entry.address ?? '', toText(entry.address)],
    ['name', entry.name, toText(entry.name)],
    ['dnsNames', entry.dnsNames, names],
    ['zone', entry.zone, toText(entry.zone)],
    ['ssh', ssh.host ?? ssh.user ?? ssh.port, formatLogin(ssh)],
  ];
  for (const [field, value, text] of fields) {
    if (value === undefined) continue;
    const outcome = editHost(hosts, parsed.hosts.length, field, text);
    if (outcome.ok) hosts = outcome.value;
    else report(`.${field}`, outcome.message);
  }
  // The form has no fields for these two SSH settings, so they are validated and added here.
  const sshExtras = Object.entries(ssh).filter(([key]) => key === 'identityFile' || key === 'jump');
  for (const [key, path] of sshExtras) {
    const problem = validateWord(toText(path));
    if (problem !== undefined) report(`.ssh.${key}`, problem);
  }
  if (parsed.problems.length > earlierProblemCount) return;
  const texts = Object.fromEntries(sshExtras.map(([key, path]) => [key, toText(path)]));
  parsed.hosts = hosts.map((host, index) =>
    index < parsed.hosts.length ? host : { ...host, ssh: { ...host.ssh, ...texts } },
  );
}

/** `user@host:port`, as the host form accepts it. */
function formatLogin({ host, user, port }: Record<string, unknown>): string {
  const target = toText(host);
  const bracketed = target.includes(':') && !target.startsWith('[') ? `[${target}]` : target;
  return `${user === undefined ? '' : `${toText(user)}@`}${bracketed}${port === undefined ? '' : `:${toText(port)}`}`;
}

/**
 * Rejects a value that ssh could take for an option, or that has control characters. The profile's schema checks the
 * rest when the profile is saved.
 */
function validateWord(text: string): string | undefined {
  if (text.startsWith('-') || isHostile(text)) return t`This value is not allowed.`;
  return validateLine(text);
}

const toText = (value: unknown): string => {
  if (value === undefined || value === null) return '';
  return typeof value === 'object' ? JSON.stringify(value) : String(value);
};
