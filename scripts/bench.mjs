// `npm run bench [-- PART…]`: runs the benchmark. bench/main.ts lists the parts.
import { fileURLToPath } from 'node:url';
import { bundleProgram, runProgram } from './program.mjs';

// The part "clients" runs it without a network.
await bundleProgram('test/doctor/clients/main.ts');
// Only that step makes sure that esbuild is installed.
const [{ build }, { plugins }] = await Promise.all([import('esbuild'), import('./build.mjs')]);
// The floor of the part "pane" gets the same Ink as the command.
await build({
  absWorkingDir: fileURLToPath(new URL('..', import.meta.url)),
  entryPoints: ['bench/bare-pane.ts'],
  outfile: '.cache/bench/bare-pane.cjs',
  bundle: true,
  minify: true,
  platform: 'node',
  define: { 'process.env.NODE_ENV': '"production"', 'import.meta.url': 'undefined' },
  plugins,
});
await runProgram('bench/main.ts');
