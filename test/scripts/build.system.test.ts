import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { bundle } from '../../scripts/build.mjs';
import { createFolder } from '../create-folder.ts';

const folder = createFolder();

it('builds twice at once into the same folder', async () => {
  const dist = join(folder, 'dist');
  await Promise.all([bundle(dist), bundle(dist)]);
  expect(execFileSync(process.execPath, [join(dist, 'cli.js'), '--version'], { encoding: 'utf8' })).toMatch(
    /^\d+\.\d+\.\d+(\+[\w-]+)?\n$/,
  );
  expect(readdirSync(folder)).toEqual(['dist']);
}, 120_000);
