// A copy of the project with switches for changes in its source, and so in the command that its tests start.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, cpSync, existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isolation } from '../test/isolate.mjs';
import { readReport } from '../test/summary.mjs';
import { withSwitches } from './changes.mjs';

/** An endless loop that a change causes ends then. */
const TIMEOUTS_MS = { quick: 120_000, system: 600_000, lab: 1_200_000 };

export function copyProject(root, copy) {
  rmSync(copy, { recursive: true, force: true });
  const listed = execFileSync('git', ['ls-files', '-z', '--cached', '--others', '--exclude-standard'], { cwd: root });
  for (const path of String(listed).split('\0'))
    if (path !== '' && existsSync(join(root, path)))
      cpSync(join(root, path), join(copy, path), { preserveTimestamps: true });
  for (const shared of ['node_modules', '.cache/executables']) {
    mkdirSync(join(root, shared), { recursive: true });
    mkdirSync(join(copy, shared, '..'), { recursive: true });
    symlinkSync(join(root, shared), join(copy, shared));
  }
}

/** Files, not the environment: tests start the command with an empty one, also as other users and in tmux. */
const renderSwitch = (copy) => `
function isMutated(id) {
  const fs = process.getBuiltinModule('node:fs');
  const folder = ${JSON.stringify(copy)};
  globalThis.mutants ??= { active: JSON.parse(fs.readFileSync(folder + '/active', 'utf8')), reached: new Set() };
  const { active, reached } = globalThis.mutants;
  if (!active.includes(id)) return false;
  if (!reached.has(id)) fs.appendFileSync(folder + '/reached', id + ' ');
  reached.add(id);
  return true;
}
`;

function switchOn(copy, ids) {
  writeFileSync(join(copy, 'active'), JSON.stringify(ids));
  writeFileSync(join(copy, 'reached'), '');
  chmodSync(join(copy, 'reached'), 0o666);
}

export function buildSwitches(copy, sample) {
  for (const { path, source } of sample) {
    const own = sample.filter((each) => each.path === path);
    writeFileSync(join(copy, path), withSwitches(source, own) + renderSwitch(copy));
  }
  switchOn(copy, []);
  execFileSync(process.execPath, ['scripts/build.mjs'], { cwd: copy, stdio: 'inherit' });
}

/** @returns {Promise<{ failure?: string, reached: number[] }>} the first failure of a file of tests with these changes, and those that it ran into */
export async function runTests(copy, { name, vitest }, file, ids) {
  switchOn(copy, ids);
  const report = join(copy, 'report.json');
  rmSync(report, { force: true });
  const options = ['--bail=1', '--experimental.fsModuleCache', '--reporter=./scripts/test/reporter.mjs'];
  const [command, ...args] = [...isolation(), process.execPath, 'node_modules/vitest/vitest.mjs', 'run', ...vitest];
  const env = { ...process.env, CI: '1', ETCD_WIZARD_TEST_REPORT: report };
  const child = spawn(command, [...args, ...options, file], { cwd: copy, env, stdio: 'ignore', detached: true });
  const kill = () => process.kill(-child.pid, 'SIGKILL');
  const timer = setTimeout(kill, TIMEOUTS_MS[name]);
  process.prependListener('exit', kill);
  const [status] = await once(child, 'exit');
  clearTimeout(timer);
  process.off('exit', kill);
  const reached = readFileSync(join(copy, 'reached'), 'utf8').split(' ').slice(0, -1).map(Number);
  return { failure: readReport(report, status).failures[0], reached: [...new Set(reached)] };
}
