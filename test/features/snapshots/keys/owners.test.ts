import { expect, it } from 'vitest';
import type { ChosenKey } from '../../../../src/features/snapshots/keys/chosen.ts';
import { parseObject } from '../../../../src/features/snapshots/keys/kubernetes.ts';
import { arrangeByOwner, findMissingOwners } from '../../../../src/features/snapshots/keys/owners.ts';
import { type ObjectFacts, storedObject } from './fixtures.ts';

const [SET, JOB] = [
  { kind: 'ReplicaSet', name: 'web', uid: 'r' },
  { kind: 'Job', name: 'job', uid: 'j' },
];
const SNAPSHOT: Record<string, Buffer> = {
  'plain/web': Buffer.from('no object'),
  'services/web': storedObject({ ...SET, kind: 'Service' }),
  'sets/web': storedObject(SET),
  'jobs/job': storedObject(JOB),
};

it.each<[string, Record<string, Buffer>, string[]]>([
  ['both owners if both are gone', {}, ['sets/web', 'jobs/job']],
  ['none while one of them is left', { 'jobs/job': storedObject(JOB) }, []],
  [
    'an owner whose name another object has now',
    { 'jobs/job': storedObject({ ...JOB, uid: 'new' }) },
    ['sets/web', 'jobs/job'],
  ],
])('an object misses %s', async (_, present, expected) => {
  const asked: string[] = [];
  const object = parseObject(storedObject({ kind: 'Pod', name: 'pod', uid: 'p', owners: [SET, JOB] }));
  const missing = await findMissingOwners(
    {
      table: new Map(Object.keys(SNAPSHOT).map((name, place) => [name, { revision: 2, bytes: 1, place }])),
      read: async (name) => ({ value: SNAPSHOT[name] ?? Buffer.alloc(0), lease: '0' }),
      close: async () => {},
    },
    {
      async read(key) {
        asked.push(`${key}`);
        const value = present[`${key}`];
        return value && { value, revision: 5, lease: '0' };
      },
    },
    [{ name: 'pods/pod', object } as ChosenKey],
    new AbortController().signal,
  );
  expect(missing).toMatchObject(expected.map((key) => ({ key, needed: ['pods/pod'], isNamespace: false })));
  expect(asked).toEqual(['sets/web', 'jobs/job']);
});

const choose = (facts: ObjectFacts): ChosenKey => ({
  name: facts.uid,
  state: 'deleted',
  revision: 0,
  object: parseObject(storedObject(facts)),
});

it('owners are told apart by kind, name and id, and not searched for after an interruption', async () => {
  const owners = [SET, { ...SET, uid: 'later' }, { ...SET, kind: 'Service' }, { ...SET, name: 'db' }];
  const chosen = owners.map((owner, index) =>
    choose({ kind: 'Pod', name: 'pod', uid: `pod${index}`, owners: [owner] }),
  );
  const source = {
    table: new Map([['sets/web', { revision: 2, bytes: 1, place: 0 }]]),
    read: async () => ({ value: storedObject(SET), lease: '0' }),
    close: async () => {},
  };
  const find = (signal: AbortSignal) => findMissingOwners(source, { read: async () => undefined }, chosen, signal);
  expect(await find(new AbortController().signal)).toMatchObject([{ key: 'sets/web', needed: ['pod0'] }]);
  await expect(find(AbortSignal.abort(new Error('stopped')))).rejects.toThrow('stopped');
});

it('objects that own each other are written too, after definitions', () => {
  const chosen = [
    { ...SET, owners: [JOB] },
    { ...JOB, owners: [SET] },
    { kind: 'CustomResourceDefinition', name: 'c', uid: 'c' },
  ];
  expect(arrangeByOwner(chosen.map(choose)).map((group) => group.map(({ name }) => name))).toEqual([
    ['c'],
    ['j'],
    ['r'],
  ]);
});

it('an entry among the owners that is no object is skipped', () => {
  const value = { apiVersion: 'v1', kind: 'Pod', metadata: { ownerReferences: [null, JOB] } };
  expect(parseObject(Buffer.from(JSON.stringify(value)))?.owners).toEqual([JOB]);
});
