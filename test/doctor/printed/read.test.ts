import { describe, expect, it } from 'vitest';
import { readPrinted } from '../../../src/doctor/printed/read.ts';
import type { PrintedFacts } from '../../../src/doctor/printed/types.ts';

const MEMBER = { id: '1152921504606846976', name: 'a', peerUrls: ['http://a:1'], clientUrls: ['http://a:2'] };
const NO_NAMES = { dnsNames: [], ipAddresses: [] };
const [VERSION, SIGNED] = ['Version: 3 (0x2)', 'Signature Algorithm: ED25519'];
const task = (text: string) => `fatal: [pi1]: FAILED! => {${text}}`;
const CHECK = '"cmd": "etcdctl endpoint health"';

describe('readPrinted', () => {
  it.each<[string, string[], PrintedFacts | undefined]>([
    ['talosctl', ['1000000000000000 a http://a:1 http://a:2 true'], { memberList: [{ ...MEMBER, isLearner: true }] }],
    [
      'etcdctl -w json',
      [
        `{"header":{},"members":[{"ID":${MEMBER.id},"name":"a","peerURLs":["http://a:1"],"clientURLs":["http://a:2"]}]}`,
      ],
      { memberList: [{ ...MEMBER, isLearner: false }] },
    ],
    [
      'etcdctl',
      ['1000000000000000: name=a peerURLs=http://a:1 clientURLs=http://a:2'],
      { memberList: [{ ...MEMBER, isLearner: false }] },
    ],
    ['', ['member 1a is healthy: got healthy result from a:2'], { health: [{ url: 'a:2', isHealthy: true }] }],
    ['', ['| a:2 | false |'], { health: [{ url: 'a:2', isHealthy: false }] }],
    ['curl http://a:2/health', ['', '{"health":"true"}'], { health: [{ url: 'http://a:2', isHealthy: true }] }],
    ['curl http://a:2/health', ['Not Found'], undefined],
    ['', ['{"health":"true"}'], undefined],
    ['', ['', '● etcd.service', 'Active: active (exited)'], { services: [{ name: 'etcd', isRunning: false }] }],
    ['etcdctl alarm list', [''], { alarms: [] }],
    ['etcdctl alarm list', ['Error'], undefined],
    ['', ['memberID:1 alarm:NOSPACE'], { alarms: ['NOSPACE'] }],
    ['etcdctl get a', [' ', ''], { outcome: 'empty' }],
    ['', [task(`${CHECK}, "stderr": "connection refused"`)], { failedStarts: [{ host: 'pi1', isWaiting: true }] }],
    ['', [task(CHECK), task('"stderr": "connection refused"')], undefined],
    ['', [task('Unit etcd not found')], { failedStarts: [{ host: 'pi1', isWaiting: false, isMissing: true }] }],
    [
      '',
      ['[peer]', 'extendedKeyUsage = critical, serverAuth, clientAuth'],
      { planned: [{ tool: 'openssl', name: 'peer', usages: ['serverAuth', 'clientAuth'] }] },
    ],
    ['', ['extendedKeyUsage = serverAuth'], undefined],
    ['easyrsa sign-req client a', [], { planned: [{ tool: 'easy-rsa', name: 'a', usages: ['clientAuth'] }] }],
    ['', ['openssl x509 -req -out a.pem'], { planned: [{ tool: 'openssl', name: 'a.pem', names: NO_NAMES }] }],
    ['openssl x509 -req -extfile a.cnf -out a.pem', [], undefined],
    ['openssl x509 -req', [], undefined],
    ['openssl x509 -out a.der', [], undefined],
    [
      '',
      ['Extended Key Usage:', 'Code Signing , Any Extended Key Usage'],
      { certificates: [{ usages: ['Code Signing', 'anyExtendedKeyUsage'] }] },
    ],
    ['', [VERSION, SIGNED, 'CA:TRUE', SIGNED], { certificates: [{ isCa: true, names: NO_NAMES, usages: [] }] }],
    ['', [VERSION, SIGNED, 'CA:FALSE'], { certificates: [{ isCa: false }] }],
    ['', [SIGNED, 'CA:FALSE', SIGNED], { certificates: [{ isCa: false }] }],
    ['openssl verify a.pem', ['a.pem: OK'], { verified: ['a.pem'] }],
    ['sha256sum -c', ['a.pem: OK'], undefined],
    [
      'openssl rsa -modulus -in a.key',
      ['', `Modulus=${'A'.repeat(32)}`],
      { publicKey: { path: 'a.key', digest: 'a'.repeat(32), isCertificate: false } },
    ],
  ])('reads "%s" with %j', (command, rows, facts) => {
    const place = { command, host: 'pi1', end: 7 };
    expect(readPrinted([{ ...place, rows }])).toEqual(facts ? [{ ...place, ...facts }] : []);
  });
});
