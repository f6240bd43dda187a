import { describe, expect, it } from 'vitest';
import { observeLines, quoteLine } from '../../src/doctor/engine/patterns.ts';
import type { LogLine } from '../../src/doctor/evidence.ts';
import type { LineRule } from '../../src/doctor/types.ts';

const line = (more: Partial<LogLine>): LogLine => ({
  ...{ program: 'etcd', message: 'a', error: 'b', fields: {}, count: 1, raw: 'a' },
  ...more,
});

describe('a line rule', () => {
  const observe = (rule: Partial<LineRule>, more: Partial<LogLine>) =>
    observeLines([{ id: 'a', lineRules: [{ match: /b/, ...rule }] }], [line(more)]);

  it.each<[Partial<LineRule>, Partial<LogLine>, number]>([
    [{ side: 'dialler' }, {}, 1],
    [{ side: 'dialler' }, { side: 'acceptor' }, 0],
    [{ port: 'peer' }, { port: 'peer' }, 1],
    [{ port: 'peer' }, { port: 'client' }, 0],
    [{ on: 'both', match: /^a: b$/ }, {}, 1],
    [{ on: 'both', match: /^a b$/ }, { message: 'a b' }, 1],
    [{ on: 'raw', match: /^a\nb$/ }, {}, 1],
    [{ on: 'raw', match: /^a b$/ }, { raw: 'a b' }, 1],
  ])('%o matches %j %i times', (rule, more, count) => expect(observe(rule, more)).toHaveLength(count));

  it('passes on its host, and that it needs manual steps', () => {
    expect(observe({ isManual: true }, { host: 'pi1' })).toMatchObject([{ isManual: true, values: { host: 'pi1' } }]);
  });
});

it.each<[string, Partial<LogLine>, string]>([
  ['a repeat', { count: 2 }, 'a (2 times)'],
  ['its host once', { host: 'pi1', raw: 'pi1: a' }, 'pi1: a'],
  ['240 characters', { raw: 'a'.repeat(241) }, `${'a'.repeat(240)}…`],
  ['an error once', { raw: '{"msg"', message: 'a b' }, 'a b'],
  ['the last words of a task', { raw: `fatal: [a] => ${'b'.repeat(240)} "stderr": "c\\nd\\n "` }, 'fatal: [a]: d'],
])('quoteLine shows %s', (_, more, quoted) => expect(quoteLine(line(more))).toBe(quoted));
