import { describe, expect, it } from 'vitest';
import type { LogLine } from '../../src/doctor/evidence.ts';
import { parsePaste } from '../../src/doctor/log/lines.ts';
import { suggestCommands, suggestEndpoints } from '../../src/doctor/report/suggest-commands.ts';

describe('suggestCommands', () => {
  const saved = [
    { name: 'lab', addresses: ['PI1'] },
    { name: 'other', addresses: ['pi9'] },
  ];

  it.each([
    ['dial tcp pi1:2379', 'etcd-wizard doctor lab'],
    [
      'etcdctl --endpoints=https://pi2:2379 --cacert=a --cert=b --key=c get a',
      'etcd-wizard doctor --endpoints https://pi2:2379 --cacert a --cert b --key c --ssh pi2',
    ],
  ])('for %s', (text, command) => expect(suggestCommands({ lines: parsePaste(text) }, saved)).toEqual([command]));
});

describe('suggestEndpoints', () => {
  it.each<[string, Partial<LogLine>[], string]>([
    ['five hosts at most', [...'abcdef'].map((target) => ({ target })), 'a b c d e'],
    ['IPv6 with and without brackets', [{ target: '[fd00::1]:2379' }, { remote: 'fd00::2' }], 'fd00::1 fd00::2'],
    ['a name in small letters', [{ target: 'grpc://PI1:2379' }], 'pi1'],
  ])('has %s', (_, given, ssh) => {
    const lines = given.flatMap((more) => parsePaste('a').map((line) => ({ ...line, ...more })));
    expect(suggestEndpoints({ lines }).ssh).toBe(ssh);
  });
});
