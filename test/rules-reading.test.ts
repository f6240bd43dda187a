/** Input is read through src/base/regular-file.ts, which needs a limit for every call. */

import { expect, it } from 'vitest';
import { MAX_BYTES, MAX_COUNT } from '../src/base/limits.ts';
import { sources } from './sources.ts';

const READER = 'src/base/regular-file.ts';

/** Each other way to read, and the files or folders that may use it. */
const WAYS: Record<string, { pattern: RegExp; allowed: string[] }> = {
  'a whole file': {
    pattern: /\b(?:readFile|readFileSync|openAsBlob)\b[^;']*from '(?:node:)?fs|\.(?:readFile|readFileSync)\((?!"…")/,
    allowed: [],
  },
  'all of node:fs': {
    pattern: /import (?:\* as )?\w+(?:, \{[^}]*\})? from '(?:node:)?fs|(?:import|require)\('(?:node:)?fs/,
    allowed: [],
  },
  'a file as a stream': {
    pattern: /\b(?:createReadStream|readableWebStream)\(|\.readLines\(/,
    // Logs pass `limitStream`. Snapshots and their keys can have any size, and are read in parts.
    allowed: ['src/commands/doctor/explain.ts', 'src/features/snapshots/'],
  },
  'a whole stream': {
    pattern: /'(?:node:)?stream\/consumers'/,
    // One collects its own output, and the other checks the size of a kit's entry first.
    allowed: ['src/hosts/bundle-stream.ts', 'src/features/snapshots/kit/'],
  },
  'standard input': {
    pattern:
      /\b(?:of|yield\*|fromAsync\() ?[\w.]*\bstdin\b|\bstdin\.(?:on(?:ce)?\('(?:data|readable)'|(?:read|pipe|toArray)\()/,
    // The terminal's keys.
    allowed: ['src/terminal/ink.ts'],
  },
  'lines of any length': {
    pattern: /'(?:node:)?readline(?:\/promises)?'/,
    // The prompts count the bytes of a line. The others read what the wizard or its own etcd wrote.
    allowed: ['src/frontends/plain/lines.ts', 'src/sandbox/supervisor.ts', 'src/features/snapshots/keys/'],
  },
};

const listForbiddenWays = ({ path, text }: { path: string; text: string }): string[] =>
  Object.entries(WAYS)
    .filter(
      ([, { pattern, allowed }]) => pattern.test(text) && ![READER, ...allowed].some((each) => path.startsWith(each)),
    )
    .map(([way]) => `${path} reads ${way}`);

it('reads files and pipes through the bounded reader alone', () => {
  expect(sources.flatMap(listForbiddenWays)).toEqual([]);
});

it.each([
  "import { mkdir, readFile } from 'node:fs/promises';",
  "import {\n  readFileSync as read,\n  statSync,\n} from 'node:fs';",
  "import fs from 'node:fs';",
  "import * as fs from 'fs/promises';",
  "const { readFile } = await import('node:fs/promises');",
  'const bytes = await handle.readFile();',
  'const parts = await createReadStream(path).toArray();',
  "import { text } from 'node:stream/consumers';",
  'for await (const chunk of io.stdin) chunks.push(chunk);',
  "process.stdin.on('data', collect);",
  "import { createInterface } from 'node:readline';",
])('forbids %j elsewhere', (text) => {
  expect(listForbiddenWays({ path: 'components/new.tsx', text })).toHaveLength(1);
  expect(listForbiddenWays({ path: READER, text })).toEqual([]);
});

it.each([
  "import { mkdir, writeFile } from 'node:fs/promises';",
  'const { bytes } = await readRegularFile(path, MAX_BYTES.pem);',
  'const bytes = await readStream(io.stdin, MAX_BYTES.secret);',
  "child.stdin.on('error', ignore);",
])('allows %j', (text) => {
  expect(listForbiddenWays({ path: 'src/new.ts', text })).toEqual([]);
});

it('states every limit in the manual', () => {
  const table = sources.find(({ path }) => path === 'src/commands/limits-docs.ts')?.text;
  expect(Object.keys({ ...MAX_BYTES, ...MAX_COUNT }).filter((name) => !table?.includes(`('${name}')`))).toEqual([]);
});
