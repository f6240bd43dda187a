import { expect, it } from 'vitest';
import { listClientPairs, listPkiFiles } from '../../../src/features/adopt/pki-files.ts';

const list = (settings: Record<string, string>) => listClientPairs(settings).map(({ cert, key }) => `${cert} ${key}`);
const listUsual = (folder: string, above: string) => [
  ...['client', 'etcd-client', 'root', 'admin'].flatMap((name) => [
    `${folder}/${name}.pem ${folder}/${name}-key.pem`,
    `${folder}/${name}.crt ${folder}/${name}.key`,
  ]),
  `${folder}/healthcheck-client.crt ${folder}/healthcheck-client.key`,
  `${above}/apiserver-etcd-client.crt ${above}/apiserver-etcd-client.key`,
];
const pair = (prefix: string, cert: string, key: string) => ({
  [`${prefix}cert-file`]: cert,
  [`${prefix}key-file`]: key,
});

it.each<[string, Record<string, string>, string[]]>([
  ['in the usual folder without any setting', {}, listUsual('/etc/etcd/ssl', '/etc/etcd')],
  ['beside a certificate that has no key', { 'cert-file': '/a/b/server.pem' }, listUsual('/a/b', '/a')],
  [
    'beside the CA, then in the member’s own pairs',
    {
      'trusted-ca-file': '/a/b/ca.pem',
      ...pair('peer-', '/p', '/pk'),
      ...pair('', '/s', '/sk'),
      ...pair('client-', '/c', '/ck'),
    },
    [...listUsual('/a/b', '/a'), '/c /ck', '/s /sk', '/p /pk'],
  ],
  ['at no relative path', { 'trusted-ca-file': 'ca.pem', ...pair('', 's', '/sk'), ...pair('peer-', '/p', 'pk') }, []],
])('a client certificate is searched %s', (_, settings, expected) => expect(list(settings)).toEqual(expected));

it('each file with an absolute path is read once, and keys as secrets', () => {
  const settings = {
    'trusted-ca-file': 'ca.pem',
    'peer-trusted-ca-file': '/a/peers.crt',
    ...pair('', '/s', '/sk'),
    ...pair('peer-', '/s', '/sk'),
  };
  expect(listPkiFiles(settings)).toEqual({
    files: ['/a/peers.crt', '/s'],
    secrets: ['/a/peers-key.pem', '/a/peers.key', '/a/ca-key.pem', '/a/ca.key', '/sk'],
  });
});
