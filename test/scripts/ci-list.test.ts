/** The list of what CI leaves out stays in step with the tests. */
import { existsSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';

const excluded: string[] = readFileSync('.ci/excluded.txt', 'utf8').match(/^test\/\S+/gm) ?? [];

it('names only files that exist', () => {
  expect(excluded.length).toBeGreaterThan(0);
  expect(excluded.filter((file) => !existsSync(file))).toEqual([]);
});

it('leaves in every lab file that the manual promises for each commit', () => {
  const manual = readFileSync('docs/testing.md', 'utf8');
  const [, section = ''] = /## What CI runs\n(.*?)\n## /s.exec(manual) ?? [];
  const names = [...section.matchAll(/`([a-z-]+)`/g)].map(([, name]) => name);
  const files = names.map((name) => `test/lab/${name}.test.ts`);
  expect(files.length).toBeGreaterThan(0);
  expect(files.filter((file) => excluded.includes(file) || !existsSync(file))).toEqual([]);
});
