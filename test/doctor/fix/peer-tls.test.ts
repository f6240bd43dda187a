/** The commands that take a cluster without a profile from http to https between its members. */
import { expect, it } from 'vitest';
import { EMPTY_EVIDENCE } from '../../../src/doctor/diagnose-symptom.ts';
import type { Evidence, MemberEvidence } from '../../../src/doctor/evidence.ts';
import { formatPeerTlsCommands, planPeerTls } from '../../../src/doctor/fix/peer-tls.ts';

const peerUrl = (index: number) => `http://10.0.0.${index}:2380`;
const memberList = ['a', 'b', 'c'].map((name, index) => ({
  id: `${10 + index}`,
  name,
  peerUrls: [peerUrl(index + 1)],
  clientUrls: [],
  isLearner: false,
}));
const member = (name: string, kind: string, from: string, settings: object, more: object = {}) =>
  ({
    name,
    memberList,
    files: {},
    addresses: [],
    unknownSettings: [],
    settings: Object.entries(settings).map(([flag, value]) => ({ flag, value, kind, from })),
    ...more,
  }) as MemberEvidence;

function format(members: MemberEvidence[], more: Partial<Evidence> = {}): string[] {
  const evidence = { ...EMPTY_EVIDENCE, members, ...more };
  return formatPeerTlsCommands(planPeerTls(evidence), evidence);
}

it('names the settings as each member has them: in a file, as variables, or as flags if that is unknown', async () => {
  const members = [
    member('first', 'config-file', '/etc/etcd/conf.yml:3', {
      name: 'a',
      'cert-file': '/tls/server.pem',
      'trusted-ca-file': '/tls/ca.pem',
    }),
    member(
      'second',
      'environment',
      '/etc/default/etcd:2',
      {
        'listen-peer-urls': 'http://0.0.0.0:2380',
        'peer-cert-file': '/own/b.crt',
        'peer-key-file': '/own/b.key',
        'peer-trusted-ca-file': '/own/ca.crt',
      },
      { peerUrl: peerUrl(2), manager: { kind: 'openrc', name: 'etcd' } },
    ),
  ];
  await expect(`${format(members).join('\n')}\n`).toMatchFileSnapshot('peer-tls.txt');
});

it.each([
  ['https://10.0.0.1:2379', '--endpoints=https://10.0.0.1:2379'],
  ['https://[fd00::1]:2379', "'--endpoints=https://[fd00::1]:2379'"],
])('saves the snapshot from the first endpoint alone: %s', (clientUrl, flag) => {
  const members = [member('a', '', '', {}, { clientUrl }), member('b', '', '', {}, { clientUrl: 'https://b:2379' })];
  const client = { ca: { path: 'ca.pem' }, certificate: { path: 'a,b.pem' }, key: { path: 'a.key' } };
  expect(format(members, { client } as Partial<Evidence>)[1]).toBe(
    `etcdctl ${flag} --cacert=ca.pem --cert=a,b.pem --key=a.key snapshot save before-peer-tls.db`,
  );
});
