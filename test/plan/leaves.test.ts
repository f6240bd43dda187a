import { describe, expect, it } from 'vitest';
import { createCa, openCa } from '../../src/pki/ca.ts';
import { inspectCertificate } from '../../src/pki/certificate.ts';
import { createAuthority } from '../../src/pki/signing-authority.ts';
import type { CertificateInfo, LeafSpec } from '../../src/pki/types.ts';
import { chainsTo, findLeafProblems, listLeafSpecs } from '../../src/plan/leaves.ts';
import { listFactQuestions } from '../../src/plan/questions.ts';
import { profileOf } from '../etcd/fixtures.ts';
import { DAY, fakeCa, fakeLeaf, inspect, NOW } from './fixtures.ts';

const specOf = (id: string, changes: Record<string, unknown> = {}) => {
  const spec = listLeafSpecs(profileOf(changes)).find((each) => each.id === id);
  if (!spec) throw new Error(`no ${id}`);
  return spec;
};

describe('certificates of a cluster', () => {
  it('are three for each host and one for each client', () => {
    const ids = listLeafSpecs(
      profileOf({ certificates: { clients: [{ commonName: 'root' }, { commonName: 'k3s' }] } }),
    ).map(({ id }) => id);
    expect(ids).toHaveLength(11);
    expect(ids.slice(0, 3)).toEqual(['pi1/server', 'pi1/peer', 'pi1/client']);
    expect(ids.slice(-2)).toEqual(['client/root', 'client/k3s']);
  });

  it('name their own host and no other', () => {
    const extra = { certificates: { extraSans: ['vip.home', '10.0.0.9'] } };
    expect(specOf('pi2/server', extra)).toMatchObject({
      anchor: 'client',
      dnsNames: ['etcd.az2.home', 'vip.home', 'localhost'],
      ipAddresses: ['10.0.21.1', '10.0.0.9', '127.0.0.1', '::1'],
    });
    expect(specOf('pi2/peer', extra)).toMatchObject({
      anchor: 'peer',
      dnsNames: ['etcd.az2.home'],
      ipAddresses: ['10.0.21.1'],
    });
    expect(specOf('pi2/client', extra)).toMatchObject({
      anchor: 'client',
      commonName: 'pi2',
      dnsNames: [],
      ipAddresses: [],
    });
  });

  it('have the same CA for peers and clients where the profile says so', () => {
    expect(specOf('pi1/peer', { ca: { peers: 'same' } }).anchor).toBe('client');
  });

  it('name an address once, however it is written', () => {
    expect(
      specOf('pi1/server', {
        hosts: [{ name: 'pi1', address: '127.0.0.1' }],
        certificates: { extraSans: ['0:0:0:0:0:0:0:1'] },
      }).ipAddresses,
    ).toEqual(['127.0.0.1', '::1']);
  });

  it.each(['ecdsa-p256', 'ecdsa-p384', 'rsa-2048'])(
    'pass the check right after they are issued (%s)',
    async (keyAlgorithm) => {
      const specs = listLeafSpecs(
        profileOf({
          hosts: [{ name: 'pi1', address: 'FD00:0::11', dnsNames: ['Pi1.home'] }],
          certificates: { keyAlgorithm },
        }),
      );
      const make = (commonName: string) =>
        createCa({ commonName, keyAlgorithm: 'ecdsa-p256', validityDays: 3650, now: NOW });
      const [client, peer, other] = await Promise.all([make('a'), make('b'), make('a')]);
      const issued = await createAuthority({ client: openCa(client), peer: openCa(peer) }, () => NOW).issue(specs);
      for (const { spec, certificatePem } of issued) {
        const ca = spec.anchor === 'peer' ? peer : client;
        expect(
          findLeafProblems(spec, inspectCertificate(certificatePem), NOW, inspectCertificate(ca.certificatePem)),
        ).toEqual([]);
        expect(
          findLeafProblems(spec, inspectCertificate(certificatePem), NOW, inspectCertificate(other.certificatePem)),
        ).toEqual(['it was signed by a different CA']);
      }
    },
  );
});

