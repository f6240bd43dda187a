import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';

/** Like `grep -rl`. */
export const findFilesWith = (text: string, folders: readonly string[]): string[] =>
  folders
    .flatMap((folder) => readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => join(folder, name)))
    .filter((path) => statSync(path, { throwIfNoEntry: false })?.isFile() && readFileSync(path).includes(text));
