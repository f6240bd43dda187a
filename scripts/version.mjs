// What `--version` prints: the package's version with the commit as build metadata, such as 1.0.0+1a2b3c4d. That is still valid SemVer.
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** @param {string} root the project's folder @returns {string} without a commit if neither git nor an archive names one */
export function describeVersion(root) {
  const read = (name) => readFileSync(join(root, name), 'utf8');
  const { version } = JSON.parse(read('package.json'));
  // Without its own .git, git would describe a repository that merely contains this folder.
  const commit = existsSync(join(root, '.git'))
    ? spawnSync('git', ['describe', '--always', '--dirty', '--abbrev=8', '--exclude=*'], { cwd: root }).stdout
    : /^[0-9a-f]{8}/.exec(read('scripts/commit.txt'))?.[0];
  return [version, `${commit ?? ''}`.trim()].filter(Boolean).join('+');
}
