import { expect, it } from 'vitest';
import { listChanges, withSwitches } from '../../scripts/mutants/changes.mjs';
import { keepValid } from '../../scripts/mutants/sample.mjs';
import { search } from '../../scripts/mutants/search.mjs';

const SOURCE = `
const LIMIT = 3;
export function keep(words: string[], limit = LIMIT) {
  const fine = words.filter((word) => word.length > 2 && !word.startsWith('#'));
  if (fine.length === 0) return [];
  fine.sort();
  return fine.slice(0, limit).map((word) => ({ word: word?.trim().toLowerCase() }));
}
`;

it('lists small changes of what runs, each with its place', () => {
  const shown = listChanges('keep.ts', SOURCE).map(
    ({ line, start, end, text }) => `${line}: ${SOURCE.slice(start, end)} → ${text ?? 'left out'}`,
  );
  expect(shown).toMatchInlineSnapshot(`
    [
      "2: 3 → 4",
      "4: 2 → 3",
      "4: word.length > 2 → (word.length) <= (2)",
      "4: word.length > 2 && !word.startsWith('#') → (word.length > 2) || (!word.startsWith('#'))",
      "4: words.filter((word) => word.length > 2 && !word.startsWith('#')) → words",
      "5: 0 → 1",
      "5: fine.length === 0 → (fine.length) !== (0)",
      "6: fine.sort() → fine",
      "6: fine.sort(); → left out",
      "7: 0 → 1",
      "7: fine.slice(0, limit) → fine",
      "7: word?.trim().toLowerCase() → word?.trim()",
      "7: fine.slice(0, limit).map((word) => ({ word: word?.trim().toLowerCase() })) → ''",
    ]
  `);
});

it('makes one change at a time, and leaves the rest as it is', () => {
  const changes = listChanges('keep.ts', SOURCE).filter(({ line }) => line === 5 || line === 6);
  const [empty, sorted] = ['fine.length === 0', 'fine.sort();'].map((text, at) => ({
    ...changes.find(({ start, end }) => SOURCE.slice(start, end) === text),
    id: at + 1,
  }));
  const code = withSwitches(SOURCE, [empty, sorted])
    .replace('export function keep(words: string[]', 'return function keep(words')
    .trim();
  const run = (active: number) => new Function('isMutated', code)((id: number) => id === active)(['pear', 'apple']);
  expect([0, 1, 2].map(run)).toEqual([
    [{ word: 'apple' }, { word: 'pear' }],
    [],
    [{ word: 'pear' }, { word: 'apple' }],
  ]);
});

it('keeps only changes that compile, also where one error hides another or shows in another file', () => {
  const compile = (changes: { path: string }[]) => {
    const paths = changes.map(({ path }) => path);
    if (paths.includes('syntax')) return ['syntax'];
    return [...(paths.includes('type') ? ['type'] : []), ...(paths.includes('exported') ? ['importer'] : [])];
  };
  const changes = ['fine', 'syntax', 'exported', 'type', 'good'].map((path) => ({ path }));
  expect(keepValid(changes, compile)).toEqual([{ path: 'fine' }, { path: 'good' }]);
});

it.each<[string, (ids: number[], runs: number) => boolean, number[], boolean]>([
  ['none where the file passes', () => false, [], true],
  ['each that makes it fail', (ids) => ids.includes(2) || ids.includes(5), [2, 5], true],
  ['none where it fails by itself', () => true, [], false],
  ['none where it fails once by chance', (_, runs) => runs === 1, [], false],
  ['none where it needs two to fail', (ids) => ids.includes(1) && ids.includes(6), [], false],
])('counts as noticed %s', async (_, fails, expected, isExplained) => {
  const noticed: number[] = [];
  let runs = 0;
  const run = async (ids: number[]) => ({ reached: ids, ...(fails(ids, ++runs) && { failure: 'a test' }) });
  const { failure } = await search(run, new Set([1, 2, 3, 4, 5, 6]), (id) => noticed.push(id));
  expect([noticed.sort(), failure === undefined]).toEqual([expected, isExplained]);
});
