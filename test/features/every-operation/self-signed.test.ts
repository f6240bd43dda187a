import { difference } from 'es-toolkit/array/difference';
import { expect, it } from 'vitest';
import { FEATURES } from '../../../src/features/index.ts';
import { ROWS } from './rows.ts';
import { testEveryOperation } from './table.ts';

/** Commands whose work has a row under another name, or that change nothing on the hosts of a saved cluster. */
const OTHER_COMMANDS = ['plan', 'adopt', 'health', 'keys', 'shell', 'certs', 'profile', 'vault', 'member', 'snapshot'];

it('has a row for every operation and command', () => {
  const covered = [...Object.keys(ROWS).map((name) => name.split(':')[0]), ...OTHER_COMMANDS];
  const kinds = FEATURES.flatMap(({ operations, commands }) => Object.keys({ ...operations, ...commands }));
  expect(kinds.filter((kind) => !covered.includes(kind))).toEqual([]);
});

const QUICK = ['replay', 'restart: two members', 'pull', 'members: remove', 'restore', 'save-snapshot', 'defrag'];

testEveryOperation('self-signed', {}, difference(Object.keys(ROWS), QUICK));
