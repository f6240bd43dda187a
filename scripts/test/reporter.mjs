// A reporter of vitest that keeps what the summary needs. The built-in JSON reporter leaves out why a set-up failed.
import { writeFileSync } from 'node:fs';
import { relative } from 'node:path';

const MAX_LINES = 12;
/** Tests that take this long are worth a look when CI needs room. */
const LONG_TEST_MS = 5000;
/** Begins what a measure on request prints. The built-in reporters hide what passing tests print. */
const MEASURED = 'measured: ';

/** @param {readonly {message?: string}[]} errors @returns {string} the first lines of each, indented */
const format = (errors) =>
  errors
    .flatMap(({ message = 'unknown error' }) => message.split('\n').slice(0, MAX_LINES))
    .map((line) => `\n    ${line}`)
    .join('');

export default class SummaryReporter {
  onInit({ config }) {
    this.root = config.root;
  }

  onUserConsoleLog({ content }) {
    if (content.startsWith(MEASURED)) process.stdout.write(`\n${content}`);
  }

  onTestRunEnd(modules, unhandledErrors) {
    const failures = unhandledErrors.length > 0 ? [`outside of any test:${format(unhandledErrors)}`] : [];
    const skipped = [];
    const secondsByFile = {};
    const secondsByLongTest = {};
    let passed = 0;
    for (const module of modules) {
      const file = relative(this.root, module.moduleId);
      secondsByFile[file] = Math.round(module.diagnostic().duration / 1000);
      const tests = [...module.children.allTests()];
      const ofState = (state) => tests.filter((test) => test.result().state === state);
      passed += ofState('passed').length;
      for (const test of tests) {
        const duration = test.diagnostic()?.duration ?? 0;
        if (duration >= LONG_TEST_MS) secondsByLongTest[`${file}: ${test.fullName}`] = Math.round(duration / 1000);
      }
      // A file that cannot be loaded, or a hook.
      for (const part of [module, ...module.children.allSuites()])
        if (part.errors().length > 0) failures.push(`${file}: ${part.fullName ?? 'the file'}${format(part.errors())}`);
      for (const test of ofState('failed')) failures.push(`${file}: ${test.fullName}${format(test.result().errors)}`);
      const [first, ...more] = ofState('skipped');
      if (first) skipped.push({ file, count: more.length + 1, example: first.fullName });
    }
    const report = { passed, failures, skipped, secondsByFile, secondsByLongTest };
    writeFileSync(process.env.ETCD_WIZARD_TEST_REPORT, JSON.stringify(report));
  }
}
