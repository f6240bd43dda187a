import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { CATALOGUE } from '../../src/doctor/catalogue.ts';
import { MESSAGE_FAULTS } from '../../src/etcd/known-faults-messages.ts';

describe('the catalogue', () => {
  it('refers only to causes and symptoms that it defines, each once', () => {
    const { causes, symptoms } = CATALOGUE;
    const ids = [...causes, ...symptoms].map(({ id }) => id);
    expect(new Set(ids).size).toBe(ids.length);
    const known = new Set(ids);
    const named = [
      ...causes.flatMap(({ leadsTo = [], confusedWith = {} }) => [...leadsTo, ...Object.keys(confusedWith)]),
      ...symptoms.flatMap(({ candidates, rareCauses = [] }) => [...candidates, ...rareCauses]),
    ];
    expect([...new Set(named)].filter((id) => !known.has(id))).toEqual([]);
    expect(causes.filter(({ fix }) => fix.words.length === 0).map(({ id }) => id)).toEqual([]);
  });

  it('has a tested log line for every cause that lines can show', () => {
    const tested = readFileSync(new URL('log-lines.txt', import.meta.url), 'utf8');
    const ids = new Set(
      [...tested.matchAll(/^\(?([a-z0-9, -]+)\)?[?!+]? \|/gm)].flatMap(([, each = '']) => each.split(', ')),
    );
    const shown = CATALOGUE.causes.filter(({ lineRules = [] }) => lineRules.length > 0);
    expect(shown.map(({ id }) => id).filter((id) => !ids.has(id))).toEqual([]);
  });

  it('lists each fault of a release once, with a source', () => {
    expect(new Set(MESSAGE_FAULTS.map(({ id }) => id)).size).toBe(MESSAGE_FAULTS.length);
    for (const { source } of MESSAGE_FAULTS)
      expect(source).toMatch(/^https:\/\/github\.com\/etcd-io\/etcd\/(issues|pull)\/\d+$/);
  });
});
