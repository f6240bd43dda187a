/** Inspects ports of a real etcd with valid, invalid and missing certificates. */
import { rm } from 'node:fs/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { DialCredentials } from '../../../src/doctor/gather/client.ts';
import { verifyLikeGo } from '../../../src/pki/verify.ts';
import { credentialsOf } from '../../health/cluster.ts';
import { findEtcd } from '../../setup/etcd.ts';
import {
  anonymous,
  authority,
  both,
  expired,
  good,
  look,
  mutual,
  other,
  peers,
  revoked,
  serverOnly,
  stranger,
  tls,
  withOurs,
} from './looking.ts';
import { type Flags, type OneMember, startMember } from './member.ts';

describe.each(['3.4', '3.5'] as const)('inspectPort with etcd %s', async (version) => {
  const binary = (await findEtcd(version))?.etcd ?? '';
  const running: Record<string, OneMember> = {};
  const url = (name: string, port: 'clientUrl' | 'peerUrl' = 'clientUrl') => running[name]?.[port] ?? '';
  beforeAll(async () => {
    if (binary === '') return;
    const members: [string, Flags, Parameters<typeof startMember>[2]?][] = [
      ['mutual', { ...mutual, ...peers }],
      ['open', tls, { peer: 'http' }],
      ['auto', { 'auto-tls': 'true' }, { peer: 'http' }],
      ['plain', {}, { client: 'http', peer: 'http' }],
    ];
    if (version === '3.5')
      members.push(
        ['only13', { ...mutual, 'tls-min-version': 'TLS1.3' }, { peer: 'http' }],
        ['only12', { ...mutual, 'tls-max-version': 'TLS1.2', 'tls-min-version': 'TLS1.2' }, { peer: 'http' }],
      );
    await Promise.all(
      members.map(async ([name, flags, options]) => {
        running[name] = await startMember(binary, flags, options);
      }),
    );
  });
  afterAll(() => Promise.all(Object.values(running).map((member) => member.stop())));
  const old = version === '3.4';

  it.skipIf(binary === '')(
    'reports every detail with a valid client certificate, and the refusal without one',
    async () => {
      const [none, ours] = await look(url('mutual'), good, both);
      expect(ours).toMatchObject({
        from: 'controller',
        to: 'm1',
        certificate: 'client',
        stage: 'ok',
        plain: 'tls',
        answered: true,
        address: '127.0.0.1',
        protocol: 'TLSv1.3',
        cipher: 'TLS_AES_128_GCM_SHA256',
        asksCertificate: true,
        acceptableCas: ['CN=test-ca', 'CN=root'],
        httpStatus: 200,
        etcd: {
          version: expect.stringContaining(version),
          health: { status: 200, healthy: true },
          gateway: { status: 200 },
        },
        chain: [expect.objectContaining({ commonName: 'member', ipAddresses: ['127.0.0.1'] })],
      });
      expect(ours).not.toHaveProperty('code');
      expect(Math.abs((ours?.serverDate ?? 0) - Date.now())).toBeLessThan(5000);
      expect(
        verifyLikeGo({
          leaf: ours?.chainPem ?? '',
          roots: authority.caPem,
          purpose: 'server',
          name: '127.0.0.1',
          now: Date.now(),
        }).ok,
      ).toBe(true);
      expect(none).toMatchObject({
        certificate: 'none',
        stage: 'after-handshake',
        alert: old ? 42 : 116,
        asksCertificate: true,
      });
      expect(none).not.toHaveProperty('answered');
    },
  );

  it.skipIf(binary === '')('causes no "rejected connection" in etcd’s log', async () => {
    const at = running.mutual?.log().length ?? 0;
    const shared = { certificate: 'client', stage: 'ok', answered: true };
    expect(await look(url('mutual'), good)).toMatchObject([shared]);
    expect(await look(url('mutual', 'peerUrl'), good, {}, 'peer')).toMatchObject([shared]);
    const foreign = { caPem: other.caPem, certPem: stranger.certificatePem, keyPem: stranger.keyPem };
    for (const credentials of [foreign, anonymous])
      expect(await look(url('mutual', 'peerUrl'), credentials, {}, 'peer')).toMatchObject([
        {
          certificate: 'none',
          stage: 'ok',
          asksCertificate: true,
          chain: [{ commonName: 'member' }],
          protocol: 'TLSv1.2',
        },
      ]);
    await new Promise((resolve) => setTimeout(resolve, 200));
    // That somebody hung up before a handshake is told by older versions; health checks do it all day.
    const rejected =
      running.mutual
        ?.log()
        .slice(at)
        .match(/"rejected connection.*/g) ?? [];
    expect(rejected.filter((line) => !line.includes('"error":"EOF"'))).toEqual([]);
  });

  const refusals: [string, DialCredentials, number, number][] = [
    ['of another CA', { ...credentialsOf(authority.caPem, stranger) }, 42, 48],
    ['that has expired', { ...credentialsOf(authority.caPem, expired) }, 42, 45],
    [
      'for servers alone',
      { caPem: authority.caPem, certPem: serverOnly.leaf.cert, keyPem: serverOnly.leaf.key },
      42,
      42,
    ],
  ];
  it.skipIf(binary === '').each(refusals)(
    'reports the TLS alert for a client certificate %s',
    async (_, credentials, before, now) => {
      expect(await withOurs(url('mutual'), credentials)).toMatchObject({
        stage: 'after-handshake',
        alert: old ? before : now,
        protocol: 'TLSv1.3',
      });
      if (!old) {
        expect(await withOurs(url('only12'), credentials)).toMatchObject({ stage: 'tls', alert: now });
        expect(await withOurs(url('only13'), credentials)).toMatchObject({ stage: 'after-handshake', alert: now });
      }
    },
  );

  it.skipIf(binary === '')('reports an untrusted server certificate, and still inspects the server', async () => {
    const [none, ours] = await look(url('mutual'), { ...good, caPem: other.caPem }, both);
    expect(ours).toMatchObject({
      stage: 'tls',
      code: 'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
      said: expect.stringContaining('not signed by the trusted CA'),
      answered: true,
      httpStatus: 200,
      serverDate: expect.any(Number),
    });
    expect(none).toMatchObject({ stage: 'tls', code: 'UNABLE_TO_GET_ISSUER_CERT_LOCALLY', alert: old ? 42 : 116 });
  });

  it.skipIf(binary === '')('connects without a certificate if etcd requires none, as with --auto-tls', async () => {
    expect(await look(url('open'), anonymous)).toMatchObject([
      { certificate: 'none', stage: 'ok', asksCertificate: false, answered: true },
    ]);
    expect(await look(url('auto'), anonymous)).toMatchObject([
      {
        stage: 'tls',
        code: 'DEPTH_ZERO_SELF_SIGNED_CERT',
        answered: true,
        chain: [{ organization: 'etcd', selfSigned: true }],
      },
    ]);
  });

  it.skipIf(binary === '' || old)('reads the certificate chain of a server that accepts only TLS 1.3', async () => {
    const [none, ours] = await look(url('only13'), good, both);
    expect(ours).toMatchObject({ stage: 'ok', protocol: 'TLSv1.3', chain: [{ commonName: 'member' }] });
    expect(ours).not.toHaveProperty('alert');
    expect(none).toMatchObject({ alert: 116, asksCertificate: true, chain: [{ commonName: 'member' }] });
    expect(await look(url('only12'), good, both)).toMatchObject([
      { stage: 'tls' },
      { stage: 'ok', protocol: 'TLSv1.2', asksCertificate: true },
    ]);
  });

  it.skipIf(binary === '')(
    'reports a failed gateway, a revoked client certificate and a missing certificate file',
    async () => {
      const ca = serverOnly.ca;
      const onlyServer = { 'cert-file': serverOnly.leaf.cert, 'key-file': serverOnly.leaf.key };
      const [gateway, revoking, broken] = await Promise.all([
        startMember(binary, { ...mutual, ...onlyServer }, { peer: 'http' }),
        startMember(binary, { ...mutual, 'client-crl-file': await revoked(serverOnly.made) }, { peer: 'http' }),
        startMember(binary, mutual, { peer: 'http' }),
      ]);
      Object.assign(running, { gateway, revoking, broken });
      await rm(broken.path('cert-file'));
      expect(await withOurs(gateway.clientUrl, { ...good, caPem: ca })).toMatchObject({
        stage: 'ok',
        etcd: { health: { healthy: true }, gateway: { code: 14, said: expect.any(String) } },
      });
      const gone = await withOurs(revoking.clientUrl, {
        caPem: authority.caPem,
        certPem: serverOnly.gone.cert,
        keyPem: serverOnly.gone.key,
      });
      expect(gone).toMatchObject({ stage: 'after-handshake', code: expect.stringMatching(/^(ECONNRESET|EPIPE)$/) });
      expect(gone).not.toHaveProperty('alert');
      expect(await withOurs(revoking.clientUrl, good)).toMatchObject({ stage: 'ok' });
      expect(await withOurs(broken.clientUrl, good)).toMatchObject({
        stage: 'tls',
        alert: 80,
        plain: 'tls',
        chain: [],
      });
    },
  );

  it.skipIf(binary === '')('reports a member that waits for its peers as silent', async () => {
    const alone = {
      ...mutual,
      'initial-cluster': 'm1=PEER_URL,m2=http://127.0.0.1:1',
      'heartbeat-interval': '20',
      'election-timeout': '100',
    };
    const waiting = await startMember(binary, alone, { peer: 'http', ready: /is starting a new election/ });
    running.waiting = waiting;
    expect(await look(waiting.clientUrl, good, { timeouts: { tls: 400 } })).toMatchObject([
      { certificate: 'client', stage: 'tls', code: 'ETIMEDOUT', plain: 'silent' },
    ]);
  });

  it.skipIf(binary === '')('reads the member list on a peer port, and detects its use as a client port', async () => {
    const [none, ours] = await look(url('mutual', 'peerUrl'), good, both, 'peer');
    const seen = {
      clusterId: expect.stringMatching(/^[0-9a-f]{10,16}$/),
      members: [{ id: expect.stringMatching(/^[0-9a-f]{10,16}$/), name: 'm1', peerUrls: [url('mutual', 'peerUrl')] }],
    };
    expect(ours).toMatchObject({ port: 'peer', stage: 'ok', etcd: seen });
    expect(none).toMatchObject({
      port: 'peer',
      stage: 'after-handshake',
      alert: old ? 42 : 116,
      chain: [{ commonName: 'member' }],
    });
    const unjudged = await look(
      url('mutual', 'peerUrl'),
      { ...good, peerCaPem: undefined },
      { certificates: ['client'] },
      'peer',
    );
    expect(unjudged).toMatchObject([{ stage: 'ok' }]);
    expect(await withOurs(url('mutual', 'peerUrl'), good)).toMatchObject({
      port: 'client',
      stage: 'ok',
      etcd: { health: { status: 404 } },
    });
    expect(await look(url('plain', 'peerUrl'), {}, {}, 'peer')).toMatchObject([
      { plain: 'http', stage: 'ok', etcd: { members: [{ name: 'm1' }] } },
    ]);
  });

  it.skipIf(binary === '')('detects plain http behind an https URL, and TLS behind an http URL', async () => {
    expect(await look(url('plain').replace('http:', 'https:'), good)).toMatchObject([
      { stage: 'plain', plain: 'http', code: 'NOT_TLS' },
    ]);
    expect(await look(url('plain'), {})).toMatchObject([
      { stage: 'ok', plain: 'http', answered: true, etcd: { health: { healthy: true } } },
    ]);
    expect(await look(url('mutual').replace('https:', 'http:'), good)).toMatchObject([
      { stage: 'plain', plain: 'tls', code: 'TLS_PORT', chain: [{ commonName: 'member' }], asksCertificate: true },
    ]);
  });
});
