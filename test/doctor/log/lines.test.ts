import { describe, expect, it } from 'vitest';
import { explainStream } from '../../../src/doctor/explain-text.ts';
import { LogCollector, parsePaste } from '../../../src/doctor/log/lines.ts';

const rejected = (at: number, port: number): string =>
  `{"level":"warn","ts":"2026-03-01T10:00:0${at % 10}.000Z","msg":"rejected connection","remote-addr":"10.0.0.9:${port}","error":"EOF"}`;

describe('a collected log', () => {
  it('counts repeats, whatever their time and port', () => {
    const [line, ...others] = parsePaste(Array.from({ length: 50 }, (_, i) => rejected(i, 40_000 + i)).join('\n'));
    expect(others).toEqual([]);
    expect(line?.count).toBe(50);
  });

  it('keeps lines with different addresses apart', () => {
    expect(parsePaste('dial tcp 10.0.0.1:2380: i/o timeout\ndial tcp 10.0.0.2:2380: i/o timeout')).toHaveLength(2);
  });

  it('joins lines split between chunks', () => {
    const collector = new LogCollector();
    for (const piece of [
      'open /etc/etcd/se',
      'rver.pem: permission de',
      'nied\r',
      '\nbind: address alr',
      'eady in use',
    ])
      collector.push(piece);
    expect(collector.end().lines.map(({ raw }) => raw)).toEqual([
      'open /etc/etcd/server.pem: permission denied',
      'bind: address already in use',
    ]);
  });

  it('joins split characters and reads UTF-16', async () => {
    const text = 'etcdmain: open /etc/etcd/gerät.pem: no such file or directory';
    const bytes = Buffer.from(text);
    const cut = bytes.indexOf(0xc3) + 1;
    for (const chunks of [
      [bytes.subarray(0, cut), bytes.subarray(cut)],
      [Buffer.concat([Buffer.from([0xff, 0xfe]), Buffer.from(text, 'utf16le')])],
    ]) {
      const { diagnosis } = await explainStream(chunks);
      expect(diagnosis.findings[0]).toMatchObject({ id: 'file-missing', certainty: 'proved' });
      expect(diagnosis.findings[0]?.evidence.join()).toContain('gerät.pem');
    }
  });

  it('joins broken lines of a short paste', () => {
    const lines = parsePaste('error #0: x509:\n certificate signed by unknown authority');
    expect(lines.map(({ error }) => error)).toContain('x509: certificate signed by unknown authority');
  });

  it('keeps rare lines in a flood of similar ones, and reports skipped lines', async () => {
    const flood = Array.from(
      { length: 9000 },
      (_, i) => `{"level":"warn","msg":"apply request took too long","request":"key:\\"/registry/pods/p${i}\\""}`,
    );
    const { evidence, diagnosis } = await explainStream([flood.join('\n'), '\nno space left on device\n']);
    expect(diagnosis.findings[0]?.id).toBe('disk-full');
    expect(evidence.lines.length).toBeLessThan(300);
    expect(evidence.gaps).toEqual([]);
    const letters = (n: number): string =>
      (n < 26 ? '' : letters(Math.floor(n / 26))) + String.fromCharCode(97 + (n % 26));
    const different = await explainStream([Array.from({ length: 9000 }, (_, i) => `word ${letters(i)}x`).join('\n')]);
    expect(different.evidence.gaps[0]?.what).toMatch(/more distinct lines/);
  });

  it('limits the length of endless lines', async () => {
    async function* hostile(): AsyncGenerator<Buffer> {
      for (let i = 0; i < 64; i++) yield Buffer.alloc(65_536, i % 2 === 0 ? 'a' : '\u0007');
      yield Buffer.from(`${'\u001b[2J'.repeat(100)}\n{"msg":`.repeat(50));
    }
    const { evidence } = await explainStream(hostile());
    expect(evidence.lines.every(({ raw }) => raw.length < 100_000)).toBe(true);
  });
});

describe('similar lines', () => {
  const counts = (rows: readonly string[]) => parsePaste(rows.join('\n')).map(({ count }) => count);
  const flood = (write: (index: number) => string) => Array.from({ length: 102 }, (_, index) => write(index));
  const zap = (msg: string, error: string, key = '') => JSON.stringify({ msg, error, key });
  const HUNDRED = [...Array(99).fill(1), 3];

  it('are counted with the hundredth of their kind', () => {
    expect(counts([...flood((index) => `E | raft: lost p${index}`), 'E | raft: found p1'])).toEqual([...HUNDRED, 1]);
  });

  it('are of one kind by message and error, whatever their other fields', () => {
    const rows = [...flood((index) => zap('a', 'b', ' x'.repeat(index))), zap('c', 'b'), zap('a', 'c')];
    expect(counts(rows)).toEqual([...HUNDRED, 1, 1]);
  });

  it('are equal if their first 4096 characters are', () => {
    const start = 'E | raft: '.padEnd(4096, 'x ');
    expect(counts([`${start}a`, `${start}b`])).toEqual([2]);
  });
});

describe('the rows of a paste', () => {
  function collect(text: string) {
    const collector = new LogCollector();
    collector.push(text);
    const { lines, skipped } = collector.end();
    return { paste: collector.getPaste(), rows: lines.map((line) => [line.raw, ...(line.rows ?? [])]), skipped };
  }

  it('are those that were joined', () => {
    const whole = 'E | embed: "no file"';
    expect(collect('E | embed: "no\nfile"')).toEqual({ paste: [whole], rows: [[whole, 1]], skipped: 0 });
  });

  it('place a line that may be broken at its first row, once', () => {
    const { rows, skipped } = collect('Why?\nFailed:\nEOF\nFailed:\nEOF');
    expect(skipped).toBe(0);
    expect(rows).toEqual([
      ['Why?', 1],
      ['Failed:', 2, 4],
      ['EOF', 3, 5],
      ['Failed: EOF', 2, 4],
    ]);
  });

  it('keep 4096 characters each', () => {
    expect(collect('x '.repeat(2500)).paste.map(({ length }) => length)).toEqual([4096]);
  });

  it.each([
    [60, false],
    [59, true],
  ])('of %i characters that end in a password leave the next word: %s', (width, isKept) => {
    const { paste } = collect(`${'etcdctl --password=abc'.padStart(width, 'x ')}\nRest of it`);
    expect(paste.join('\n').includes('Rest')).toBe(isKept);
  });
});
