import { existsSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { CATALOGUE } from '../../src/doctor/catalogue.ts';
import { CAUSE_IDS } from '../../src/doctor/causes/ids.ts';
import { MESSAGE_FAULTS } from '../../src/etcd/known-faults-messages.ts';

describe('the catalogue', () => {
  it('defines each cause and symptom once, and each cause with instructions', () => {
    const { causes, symptoms } = CATALOGUE;
    expect(causes.map(({ id }) => id)).toEqual(CAUSE_IDS);
    const ids = [...causes, ...symptoms].map(({ id }) => id);
    expect(new Set(ids).size).toBe(ids.length);
    expect(causes.filter(({ instructions }) => [instructions].flat().length === 0).map(({ id }) => id)).toEqual([]);
  });

  it('has each cause in causes/FAMILY/ID.ts', () => {
    const paths = CATALOGUE.causes.map(({ family, id }) => `../../src/doctor/causes/${family}/${id}.ts`);
    expect(paths.filter((path) => !existsSync(new URL(path, import.meta.url)))).toEqual([]);
  });

  it('has a tested log line for every cause that lines can show', () => {
    const tested = readFileSync(new URL('log-lines.txt', import.meta.url), 'utf8');
    const ids = new Set(
      [...tested.matchAll(/^\(?([a-z0-9, -]+)\)?[?!+]? \|/gm)].flatMap(([, each = '']) => each.split(', ')),
    );
    const shown = CATALOGUE.causes.filter(({ patterns = [] }) => patterns.length > 0);
    expect(shown.map(({ id }) => id).filter((id) => !ids.has(id))).toEqual([]);
  });

  it('lists each fault of a release once, with a source', () => {
    expect(new Set(MESSAGE_FAULTS.map(({ id }) => id)).size).toBe(MESSAGE_FAULTS.length);
    for (const { source } of MESSAGE_FAULTS)
      expect(source).toMatch(/^https:\/\/github\.com\/etcd-io\/etcd\/(issues|pull)\/\d+$/);
  });
});
