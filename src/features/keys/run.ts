/** `keys`: prints one page of a running cluster's keys, or one key with its value. */

import type { AnsweringMember, LiveKey, LivePage } from '../../../components/features/keys/browser.ts';
import {
  describeEmptyPage,
  describeKey,
  describeLostQuorum,
  formatLeaseId,
  formatPageHeading,
  isBinaryValue,
} from '../../../components/features/keys/text.ts';
import { isHostile } from '../../base/clean.ts';
import { EXIT, WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { quoteAll } from '../../base/quote.ts';
import { hasSecret } from '../../base/secrets/hide.ts';
import { escapeBytes, formatKey, parseKey } from '../../etcd/key-text.ts';
import type { KeyQuery } from '../../etcd-client/key-pages.ts';
import { formatJsonLine } from '../../frontends/headless.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { formatTable } from '../../frontends/text.ts';
import { withKeyBrowser } from './browser.ts';

export interface KeysOptions {
  filter?: string;
  from?: string;
  key?: string;
}

/** @returns 0 @throws WizardError */
export async function runKeys(
  io: CommandIo,
  reference: string,
  prefix: string | undefined,
  { filter, from, key }: KeysOptions,
): Promise<number> {
  if (key !== undefined) {
    if (key === '' || prefix !== undefined)
      throw new WizardError('usage', t`--key takes the whole name of a key, and no prefix beside it.`);
    const found = await withKeyBrowser(io, reference, (browser) => browser.read(parseKey(key)));
    if (io.flags.json) io.out(formatKeyJson(found));
    else if (io.stdout.isTTY) printKey(io, found);
    else await writeValue(io, found);
    return EXIT.ok;
  }
  const query = { prefix: parseKey(prefix ?? ''), filter: filter && parseKey(filter), from: from && parseKey(from) };
  if (query.from?.startsWith(query.prefix) === false)
    throw new WizardError('usage', t`The key of --from must begin with the prefix.`);
  const page = await withKeyBrowser(io, reference, (browser) => browser.list(query));
  if (io.flags.json) io.out(formatJsonLine(toPageJson(page, query)));
  else printPage(io, reference, page, query);
  return EXIT.ok;
}

function warnOfLostQuorum(io: CommandIo, answer: AnsweringMember): void {
  const warning = describeLostQuorum(answer);
  if (warning !== undefined) io.err(`▲ ${warning}`);
}

/** Bypasses `io.out`, which escapes bytes, hides secrets and adds a line break. */
async function writeValue(io: CommandIo, key: LiveKey): Promise<void> {
  warnOfLostQuorum(io, key);
  await new Promise((resolve) => io.stdout.write(key.value, resolve));
}

export function printKey(io: CommandIo, key: LiveKey): void {
  const { facts, notes, valueLines } = describeKey(key);
  warnOfLostQuorum(io, key);
  io.out(formatKey(key.name), 'as-is');
  for (const text of [...formatTable(facts), ...notes]) io.out(text);
  if (valueLines.length > 0) io.out(['', ...valueLines].join('\n'), 'as-is');
}

/** Names are printed whole, so that each can be the argument of the next command. */
function printPage(io: CommandIo, reference: string, page: LivePage, query: KeyQuery): void {
  warnOfLostQuorum(io, page);
  io.out(formatPageHeading(page, query));
  if (page.entries.length === 0) io.out(describeEmptyPage(page, query));
  for (const { name } of page.entries) io.out(`  ${formatKey(name)}`, 'as-is');
  const command = ['etcd-wizard', 'keys', reference];
  const firstKey = page.entries.find(({ isFolder }) => !isFolder);
  if (firstKey !== undefined) {
    io.out(t`To show a value:`);
    io.out(`  ${quoteAll([...command, '--key', formatArgument(firstKey.name)])}`);
  }
  if (page.next === undefined) return;
  if (query.prefix) command.push(formatArgument(query.prefix));
  if (query.filter) command.push('--filter', formatArgument(query.filter));
  io.out(t`To continue:`);
  io.out(`  ${quoteAll([...command, '--from', formatArgument(page.next)])}`);
}

/** Escapes a name that would be redacted, and then name another key. */
function formatExactName(name: string): string {
  const text = formatKey(name);
  return hasSecret(text) ? escapeBytes(name) : text;
}

/** Also escapes a dash that would begin an option. */
const formatArgument = (name: string): string => formatExactName(name).replace(/^-/, escapeBytes);

const toPageJson = ({ member, hasQuorum, total, entries, next }: LivePage, { prefix }: KeyQuery) => ({
  member,
  quorum: hasQuorum,
  prefix: formatExactName(prefix),
  total,
  entries: entries.map(({ name, isFolder, ...facts }) => ({ name: formatExactName(name), folder: isFolder, ...facts })),
  next: next === undefined ? null : formatArgument(next),
});

/** Bypasses `formatJsonLine`, which would alter the value. */
function formatKeyJson({ member, hasQuorum, name, value, lease, leaseSeconds, ...revisions }: LiveKey): string {
  const binary = isBinaryValue(value);
  const json = JSON.stringify({
    member,
    quorum: hasQuorum,
    key: formatExactName(name),
    bytes: value.length,
    ...revisions,
    lease: lease === '0' ? null : { id: formatLeaseId(lease), secondsLeft: leaseSeconds ?? null },
    binary,
    value: value.toString(binary ? 'base64' : 'utf8'),
  });
  // JSON's own escapes are harmless to a terminal, and a parser gets the same text back.
  return json.replace(/[^ -~]/gu, (character) => (isHostile(character) ? escapeForJson(character) : character));
}

const escapeForJson = (text: string): string =>
  text.replace(/./gs, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
