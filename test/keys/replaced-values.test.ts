import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { openReplacedValues, readReplacedValues } from '../../src/keys/replaced-values.ts';
import { createFolder } from '../create-folder.ts';

const folder = createFolder();

it('reads the keys with a prefix, also those of which etcdctl leaves empty fields out', async () => {
  const path = join(folder, 'values.json');
  await writeFile(path, `{"key":"${btoa('a/empty')}"}\n`);
  const file = await openReplacedValues(path);
  for (const name of ['b/other', 'a/full'])
    await file.add(name, { value: Buffer.from('xyz'), revision: 7, lease: '66' });
  await file.close();
  const source = await readReplacedValues(path, 'a/');
  const read = [...source.table].map(async ([name, { bytes }]) => ({ bytes, ...(await source.read(name)) }));
  expect(await Promise.all(read).finally(source.close)).toEqual([
    { name: 'a/empty', bytes: 7, value: Buffer.alloc(0), revision: 0, lease: '0' },
    { name: 'a/full', bytes: 9, value: Buffer.from('xyz'), revision: 7, lease: '66' },
  ]);
});

it.each(['7', '{"key":"YQ==","value":7}', '{"key":'])('refuses the line %s', async (line) => {
  const path = join(folder, 'damaged.json');
  await writeFile(path, `${line}\n`);
  await expect(readReplacedValues(path, '')).rejects.toMatchObject({
    code: 'bad-input',
    why: 'It has an entry that cannot be read.',
  });
});

it('reports a file that cannot be written before anything is overwritten', async () => {
  await expect(openReplacedValues(folder)).rejects.toMatchObject({
    code: 'state',
    message: `The present values cannot be saved into ${folder}.`,
    why: expect.stringMatching(/^E[A-Z]+: .+\.$/),
    next: ['Correct that, and run the same command again. Nothing was overwritten.'],
  });
});
