import { describe, expect, it } from 'vitest';
import { buildQuery, listSearchLinks } from '../../../src/doctor/engine/search-link.ts';
import type { LogLine } from '../../../src/doctor/evidence.ts';
import { explainText } from '../../../src/doctor/explain-text.ts';

describe('words to search for', () => {
  it.each([
    ['CA Certificate or Key is empty', '"CA Certificate or Key is empty" etcd'],
    ['grpc: no transport security set (use grpc.WithInsecure() explicitly)', '"no transport security set" etcd'],
    ['loop: can\'t act as leader for unknown etcd version "3.2.26"', '"can\'t act as leader for unknown etcd version"'],
    ['Static pod: etcd-cp-7 hash: 3b1f0c6a', 'Static pod hash etcd'],
    ["attempt to concatenate local 'err' (a nil value)", '"attempt to concatenate local" etcd'],
    ['exit 1', undefined],
    ['内部错误', undefined],
  ])('%s', (message, query) => {
    expect(buildQuery(message)).toBe(query);
  });

  it.each([
    'password: hunter was refused by the store of keys',
    'the token hunter was refused by the store of keys',
    'error with "hunter" was refused by the store of keys',
    "the user 'hunter' was refused by the store of keys",
    'login with password [left out] was refused by the store of keys',
  ])('leaves out what may be a secret: %s', (message) => {
    expect(buildQuery(message)).toBe('"was refused by the store of keys" etcd');
  });

  it('leaves out names, addresses, paths and numbers of the user', () => {
    const query = buildQuery(
      'member homer at 10.0.0.7 cannot read /srv/secret/plan.txt of gate.example.org since 17:03 today again',
      new Set(['homer']),
    );
    expect(query).not.toMatch(/homer|10\.0|secret|example|17/);
  });
});

describe('links below unknown lines', () => {
  const search = (text: string) => explainText(text).diagnosis.unknown.search;

  it('leads with the line that ended the program', () => {
    const [first, ...others] =
      search(
        'INFO[0017] Successfully started [etcd-restore] container on host [10.44.3.21]\nERRO[0018] the helper could not be asked for its plan\nFATA[0021] CA Certificate or Key is empty\n',
      ) ?? [];
    expect(new URL(first ?? '').searchParams.get('q')).toBe('"CA Certificate or Key is empty" etcd');
    expect(others).toHaveLength(1);
  });

  it('also goes with a message that the answer only passes on', () => {
    expect(
      search('Error response from daemon: OCI runtime create failed: the console size must not be negative here'),
    ).toHaveLength(1);
  });

  it('gives none where the cause is known', () => {
    expect(search('etcdmain: listen tcp 10.0.0.1:2380: bind: address already in use')).toBeUndefined();
  });
});

describe('listSearchLinks', () => {
  const list = (lines: Partial<LogLine>[]) =>
    listSearchLinks(lines as LogLine[], { members: [], lines: [{ host: 'Homer' } as LogLine] }).map((each) =>
      new URL(each).searchParams.get('q'),
    );
  const line = (name: string, level?: LogLine['level']) => ({ message: `${name} etcd stops`, ...(level && { level }) });

  it.each<[string, Partial<LogLine>[], string[]]>([
    ['the two most severe lines', [line('a', 'error'), line('b', 'fatal'), line('c')], ['b', 'a']],
    ['the last lines of one level', [line('a'), line('b', 'warn'), line('c')], ['c', 'b']],
    ['no words of the user', [{ ...line('a'), isProse: true }], []],
    ['no name of a host, in any case', [line('HOMER a')], ['a']],
    ['only the last 50 lines', [line('a'), ...Array(50).fill(line('b'))], ['b']],
  ])('searches for %s', (_, lines, names) => expect(list(lines)).toEqual(names.map((name) => `"${name} etcd stops"`)));

  it.each([
    ['a b c d e f g h i j k', '"b c d e f g h i j k" etcd'],
    ['a b: c d: e f: g h: i j: k', 'b c d e f g h i j k etcd'],
  ])('searches for the last ten words of "%s"', (message, query) => expect(list([{ message }])).toEqual([query]));
});
