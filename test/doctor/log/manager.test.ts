import { describe, expect, it } from 'vitest';
import { explainText } from '../../../src/doctor/explain-text.ts';
import { parsePaste } from '../../../src/doctor/log/lines.ts';
import { detectManager, isOfOtherService, isOrderlyStop } from '../../../src/doctor/log/manager.ts';

const explain = (...rows: string[]) => explainText(rows.join('\n'));

describe('what starts etcd in a pasted text', () => {
  it.each([
    ['Go OS/Arch: windows/amd64', 'windows'],
    ['C:\\etcd> etcd.exe --name s1', 'windows'],
    ['I0311 10:00:00.000000 1 controller.go:1] etcd-manager: starting', 'etcd-manager'],
  ])('is known from %s', (row, kind) => {
    expect(explain(row).evidence.manager?.kind).toBe(kind);
  });

  it('leaves out commands that such a host does not have', () => {
    const { gather } = explain('Go OS/Arch: windows/amd64', 'E0101 frobnicator: the quux failed').diagnosis.unknown;
    expect(gather.length).toBeGreaterThan(1);
    expect(gather.join('\n')).not.toMatch(/journalctl|systemctl|crictl|: *$/m);
  });
});

describe('the lines of a pasted text', () => {
  it.each([
    [['journalctl -n 5'], 'etcd'],
    [['journalctl -n 5', 'systemctl status etcd2'], 'etcd2'],
  ])('%j name the service %s', (rows, name) => {
    expect(detectManager(parsePaste(rows.join('\n\n')))).toEqual({ kind: 'systemd', name });
  });

  it.each([
    ['closed etcd server', true],
    ['no leader', false],
    ['crictl logs 1a\n\nclosed etcd server', false],
  ])('%j show an orderly stop: %s', (text, expected) => expect(isOrderlyStop(parsePaste(text))).toBe(expected));

  it.each([
    [['Job for flanneld failed'], [true]],
    [['Back-off restarting failed container=dns'], [true]],
    [
      ['● etcd.service', 'Active: failed', '● a.service', 'Loaded: loaded', 'Why?', '● etcd2.service'],
      [false, false, true, true, false, false],
    ],
  ])('%j are of another service: %j, in any order', (rows, expected) => {
    const lines = parsePaste(rows.join('\n\n')).map((line, index) => ({ ...line, row: index + 1 }));
    for (const all of [lines, lines.toReversed()])
      expect(lines.map((line) => isOfOtherService(line, all))).toEqual(expected);
  });
});
