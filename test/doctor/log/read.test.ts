import { describe, expect, it } from 'vitest';
import { parseLine } from '../../../src/doctor/log/read.ts';
import { readRows } from '../../rows.ts';

const ROWS = readRows(new URL('read.txt', import.meta.url), 3).map(
  ([by = '', fields = '', line = '']) => [by, JSON.parse(fields), line] as const,
);

describe('parseLine', () => {
  it.each(ROWS)('reads %s', (_by, fields, line) => {
    expect(parseLine(line)).toMatchObject(fields);
  });

  it('reads the time of etcd 3.4', () => {
    const line = '2020-03-13 16:19:49.046488 I | embed: rejected connection from "10.0.0.9:25786"';
    expect(parseLine(line)?.at).toBe(Date.UTC(2020, 2, 13, 16, 19, 49, 46));
  });

  it('reads a line with colours and a line feed of Windows', () => {
    const line = '\u001b[33m{"level":"warn","msg":"rejected connection","error":"EOF"}\u001b[0m\r';
    expect(parseLine(line)).toMatchObject({ side: 'acceptor', error: 'EOF' });
  });

  it('ignores empty lines, and prefers the known host to the logged one', () => {
    expect(parseLine('   ')).toBeUndefined();
    expect(parseLine('Sep 27 16:24:56 elsewhere etcd[1]: publish error', { host: 'pi1' })?.host).toBe('pi1');
  });

  it('removes control characters and direction overrides', () => {
    const line = parseLine(
      JSON.stringify({
        msg: 'rejected connection\u001b]0;owned\u0007',
        'remote-addr': '\u202e9.0.0.1:5',
        error: 'a\u0000b',
      }),
    );
    expect(JSON.stringify(line)).not.toMatch(/[\u0000-\u001f\u202e]/);
  });

  it('decodes escapes, but not those of quotes and control characters', () => {
    expect(parseLine('a\\u003db\\u0022c\\u001bd')?.raw).toBe('a=b\\u0022c\\u001bd');
  });

  it('keeps only the start of an endless line', () => {
    expect(parseLine('x'.repeat(1_000_000))?.raw.length).toBeLessThan(10_000);
    expect(parseLine(`{"level":"warn","msg":"rejected connection","error":"${'E'.repeat(100_000)}`)?.side).toBe(
      'acceptor',
    );
  });
});
