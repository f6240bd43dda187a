/** The parts of a doctor's report where they just fit and just do not. After a change: npx vitest run test/components/doctor-sections.test.ts -u */
import { expect, test } from 'vitest';
import { toTexts } from '../../components/lines.ts';
import { renderCommands, splitCommand } from '../../components/screens/doctor-commands.ts';
import {
  renderChange,
  renderChecks,
  renderComparison,
  renderMatrices,
  renderSections,
} from '../../components/screens/doctor-lines.ts';
import type { Matrix } from '../../src/doctor/report/matrix.ts';
import type { ReportSection } from '../../src/doctor/report/sections.ts';
import { fakeReport } from '../terminal/fixtures/doctor.ts';
import { fill, joinCases } from './marked.ts';

const head = (text: string, word?: string): ReportSection => ({ kind: 'head', mark: 'bad', text, word });
const link = (cells: number): ReportSection => ({ kind: 'link', url: 'u'.repeat(cells), text: fill(40) });

test('sections of a report are as in the file', async () => {
  const render = (...sections: ReportSection[]) => renderSections(sections, 40);
  await expect(
    joinCases({
      'a label stands once, and again below the next heading': render(
        { kind: 'text', label: 'why', text: fill(30) },
        { kind: 'text', label: 'why', text: 'an aside', quiet: true },
        { kind: 'text', label: 'fix', text: 'a step', item: '1.' },
        { kind: 'head', mark: 'note', text: 'Also' },
        { kind: 'command', label: 'fix', text: 'one\ntwo' },
        { kind: 'blank' },
        { kind: 'text', text: 'without a label' },
      ),
      'commands that just fit, and do not': render(
        { kind: 'command', text: `echo ${fill(28)}` },
        { kind: 'command', text: `echo ${fill(29)}` },
      ),
      'a link that would be broken is described': render(link(35), link(36)),
      'the certainty stands beside a heading where it fits': render(
        head(fill(26), 'proved'),
        head(fill(27), 'proved'),
        head(fill(75), 'likely'),
      ),
    }),
  ).toMatchFileSnapshot('doctor-sections.txt');
});

const MATRIX: Matrix = {
  port: 'peer',
  from: ['pi1', 'pi2'],
  to: ['pi1', 'pi2', 'the-third-one'],
  cells: [
    [
      { state: 'self', word: '' },
      { state: 'failed', word: 'name' },
      { state: 'ok', word: '' },
    ],
    [
      { state: 'unchecked', word: '' },
      { state: 'self', word: '' },
      { state: 'ok', word: '' },
    ],
  ],
};
const single = (word: string): Matrix => ({
  port: 'client',
  from: ['here'],
  to: ['pi1'],
  cells: [[{ state: word === '' ? 'ok' : 'failed', word }]],
});

test('matrices, checks and comparisons are as in the file', async () => {
  const compare = (before: Matrix[], now: Matrix[], cells: number) =>
    renderComparison(fakeReport({ matrices: before }), fakeReport({ matrices: now }), cells);
  const findings = [
    { id: 'full', title: fill(40), hosts: ['', 'pi1', 'pi2'], certainty: 'proved' as const },
    { id: 'slow', title: 'Slow', hosts: [], certainty: 'possible' as const },
  ];
  const checks = new Map([fill(30), 'pi2'].map((host) => [host, [{ host, check: 'SSH', state: 'running' as const }]]));
  await expect(
    joinCases({
      'two matrices that just fit': renderMatrices([MATRIX, single('')], 46),
      'one column less': renderMatrices([MATRIX], 45),
      'a long cause': renderMatrices([single(fill(40))], 40),
      'a long name of a host': renderChecks(checks, 60),
      'before and now just fit side by side': compare([single('CA'), single('CA')], [single('')], 70),
      'one column less for them': compare([single('CA')], [single('')], 69),
      'no matrix before': compare([], [single('')], 70),
      'no matrix now': compare([single('')], [], 70),
      'no matrix at all': compare([], [], 70),
      'the only proved cause is gone': renderChange(fakeReport({ findings }), fakeReport({ findings: [] }), 40),
    }),
  ).toMatchFileSnapshot('doctor-matrices.txt');
});

test.each<[string, string, string[]]>([
  ['fills a row up to its backslash', 'aaaa bbb cc dd', ['aaaa bbb \\', '  cc dd']],
  ['leaves room for the backslash', 'aaaa bbbb cc', ['aaaa \\', '  bbbb \\', '  cc']],
  ['begins with its first word, however long', 'aaaaaaaaaaaa b', ['aaaaaaaaaaaa \\', '  b']],
  ['is split although blanks surround it', ' aaaa bbb cc ', ['aaaa bbb \\', '  cc']],
  ['of blanks has no words', ' '.repeat(11), ['']],
])('a command %s', (_case, command, expected) => {
  expect(splitCommand(command, 10)).toEqual(expected);
});

test.each<[string, string, number, string[]]>([
  ['that just fits stays whole', `echo ${fill(14)}`, 20, [`echo ${fill(14)}`]],
  ['with a word that just fits is not folded', `echo ${fill(17)}`, 20, ['echo \\', `  ${fill(17)}`]],
  ['with a longer word is folded', `echo ${fill(18)}`, 20, ['echo \\', `  ${fill(16)}\\`, 'xx']],
  ['with a long quoted word closes the quotes', `echo '${fill(18)}'`, 20, ['echo \\', `  '${fill(14)}'\\`, "'xxxx'"]],
  ['is folded in 12 columns', `e ${fill(10)}`, 12, ['e \\', `  ${fill(8)}\\`, 'xx']],
  ['is not folded in fewer', `e ${fill(10)}`, 11, ['e \\', `  ${fill(10)}`]],
])('a command for copying %s', (_case, command, cells, expected) => {
  expect(toTexts(renderCommands([{ commands: [command] }], cells))).toEqual(expected);
});

test('the purpose of commands is a comment in every row', () => {
  expect(toTexts(renderCommands([{ title: fill(18), commands: [] }], 20))).toEqual([`# ${fill(17)}`, '# x']);
});
