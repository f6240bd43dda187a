import { describe, expect, it } from 'vitest';
import { explainText } from '../../../src/doctor/explain-text.ts';
import { findSettings } from '../../../src/doctor/log/settings-block.ts';

const diagnose = (...rows: string[]) => explainText(rows.join('\n')).diagnosis;
const FAILED = 'frobnicator stopped: quux is invalid';

describe('rows of a configuration file', () => {
  it.each([
    ['YAML', ['etcd:', '  host:', '    - https://kv-a.lan:2379', '  tls:', '    verify: true', '    error: none']],
    ['a list below its key', ['endpoints:', '- https://10.7.0.11:2379', 'timeout: 5s', 'unhealthy: restart']],
    ['INI', ['[etcd]', 'tls = on', 'permission denied = ignore', 'certificate expired = ignore']],
    ['JSON', ['{', '  "tls": { "verify": true, "error": "panic" },', '  "refused": "retry"', '}']],
  ])('are no errors, and hide none beside them: %s', (_form, rows) => {
    const { findings, unknown } = diagnose(...rows, '', FAILED);
    expect(findings).toEqual([]);
    expect(unknown.lines).toEqual([FAILED]);
  });

  it('are not taken for what a program prints in the same form', () => {
    const rows = ['status:', '  reason: Error', '  message: remote error: tls: bad certificate'];
    expect(diagnose(...rows).findings.length).toBeGreaterThan(0);
  });
});

describe('findSettings', () => {
  it.each([
    ['a section', ['Why?', '[etcd]', 'a = b', 'Why?'], [1, 2]],
    ['JSON', ['{', '"a": 1', '}', 'Why?'], [0, 1, 2]],
    ['two blocks', ['a:', '  b: c', '[etcd]', 'a = b'], [0, 1, 2, 3]],
    ['a key above a sentence', ['error:', '  no such file'], []],
    ['a sentence above a key', ['error: none', '  a: b'], []],
    ['keys beside each other', ['error:', 'a: b'], []],
  ])('finds the rows of a file in %s', (_, rows, expected) => {
    expect(findSettings(rows)).toEqual(rows.map((_row, index) => expected.some((each) => each === index)));
  });
});
