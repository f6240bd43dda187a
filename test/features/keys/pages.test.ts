/** Paging through keys on a fake etcd: nothing is missed or repeated, and a page's cost is bounded. */

import { sum } from 'es-toolkit';
import { describe, expect, it, vi } from 'vitest';
import { listFolder } from '../../../src/etcd/key-folder.ts';
import { type KeyQuery, PAGE_ENTRIES, readKeyPage } from '../../../src/etcd-client/key-pages.ts';
import { fakeKeyClient } from './fake-keys.ts';

const generate = (count: number, toName: (index: number) => string) =>
  Array.from({ length: count }, (_, index) => toName(index));
const pad = (index: number) => `${index}`.padStart(6, '0');
/** Scattered, but the same in every run. */
const scatter = (index: number) => Math.imul(index + 1, 0x9e3779b1) >>> 0;

async function listAll(names: readonly string[], query: KeyQuery): Promise<string[]> {
  const client = fakeKeyClient(names);
  const listed: string[] = [];
  let from: string | undefined;
  do {
    const page = await readKeyPage(client, { ...query, from });
    listed.push(...page.entries.map(({ name }) => name));
    from = page.next;
  } while (from !== undefined);
  return listed;
}

describe('the pages of a folder', () => {
  const BYTES = ['\0', '.', '/', '0', 'a', '\xfe', '\xff', '\xff'];
  const toOddName = (index: number) =>
    [...scatter(index).toString(8)]
      .slice(1, 2 + (index % 9))
      .map((digit) => BYTES[Number(digit)])
      .join('');
  const oddNames = [...new Set(generate(40_000, toOddName))].filter((name) => name !== '');
  const table = new Map(oddNames.map((name) => [name, { revision: 1, bytes: 1, place: 0 }]));

  it.each(['', '/', 'a/', '.', '\xff', '\xff\xff', '\0'])('list what a snapshot lists below %j', async (prefix) => {
    const expected = listFolder(table, prefix).entries.map(({ name }) => name);
    expect(expected.length).toBeGreaterThan(PAGE_ENTRIES);
    expect(await listAll(oddNames, { prefix })).toEqual(expected);
  });

  it('end without an empty page', async () => {
    const page = await readKeyPage(fakeKeyClient(generate(PAGE_ENTRIES, pad)), { prefix: '' });
    expect(page).toEqual({ total: PAGE_ENTRIES, entries: expect.any(Array) });
  });

  // `passes`: how often the first and the second page may make etcd count all keys. Each folder takes a request, so
  // requests that reach to the end would take about 90 passes.
  it.each([
    { keys: 'without a slash', toName: (index: number) => `key-${pad(index)}`, passes: [1, 0.1] },
    { keys: 'with random names', toName: (index: number) => `${scatter(index)}-4f1c-9b7e-0242ac12`, passes: [1, 0.1] },
    { keys: 'in large folders', toName: (index: number) => `tenant-${pad(index % 500)}/${index}`, passes: [5, 5] },
  ])('bound the work of etcd for 200,000 keys $keys', async ({ toName, passes }) => {
    const client = fakeKeyClient(generate(200_000, toName));
    let from: string | undefined;
    for (const allowed of passes) {
      const page = await readKeyPage(client, { prefix: '', from });
      const counts = client.counts.splice(0);
      expect(page.entries).toHaveLength(PAGE_ENTRIES);
      expect(counts.length).toBeLessThan(3 * PAGE_ENTRIES);
      expect(sum(counts) / 200_000).toBeLessThanOrEqual(allowed);
      from = page.next;
    }
  });

  it('end early where every request is expensive', async () => {
    const client = fakeKeyClient(generate(20_000, (index) => `${pad(index % 100)}/${index}`));
    const listKeys: typeof client.listKeys = async (...args) => ({ ...(await client.listKeys(...args)), count: 2e6 });
    const page = await readKeyPage({ listKeys }, { prefix: '' });
    expect(client.counts).toHaveLength(3);
    expect(page.next).toBeDefined();
  });
});

describe('a filter', () => {
  it('finds keys at any depth and in any case, but ignores the prefix', async () => {
    const names = ['app/Leader', 'app/x/y/leader-2', 'app/other', 'leader'];
    expect(await listAll(names, { prefix: 'app/', filter: 'LEAD' })).toEqual(['app/Leader', 'app/x/y/leader-2']);
    expect(await listAll(names, { prefix: 'app/', filter: 'app' })).toEqual([]);
  });

  it('searches a part of many keys, and goes on with the next page', async () => {
    const names = generate(60_000, pad);
    const query = { prefix: '', filter: '059999' };
    expect(await readKeyPage(fakeKeyClient(names), query)).toMatchObject({ entries: [], next: expect.any(String) });
    expect(await listAll(names, query)).toEqual(['059999']);
  });

  it.each([
    { values: 'small', dbBytes: 4e6, largestRequest: 5000 },
    { values: 'large', dbBytes: 2e9, largestRequest: 500 },
  ])('asks for $largestRequest names at once if values are $values', async ({ dbBytes, largestRequest }) => {
    const listKeys = vi.fn(fakeKeyClient(generate(40_000, pad)).listKeys);
    const page = await readKeyPage({ listKeys }, { prefix: '', filter: '039999' }, dbBytes);
    expect(page.entries).toMatchObject([{ name: '039999' }]);
    expect(Math.max(...listKeys.mock.calls.map(([, limit]) => limit))).toBe(largestRequest);
  });
});
