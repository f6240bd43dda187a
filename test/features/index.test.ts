/** What features register fits together. */
import { expect, it } from 'vitest';
import { PAGES } from '../../components/features/index.ts';
import { followAction } from '../../components/navigate.ts';
import { CLUSTER_MENU } from '../../src/commands/app/cluster-menu.ts';
import { COMMAND_NAMES } from '../../src/commands/names.ts';
import { createProgram } from '../../src/commands/program.ts';
import { FEATURES } from '../../src/features/index.ts';

const listKeys = (part: 'operations' | 'journal') => FEATURES.flatMap((feature) => Object.keys(feature[part] ?? {}));

it('every menu entry leads to a registered page, a registered operation or a screen of the app', () => {
  const deadEnds = CLUSTER_MENU.filter(({ id }) => {
    const next = followAction(CLUSTER_MENU, id, 'lab', false);
    if (next.to === 'page') return !(id in PAGES);
    return next.to === 'run' && !listKeys('operations').includes(next.options?.operation?.kind ?? 'replay');
  });
  expect(deadEnds).toEqual([]);
});

it.each<[string, unknown[]]>([
  ['menu id', CLUSTER_MENU.map(({ id }) => id)],
  ['menu position', CLUSTER_MENU.map(({ position }) => position)],
  ['menu key', CLUSTER_MENU.flatMap((item) => ('key' in item ? [item.key] : []))],
  ['operation', listKeys('operations')],
  ['kind of journal entry', listKeys('journal')],
])('no %s is registered twice', (_, values) => {
  expect(values).toEqual([...new Set(values)]);
});

it('the names of the commands are those of the command line', () => {
  const names = createProgram('', async () => {}).commands.map((command) => command.name());
  expect(COMMAND_NAMES.toSorted()).toEqual(names.toSorted());
});
