/** Completes paths on this computer, for text fields and plain-text prompts. */
import { readdirSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, sep } from 'node:path';
import { isHostile } from '../base/clean.ts';

export interface PathMatches {
  /** The end of the text that a name replaces. */
  typed: string;
  /** Sorted. Folders end in a separator. */
  names: string[];
}

/** Longer text is a paste, not a path. */
const MAX_LENGTH = 4096;

/** @param text a path, or a list that ends in one, such as `a.pem, b.p` or `arm64=~/etcd` */
export function findPathMatches(text: string): PathMatches {
  if (text === '~') return { typed: text, names: [`~${sep}`] };
  // The path may start at the beginning, or after any space, comma, = or quote. It may also contain those characters,
  // so the earliest start that has matches wins.
  const starts = text.length > MAX_LENGTH ? [] : [...text.matchAll(/^|(?<=[\s,="'])/g)].map(({ index }) => index);
  for (const start of starts) {
    const path = text.slice(start);
    const nameAt = Math.max(path.lastIndexOf('/'), path.lastIndexOf(sep)) + 1;
    const typed = path.slice(nameAt);
    const names = listNames(path.slice(0, nameAt), typed);
    if (names.length > 0) return { typed, names };
  }
  return { typed: '', names: [] };
}

function listNames(typedFolder: string, prefix: string): string[] {
  const folder = /^~[\\/]/.test(typedFolder) ? join(homedir(), typedFolder.slice(2)) : typedFolder || '.';
  // As in a shell, hidden files are offered only once their dot is typed.
  try {
    return readdirSync(folder)
      .filter((name) => name.startsWith(prefix) && (prefix !== '' || !name.startsWith('.')) && !isHostile(name))
      .sort()
      .map((name) => (isFolder(join(folder, name)) ? `${name}${sep}` : name));
  } catch {
    // A missing or unreadable folder has no matches.
    return [];
  }
}

/** Follows symbolic links, which may be broken. */
function isFolder(path: string): boolean {
  try {
    return statSync(path).isDirectory();
  } catch {
    return false;
  }
}
