import { describe, expect, it } from 'vitest';
import { findSeparateStores, listApiUses } from '../../../src/doctor/log/api-use.ts';
import { parseLine } from '../../../src/doctor/log/read.ts';

const parse = (rows: readonly string[]) => rows.flatMap((row) => parseLine(row) ?? []);

describe('listApiUses', () => {
  it.each([
    [['ETCDCTL_API=3 etcdctl get /a'], [3]],
    [['ETCDCTL_API=2 etcdctl get /a'], [2]],
    [['etcdctl get --prefix /a'], [3]],
    [['etcdctl get /a'], []],
    [['export ETCDCTL_API=2', 'etcdctl get /a'], [2]],
    [['etcdctl del /b', 'etcdctl get /a'], [3]],
    [['ETCDCTL_API=3 etcdctl del /b', 'etcdctl rm /b', 'etcdctl get /a'], [2]],
    [['ETCDCTL_API=2 etcdctl put /a 1'], [3]],
  ])('finds in %j the versions %j', (rows, versions) => {
    expect(listApiUses(parse(rows)).map(({ version, key }) => [version, key])).toEqual(
      versions.map((version) => [version, '/a']),
    );
  });

  it('reads only the first 200 of a script', () => {
    expect(listApiUses(parse(Array(201).fill('etcdctl put /a 1')))).toHaveLength(200);
  });
});

describe('findSeparateStores', () => {
  const [PUT, SET, LS, GET] = ['etcdctl put /a 1', 'etcdctl set /a 1', 'etcdctl ls /a', 'etcdctl get --prefix /a'];
  const EMPTY = '{"header":{"revision":"1"}}';
  const find = (rows: readonly string[]) => {
    const found = findSeparateStores(parse(rows));
    return found && `v${found.written} ${found.key} ${found.isTyped ? 'typed' : 'asked'}`;
  };

  it.each([
    [[PUT, '100: Key not found (/a)'], 'v3 /a asked'],
    [[PUT, '100: Key not found'], 'v3 /a asked'],
    [[PUT, LS, '100: Key not found (/a)'], 'v3 /a typed'],
    [[PUT, GET, '100: Key not found (/a)'], 'v3 /a asked'],
    [[PUT, 'etcdctl set /b 1', LS, 'It shows nothing'], 'v3 /a typed'],
    [[SET, GET, EMPTY], 'v2 /a typed'],
    [[SET, 'coredns: key not found'], 'v2 /a asked'],
    [[PUT, 'vulcand: key not found'], 'v3 /a asked'],
    [['Did you create your config using etcdv3 API?'], 'v2 /coreos.com/network/config asked'],
    [['kubeadm init', 'etcdctl ls /', 'It shows nothing'], 'v3 /registry typed'],
    [['etcdctl ls /apisix', 'It shows nothing'], 'v3 /apisix typed'],
  ])('finds in %j: %s', (rows, expected) => expect(find(rows)).toBe(expected));

  it.each([
    [[PUT, LS]],
    [[PUT, SET, LS, 'It shows nothing']],
    [[PUT, 'etcdctl set /a/b 1', 'It shows nothing']],
    [[GET, LS, 'It shows nothing']],
    [[SET, EMPTY]],
    [[PUT, 'app: key not found']],
    [[PUT, '{"errorCode":100,"cause":"/b"}']],
    [[PUT, 'EtcdKeyNotFound: Key not found : /b']],
    [['etcdctl ls /', 'It shows nothing']],
    [['kubeadm init', LS, 'It shows nothing']],
    [['kubeadm init', 'etcdctl ls /', '/calico', 'The rest is missing']],
    [['kubeadm init', 'etcdctl get --prefix /', 'It shows nothing']],
    [['kubeadm init', '100: Key not found (/)']],
    [['100: Key not found (/registry)']],
  ])('finds none in %j', (rows) => expect(find(rows)).toBeUndefined());
});
