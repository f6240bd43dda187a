// `npm run mutants [-- --system --lab TEST_PATH… --files REGEX --count N --seed N]`: makes small changes at random lines of the source, and
// lists those that no test notices. It works in copies of the project.
import { execFileSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { buildSwitches, copyProject, runTests } from './mutants/copy.mjs';
import { drawSample } from './mutants/sample.mjs';
import { search } from './mutants/search.mjs';
import { PARTS } from './test/parts.mjs';
import { prepare } from './test/prepare.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    system: { type: 'boolean' },
    lab: { type: 'boolean' },
    files: { type: 'string', default: '' },
    count: { type: 'string', default: '60' },
    seed: { type: 'string', default: String(Date.now() % 1_000_000) },
  },
});
const parts = PARTS.filter(({ name }) => name === 'quick' || values[name]);

function listTests(copy, { vitest }) {
  const args = ['node_modules/vitest/vitest.mjs', 'list', ...vitest, ...positionals, '--filesOnly', '--json'];
  const listed = JSON.parse(execFileSync(process.execPath, args, { cwd: copy, encoding: 'utf8' }));
  return listed.map(({ file }) => relative(copy, file)).sort();
}

console.log(`seed ${values.seed}`);
const copies = Array.from({ length: availableParallelism() }, (_, at) =>
  join(tmpdir(), `etcd-wizard-mutants-${process.pid}-${at}`),
);
process.on('SIGINT', () => process.exit(130));
process.on('exit', () => {
  for (const copy of copies) rmSync(copy, { recursive: true, force: true, maxRetries: 3 });
});
for (const copy of copies) copyProject(root, copy);
const wanted = { files: new RegExp(values.files), count: Number(values.count), seed: Number(values.seed) };
const sample = drawSample(copies[0], wanted);
for (const copy of copies) buildSwitches(copy, sample);

const describe = (id) => {
  const { path, line, source, start, end, text = 'left out' } = sample[id - 1];
  return `${path}:${line}\n  ${source.slice(start, end)}\n  → ${text}`;
};
const open = new Set(sample.map(({ id }) => id));
/** By change: the files of tests that ran into it. */
const reachedBy = new Map(sample.map(({ id }) => [id, []]));
const totals = [];
for (const part of parts) {
  if (part.setup !== undefined) await prepare(part.setup);
  const files = listTests(copies[0], part);
  const work = async (copy) => {
    for (let file = files.shift(); file !== undefined && open.size > 0; file = files.shift()) {
      const report = (id, failure) => console.log(`noticed: ${describe(id)}\n  ${failure.split('\n')[0]}`);
      const { failure, reached } = await search((ids) => runTests(copy, part, file, ids), open, report);
      if (failure !== undefined) console.log(`not counted, since no single change explains it: ${file}\n  ${failure}`);
      for (const id of reached) reachedBy.get(id).push(file);
    }
  };
  await Promise.all(copies.map(work));
  totals.push(`${sample.length - open.size} of ${sample.length} changes are noticed after the ${part.name} tests.`);
  console.log(totals.at(-1));
}
for (const id of open) {
  const files = reachedBy.get(id);
  console.log(`\nnot noticed: ${describe(id)}\n  reached by ${files.length} files ${files.slice(0, 3).join(' ')}`);
}
console.log(`\n${totals.join('\n')}`);
