// The parts that the tests are divided into, and the command line that selects them.
import { labObstacle } from '../prerequisites.mjs';

const NO_BUILD = '--no-build';
const VARIANTS = '--variants';

export const PARTS = [
  {
    name: 'quick',
    content: 'tests that need only Node',
    vitest: ['--config=vitest.config.ts', '--project=quick*'],
    hasOneAddress: true,
  },
  {
    name: 'system',
    content: 'tests that start real programs (etcd, sshd, openssl, tmux, …) or take long',
    vitest: ['--config=vitest.config.ts', '--project=system*'],
    needs: 'test/setup/needs.ts',
  },
  {
    name: 'lab',
    content: 'end-to-end tests on real hosts in containers',
    vitest: ['--config=vitest.lab.config.ts'],
    needs: 'test/lab/needs.ts',
    obstacle: labObstacle,
  },
];

/**
 * @param {readonly string[]} words
 * @returns the selected parts, by default the quick one, and the words for vitest: parts of test files' paths, its own options
 */
export function parseArguments(words) {
  const selected = PARTS.filter(({ name }) => words.includes(`--${name}`));
  return {
    parts: selected.length > 0 ? selected : PARTS.slice(0, 1),
    filters: words.filter(
      (word) => word !== NO_BUILD && word !== VARIANTS && !PARTS.some(({ name }) => word === `--${name}`),
    ),
    needsBuild: !words.includes(NO_BUILD),
    withVariants: words.includes(VARIANTS),
  };
}
