// A random sample of changes, spread by lines, that the compiler accepts.
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { listChanges } from './changes.mjs';

/** Mulberry32: the same numbers for the same seed. */
function createRandom(seed) {
  let state = seed;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
}

/** @returns the paths in which the compiler finds errors after these changes, of which a file has one at most */
function listErrors(copy, changes) {
  for (const { path, source, start, end, text = ';' } of changes)
    writeFileSync(join(copy, path), source.slice(0, start) + text + source.slice(end));
  const compiler = ['node_modules/typescript/bin/tsc', '--project', 'tsconfig.sources.json', '--pretty', 'false'];
  const { stdout } = spawnSync(process.execPath, compiler, { cwd: copy, encoding: 'utf8' });
  for (const { path, source } of changes) writeFileSync(join(copy, path), source);
  return [...stdout.matchAll(/^([^\s(]+)\(\d+,\d+\): error/gm)].map(([, path]) => path);
}

/** Until nothing is wrong: an error of syntax hides all errors of types, and a changed type shows in other files. */
export function keepValid(changes, findErrors) {
  const errors = changes.length === 0 ? [] : findErrors(changes);
  if (errors.length === 0) return changes;
  const rest = changes.filter(({ path }) => !errors.includes(path));
  if (rest.length < changes.length) return keepValid(rest, findErrors);
  if (changes.length === 1) return [];
  const half = changes.length >> 1;
  return [changes.slice(0, half), changes.slice(half)].flatMap((part) => keepValid(part, findErrors));
}

/** @returns for each line its changes */
const listLines = (copy, files) =>
  ['src', 'components']
    .flatMap((top) => readdirSync(join(copy, top), { recursive: true }).map((name) => `${top}/${name}`))
    .filter((path) => /(?<!\.d)\.tsx?$/.test(path) && files.test(path))
    .sort()
    .flatMap((path) => {
      const source = readFileSync(join(copy, path), 'utf8');
      const lines = new Map();
      for (const change of listChanges(path, source))
        lines.set(change.line, [...(lines.get(change.line) ?? []), { ...change, path, source }]);
      return [...lines.values()];
    });

const overlaps = (a, b) => a.path === b.path && a.start < b.end && b.start < a.end;

/**
 * @param {string} copy of the project, whose files are changed for a moment
 * @param {{ files: RegExp, count: number, seed: number }} wanted
 */
export function drawSample(copy, { files, count, seed }) {
  const config = { extends: './tsconfig.json', include: ['src', 'components'] };
  writeFileSync(join(copy, 'tsconfig.sources.json'), JSON.stringify(config));
  const random = createRandom(seed);
  const take = (list) => list.splice(Math.floor(random() * list.length), 1)[0];
  const lines = listLines(copy, files);
  const sample = [];
  /** Drawn, and waiting because the compiler's errors tell only one change a file apart. */
  let drawn = [];
  while (sample.length < count && drawn.length + lines.length > 0) {
    while (sample.length + drawn.length < count && lines.length > 0) {
      const change = take(take(lines));
      if (![...sample, ...drawn].some((other) => overlaps(change, other))) drawn.push(change);
    }
    const byFile = [...new Map(drawn.map((change) => [change.path, change])).values()];
    drawn = drawn.filter((change) => !byFile.includes(change));
    sample.push(...keepValid(byFile, (changes) => listErrors(copy, changes)));
  }
  return sample.map((change, index) => ({ ...change, id: index + 1 }));
}