describe('the check of a certificate', () => {
  const ca = inspect(fakeCa('client'));
  const spec = specOf('pi1/server');
  const info = inspect(fakeLeaf(spec, ca));
  it.each([
    ['is right', {}, []],
    ['lacks an address', { ipAddresses: ['127.0.0.1', '::1'] }, ['it does not include 10.0.11.1']],
    ['names a host too many', { dnsNames: [...spec.dnsNames, 'old.home'] }, ['it is also valid for old.home']],
    ['spells a name in capitals', { dnsNames: spec.dnsNames.map((name) => name.toUpperCase()) }, []],
    ['spells an address in another way', { ipAddresses: ['10.0.11.1', '127.0.0.1', '0:0:0:0:0:0:0:1'] }, []],
    ['may not dial itself', { extendedKeyUsage: ['serverAuth'] }, ['it cannot be used for clientAuth']],
    [
      'has no usages at all',
      { extendedKeyUsage: undefined },
      ['it cannot be used for serverAuth', 'it cannot be used for clientAuth'],
    ],
    ['has another kind of key', { publicKeyAlgorithm: 'rsa-2048' }, ['its key is rsa-2048 instead of ecdsa-p256']],
    ['comes from another CA', { authorityKeyId: 'other' }, ['it was signed by a different CA']],
    [
      'comes from another CA, by name only',
      { authorityKeyId: undefined, issuer: 'CN=x' },
      ['it was signed by a different CA'],
    ],
    ['is not valid yet', { notBefore: NOW + 1 }, ['it is not valid yet']],
    ['has expired', { notBefore: NOW - 10 * DAY, notAfter: NOW - 3 * DAY }, ['it expired 3 days ago']],
    ['expires soon', { notBefore: NOW - 95 * DAY, notAfter: NOW + 5 * DAY }, ['it expires in 5 days']],
    ['has lived two thirds', { notBefore: NOW - 70 * DAY, notAfter: NOW + 30 * DAY }, []],
  ])('finds the reasons to reissue one that %s', (_, changes, expected) => {
    expect(findLeafProblems(spec, { ...info, ...changes }, NOW, ca)).toEqual(expected);
  });

  it.each([
    ['pi1/server', 1],
    ['pi1/peer', 1],
    ['pi1/client', 1],
  ])('finds in another common name of %s %i reasons', (id, count) => {
    const leaf = specOf(id);
    expect(findLeafProblems(leaf, { ...inspect(fakeLeaf(leaf, ca)), commonName: 'x' }, NOW, ca)).toHaveLength(count);
  });

  it('refuses a client certificate that a server could use', () => {
    const client = specOf('client/root');
    expect(
      findLeafProblems(
        client,
        { ...inspect(fakeLeaf(client, ca)), extendedKeyUsage: ['clientAuth', 'serverAuth'] },
        NOW,
        ca,
      ),
    ).toEqual(['it can also be used for serverAuth']);
  });

  it('accepts the extra usages of a Vault role, but no extra names', () => {
    const client = specOf('pi1/client');
    const signed = { ...inspect(fakeLeaf(client, ca)), extendedKeyUsage: ['serverAuth', 'clientAuth'] };
    expect(findLeafProblems(client, signed, NOW, ca, [], 'usages')).toEqual([]);
    expect(findLeafProblems(client, { ...signed, dnsNames: ['old.home'] }, NOW, ca, [], 'usages')).toEqual([
      'it is also valid for old.home',
    ]);
  });
});

describe('questions to the hosts', () => {
  it('cover everything that planning reads, and ask for no key’s content', () => {
    const asked = listFactQuestions(profileOf()).get('pi1');
    expect(asked?.files).toEqual(
      expect.arrayContaining([
        '/etc/etcd/etcd.conf',
        '/etc/systemd/system/etcd.service',
        '/etc/etcd/ssl/ca.pem',
        '/etc/etcd/ssl/peer-ca.pem',
        '/etc/etcd/ssl/server.pem',
        '/etc/etcd/ssl',
        '/var/lib/etcd/homelab',
      ]),
    );
    expect(asked?.files.filter((path) => path.includes('key'))).toEqual([]);
    expect(asked?.secrets).toEqual(['server', 'peer', 'client'].map((role) => `/etc/etcd/ssl/${role}-key.pem`));
    expect(asked?.names).toEqual(['etcd.az1.home', 'etcd.az2.home', 'etcd.az3.home']);
    expect(asked?.services).toEqual(['etcd']);
  });

  it.each([
    [{}, true],
    [{ etcd: { install: 'package' } }, true],
    [{ etcd: { install: 'present' } }, undefined],
    [{ topology: 'stacked' }, undefined],
  ])('ask for available packages only where one may be installed: %j', (changes, installs) => {
    expect(listFactQuestions(profileOf(changes)).get('pi1')?.installs).toBe(installs);
  });

  it('stay inside the folder of "try"', () => {
    const asked = listFactQuestions(profileOf(), {
      root: '/tmp/try',
      etcdPath: '/usr/bin/etcd',
      etcdVersion: '3.4.23',
    }).get('pi2');
    expect(
      [...(asked?.files ?? []), ...(asked?.secrets ?? []), ...(asked?.dataDirs ?? [])].every((path) =>
        path.startsWith('/tmp/try/pi2'),
      ),
    ).toBe(true);
    expect(asked?.services).toEqual([]);
  });
});

