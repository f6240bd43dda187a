// Bundles the command into dist/: one start-up file, the program, and its code as V8 has compiled it.

import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { chmod, mkdir, mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { build } from 'esbuild';
import { listCatalogues, readCatalogue } from './languages.mjs';
import { collectLicenses } from './licenses.mjs';
import { renderNodeCheck } from './node-version.mjs';
import { toFunctions, writeParts } from './parts.mjs';
import { scriptsForEsbuild } from './shell-scripts.mjs';
import { describeVersion } from './version.mjs';

const root = new URL('..', import.meta.url);

/**
 * Packages that the bundle must not carry, since every start would wait for them: native parts that ssh2 does without, Ink's
 * developer tools, what conf needs only for schemas and migrations, which the wizard does itself, and the prompt that opens an editor,
 * whose tables of encodings were a sixth of the program.
 */
export const stubs = {
  name: 'stubs',
  setup(builder) {
    builder.onResolve(
      {
        filter:
          /^react-devtools-core$|^ajv\/|^ajv-formats$|^semver$|^cpu-features$|^@inquirer\/external-editor$|\.node$/,
      },
      ({ path }) => ({
        path,
        namespace: 'stub',
      }),
    );
    // ssh2 and Ink look for these in try/catch or never call them here.
    builder.onLoad({ filter: /cpu-features|\.node$/, namespace: 'stub' }, () => ({
      contents: 'throw new Error("not bundled")',
      loader: 'js',
    }));
    builder.onLoad({ filter: /react-devtools-core|ajv|semver|editor/, namespace: 'stub' }, () => ({
      contents: 'export default {}; export const Ajv2020 = undefined, editAsync = undefined;',
      loader: 'js',
    }));
  },
};

/** A package's file with other lines. Throws where an update of the package has changed them. */
async function withLines(path, pattern, lines) {
  const text = await readFile(path, 'utf8');
  if (text.search(pattern) < 0) throw new Error(`${path} has changed: the build no longer finds ${pattern}`);
  return { contents: text.replace(pattern, lines), loader: 'js' };
}

/**
 * The layout engine waits for its WebAssembly where it is imported, and would have fetch() read it: that loads all of Node's HTTP
 * client before the first frame. Instantiated at once it needs neither, and the program can be an ordinary script.
 */
export const yogaWithoutFetch = {
  name: 'yoga-without-fetch',
  setup(builder) {
    const text = /"data:application\/octet-stream;base64,([^"]+)"/;
    const engine = (path) => path.replace(/src[\\/]index\.js$/, 'binaries/yoga-wasm-base64-esm.js');
    builder.onLoad({ filter: /yoga-wasm-base64-esm\.js$/ }, ({ path }) =>
      withLines(path, text, '"data:application/octet-stream;base64,"'),
    );
    builder.onLoad({ filter: /yoga-layout[\\/]dist[\\/]src[\\/]index\.js$/ }, async ({ path }) => {
      const [, bytes] = text.exec(await readFile(engine(path), 'utf8'));
      const load = `const engine = {
        instantiateWasm(imports, receive) {
          receive(new WebAssembly.Instance(new WebAssembly.Module(Buffer.from('${bytes}', 'base64')), imports));
        },
      };
      loadYoga(engine);`;
      return withLines(
        path,
        /const Yoga = wrapAssembly\(await loadYoga\(\)\);/,
        () => `${load}\nconst Yoga = wrapAssembly(engine);`,
      );
    });
  },
};

/** Ink waits for its developer tools where it is imported, which a script cannot; the bundle has none. */
const inkWithoutTools = {
  name: 'ink-without-tools',
  setup(builder) {
    builder.onLoad({ filter: /ink[\\/]build[\\/]reconciler\.js$/ }, ({ path }) =>
      withLines(path, /await (?:import\('\.\/devtools\.js'\)|loadPackageJson\(\))/g, '{}'),
    );
  },
};

/** See src/terminal/graphemes.ts. */
const quickWidths = {
  name: 'quick-widths',
  setup(builder) {
    const path = fileURLToPath(new URL('src/terminal/graphemes.ts', root));
    builder.onResolve({ filter: /^string-width$/ }, () => ({ path }));
    const segmenting = /[\\/]((ansi-tokenize|slice-ansi)[\\/].*tokenize[\w-]*|wrap-ansi[\\/]index|line-update)\.js$/;
    builder.onLoad({ filter: segmenting }, (module) =>
      withLines(
        module.path,
        /^(const \w+ = )new Intl\.Segmenter\(.*\);$/m,
        `import { graphemes } from ${JSON.stringify(path)};\n$1graphemes;`,
      ),
    );
  },
};

