/** What a host shows after a fault’s log takes the fault back, and only that. */
import { expect, it } from 'vitest';
import { explainText } from '../../../src/doctor/explain-text.ts';
import { readRows } from '../../rows.ts';
import { show } from '../answer.ts';

const ROWS = readRows(new URL('contradict.txt', import.meta.url), 4).map(([id = '', fate, title, text = '']) => {
  const [log = '', printed = ''] = text.split(' ⇒ ');
  return { id, fate, title, log, printed };
});

const idsOf = (...texts: string[]): string[] => explainText(texts.join('\n')).diagnosis.findings.map(({ id }) => id);

it.each(ROWS.filter(({ fate }) => fate?.startsWith('taken back')))(
  '$id is $fate: $title',
  ({ id, fate, log, printed }) => {
    expect(idsOf(log)).toContain(id);
    const { findings, past, unknown } = explainText(`${log}\n${printed}`).diagnosis;
    expect(findings).toEqual([]);
    if (fate !== 'taken back') return;
    expect(unknown.lines).toEqual([]);
    expect(past).toHaveLength(1);
    // What was printed before the fault says nothing about it.
    expect(idsOf(printed, 'pi@pi1:~$ journalctl -u etcd', log)).toContain(id);
  },
);

it.each(ROWS.filter(({ fate }) => fate === 'holds'))('$id holds: $title', ({ id, log, printed }) => {
  expect(idsOf(log)).toContain(id);
  expect(idsOf(log, printed)).toContain(id);
});

it('a missing file at the beginning of a long log is taken back, too', () => {
  const { log = '', printed = '' } =
    ROWS.find(({ title }) => title === 'a missing file, once its member answers') ?? {};
  const steps = Array.from(
    { length: 900 },
    (_, index) => `Mar 01 10:00:00 pi2 etcd[7]: {"level":"info","ts":"2026-03-01T10:00:00Z","msg":"step ${index}"}`,
  );
  const long = log.replace('\n', `\n${steps.join('\n')}\n`);
  expect(idsOf(long)).toContain('file-missing');
  expect(idsOf(long, printed)).toEqual([]);
});

it('the report says what takes each fault back', async () => {
  const said = ROWS.filter(({ fate }) => fate?.startsWith('taken back')).map(({ title, log, printed }) =>
    [`${title}:`, ...(explainText(`${log}\n${printed}`).diagnosis.past ?? [])].join('\n  '),
  );
  await expect(`${said.join('\n')}\n`).toMatchFileSnapshot('contradict.answers.txt');
});

it('the report keeps one sentence about it', () => {
  const [{ log, printed } = { log: '', printed: '' }] = ROWS;
  expect(show(`${log}\n${printed}`)).toMatch(
    /No problems found[\s\S]*No longer applies\n.*\/etc\/etcd\/peer\.pem exists/,
  );
});
