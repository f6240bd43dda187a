// `npm start`: installs and builds what is missing or older than its sources, then runs the command with the given arguments.

import { spawn } from 'node:child_process';
import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { requireNode } from './node-version.mjs';
import { ensurePackages } from './packages.mjs';
import { runBuild } from './run-build.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));

const newest = (path) => {
  if (!existsSync(path)) return 0;
  const stat = statSync(path);
  if (!stat.isDirectory()) return stat.mtimeMs;
  return Math.max(0, ...readdirSync(path).map((name) => newest(join(path, name))));
};

requireNode();
ensurePackages();
// The version names the commit, so a new commit needs a build, too.
const INPUTS = ['src', 'components', 'languages', 'scripts', 'package.json', '.git/logs/HEAD'];
const sources = Math.max(...INPUTS.map((name) => newest(join(root, name))));
if (newest(join(root, 'dist/cli.js')) < sources) {
  console.error('etcd-wizard: building…');
  runBuild();
}
const child = spawn(process.execPath, [join(root, 'dist/cli.js'), ...process.argv.slice(2)], { stdio: 'inherit' });
// The terminal sends Ctrl-C to the whole group; the child decides what it means.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'])
  process.on(signal, () => signal !== 'SIGINT' && child.kill(signal));
child.on('exit', (code, signal) => process.exit(code ?? (signal === 'SIGINT' ? 130 : 143)));
