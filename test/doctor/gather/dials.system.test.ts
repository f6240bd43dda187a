/** Dials between all members of a real cluster. All hosts are this machine; the transport forbids or filters connections. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { DialEvidence } from '../../../src/doctor/evidence.ts';
import { gatherDials } from '../../../src/doctor/gather/dials.ts';
import { createLinks, waitForQuorum } from '../../../src/health/wait.ts';
import { openTransport } from '../../../src/hosts/connect.ts';
import { DialError, type Transport } from '../../../src/hosts/transport.ts';
import { TestCluster } from '../../health/cluster.ts';
import { freePort, MISSING, startSshd } from '../../hosts/sshd.ts';
import { endWorld, makeWorld } from '../../hosts/world.ts';
import { findEtcd } from '../../setup/etcd.ts';
import { loopback } from '../../support/fake-transport.ts';

const binary = (await findEtcd('3.5'))?.etcd;

describe.skipIf(binary === undefined)('gatherDials with three members', () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await TestCluster.create(binary ?? '', 3);
    cluster.start('m1', 'm2', 'm3');
    const { members, credentials } = cluster;
    await waitForQuorum(
      { members, credentials },
      { signal: new AbortController().signal, timeoutMs: 20_000, emit: () => undefined },
    );
  });
  afterAll(() => cluster.remove());
  const hosts = (changes: Record<string, Transport> = {}) =>
    new Map(['m1', 'm2', 'm3'].map((name) => [name, changes[name] ?? loopback(name)]));
  const pairs = (dials: readonly DialEvidence[]) =>
    dials.map(({ from, to, port, stage }) => `${from} ${to} ${port} ${stage}`);

  it('dials every member from this computer and from the other members', async () => {
    const dials: DialEvidence[] = [];
    const { members, credentials } = cluster;
    const found = await gatherDials({
      members,
      credentials,
      via: hosts(),
      onDial: (dial) => dials.push(dial),
    });
    expect(pairs(found)).toEqual([
      ...['m1', 'm2', 'm3'].flatMap((to) => [`controller ${to} client ok`, `controller ${to} peer ok`]),
      ...['m1', 'm2', 'm3'].flatMap((from) =>
        ['m1', 'm2', 'm3']
          .filter((to) => to !== from)
          .flatMap((to) => [`${from} ${to} client ok`, `${from} ${to} peer ok`]),
      ),
    ]);
    expect(found.every(({ chain, asksCertificate }) => chain.length === 1 && asksCertificate === true)).toBe(true);
    // The client's certificate comes from the CA that peers trust, too: from here they tell their cluster.
    const clusters = found.filter(({ from, port }) => from === 'controller' && port === 'peer').map(({ etcd }) => etcd);
    expect(new Set(clusters.map((etcd) => etcd?.clusterId)).size).toBe(1);
    expect(clusters[0]?.members?.map(({ name }) => name).sort()).toEqual(['m1', 'm2', 'm3']);
    expect(dials).toHaveLength(found.length);
  });

  it('reports filtered ports, forbidden forwarding and a member that only SSH reaches', async () => {
    const { members, credentials } = cluster;
    const [first] = members;
    const filtered: Transport = {
      ...loopback('m1'),
      dial: () => Promise.reject(new DialError('timeout', 'no answer')),
    };
    const forbidden: Transport = {
      ...loopback('m2'),
      dial: () => Promise.reject(new DialError('prohibited', 'administratively prohibited')),
    };
    // A name that its own host alone knows.
    const away = { name: 'm3', clientUrl: 'https://m3.invalid:2379', peerUrl: undefined };
    const elsewhere: Transport = {
      ...loopback('m3'),
      dial: (address, port) =>
        loopback('m3').dial(
          address === 'm3.invalid' ? '127.0.0.1' : address,
          address === 'm3.invalid' ? cluster.member('m3').clientPort : port,
        ),
    };
    const found = await gatherDials({
      members: [...members.slice(0, 2), away],
      credentials,
      via: hosts({ m1: filtered, m2: forbidden, m3: elsewhere }),
      timeouts: { connect: 400 },
    });
    const of = (from: string, to: string, port: string) =>
      found.filter((dial) => dial.from === from && dial.to === to && dial.port === port);
    expect(of('m1', 'm2', 'peer')).toMatchObject([{ stage: 'tcp', code: 'timeout', chain: [] }]);
    expect(of('m2', 'm1', 'peer')).toMatchObject([
      { stage: 'tls', code: 'prohibited', said: expect.stringContaining('the port is open') },
    ]);
    expect(of('m2', 'm3', 'client')).toMatchObject([{ stage: 'tcp', code: 'prohibited' }]);
    // The route through SSH alone counts, as for health.
    const [link] = createLinks({ members: [away], credentials, transports: hosts({ m3: elsewhere }) });
    expect(await link?.sample()).toMatchObject({ viaSsh: true, reachable: true });
    link?.close();
    expect(of('controller', 'm3', 'client')).toMatchObject([
      // The certificate is for 127.0.0.1.
      { stage: 'tls', code: 'ERR_TLS_CERT_ALTNAME_INVALID', viaSsh: true, answered: true },
    ]);
    expect(of('m3', first?.name ?? '', 'client')).toMatchObject([
      { stage: 'ok', answered: true, certificate: 'client' },
    ]);
  });

  it.skipIf(MISSING !== undefined)(
    'reports members, closed ports and other servers through a real SSH connection',
    async () => {
      const world = makeWorld();
      const via = new Map<string, Transport>();
      try {
        const sshd = await startSshd(world.folder);
        for (const name of ['m1', 'm2', 'm3']) via.set(name, await openTransport(world.host(sshd), world.options()));
        const { members, credentials } = cluster;
        const down = {
          name: 'm4',
          clientUrl: `https://127.0.0.1:${await freePort()}`,
          peerUrl: `http://127.0.0.1:${sshd.port}`,
        };
        const found = (await gatherDials({ members: [...members, down], credentials, via })).filter(
          ({ from }) => from !== 'controller',
        );
        const up = found.filter(({ to }) => to !== 'm4');
        expect(up).toHaveLength(12);
        expect(up.every(({ stage, chain, plain }) => stage === 'ok' && chain.length === 1 && plain === 'tls')).toBe(
          true,
        );
        expect(up.filter(({ port, etcd }) => port === 'client' && etcd?.health?.healthy)).toHaveLength(6);
        expect(found.filter(({ to, port }) => to === 'm4' && port === 'client')).toMatchObject(
          Array(3).fill({ stage: 'tcp', code: 'refused' }),
        );
        expect(found.filter(({ to, port }) => to === 'm4' && port === 'peer')).toMatchObject(
          Array(3).fill({ stage: 'plain', plain: 'other', said: expect.stringContaining('SSH-2.0') }),
        );
      } finally {
        await Promise.all([...via.values()].map((transport) => transport.close()));
        await endWorld(world);
      }
    },
  );

  it('stops immediately when interrupted', async () => {
    const { members, credentials } = cluster;
    const hanging: Transport = { ...loopback('m1'), dial: () => new Promise(() => undefined) };
    const controller = new AbortController();
    const looking = gatherDials({ members, credentials, via: hosts({ m1: hanging }), signal: controller.signal });
    setTimeout(() => controller.abort(new Error('enough')), 100);
    await expect(looking).rejects.toThrow('enough');
  });
});
