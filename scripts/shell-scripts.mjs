// Lets TypeScript import the scripts that run on hosts, as text. docs/recipes.md describes the format.
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

const SCRIPT = /\.(?:sh|awk)$/;
/** Comments for developers and for ShellCheck, which hosts do not get. */
const OMITTED = /^[ \t]*(?:##|# shellcheck ).*\n/gm;
const INCLUDE = /^([ \t]*)\. (\.\.?\/[\w./-]+\.sh)\n/gm;

/** Replaces each line `. ./other.sh` with that file, since a host has none of them. */
export const expandIncludes = (path, prepare = (text) => text) =>
  prepare(readFileSync(path, 'utf8')).replace(
    INCLUDE,
    (_line, indent, other) => indent + expandIncludes(join(dirname(path), other), prepare),
  );

/** The script as a host gets it. */
export const readScript = (path) => expandIncludes(path, (text) => text.replace(OMITTED, ''));

/** @type {import('esbuild').Plugin} */
export const scriptsForEsbuild = {
  name: 'shell-scripts',
  setup(builder) {
    builder.onLoad({ filter: SCRIPT }, ({ path }) => ({ contents: readScript(path), loader: 'text' }));
  },
};

export const scriptsForVite = {
  name: 'shell-scripts',
  load: (id) => (SCRIPT.test(id) ? `export default ${JSON.stringify(readScript(id))}` : undefined),
};
