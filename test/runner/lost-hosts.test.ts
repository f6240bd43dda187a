/** Which etcd at a lost host's address counts as the former member. The server is a fake. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { dialLostHosts } from '../../src/runner/lost-hosts.ts';
import { ClusterState } from '../../src/state/cluster.ts';
import { recordLostHosts } from '../../src/state/lost-hosts.ts';
import { profileOf } from '../etcd/fixtures.ts';
import { makeAuthority } from '../health/cluster.ts';
import { etcdServer } from '../health/servers.ts';
import { Home } from '../support/home.ts';

const state = new ClusterState(new Home().path, 'homelab');
const EXTERNAL = { ca: { source: 'existing', existing: { certFile: '/ca.pem', keyFile: '/ca-key.pem' } } };

it.each([
  ['the cluster’s own CA', {}, 'other', 0, true],
  ['the cluster’s own CA, issued after the rescue', {}, 'pi9', 1, false],
  ['an external CA, for that member', EXTERNAL, 'pi9', 0, true],
  ['an external CA, for another host', EXTERNAL, 'other', 0, false],
])('a certificate of %s', async (_, fields, commonName, hoursSinceRescue, isOldMember) => {
  const authority = await makeAuthority();
  await state.saveCa('peer', { certificatePem: authority.caPem });
  const leaf = await authority.issue({ role: 'server', commonName, ipAddresses: ['10.0.0.9'] });
  const server = await etcdServer({ cert: leaf.certificatePem, key: leaf.keyPem });
  onTestFinished(() => server.close());
  const host = { name: 'pi9', address: '127.0.0.1' };
  const clock = vi.spyOn(Date, 'now').mockReturnValue(Date.now() - hoursSinceRescue * 3_600_000);
  await recordLostHosts(state, [{ ...host, entry: { ...host, peerPort: server.port } }]);
  clock.mockRestore();
  const dialed = await dialLostHosts({ profile: profileOf(fields), state }, { via: new Map(), connectMs: 5000 });
  expect(dialed).toMatchObject([{ hasEtcd: true, isOldMember }]);
});
