import { expect, it } from 'vitest';
import type { AppliedRecord } from '../../src/plan/applied/record.ts';
import { listReplacedValues, listUndoingChanges } from '../../src/plan/applied/replaced-values.ts';
import { parseApplied } from '../../src/profile/parse.ts';

function toProfile(fields: object) {
  const hosts = [{ name: 'pi1', address: '10.0.0.1' }];
  const parsed = parseApplied({ schemaVersion: 1, name: 'lab', hosts, ...fields });
  return parsed.ok ? parsed.profile : expect.fail(JSON.stringify(parsed));
}

const keep = (count: number) => ({ snapshots: { keep: count } });
const names = (...extraSans: string[]) => ({ certificates: { extraSans } });
const app = (prefix?: string) => ({
  certificates: {
    clients: [{ commonName: 'root' }, { commonName: 'app', ...(prefix && { access: [{ prefix, may: 'read' }] }) }],
  },
});
const OFF = { snapshots: false };

it.each([
  ['the first of three values', [keep(1), keep(2), keep(3)], keep(1), ['snapshots.keep']],
  ['the second of three values', [keep(1), keep(2), keep(3)], keep(2), ['snapshots.keep']],
  ['a new value', [keep(1), keep(2), keep(3)], keep(4), []],
  ['an edited section that was turned off', [keep(1), keep(2), OFF], keep(5), ['snapshots']],
  ['a value from before a section was turned off and on', [keep(1), OFF, keep(2)], keep(1), ['snapshots.keep']],
  ['an edit of a section that was turned on', [OFF, keep(2)], keep(1), []],
  [
    'an edited list that lacks a newer entry',
    [names('a'), names('a', 'b')],
    names('a', 'c'),
    ['certificates.extraSans'],
  ],
  ['an edited list that has it', [names('a'), names('a', 'b')], names('b', 'c'), []],
  ['no newer client', [{}, app('/a/')], {}, ['certificates.clients.app']],
  ['a client without its newer limit', [{}, app(), app('/a/')], app(), ['certificates.clients.app.access']],
  ['a newer client without its limit', [{}, app('/a/')], app(), ['certificates.clients.app.access']],
  ['another limit for a newer client', [{}, app('/a/')], app('/b/'), []],
  ['a client that was limited and then removed', [app(), app('/a/'), {}], app(), ['certificates.clients.app']],
  ['no client that was only limited', [app(), app('/a/')], {}, []],
])('judges a file with %s', (_, history, file, undoneFields) => {
  let record = { profile: toProfile(history[0] ?? {}), replaced: [] } as unknown as AppliedRecord;
  for (const profile of history.map(toProfile))
    record = { ...record, profile, replaced: listReplacedValues(record, profile) };
  const changes = listUndoingChanges(record, toProfile(file), () => true);
  expect(changes.map(({ path }) => path.join('.'))).toEqual(undoneFields);
});
