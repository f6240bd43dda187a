import { build } from 'esbuild';
import { expect, test } from 'vitest';
import { plugins } from '../../scripts/build.mjs';
import { must } from '../setup/process.ts';

/** Compiled code is part of the heap, and when V8 adds or drops it depends on the machine's load. */
const WITHOUT_COMPILERS = ['--no-opt', '--no-maglev', '--no-sparkplug', '--no-flush-bytecode'];

test('a screen keeps nothing of the rows that it has replaced', async () => {
  const { outputFiles } = await build({
    entryPoints: ['test/terminal/fixtures/changing-rows.ts'],
    bundle: true,
    platform: 'node',
    define: { 'process.env.NODE_ENV': '"production"', 'import.meta.url': 'undefined' },
    plugins,
    write: false,
  });
  const input = outputFiles[0]?.text ?? '';
  const bytesPerRow = await must(process.execPath, ['--expose-gc', ...WITHOUT_COMPILERS], { input });
  expect(Number.parseFloat(bytesPerRow)).toBeLessThan(100);
});
