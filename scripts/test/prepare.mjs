// Runs the `setup` function of a vitest global setup file by itself, while there still is a network.
import { fileURLToPath } from 'node:url';
import { scriptsForEsbuild } from '../shell-scripts.mjs';

const root = new URL('../../', import.meta.url);

/** @param {string} file relative to the project's folder */
export async function prepare(file) {
  // Not there before the project's packages are installed.
  const { build } = await import('esbuild');
  // Two folders deep like its sources, so that paths relative to a module stay right.
  const outfile = new URL(`.cache/test/${file.replaceAll('/', '-')}.mjs`, root);
  await build({
    stdin: { contents: `export { setup } from './${file}';`, resolveDir: fileURLToPath(root) },
    outfile: fileURLToPath(outfile),
    bundle: true,
    packages: 'external',
    plugins: [scriptsForEsbuild],
    platform: 'node',
    target: 'node20',
    format: 'esm',
    logLevel: 'warning',
  });
  const { setup } = await import(outfile.href);
  await setup();
}
