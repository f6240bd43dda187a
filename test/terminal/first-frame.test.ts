/** What stands between the command and its first frame: Ink, React and light modules, nothing that could wait. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import { expect, test } from 'vitest';
import { yogaWithoutFetch } from '../../scripts/build.mjs';
import { must } from '../setup/process.ts';

test('the Ink screens import no heavy package and no module that can load later', async () => {
  const { metafile } = await build({
    entryPoints: ['src/frontends/ink/draw.tsx'],
    bundle: true,
    write: false,
    metafile: true,
    platform: 'node',
    format: 'esm',
    jsx: 'automatic',
    // Loaded when the user pastes a list that is YAML.
    external: ['./documents.ts'],
    packages: 'external',
    logLevel: 'silent',
  });
  const packages = new Set(
    Object.values(metafile.outputs).flatMap(({ imports }) =>
      imports.map(({ path }) => /^(@[^/]+\/)?[^/]+/.exec(path)?.[0]),
    ),
  );
  expect([...packages]).toContain('ink');
  for (const heavy of ['ssh2', 'node-forge', 'zod', '@inquirer/prompts', 'conf', 'commander', 'yaml'])
    expect(packages).not.toContain(heavy);
  // What takes long to read and no first screen shows: the catalogue of causes, and what reaches hosts.
  const own = Object.keys(metafile.inputs).filter((path) => path.startsWith('src/'));
  const late =
    /^src\/(?:hosts|replay|sandbox|ca|pki\/(?!expiry)|commands|state|handoff\/(?!types)|doctor\/(?:causes|rules|gather|symptoms|log|fix|catalogue|diagnose|explain))/;
  expect(own.filter((path) => late.test(path))).toEqual([]);
});

test('the bundled layout engine does not load Node’s HTTP client', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'first-frame-'));
  try {
    await build({
      stdin: { contents: "import Yoga from 'yoga-layout';\nYoga.Node.create().free();", resolveDir: '.' },
      bundle: true,
      outfile: join(folder, 'yoga.mjs'),
      platform: 'node',
      format: 'esm',
      plugins: [yogaWithoutFetch],
    });
    const script = `await import(${JSON.stringify(pathToFileURL(join(folder, 'yoga.mjs')).href)}); console.log(process.moduleLoadList.join())`;
    const loaded = await must(process.execPath, ['--input-type=module', '-e', script]);
    expect(loaded).toContain('NativeModule fs');
    expect(loaded).not.toContain('undici/undici');
  } finally {
    await rm(folder, { recursive: true });
  }
});

test('Ink is imported only after the terminal has been prepared', async () => {
  const { metafile } = await build({
    entryPoints: ['src/frontends/ink/open.ts'],
    bundle: true,
    splitting: true,
    outdir: 'out',
    write: false,
    metafile: true,
    platform: 'node',
    format: 'esm',
    jsx: 'automatic',
    packages: 'external',
    logLevel: 'silent',
  });
  const first = Object.values(metafile.outputs).find((output) => output.entryPoint === 'src/frontends/ink/open.ts');
  expect(first?.imports.filter(({ external, path }) => external && !path.startsWith('node:'))).toEqual([]);
  expect(first?.imports.filter((each) => each.kind === 'dynamic-import').length).toBeGreaterThan(0);
});