/** Ink asks for the difference of styles between all neighbours of a frame: two thousand times, mostly for none. */
const quickStyles = {
  name: 'quick-styles',
  setup(builder) {
    builder.onLoad({ filter: /ansi-tokenize[\\/]build[\\/]diff\.js$/ }, ({ path }) =>
      withLines(
        path,
        /^export function diffAnsiCodes\(from, to\) \{$/m,
        '$&\n  if (from.length === to.length && from.every((code, index) => code === to[index])) return [];',
      ),
    );
  },
};

/** Ink lays out every cell of every frame. Frames here have one text per row, and most rows are those of the last frame. */
const quickRows = {
  name: 'quick-rows',
  setup(builder) {
    builder.onLoad({ filter: /ink[\\/]build[\\/]output\.js$/ }, ({ path }) =>
      withLines(
        path,
        /^ {4}get\(\) \{$/m,
        `static lastRows = new Map();
        get() {
          const { operations, width, height } = this;
          const isRow = ({ type, x, y, text }, row) => type === 'write' && x === 0 && y === row && !text.includes('\\n');
          if (operations.length !== height || !operations.every(isRow)) return this.layOut();
          const texts = operations.map(({ text, transformers }) => transformers.reduce((line, each) => each(line, 0), text));
          const rows = texts.map((text) => {
            if (Output.lastRows.has(text)) return Output.lastRows.get(text);
            const row = new Output({ width, height: 1 });
            row.write(0, 0, text, { transformers: [] });
            return row.layOut().output;
          });
          Output.lastRows = new Map(texts.map((text, row) => [text, rows[row]]));
          return { output: rows.join('\\n'), height };
        }
        layOut() {`,
      ),
    );
  },
};

/** Ink keeps up to 8,192 texts in each of two caches: megabytes of rows that a live screen never draws again. */
const smallTextCaches = {
  name: 'small-text-caches',
  setup(builder) {
    builder.onLoad({ filter: /ink[\\/]build[\\/](measure|wrap)-text\.js$/ }, ({ path }) =>
      withLines(path, /maxSize: 4096/, 'maxSize: 128'),
    );
  },
};

/** A run needs one language at most. */
const cataloguesApart = {
  name: 'catalogues-apart',
  setup(builder) {
    builder.onResolve({ filter: /\.po$/ }, ({ path }) => ({ path: `./${basename(path, '.po')}.json`, external: true }));
  },
};

/** Screen tests draw with the same Ink as the command. */
export const inkPlugins = [inkWithoutTools, quickWidths, quickStyles, quickRows, smallTextCaches];

export const plugins = [stubs, yogaWithoutFetch, ...inkPlugins, cataloguesApart, scriptsForEsbuild];

/** It takes a few seconds on most computers. */
const WARM_UP_MS = 120_000;

/** The program in chunks, and what esbuild reports about them. */
export const bundleInMemory = () =>
  build({
    absWorkingDir: fileURLToPath(root),
    metafile: true,
    entryPoints: [fileURLToPath(new URL('src/main.ts', root))],
    outdir: '.',
    write: false,
    bundle: true,
    splitting: true,
    platform: 'node',
    target: 'node26',
    format: 'esm',
    jsx: 'automatic',
    // Names stay, so that crash reports can be read.
    minifyWhitespace: true,
    minifySyntax: true,
    legalComments: 'none',
    define: {
      'process.env.NODE_ENV': '"production"',
      'import.meta.url': 'undefined',
      ETCD_WIZARD_VERSION: JSON.stringify(describeVersion(fileURLToPath(root))),
    },
    plugins,
    logLevel: 'warning',
  });

/**
 * Two builds at once, as by tests in two terminals, do not disturb each other: each has a folder of its own until it is whole.
 * @param {string} outdir is replaced @param {string} node is what will run the command
 */
export async function bundle(outdir = fileURLToPath(new URL('dist', root)), node = process.execPath) {
  const part = await mkdtemp(`${outdir}.`);
  try {
    await writeBundle(part, node);
    await chmod(part, 0o755);
    await replaceFolder(outdir, part);
  } finally {
    await rm(part, { recursive: true, force: true });
  }
}

async function replaceFolder(outdir, part) {
  for (;;) {
    await rm(outdir, { recursive: true, force: true });
    try {
      return await rename(part, outdir);
    } catch (error) {
      // Another build was quicker.
      if (!existsSync(outdir)) throw error;
    }
  }
}

async function writeBundle(outdir, node) {
  const { outputFiles, metafile } = await bundleInMemory();
  const functions = await toFunctions(outputFiles);
  const files = new Map();
  for (const file of await listCatalogues())
    files.set(`${basename(file.pathname, '.po')}.json`, JSON.stringify(readCatalogue(await readFile(file))));
  // The start-up file names the folder, and so differs whenever anything does.
  const sum = createHash('sha256');
  for (const content of [...functions.values(), ...files.values()]) sum.update(content);
  const name = sum.digest('hex').slice(0, 8);
  const folder = join(outdir, name);
  await mkdir(folder);
  for (const [file, content] of files) await writeFile(join(folder, file), content);
  const warmUp = async (...args) => {
    const script = fileURLToPath(new URL('warm-up.mjs', import.meta.url));
    return (await promisify(execFile)(node, [script, folder, ...args], { timeout: WARM_UP_MS })).stdout;
  };
  await writeParts(folder, functions, {});
  try {
    await writeParts(folder, functions, JSON.parse(await warmUp('--list')));
    await warmUp();
  } catch (error) {
    // For users it is only an optimization. In CI, a failure shows that the bundle is broken.
    if (process.env.CI && !error.killed) throw error;
    console.error('etcd-wizard: its code could not be compiled in advance; it works, but starts more slowly.');
  }
  const launcher = await readFile(new URL('launcher.cjs', import.meta.url), 'utf8');
  await writeFile(join(outdir, 'LICENSE.packages'), await collectLicenses(metafile, fileURLToPath(root)));
  await writeFile(join(outdir, 'package.json'), '{ "type": "commonjs" }\n');
  await writeFile(
    join(outdir, 'cli.js'),
    `#!/usr/bin/env node\n${renderNodeCheck()}${launcher.replaceAll('FOLDER', name)}`,
    {
      mode: 0o755,
    },
  );
}

if (process.argv[1] === fileURLToPath(import.meta.url)) await bundle();
