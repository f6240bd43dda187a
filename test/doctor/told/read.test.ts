import { describe, expect, it } from 'vitest';
import { EMPTY_EVIDENCE } from '../../../src/doctor/diagnose-symptom.ts';
import type { Evidence, LogLine } from '../../../src/doctor/evidence.ts';
import { parsePaste } from '../../../src/doctor/log/lines.ts';
import { findTrouble, NOT_SHOWN, showsHealth } from '../../../src/doctor/told/all-clear.ts';
import { detectFormerAddress } from '../../../src/doctor/told/former-address.ts';
import { readTold } from '../../../src/doctor/told/read.ts';
import { quoteTold } from '../../../src/doctor/told/support.ts';
import type { Told } from '../../../src/doctor/told/types.ts';

const read = (...rows: string[]) =>
  readTold(
    rows,
    rows.map(() => true),
  );

describe('readTold', () => {
  it.each([
    ['I upgraded K3s to 1.30 on pi2.', { event: 'upgraded', versions: { to: '1.30', program: 'k3s' }, host: 'pi2' }],
    ['I downgraded from 3.6.', { event: 'downgraded', versions: { from: '3.6' } }],
    ['I upgraded etcd.', { event: 'upgraded' }],
    ['Is it a long way to 3.6?', { event: 'asks' }],
  ])('reads "%s"', (quote, told) => expect(read(quote)).toEqual([{ ...told, quote }]));

  it('reads a sentence over two rows', () => {
    expect(read('I upgraded', 'etcd.')).toEqual([{ event: 'upgraded', quote: 'I upgraded etcd.' }]);
  });

  it('reads 200 sentences, and none that is endless', () => {
    expect(read(...Array(201).fill('I upgraded etcd.'))).toHaveLength(200);
    expect(read('I upgraded etcd '.padEnd(1001, 'a'))).toEqual([]);
  });
});

describe('findTrouble', () => {
  it.each<[Told['event'], string, string]>([
    ['repeats', 'etcd restarts', 'service-restarts'],
    ['repeats', 'It blinks', NOT_SHOWN],
    ['complains', 'etcd restarts', NOT_SHOWN],
  ])('where a user %s "%s" is %s', (event, quote, id) => {
    expect(findTrouble({ told: [{ event, quote }] })?.ids).toEqual([id]);
  });

  it('quotes three sentences, and no question', () => {
    const told = ['a', 'b', 'c', 'd'].map((quote): Told => ({ event: 'complains', quote }));
    const trouble = findTrouble({ told: [{ event: 'asks', quote: 'Why?' }, ...told] });
    expect(trouble?.evidence).toEqual(told.slice(0, 3).map(quoteTold));
  });
});

it.each([
  ['I | embed: ready to serve client requests', true],
  ['I | embed: ready to serve client requests\nI | embed: closed etcd server', false],
])('showsHealth of %j is %s', (text, expected) => {
  expect(showsHealth({ lines: parsePaste(text).map((line, row) => ({ ...line, row })) })).toBe(expected);
});

it.each<[Partial<LogLine>, Told['event'], Evidence['door'], boolean]>([
  [{}, 'address-changed', 'lines', true],
  [{}, 'upgraded', 'lines', false],
  [{}, 'address-changed', 'profile', false],
  [{ program: 'go' }, 'address-changed', 'lines', false],
  [{ port: 'client' }, 'address-changed', 'lines', false],
  [{ side: 'acceptor' }, 'address-changed', 'lines', false],
  [{ error: 'EOF' }, 'address-changed', 'lines', false],
])('a silent peer with %j, after %s, by %s, is at a former address: %s', (more, event, door, isFormer) => {
  const lines = parsePaste('W | rafthttp: dial tcp 10.0.0.2:2380: i/o timeout').map((line) => ({ ...line, ...more }));
  const found = detectFormerAddress({ ...EMPTY_EVIDENCE, door, lines, told: [{ event, quote: 'a' }] });
  expect([found].flat()).toMatchObject(isFormer ? [{ hosts: ['10.0.0.2'] }] : []);
});
