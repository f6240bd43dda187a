import { stat, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { openReplacedValues, readReplacedValues } from '../../../../src/features/snapshots/keys/replaced-values.ts';
import { createFolder } from '../../../create-folder.ts';

const folder = createFolder();

it('reads the keys with a prefix, also those of which etcdctl leaves empty fields out', async () => {
  const path = join(folder, 'values.json');
  await writeFile(path, `{"key":"${btoa('a/empty')}"}\n`);
  const file = await openReplacedValues(path);
  for (const name of ['b/other', 'a/full'])
    await file.add(new Map([[name, { value: Buffer.from('xyz'), revision: 7, lease: '66' }]]));
  await file.close();
  const source = await readReplacedValues(path, 'a/');
  const read = [...source.table].map(async ([name, { bytes }]) => ({ bytes, ...(await source.read(name)) }));
  expect(await Promise.all(read).finally(source.close)).toEqual([
    { name: 'a/empty', bytes: 7, value: Buffer.alloc(0), revision: 0, lease: '0' },
    { name: 'a/full', bytes: 9, value: Buffer.from('xyz'), revision: 7, lease: '66' },
  ]);
});

it('lets only the user read the values, which may be secrets', async () => {
  const path = join(folder, 'new', 'values.json');
  await (await openReplacedValues(path)).close();
  expect([(await stat(dirname(path))).mode & 0o777, (await stat(path)).mode & 0o777]).toEqual([0o700, 0o600]);
});

it('reports a value that cannot be added', async () => {
  const file = await openReplacedValues(join(folder, 'closed.json'));
  await file.close();
  await expect(file.add(new Map([['a', { value: Buffer.of(), revision: 7, lease: '0' }]]))).rejects.toMatchObject({
    code: 'state',
  });
});

it.each(['7', '{"key":"YQ==","value":7}', '{"key":'])('refuses the line %s', async (line) => {
  const path = join(folder, 'damaged.json');
  await writeFile(path, `${line}\n`);
  await expect(readReplacedValues(path, '')).rejects.toMatchObject({
    code: 'bad-input',
    why: 'It contains an unreadable entry.',
  });
});

it('reports a file that cannot be written before anything is overwritten', async () => {
  await expect(openReplacedValues(folder)).rejects.toMatchObject({
    code: 'state',
    message: `The current values cannot be saved to ${folder}.`,
    why: expect.stringMatching(/^E[A-Z]+: .+\.$/),
    next: ['Fix the problem and run the same command again. Nothing was overwritten.'],
  });
});
