/** Requests to an external CA: what is requested, what waits meanwhile, and that no key is made twice. */

import { describe, expect, it } from 'vitest';
import { formatPlan, toPlanJson } from '../../src/plan/render.ts';
import { ASKED, ca, essence, planOf, requestIds, requestKeys, run } from './external-ca.ts';
import { DAY, factsOf, newWorld, sign, type World } from './fixtures.ts';

describe('a new cluster with an external CA', () => {
  it('requests all certificates and does nothing else', () => {
    const plan = planOf(newWorld({ ca }));
    expect(essence(plan)).toEqual(ASKED);
    expect(plan.waiting?.total).toBe(10);
    expect(plan.waiting?.missing).toHaveLength(10);
    expect(formatPlan(plan).join('\n')).toContain('10 certificates need to be signed by the external CA: pi1/server');
    const folder = plan.actions.flatMap((action) => (action.kind === 'request' ? [action.folder] : []));
    expect(folder).toEqual([undefined, ...Array(3).fill('/etc/etcd/ssl.pending')]);
  });

  it('has the missing certificates in the plan’s JSON', () => {
    expect(toPlanJson(planOf(newWorld({ ca })))).toMatchObject({
      waiting: { total: 10 },
      findings: [{ id: 'waiting-for-certificates', severity: 'note' }],
    });
  });

  it('shows the names and validity of each requested certificate in the diff', () => {
    const lines = formatPlan(planOf(newWorld({ ca })), { diff: true }).join('\n');
    expect(lines).toContain(
      'pi1: create CSRs for server, peer and client; their keys are held in /etc/etcd/ssl.pending',
    );
    expect(lines).toMatch(/server certificate localhost, ecdsa-p256, 1825 days\n {2}valid for 10\.0\.11\.1 /);
  });

  it('keeps new keys beside kubeadm’s folder until their certificates are signed', () => {
    const world = newWorld({ ca, certificates: { directory: '/etc/kubernetes/pki' } });
    const asked = planOf(world).actions.flatMap((action) =>
      action.kind === 'request' && action.folder ? [action] : [],
    );
    expect(asked[0]).toMatchObject({ folder: '/etc/kubernetes/pki.pending' });
    expect(asked[0]?.leaves.map(({ id }) => id)).toContain('pi1/apiserver');
    run(world);
    const ids = requestIds(world);
    sign(world, ids);
    const [files] = planOf(world).actions.filter(({ kind }) => kind === 'files');
    expect(files?.kind === 'files' && files.files.map(({ path, content }) => `${content.kind} ${path}`)).toEqual(
      expect.arrayContaining([
        'pending-key /etc/kubernetes/pki/etcd/server.key',
        'imported-certificate /etc/kubernetes/pki/etcd/server.crt',
        'pending-key /etc/kubernetes/pki/apiserver-etcd-client.key',
      ]),
    );
    run(world);
    expect(planOf(world)).toMatchObject({ actions: [], state: 'running' });
  });

  it('waits for its certificates without repeating the requests', () => {
    const world = newWorld({ ca });
    run(world);
    const before = requestKeys(world);
    for (let day = 0; day < 3; day += 1) {
      world.input.now += DAY;
      const plan = planOf(world);
      expect(essence(plan)).toEqual([]);
      expect(plan.waiting?.missing).toHaveLength(10);
      expect(formatPlan(plan).at(-1)).toContain('nothing to do until the certificates arrive');
    }
    expect(requestKeys(world)).toBe(before);
  });

  it('continues only once the last certificate has arrived', () => {
    const world = newWorld({ ca });
    run(world);
    const ids = requestIds(world);
    sign(world, ids.slice(0, 9));
    expect(essence(planOf(world))).toEqual([]);
    expect(planOf(world).waiting).toEqual({ missing: ids.slice(9), total: 10 });
    sign(world, ids.slice(9));
    const plan = planOf(world);
    expect(plan.waiting).toBeUndefined();
    expect(essence(plan).filter((each) => !each.startsWith('measure'))).toEqual([
      'import-client controller',
      ...['pi1', 'pi2', 'pi3'].flatMap((host) => [`files ${host}`, `start ${host}`]),
    ]);
    run(world, plan);
    expect(planOf(world)).toMatchObject({ actions: [], state: 'running' });
    expect(requestIds(world)).toEqual([]);
  });

  it('installs etcd only once all certificates have arrived', () => {
    const world = newWorld({ ca });
    for (const facts of world.input.facts) {
      delete facts.etcd;
      facts.package = { manager: 'apt' };
    }
    expect(essence(planOf(world))).toEqual(ASKED);
    run(world);
    sign(world, requestIds(world));
    expect(planOf(world), 'now it is, and its version decides the rest').toMatchObject({ isPreliminary: true });
  });
});

