/** Runs the catalogue's patterns and the log parser on lines designed to slow them down. */
import { describe, expect, it } from 'vitest';
import { CATALOGUE } from '../../../src/doctor/catalogue.ts';
import { readUserContext } from '../../../src/doctor/context/read.ts';
import { explainText } from '../../../src/doctor/explain-text.ts';
import { listApiUses } from '../../../src/doctor/log/api-use.ts';
import { parseLine } from '../../../src/doctor/log/read.ts';
import { WITH_VARIANTS } from '../../support/variants.ts';

const LENGTH = 100_000;
const fill = (unit: string): string => unit.repeat(Math.ceil(LENGTH / unit.length)).slice(0, LENGTH);
const UNITS = [
  'a',
  '"',
  '\\"',
  ' ',
  '1',
  'a.',
  'a:',
  ': ',
  '/',
  'a/',
  '(',
  "'",
  '-',
  '=',
  '10.0.0.1:2379 ',
  '{"msg":',
  'x509: ',
  'tls: ',
  'lookup a: ',
  'alert bad ',
  'error:14094412:',
  '{"level":',
  '2026-03-01 10:00:00.1 W | ',
  'remote error: ',
  'etcd-',
];
const RULES = [...CATALOGUE.causes, ...CATALOGUE.symptoms].flatMap(({ id, patterns = [] }) =>
  patterns.map(({ match }) => ({ id, match })),
);

/** Nested repetitions take quadratic time or worse in a backtracking engine. */
const NESTED = /\((?:\?:|\?<\w+>)?(?:[^()\\[\]]|\\.|\[(?:[^\]\\]|\\.)*\])*(?<!\\)[*+]\)(?:[*+]|\{\d+,\})/;

describe('the doctor', () => {
  it('has no nested repetition in any pattern', () => {
    expect(
      RULES.filter(({ match }) => NESTED.test(match.source)).map(({ id, match }) => `${id}: ${match.source}`),
    ).toEqual([]);
    expect(NESTED.test('(?:a+)+')).toBe(true);
  });

  it('matches hostile lines against every pattern quickly', () => {
    // The pattern's own text makes it start matching and then fail.
    for (const { match } of RULES) {
      const words = match.source.match(/[A-Za-z][A-Za-z0-9:' -]{3,}/g) ?? [];
      for (const unit of [...UNITS, ...words.slice(0, 4)]) match.exec(fill(unit).slice(0, 8192));
    }
    expect(RULES.length).toBeGreaterThan(200);
  });

  it.each(WITH_VARIANTS ? UNITS : ['x509: ', '{"msg":'])('proves nothing from repeated %j', (unit) => {
    const { diagnosis } = explainText(fill(unit));
    expect(diagnosis.findings.filter(({ certainty }) => certainty === 'proved')).toEqual([]);
  });

  it('reads at most 200 sentences, and none that is endless', () => {
    const read = (rows: string[]) => readUserContext(rows, Array(rows.length).fill(true));
    expect(read(Array(201).fill('I upgraded etcd.'))).toHaveLength(200);
    expect(read(['I upgraded etcd '.padEnd(1001, 'a')])).toEqual([]);
  });

  it('compares at most 200 commands of a script', () => {
    expect(listApiUses(Array(201).fill(parseLine('etcdctl put /a 1')))).toHaveLength(200);
  });

  it('removes control characters from findings', () => {
    const evil = '\u001b[2J\u001b]0;x\u0007\u202e\u0000';
    const { diagnosis } = explainText(
      [
        `open /etc/${evil}/server.pem: no such file or directory`,
        `dial tcp: lookup ${evil}pi1 on 10.0.0.1:53: no such host`,
        `x509: certificate is valid for a${evil}, not pi1${evil}`,
        `panic: ${evil} unheard of`,
      ].join('\n'),
    );
    expect(diagnosis.findings.length).toBeGreaterThan(1);
    expect(JSON.stringify(diagnosis).replaceAll('\\n', '')).not.toMatch(/[\u0000-\u001f\u007f\u202e]|\\u00[01]|\\b/);
  });
});