describe('a certificate that an intermediate signed', () => {
  /** As the inspector reads them: who signed whom, by key identifiers. */
  const ca = (subjectKeyId: string, authorityKeyId = subjectKeyId) =>
    inspect(JSON.stringify({ ...inspect(fakeCa('client')), subjectKeyId, authorityKeyId }));
  const [root, middle, issuing] = [ca('root'), ca('middle', 'root'), ca('issuing', 'middle')];
  const spec = specOf('pi1/client');
  const leaf = inspect(fakeLeaf(spec, issuing));
  const reasons = (...sent: (typeof root)[]) => findLeafProblems(spec, leaf, NOW, root, sent);

  it.each([
    ['complete, with the intermediates in any order', [middle, issuing], []],
    ['broken where one intermediate is missing', [issuing], ['it was signed by a different CA']],
    ['broken without intermediates', [], ['it was signed by a different CA']],
    [
      'broken by a certificate that is no CA',
      [middle, { ...issuing, isCa: false }],
      ['it was signed by a different CA'],
    ],
    [
      'broken where two CAs signed each other',
      [ca('issuing', 'other'), ca('other', 'issuing')],
      ['it was signed by a different CA'],
    ],
  ])('has a chain to the trusted CA that is %s', (_, sent, expected) => expect(reasons(...sent)).toEqual(expected));
});

describe('common names', () => {
  const vault = { source: 'vault', vault: { address: 'https://v', roles: { server: 'e', peer: 'e', client: 'e' } } };
  it('are member names, or DNS names where a Vault role signs, which allows only host names', () => {
    expect(specOf('pi1/client').commonName).toBe('pi1');
    expect(specOf('pi1/peer', { ca: vault }).commonName).toBe('etcd.az1.home');
    expect(specOf('pi1/client', { ca: vault }).commonName).toBe('etcd.az1.home');
    expect(specOf('client/root', { ca: vault }).commonName).toBe('root');
    expect(specOf('pi1/peer', { ca: vault, hosts: [{ name: 'pi1', address: '10.0.0.1' }] }).commonName).toBe('pi1');
  });

  it('are left out of an anonymous client’s certificate, which is issued again when that changes', async () => {
    const [named, anonymous] = [false, true].map((anonymous) =>
      specOf('client/patroni', { certificates: { clients: [{ commonName: 'patroni', anonymous }] } }),
    ) as [LeafSpec, LeafSpec];
    const ca = openCa(await createCa({ commonName: 'a', keyAlgorithm: 'ecdsa-p256', validityDays: 3650, now: NOW }));
    const issued = await createAuthority({ client: ca, peer: ca }, () => NOW).issue([named, anonymous]);
    const [withName, without] = issued.map(({ certificatePem }) => inspectCertificate(certificatePem)) as [
      CertificateInfo,
      CertificateInfo,
    ];
    expect([without.subject, without.commonName]).toEqual(['O=patroni', undefined]);
    expect(findLeafProblems(anonymous, without, NOW)).toEqual([]);
    expect(findLeafProblems(named, without, NOW)).toEqual(['its common name is (none) instead of patroni']);
    expect(findLeafProblems(anonymous, withName, NOW)).toEqual(['its common name is patroni instead of (none)']);
  });
});

describe('chainsTo', () => {
  const [ca, namesake] = [inspect(fakeCa('client')), inspect(fakeCa('client', 'homelab', 'other key'))];
  const leaf = inspect(fakeLeaf(specOf('pi1/server'), ca));

  it('tells CAs of one name apart by their keys', () => {
    expect([ca, namesake].map((each) => chainsTo(leaf, each, []))).toEqual([true, false]);
  });

  it('compares names where one of the two has no key identifier', () => {
    const { authorityKeyId: _, ...bare } = leaf;
    const { subjectKeyId: __, ...old } = ca;
    expect(chainsTo(bare, ca, [])).toBe(true);
    expect(chainsTo(leaf, old, [])).toBe(true);
    expect(chainsTo(bare, { ...ca, subject: 'CN=another' }, [])).toBe(false);
  });
});
