/** Certificates that members have to refuse, from the moment when a plan that revokes them is accepted. */
import { expect, it } from 'vitest';
import { parseCrl } from '../../src/pki/crl.ts';
import { planCluster } from '../../src/plan/plan.ts';
import { identifyAuthority } from '../../src/plan/revocation.ts';
import { getLayout } from '../../src/runtimes/index.ts';
import { ca, planOf, requestIds, run } from './external-ca.ts';
import { brief, factsOf, fakeCa, healthyWorld, inspect, NOW, newWorld, sign, type World } from './fixtures.ts';
import { complete, revoke, serialOf } from './revoked.ts';

function readHost(world: World, name: string) {
  const { files, etcdProcesses } = factsOf(world, name);
  const { revocations } = getLayout(world.input.profile, { name });
  const { ETCD_CLIENT_CRL_FILE: client, ETCD_PEER_CRL_FILE: peer } = etcdProcesses[0]?.environment ?? {};
  const list = parseCrl(Buffer.from(files[revocations]?.base64 ?? '', 'base64'));
  return { serials: list?.serials, client: client === revocations, peer: peer === revocations };
}

it.each([false, true])('is refused by every member, restarted one by one (cut off after each step: %s)', (isCut) => {
  const world = healthyWorld();
  const first = revoke(world, 'root');
  const steps = ['issue-client:root', ...['pi2', 'pi3', 'pi1'].flatMap((name) => [`files:${name}`, `restart:${name}`])];
  expect(complete(world, isCut)).toEqual(steps);
  expect(serialOf(world.input.state.clients.root)).not.toBe(first);
  const second = revoke(world, 'root');
  // Only a restart ends connections that are open, and etcd's settings do not show that one is missing.
  expect(complete(world, isCut)).toEqual(steps);
  for (const name of ['pi1', 'pi2', 'pi3'])
    expect(readHost(world, name)).toEqual({ serials: [first, second], client: true, peer: true });
});

it('gives a host another pair where its own is revoked, before the list', () => {
  const world = healthyWorld();
  const { state } = world.input;
  const own = serialOf(state.issued['pi2/client']?.certificatePem);
  state.resolved = {
    ...state.resolved,
    revoked: [
      { serial: own, at: NOW, authorities: [identifyAuthority(inspect(state.ca.client?.certificatePem ?? ''))] },
    ],
  };
  expect(planCluster(world.input).findings.find(({ id }) => id === 'certificates-revoked')?.what).toMatch(
    / reject the revoked certificates\.$/,
  );
  const turns = ['pi2', 'pi3', 'pi1'].flatMap((name) => [`files:${name}`, `restart:${name}`]);
  expect(complete(world)).toEqual(['files:pi2:replacement', ...turns]);
  expect(serialOf(state.issued['pi2/client']?.certificatePem)).not.toBe(own);
});

it('gives a new cluster an empty list on both ports', () => {
  expect(readHost(healthyWorld(), 'pi2')).toEqual({ serials: [], client: true, peer: true });
});

it('stays revoked when a computer with older records replays', () => {
  const world = healthyWorld();
  const serial = revoke(world, 'root');
  complete(world);
  delete world.input.state.resolved?.revoked;
  const plan = planCluster(world.input);
  expect(plan.actions).toEqual([]);
  expect(plan.resolved.revoked).toMatchObject([{ serial }]);
});

it('puts a list back that is missing, without a restart', () => {
  const world = healthyWorld();
  revoke(world, 'root');
  complete(world);
  const { revocations } = getLayout(world.input.profile, { name: 'pi2' });
  delete factsOf(world, 'pi2').files[revocations];
  expect(complete(world)).toEqual(['files:pi2']);
});

it('empties the list once members trust another CA alone', () => {
  const world = healthyWorld();
  revoke(world, 'root');
  complete(world);
  const { state } = world.input;
  state.formerCas = [state.ca.client?.certificatePem ?? ''];
  state.ca.client = { certificatePem: fakeCa('client', 'homelab', 'new'), hasKey: true };
  complete(world);
  expect(readHost(world, 'pi3')).toMatchObject({ serials: [] });
  expect(state.resolved?.revoked).toHaveLength(1);
});

it('waits for the certificate by which the members are reached, if an external CA has to sign its successor', () => {
  const world = newWorld({ ca, certificates: { clients: [{ commonName: 'root' }, { commonName: 'laptop' }] } });
  run(world);
  sign(world, requestIds(world));
  run(world);
  world.input.state.bootstrappedAt = NOW;
  const [laptop, root] = ['laptop', 'root'].map((client) => revoke(world, client));
  const plan = planOf(world);
  expect(brief(plan.findings)).toContain('warn revocation-waits');
  run(world, plan);
  expect(readHost(world, 'pi1').serials).toEqual([laptop]);
  sign(world, requestIds(world));
  run(world);
  expect(readHost(world, 'pi1').serials).toEqual([laptop, root]);
  expect(planOf(world).actions).toEqual([]);
});
