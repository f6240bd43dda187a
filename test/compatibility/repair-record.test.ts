/** Repair records, format 1, as releases wrote them. test/lab/released-undo.test.ts undoes such a repair on a real host. */
import { copyFileSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { openRecord } from '../../src/commands/doctor/repair/repair-log.ts';
import { fakeIo } from '../commands/app/fake-io.ts';
import { Home } from '../support/home.ts';

const home = new Home();

it.each([
  ['members', '53b894f8', 'repair-20270101-104509.json'],
  ['members', '27814d65', 'repair-20270103-004514.json'],
  ['a client', '27814d65', 'repair-20270103-004553.json'],
  ['members', 'cb621e9b', 'repair-20270104-194043.json'],
  ['a client', 'cb621e9b', 'repair-20270104-194106.json'],
  ['members', 'f07bf974', 'repair-20270105-213933.json'],
  ['a client', 'f07bf974', 'repair-20270105-214011.json'],
  ['members', 'b2427efa', 'repair-20270110-050003.json'],
  ['a client', 'b2427efa', 'repair-20270110-050029.json'],
])('the record of a repair of %s by %s keeps every field', async (_, commit, name) => {
  const released = join(import.meta.dirname, `state-${commit}`, name);
  home.clear();
  const io = fakeIo(home.path);
  mkdirSync(io.paths.state, { recursive: true });
  copyFileSync(released, join(io.paths.state, name));
  expect(await openRecord(io, undefined)).toMatchObject(JSON.parse(readFileSync(released, 'utf8')));
});