describe('requests to an external CA', () => {
  it('are completed after a run was cut off between any two of them', () => {
    const { length } = planOf(newWorld({ ca })).actions;
    for (let cut = 0; cut <= length; cut += 1) {
      const world = newWorld({ ca });
      const plan = planOf(world);
      run(world, plan, plan.actions.slice(0, cut));
      const before = requestKeys(world).slice(0, -1);
      expect(essence(planOf(world))).toEqual(ASKED.slice(cut));
      run(world);
      expect(requestKeys(world).startsWith(before)).toBe(true);
      sign(world, requestIds(world));
      run(world);
      expect(planOf(world)).toMatchObject({ actions: [], state: 'running' });
    }
  });

  it('replace a key whose own request was never recorded', () => {
    const world = newWorld({ ca });
    run(world);
    delete world.input.state.requests?.['pi2/peer'];
    const plan = planOf(world);
    expect(plan.findings).toMatchObject([
      { id: 'waiting-key-unknown', severity: 'warn', hosts: ['pi2'] },
      { id: 'waiting-for-certificates' },
    ]);
    const [again, ...more] = plan.actions;
    expect(again).toMatchObject({ kind: 'request', host: 'pi2', leaves: [{ id: 'pi2/peer' }] });
    expect(more).toEqual([]);
  });

  const lost: [name: string, spoil: (world: World) => void][] = [
    [
      'a key is gone from its host',
      (world) => delete factsOf(world, 'pi2').files['/etc/etcd/ssl.pending/peer-key.pem'],
    ],
    ['another key is in its place', (world) => spoilKey(world, { publicKey: 'public other', sha256: 'x' })],
    [
      'another key is on a host that cannot derive public keys',
      (world) => spoilKey(world, { publicKey: undefined, sha256: 'x' }),
    ],
    [
      'the profile has a new name for the host',
      (world) => void world.input.profile.hosts[1]?.dnsNames.push('new.home'),
    ],
  ];
  it.each(lost)('are repeated, and their old certificates ignored, when %s', (_, spoil) => {
    const world = newWorld({ ca });
    run(world);
    sign(world, requestIds(world));
    spoil(world);
    const plan = planOf(world);
    expect(plan.actions.every(({ kind, host }) => kind === 'request' && host === 'pi2')).toBe(true);
    expect(plan.waiting?.missing).toContain('pi2/peer');
    run(world, plan);
    expect(essence(planOf(world)), 'and then it waits').toEqual([]);
  });

  const spoilKey = (world: World, change: { publicKey: string | undefined; sha256: string }) => {
    const file = factsOf(world, 'pi2').files['/etc/etcd/ssl.pending/peer-key.pem'];
    if (file) Object.assign(file, change);
  };

  it('find their keys by checksum on a host that cannot derive public keys', () => {
    const world = newWorld({ ca });
    run(world);
    for (const { files } of world.input.facts) for (const file of Object.values(files)) delete file.publicKey;
    expect(essence(planOf(world))).toEqual([]);
    sign(world, requestIds(world));
    run(world);
    expect(planOf(world)).toMatchObject({ actions: [], state: 'running' });
  });

  it('are not repeated for certificates that are installed already', () => {
    const world = newWorld({ ca });
    run(world);
    sign(world, requestIds(world));
    const requests = structuredClone(world.input.state.requests);
    run(world);
    world.input.state.requests = requests;
    expect(planOf(world)).toMatchObject({ actions: [] });
  });
});
