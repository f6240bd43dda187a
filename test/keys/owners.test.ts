import { expect, it } from 'vitest';
import type { ChosenKey } from '../../src/keys/chosen.ts';
import { parseObject } from '../../src/keys/kubernetes.ts';
import { findMissingOwners } from '../../src/keys/owners.ts';
import { storedObject } from './fixtures.ts';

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
