// The summary after a test run: what ran, what failed, what was left out, why, and how to run it.
import { existsSync, readFileSync } from 'node:fs';
import { arm64Obstacle } from '../prerequisites.mjs';
import { PARTS } from './parts.mjs';

/**
 * @param {string} file written by the reporter; missing if vitest ended before its tests
 * @param {number} status with which vitest ended
 * @returns {{passed: number, failures: string[], skipped: {file: string, count: number, example: string}[]}}
 */
export function readReport(file, status) {
  const report = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : { passed: 0, failures: [], skipped: [] };
  if (status !== 0 && report.failures.length === 0) report.failures.push(`vitest ended with status ${status}`);
  return report;
}

/** Why tests of a file were skipped. */
function skipReason(file, missingTools) {
  if (file.includes('lab/arm64')) return arm64Obstacle();
  if (file.includes('lab/released-changes')) return 'they build released versions from the history of git';
  if (/lab\/(first-evening|ubuntu|upgrade-path)|faults-none\.|try\/fault\./.test(file))
    return 'they need a current etcd, which is built with Go; install Go or micromamba';
  if (file.includes('doctor/faults-') && process.env.ETCD_WIZARD_TEST_FAULTS !== 'all')
    return 'they take ten minutes; to run them: ETCD_WIZARD_TEST_FAULTS=all npm test -- --system faults';
  if (missingTools.length > 0) return `perhaps because ${missingTools.join(', ')} is missing`;
  return process.platform === 'linux' ? undefined : 'perhaps because they need Linux';
}

/**
 * @param results of the parts that ran, each with `skipped` as the reporter writes it
 * @param {Record<string, string>} obstacles of selected parts that cannot run on this machine
 * @param {string[]} missingTools Debian packages
 * @param {boolean} withVariants of the quick tests
 * @returns {string[]} one line for everything that was left out
 */
export function listNotRun(results, obstacles, missingTools, withVariants) {
  const lines = PARTS.filter(({ name }) => !results.some((result) => result.name === name)).map(({ name, content }) =>
    name in obstacles ? `${content}: ${obstacles[name]}` : `${content}: npm test -- --${name}`,
  );
  if (!withVariants && results.some(({ name }) => name === 'quick'))
    lines.unshift('variants of the quick tests: npm test -- --variants');
  if (lines.length > 1 && Object.keys(obstacles).length === 0) lines.push('everything: npm run test:all');
  return lines.concat(
    results.flatMap(({ skipped }) =>
      skipped.map(({ file, count, example }) =>
        [`${count} of ${file} (${example}${count > 1 ? ', …' : ''})`, skipReason(file, missingTools)]
          .filter(Boolean)
          .join(': '),
      ),
    ),
  );
}
