/** A repair record, format 1, as 1.4.0 wrote it. test/lab/released-undo.test.ts undoes such a repair on a real host. */
import { copyFileSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { openRecord } from '../../src/commands/doctor/repair-log.ts';
import { fakeIo } from '../commands/app/fake-io.ts';
import { Home } from '../support/home.ts';

const NAME = 'repair-20270101-104509.json';
const released = join(import.meta.dirname, 'state-53b894f8', NAME);
const home = new Home();

it('the record of a repair by 1.4.0 keeps every field', async () => {
  const io = fakeIo(home.path);
  mkdirSync(io.paths.state, { recursive: true });
  copyFileSync(released, join(io.paths.state, NAME));
  expect(await openRecord(io, undefined)).toMatchObject(JSON.parse(readFileSync(released, 'utf8')));
});
