import { build } from 'esbuild';
import { expect, test } from 'vitest';
import { must } from '../setup/process.ts';

/** Runs in a process of its own, because the tests' workers have flags of their own. */
const PRINT_TAGS = `
  import { cachedDataVersionTag } from 'node:v8';
  import { saveMemory } from './src/terminal/save-memory.ts';
  const usual = cachedDataVersionTag();
  const restore = saveMemory();
  const saving = cachedDataVersionTag();
  restore();
  console.log(JSON.stringify({ usual, saving, restored: cachedDataVersionTag() }));`;

test('V8 accepts the code that the build has compiled again after a screen has saved memory', async () => {
  const stdin = { contents: PRINT_TAGS, resolveDir: process.cwd() };
  const { outputFiles } = await build({ stdin, bundle: true, platform: 'node', write: false });
  const { usual, saving, restored } = JSON.parse(await must(process.execPath, ['-e', outputFiles[0]?.text ?? '']));
  expect(saving).not.toBe(usual);
  expect(restored).toBe(usual);
});
