import { describe, expect, it } from 'vitest';
import { parseFormat } from '../../../src/doctor/log/formats.ts';
import { stripPrefixes } from '../../../src/doctor/log/prefix.ts';
import { parseLine } from '../../../src/doctor/log/read.ts';

const TIME = '2026-03-01T10:00:00Z';
const at = Date.parse(TIME);

describe('parseFormat', () => {
  it.each([
    [`{"severity":"WARNING","message":"a","timestamp":"${TIME}"}`, { level: 'warn', at }],
    ['{"logger":"etcd-client","msg":"a"}', { program: 'etcdctl' }],
    ['{"caller":"clientv3/a.go:1","msg":"a"}', { program: 'etcdctl' }],
    ['{"msg": "a"} and more', {}],
    ['{"msg":"a', {}],
    ['E | etcdserver: a', { program: 'etcd', level: 'error' }],
    ['W | other: a', { program: 'etcd', level: 'warn' }],
    ['embed: a', { program: 'etcd' }],
    ['etcdserver: a', { program: 'etcd', message: 'etcdserver: a' }],
    [`ts=${TIME} msg=a`, { at }],
    [`ts=${TIME} level=ERROR msg=a`, { program: 'go', level: 'error', at }],
    ['2026/03/01 10:00:00 INFO: a', { level: 'info', at }],
    ['2026/03/01 10:00:00 raft: a', { program: 'etcd', at }],
    ['etcd.service: a', { program: 'systemd', message: 'etcd.service: a' }],
    ['verify error:num=20', { program: 'openssl', message: 'verify error:num=20' }],
  ])('reads %s', (text, expected) => {
    const { fields: _fields, ...parsed } = parseFormat(text);
    expect(parsed).toEqual({ message: 'a', ...expected });
  });

  it.each(['E | raft: a', '2026/03/01 10:00:00 raft: a'])('reads the package of %s', (text) => {
    expect(parseFormat(text).fields).toEqual({ package: 'raft' });
  });
});

describe('stripPrefixes', () => {
  const on = (day: string) => Date.parse(`2000-${day}T10:00:00Z`);

  it.each([
    ['Jan  2 10:00:00 pi1 audit[1]: a', { program: 'kernel', at: on('01-02') }],
    ['12月 24 10:00:00 pi1 patroni[1]: a', { program: 'go', at: on('12-24') }],
    ['Okt 24 10:00:00 pi1 cron[1]: a', {}],
  ])('reads %s', (text, expected) => expect(stripPrefixes(text)).toEqual({ rest: 'a', host: 'pi1', ...expected }));
});

describe('parseLine', () => {
  const zap = (fields: object) => JSON.stringify({ level: 'warn', msg: 'a', ...fields });
  const REJECTED = 'rejected connection from "10.0.0.9:5" (error "EOF", ServerName ""';

  it.each([
    ['a typed line, corrected', 'connection refsued', { message: 'connection refused' }],
    ['a logged line as it is', 'E | embed: connection refsued', { message: 'connection refsued' }],
    ['the field "err"', zap({ err: 'gone' }), { error: 'gone' }],
    ['the time of the prefix', `${TIME} stderr F a`, { at }],
    ['curly quotes', 'Get “a”', { raw: 'Get "a"' }],
    ['curly quotes beside straight ones', 'Get “a” "b"', { raw: 'Get “a” "b"' }],
    ['etcd by its field', zap({ 'remote-addr': '10.0.0.9:5' }), { program: 'etcd' }],
    ['etcd by its words', 'prober failed', { program: 'etcd' }],
    ['the client of a handshake', 'http: TLS handshake error from 10.0.0.9:5: EOF', { target: '10.0.0.9:5' }],
    ['the client in the end of a line', 'from "10.0.0.9:5" (error "EOF", ServerName "")', { target: '10.0.0.9:5' }],
    ['the field "url"', zap({ url: 'http://pi2' }), { side: 'dialler', remote: 'pi2' }],
    ['the field "endpoint"', zap({ endpoint: 'pi2' }), { side: 'dialler', remote: 'pi2' }],
    ['etcdctl as the dialler', 'Error: gone', { side: 'dialler' }],
    [
      'the names of a client in etcd 3.3',
      `${REJECTED}, IPAddresses ["10.0.0.8"], DNSNames ["pi8"])`,
      { fields: { 'remote-addr': '10.0.0.9:5' }, names: { ips: ['10.0.0.8'], dns: ['pi8'] } },
    ],
    ['DNS names alone', zap({ msg: 'rejected connection', 'dns-names': ['a'] }), { names: { ips: [], dns: ['a'] } }],
  ])('reads %s', (_, text, expected) => expect(parseLine(text)).toMatchObject(expected));

  it('has no names of a client where none are logged', () => {
    expect(parseLine(`${REJECTED})`)).not.toHaveProperty('names');
  });
});
