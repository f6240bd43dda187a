// `npm run shellcheck`: checks each script for hosts as a whole, with the files that it includes.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { has } from './prerequisites.mjs';
import { expandIncludes } from './shell-scripts.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const work = join(root, '.cache/shellcheck');

/** The installed ShellCheck, or else conda-forge's. */
function findShellCheck() {
  if (has('shellcheck')) return 'shellcheck';
  const prefix = join(work, 'conda');
  const program = join(prefix, 'bin/shellcheck');
  const from = ['--override-channels', '-c', 'conda-forge', 'shellcheck=0.11'];
  if (!existsSync(program) && has('micromamba'))
    spawnSync('micromamba', ['create', '-q', '-y', '-r', join(work, 'downloads'), '-p', prefix, ...from]);
  return existsSync(program) ? program : undefined;
}

const program = findShellCheck();
if (program === undefined) {
  console.error('The scripts for hosts were NOT checked: install ShellCheck.');
  process.exit(process.env.CI ? 1 : 0);
}
const all = readdirSync(join(root, 'src'), { recursive: true })
  .filter((name) => name.endsWith('.sh'))
  .map((name) => join('src', name));
const everything = all.map((path) => readFileSync(join(root, path), 'utf8')).join('');
const whole = all.filter((path) => !everything.includes(`/${basename(path)}\n`));
rmSync(join(work, 'src'), { recursive: true, force: true });
for (const path of whole) {
  mkdirSync(join(work, dirname(path)), { recursive: true });
  // The values of placeholders are in TypeScript. These stand in for them.
  const script = expandIncludes(join(root, path))
    .replace(/@\w+_CASES@/g, 'value) ;;')
    .replace(/@[A-Z][A-Z_]+@/g, '1');
  writeFileSync(join(work, path), script);
}
const { status } = spawnSync(program, ['--severity=warning', ...whole], { cwd: work, stdio: 'inherit' });
process.exit(status ?? 1);
