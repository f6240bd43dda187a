/** What the documentation has from the program's own tables is what they say today. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { MAN_PAGE, SECTIONS, withSection } from '../scripts/docs.mjs';
import { renderManPage } from '../src/commands/man-page.ts';
import { ANSWERABLE_QUESTIONS, toFlagName } from '../src/wizard/preset-answers.ts';

const read = (page: string) => readFileSync(join(import.meta.dirname, '..', page), 'utf8').replaceAll('\r\n', '\n');

it.each(SECTIONS)('$name is up to date; else: npm run docs', async ({ name, page, module, make, from = page }) => {
  const made = (await import(join(import.meta.dirname, '..', module)))[make](read(from)) as string;
  const text = read(page);
  // Equality alone would print the whole page.
  expect(withSection(text, name, made) === text, `run "npm run docs" and commit ${page}`).toBe(true);
});

it('a page without the marks is refused, not written over', () => {
  expect(() => withSection('# x\n', 'questions', 'y')).toThrow(/questions:begin/);
});

it('the table of causes has no empty conditions', () => {
  expect(read('docs/causes.md').match(/ \(\) /g)).toBeNull();
});

it.each([MAN_PAGE, ...SECTIONS.map(({ page }) => page)])('%s has no unfilled placeholder', (page) => {
  // Code spans quote logs and values as they are, and users type {host} into Vault's settings.
  const prose = read(page).replaceAll(/`[^`\n]+`|\{host\} stands for|etcd\\?-\{host\}/g, '');
  expect(prose.match(/\{\w+\}|«\w+»/g), 'for a cause, add GENERAL_ADVICE in src/doctor/docs.ts').toBeNull();
});

it('the table of causes refers to no command by its position, since it shows none', () => {
  const position = /\b(?:first|second|third|last|next|these|following) commands?\b|\bcommands? (?:above|below)\b/gi;
  expect(read('docs/causes.md').match(position)).toBeNull();
});

it('the table names every question that takes an answer', () => {
  const text = read('docs/answers.md');
  for (const { id } of ANSWERABLE_QUESTIONS) expect(text).toMatch(new RegExp(`\\| \`--${toFlagName(id)}[ \`]`));
});

it.each([
  'README.md',
  'CHANGELOG.md',
  'CONTRIBUTING.md',
  ...readdirSync(join(import.meta.dirname, '../docs'))
    .filter((name) => name.endsWith('.md'))
    .map((name) => `docs/${name}`),
])('links of %s lead to files and headings that are there', (page) => {
  for (const [, target = ''] of read(page).matchAll(/\]\(([^)\s]+)\)/g)) {
    if (target.includes('://')) continue;
    const [path = '', heading] = target.split('#');
    const file = path === '' ? page : join(dirname(page), path);
    expect(existsSync(join(import.meta.dirname, '..', file)), `${page} → ${target}`).toBe(true);
    if (heading !== undefined) expect(headings(read(file)), `${page} → ${target}`).toContain(heading);
  }
});

/** As GitHub names them. */
const headings = (text: string): string[] =>
  [...text.matchAll(/^#+ (.+)$/gm)].map(([, title = '']) =>
    title
      .toLowerCase()
      .replace(/[^\p{L}\p{N} -]/gu, '')
      .replaceAll(' ', '-'),
  );

it('the man page has the commands and options that there are', () => {
  expect(read(MAN_PAGE) === renderManPage(), `run "npm run docs" and commit ${MAN_PAGE}`).toBe(true);
});
