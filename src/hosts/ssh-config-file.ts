/**
 * Reads ssh_config files as far as a connection needs them: Host with wildcards and negation, Include, `Match all`. Used where no ssh
 * command can evaluate them, and to list host aliases.
 */

import { readdirSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import { MAX_BYTES, MAX_COUNT } from '../base/limits.ts';
import { hasFailure, readRegularFileSync } from '../base/regular-file.ts';
import { splitLines } from '../base/system.ts';
import { matchesPatterns, matchesWildcard } from './known-hosts.ts';

/** A keyword in lower case, and its value as written: `~` and %-tokens are expanded later. */
export type ConfigLine = readonly [keyword: string, value: string];

interface ReadContext {
  home: string;
  /** Folder of relative Includes. */
  base: string;
  /** Whether the lines after a `Host` or `Match` line apply. `location` is that line's `FILE:LINE`, for messages. */
  matches(keyword: string, patterns: readonly string[], location: string): boolean;
}

/** @param notes gets the skipped parts of the configuration, a sentence each */
export function readConfigFiles(
  alias: string,
  home: string,
  notes: string[],
  systemFile = '/etc/ssh/ssh_config',
): ConfigLine[] {
  const matches: ReadContext['matches'] = (keyword, patterns, location) => {
    if (keyword === 'host') return matchesPatterns(patterns, alias);
    if (patterns.join(' ').toLowerCase() === 'all') return true;
    notes.push(t`${location}: skipped "Match" because ssh is not installed to evaluate it.`);
    return false;
  };
  const lines = [
    ...readConfigFile(join(home, '.ssh', 'config'), { base: join(home, '.ssh'), home, matches }),
    ...readConfigFile(systemFile, { base: dirname(systemFile), home, matches }),
  ];
  // As in ssh, the first ProxyJump or ProxyCommand overrides all later ones of both kinds. "ProxyCommand none" does so
  // too, but "ProxyJump none" does not override a ProxyCommand.
  const firstJump = lines.find(([keyword]) => keyword === 'proxyjump');
  const effectiveProxy = lines.find((line) => {
    const [keyword, value] = line;
    return keyword === 'proxycommand' || (line === firstJump && value.toLowerCase() !== 'none');
  });
  const isProxyLine = ([keyword]: ConfigLine) => /^proxy(jump|command)$/.test(keyword);
  return lines.filter((line) => !isProxyLine(line) || line === effectiveProxy);
}

/** Names on Host lines of ~/.ssh/config and its Includes, in their order, without patterns. */
export function listHostAliases(home: string): string[] {
  const aliases = new Set<string>();
  // The files are read only for this callback, which collects the names. It accepts every block, so that all Includes
  // are followed.
  const matches: ReadContext['matches'] = (keyword, patterns) => {
    if (keyword === 'host') for (const pattern of patterns) if (!/[*?!]/.test(pattern)) aliases.add(pattern);
    return true;
  };
  readConfigFile(join(home, '.ssh', 'config'), { base: join(home, '.ssh'), home, matches });
  return [...aliases];
}

/** Returns the lines that apply. */
function readConfigFile(file: string, context: ReadContext, depth = 0): ConfigLine[] {
  let applies = true;
  return splitLines(readText(file) ?? '').flatMap((line, index): ConfigLine[] => {
    const [first = '', ...words] = splitWords(line);
    const keyword = first.toLowerCase();
    if (keyword === 'host' || keyword === 'match') {
      applies = context.matches(keyword, words, `${file}:${index + 1}`);
      return [];
    }
    if (keyword === '' || !applies) return [];
    if (keyword !== 'include') return [[keyword, words.join(' ')]];
    if (depth >= MAX_COUNT.sshIncludeLevels)
      throw new WizardError('bad-input', t`Cannot read ${file}.`, {
        why: t`Its Include lines are nested too deeply: the limit is ${MAX_COUNT.sshIncludeLevels} levels.`,
      });
    const files = words.flatMap((pattern) => expandInclude(pattern, context));
    return files.flatMap((each) => readConfigFile(each, context, depth + 1));
  });
}

/** Splits `keyword value` or `keyword=value`, with comments and ssh's quotes: "…", '…' and a backslash before a space or a quote. */
function splitWords(raw: string): string[] {
  const line = raw.trim().replace(/^(\w+)\s*=\s*/, '$1 ');
  const words = line.match(/(?:"[^"]*"|'[^']*'|\\[\\"' ]|\S)+/g) ?? [];
  const commentStart = words.findIndex((word) => word.startsWith('#'));
  return (commentStart < 0 ? words : words.slice(0, commentStart)).map((word) =>
    word.replace(/"([^"]*)"|'([^']*)'|\\([\\"' ])/g, (_, double, single, escaped) => double ?? single ?? escaped),
  );
}

/** Expands wildcards in the last part of the path only. */
function expandInclude(pattern: string, { base, home }: ReadContext): string[] {
  const path = resolve(
    base,
    pattern.replace(/^~(?=\/)/, () => home),
  );
  if (!/[*?]/.test(path)) return [path];
  try {
    const names = readdirSync(dirname(path)).filter(
      (name) => !name.startsWith('.') && matchesWildcard(basename(path), name),
    );
    return names.sort().map((name) => join(dirname(path), name));
  } catch {
    return []; // as in ssh, a missing folder includes nothing
  }
}

/** @returns undefined if the file is missing or unreadable; it is optional */
export function readText(path: string): string | undefined {
  try {
    return readRegularFileSync(path, MAX_BYTES.settings).toString();
  } catch (cause) {
    if (!hasFailure(cause, 'huge')) return undefined;
    throw new WizardError('bad-input', t`Cannot read ${path}.`, { why: cause.message, cause });
  }
}
