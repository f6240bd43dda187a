import { describe, expect, it } from 'vitest';
import { parsePaste } from '../../../src/doctor/log/lines.ts';
import {
  hasCertificate,
  lacksCa,
  lacksCertificate,
  namesOthersOnly,
  readClientFiles,
  readTypedCommands,
} from '../../../src/doctor/log/typed-command.ts';

const parse = (...rows: string[]) => parsePaste(rows.join('\n\n'));
const withFiles = (name: string) => `etcdctl --cacert=ca.pem --cert=${name}.pem --key=${name}.key get a`;
const ELSEWHERE = 'etcdctl --endpoints=10.0.0.1:2379 get a';
const ANSWERED = 'member 1a is healthy: got healthy result from http://10.0.0.1:2379';

describe('the commands of a pasted text', () => {
  describe.each([
    ['lack a CA', lacksCa, [['etcdctl --endpoints=https://pi1:2379 get a']], [['Error: x509: unknown']]],
    ['lack a certificate', lacksCertificate, [['curl https://pi1']], [['curl --cert a.pem https://pi1']]],
    ['have a certificate', hasCertificate, [[withFiles('a')], ['Failed to bring up Etcd Plane']], [[ELSEWHERE]]],
    [
      'name only other hosts',
      namesOthersOnly,
      [[ELSEWHERE, 'Error: 127.0.0.1 refused']],
      [['Error: refused'], [ELSEWHERE, ANSWERED], [ELSEWHERE, 'etcdctl get a']],
    ],
  ])('%s', (_, holds, yes, no) => {
    it.each(yes)('in %s', (...rows) => expect(holds(parse(...rows))).toBe(true));
    it.each(no)('not in %s', (...rows) => expect(holds(parse(...rows))).toBe(false));
  });

  it.each([
    [[ELSEWHERE], ['isPlain', 'lacksCertificate']],
    [['etcdctl get a'], ['lacksCertificate']],
    [[`${ELSEWHERE} --cacert=ca.pem`], ['lacksCertificate']],
    [[`${ELSEWHERE} --cert=a.pem`], []],
    [[ELSEWHERE, 'etcdctl --endpoints=https://pi1:2379 get a'], ['lacksCertificate']],
    [[ANSWERED], ['lacksEndpoint']],
    [['etcd --listen-client-urls=http://10.0.0.1:2379', withFiles('a')], ['lacksEndpoint']],
    [['curl --cacert a.pem https://pi1', '{"health":"true"}'], ['isReachedWithCa']],
    [['curl https://pi1', '{"health":"true"}'], []],
  ])('%j show %j', (rows, expected) => {
    const found = Object.entries(readTypedCommands(parse(...rows)));
    expect(found.flatMap(([name, holds]) => (holds ? name : []))).toEqual(expected);
  });

  it('have the files of the last complete one', () => {
    const files = readClientFiles(parse(withFiles('a'), withFiles('b'), 'etcdctl --cert=c.pem get a'));
    expect(files).toEqual({ ca: 'ca.pem', certificate: 'b.pem', key: 'b.key' });
  });
});
