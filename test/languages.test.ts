/** The catalogues in languages/: complete, and in step with the sources. */
import { readFile } from 'node:fs/promises';
import { basename } from 'node:path';
import { describe, expect, it } from 'vitest';
import {
  collectMessages,
  collectUntagged,
  listCatalogues,
  parseSources,
  readCatalogue,
  updateCatalogue,
} from '../scripts/languages.mjs';

const sources = await parseSources();
const messages = collectMessages(sources);
const files = (await listCatalogues()).map((file) => ({ name: basename(file.pathname), file }));
const getPlaceholders = (text: string): string[] => text.match(/\{\w+\}/g) ?? [];

it('every sentence has the tag by which it is translated', () => {
  const untagged = collectUntagged(sources);
  expect(untagged, untagged.join('\n')).toEqual([]);
});

describe.each(files)('$name', async ({ file }) => {
  const text = await readFile(file, 'utf8');
  const translations: Record<string, string | string[]> = readCatalogue(text);

  it('has the texts of the sources (otherwise run "npm run languages")', () => {
    expect(updateCatalogue(text, messages) === text).toBe(true);
  });

  it('translates all of them', () => {
    const untranslated = [...messages.keys()].filter((id) => !(id in translations));
    expect(untranslated, untranslated.join('\n')).toEqual([]);
  });

  it('has only placeholders of the text', () => {
    const wrong = Object.entries(translations).filter(([id, translation]) =>
      [translation].flat().some((each) => getPlaceholders(each).some((slot) => !id.includes(slot))),
    );
    expect(wrong).toEqual([]);
  });
});
