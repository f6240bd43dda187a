// Runs the tests and says at the end what was left out, why, and how to run it.
//   npm test                 the quick part: needs only Node, installs nothing but the project's packages
//   npm run test:all         everything this machine can run; as root it installs the Debian packages that tests use
//   npm test -- --system     one part: --quick, --system, --lab
//   npm test -- --lab certs  further words go to vitest: only files whose path contains them
//   npm test -- --variants   the quick part with further cases of the same behavior, as in CI
//   npm test -- --no-build   tests the command as it was last built
//   ETCD_WIZARD_TEST_ARM64=1 npm test -- --lab arm64   the lab's hosts of architecture arm64, emulated: minutes

import { spawnSync } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { requireNode } from './node-version.mjs';
import { ensurePackages } from './packages.mjs';
import { missingPackages } from './prerequisites.mjs';
import { installTools } from './test/install.mjs';
import { isolation } from './test/isolate.mjs';
import { parseArguments } from './test/parts.mjs';
import { listSelectedFiles, prepare, readWithHelpers } from './test/prepare.mjs';
import { listNotRun, readReport } from './test/summary.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
// Runs at the same time each need a folder of their own.
const reports = resolve(root, process.env.ETCD_WIZARD_TEST_REPORTS ?? '.cache/test');
const summary = join(reports, 'summary.json');

const heading = (text) => console.log(`\n── ${text}`);
const run = (command, args, env = {}) =>
  spawnSync(command, args, { cwd: root, stdio: ['ignore', 'inherit', 'inherit'], env: { ...process.env, ...env } })
    .status ?? 1;

/** Runs one part with vitest and reads its report. */
async function runPart({ name, vitest, needs, hasOneAddress }, filters) {
  heading(`${name} tests`);
  const begun = Date.now();
  const report = join(reports, `${name}.json`);
  rmSync(report, { force: true });
  const sources = needs ? listSelectedFiles([...vitest, ...filters]).map(readWithHelpers) : [];
  let listUnprepared = () => [];
  // Downloads come first: the tests have no network.
  if (sources.length > 0) {
    const source = sources.join('\n');
    installTools(source);
    for (const tool of missingPackages(source)) missingTools.add(tool);
    listUnprepared = await prepare(needs, sources, join(reports, `${name}-downloads.txt`));
  }
  const prefix = isolation({ hasOneAddress });
  const [command, ...args] = [...prefix, process.execPath, 'node_modules/vitest/vitest.mjs', 'run', ...vitest];
  const reporters = ['--reporter=minimal', '--reporter=./scripts/test/reporter.mjs'];
  const status = run(command, [...args, '--passWithNoTests', ...reporters, ...filters], {
    ETCD_WIZARD_TEST_REPORT: report,
  });
  const result = readReport(report, status);
  result.failures.push(...listUnprepared());
  return { name, seconds: Math.round((Date.now() - begun) / 1000), ...result };
}

requireNode();
const { parts, filters, needsBuild, withVariants } = parseArguments(process.argv.slice(2));
if (withVariants) process.env.ETCD_WIZARD_TEST_VARIANTS = '1';
mkdirSync(reports, { recursive: true });
rmSync(summary, { force: true });
ensurePackages();
// The check for obstacles needs the common tools.
if (parts.some(({ needs }) => needs)) installTools('');
const missingTools = new Set();

const results = [];
if (needsBuild) heading('building the command');
if (needsBuild && run(process.execPath, ['scripts/build.mjs']) !== 0)
  results.push({ name: 'build', seconds: 0, passed: 0, failures: ['the command cannot be built'], skipped: [] });
// It needs packages that a fresh clone has only now.
const { TRANSPILED, transpileSource } = await import('./test/transpile.mjs');
process.env[TRANSPILED] = await transpileSource();
const obstacles = {};
for (const part of parts) {
  const obstacle = part.obstacle?.();
  if (obstacle === undefined) results.push(await runPart(part, filters));
  else obstacles[part.name] = obstacle;
}

heading('summary');
const failures = results.flatMap((result) => result.failures);
const passed = results.reduce((sum, result) => sum + result.passed, 0);
if (passed === 0 && failures.length === 0 && results.length > 0) failures.push(`no test ran: ${filters.join(' ')}`);
for (const result of results)
  console.log(`${result.name}: ${result.passed} passed, ${result.failures.length} failed (${result.seconds} s)`);
for (const failure of failures) console.log(`✗ ${failure}`);
const notRun = listNotRun(results, obstacles, [...missingTools], withVariants);
if (notRun.length > 0) console.log(`\nNot run:\n${notRun.map((line) => `  ${line}`).join('\n')}`);
writeFileSync(summary, JSON.stringify({ passed, failed: failures.length, failures, results, notRun }, null, 2));
console.log(`\n${passed} passed, ${failures.length} failed`);
process.exit(failures.length > 0 ? 1 : 0);
