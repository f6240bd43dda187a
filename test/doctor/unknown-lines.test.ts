import { describe, expect, it } from 'vitest';
import { EMPTY_EVIDENCE } from '../../src/doctor/diagnose-symptom.ts';
import { collectUnknownLines } from '../../src/doctor/engine/unknown-lines.ts';
import type { Evidence } from '../../src/doctor/evidence.ts';
import { parseLine } from '../../src/doctor/log/read.ts';

/** @param known number of lines at the start that have a cause */
function collect(rows: readonly string[], known = 0, more: Partial<Evidence> = {}) {
  const lines = rows.flatMap((row) => parseLine(row) ?? []);
  const observation = { id: 'a', certainty: 'likely' as const, hosts: [], evidence: [], lines: lines.slice(0, known) };
  return collectUnknownLines({ ...EMPTY_EVIDENCE, door: 'lines', lines, ...more }, known > 0 ? [observation] : [], []);
}

describe('unknown lines', () => {
  it.each([
    ['an error without its word', ['E | a1: odd', 'Why?', 'got EOF'], 0, ['E | a1: odd', 'got EOF']],
    ['nothing beside a known line', ['a failed', 'Why?'], 1, []],
    ['the one error beside other lines', ['a failed', 'Why?'], 0, ['a failed']],
    ['a row once, although it was joined', ['a failed:', 'a failed: again'], 0, ['a failed:']],
  ])('are %s', (_, rows, known, lines) => expect(collect(rows, known).lines).toEqual(lines));

  it('are at most ten, those with a remedy first', () => {
    const advice = [...'abcdefghijk'].map((name) => `${name} failed, please restart`);
    const found = collect(['z failed', ...advice]);
    expect([found.lines, found.advice]).toEqual([advice.slice(0, 10), advice.slice(0, 10)]);
  });

  it('are searched for by their remedy, if they have one', () => {
    const { search = [] } = collect(['the disk has failed', 'failed, please restart']);
    expect(search.map((each) => new URL(each).searchParams.get('q'))).toEqual(['"failed please restart" etcd']);
  });

  it('ask for the log and the unit, and have no link without words', () => {
    expect(collect(['a1 failed'], 0, { manager: { kind: 'systemd', name: 'kv' } })).toEqual({
      lines: ['a1 failed'],
      gather: [
        'The whole log of every member from its last start on, not only the last lines: journalctl -u kv -n 1000 --no-pager',
        'How etcd is started: systemctl cat kv, and its environment or configuration file.',
        'What etcdctl endpoint status says with the same flags.',
      ],
    });
  });
});
