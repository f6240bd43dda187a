/**
 * New CAs in the place of the old ones, with every step cut off once. After each step every member must accept every other one and
 * the clients, by the CAs that it read at its start.
 */
import { expect, it } from 'vitest';
import type { Anchor } from '../../src/pki/types.ts';
import { ROTATION_PHASES, type Rotation } from '../../src/plan/controller-state.ts';
import { chainsTo, findNearestCa } from '../../src/plan/leaves.ts';
import { planCluster } from '../../src/plan/plan.ts';
import { findCaReplacement } from '../../src/plan/preflight/authority.ts';
import { describeCa } from '../../src/plan/rotation.ts';
import { getLayout } from '../../src/runtimes/index.ts';
import {
  brief,
  carryOut,
  factsOf,
  fakeCa,
  healthyWorld,
  inspect,
  inspectAll,
  NOW,
  observe,
  stopsOf,
  type World,
} from './fixtures.ts';

const ANCHORS = ['client', 'peer'] as const;

/** What each member read at its start. */
type Loaded = Map<string, Record<Anchor, string>>;

const read = (world: World, host: string, path: string) => factsOf(world, host).files[path]?.content ?? '';

function load(world: World, loaded: Loaded, host: string): void {
  const { trust } = getLayout(world.input.profile, { name: host });
  loaded.set(host, { client: read(world, host, trust.client), peer: read(world, host, trust.peer) });
}

/** Pairs that would refuse each other in a handshake now. */
function listRefusals(world: World, loaded: Loaded, clients: readonly string[]): string[] {
  const accepts = (trust: string, leaf: string) => inspectAll(trust).some((ca) => chainsTo(inspect(leaf), ca, []));
  return [...loaded].flatMap(([host, trust]) => [
    ...clients.filter((client) => !accepts(trust.client, client)).map(() => `${host} refuses a client`),
    ...[...loaded.keys()].flatMap((other) => {
      const { certificates } = getLayout(world.input.profile, { name: other });
      return accepts(trust.peer, read(world, other, certificates.peer?.cert ?? '')) ? [] : [`${host} refuses ${other}`];
    }),
  ]);
}

function begin(world: World, rotation: Rotation): void {
  for (const anchor of ANCHORS) world.input.state.ca[anchor] = describeCa(rotation, anchor);
  world.input.state.rotation = rotation;
  world.input.state.beginsPhase = true;
}

const createRotation = (world: World, signer: Rotation['signer'] = world.input.profile.ca): Rotation => ({
  phase: 'trust',
  since: NOW,
  cas: Object.fromEntries(
    ANCHORS.map((anchor) => [
      anchor,
      {
        from: { certificatePem: world.input.state.ca[anchor]?.certificatePem ?? '', keyFile: 'old' },
        to: { certificatePem: fakeCa(anchor, 'homelab', 'new'), keyFile: 'new' },
      },
    ]),
  ),
  ...(signer && { signer }),
});

/** Carries a phase out, cut off after each of its steps in turn; a replay goes on. @returns hosts that were restarted, in order */
function complete(world: World, loaded: Loaded, clients: readonly string[], isCut: boolean): string[] {
  const restarted: string[] = [];
  for (let runs = 0; runs < 20; runs += 1) {
    observe(world);
    const plan = planCluster(world.input);
    expect(stopsOf(plan)).toBe('');
    if (plan.actions.length === 0) return restarted;
    for (const action of isCut ? plan.actions.slice(0, 1) : plan.actions) {
      carryOut(world, plan, [action]);
      if (action.kind === 'restart') {
        load(world, loaded, action.host);
        restarted.push(action.host);
      }
      expect(listRefusals(world, loaded, clients)).toEqual([]);
    }
  }
  return expect.fail('it never ends');
}

it.each([
  ['in one go', false],
  ['cut off after every step', true],
])('members and clients accept each other all the time: %s', (_, isCut) => {
  const world = healthyWorld();
  const { input } = world;
  const loaded: Loaded = new Map();
  for (const { name } of input.profile.hosts) load(world, loaded, name);
  const old = input.state.clients.root ?? '';
  let rotation = createRotation(world);
  const hosts = ['pi1', 'pi2', 'pi3'];
  for (const phase of ROTATION_PHASES) {
    rotation = { ...rotation, phase };
    begin(world, rotation);
    const clients = phase === 'removal' ? [] : [old];
    const restarted = complete(world, loaded, [...clients, input.state.clients.root ?? ''], isCut);
    expect(restarted.sort(), phase).toEqual(phase === 'certificates' ? [] : hosts);
  }
  expect(inspect(input.state.clients.root ?? '').authorityKeyId).toBe('homelab-clientnew');
  expect(listRefusals(world, loaded, [old])).toEqual(hosts.map((host) => `${host} refuses a client`));
  // What stays in the state folder when it is over.
  delete input.state.rotation;
  expect(planCluster(input).actions).toEqual([]);
});

it('begins no phase while a host takes no files, which a replay without changes bears', () => {
  const world = healthyWorld();
  for (const mount of factsOf(world, 'pi2').mounts) if (mount.path === '/etc/etcd') mount.readOnly = true;
  expect(brief(planCluster(world.input).findings)).toBe('warn read-only pi2');
  begin(world, createRotation(world));
  const plan = planCluster(world.input);
  expect(stopsOf(plan)).toBe('read-only pi2');
  expect(plan.actions).toEqual([]);
});

it('says in every replay which phase it is in and what the next one needs', () => {
  const world = healthyWorld();
  world.input.profile.consumers = ['etcdctl', { kind: 'k3s', hosts: [{ address: '10.0.40.1', ssh: {} }] }];
  begin(world, { ...createRotation(world), verified: true });
  delete world.input.state.beginsPhase;
  const { findings } = planCluster(world.input);
  expect(brief(findings)).toBe('note rotation');
  expect(findings[0]?.what).toContain('phase 1 of 3, since 2026-11-21');
  expect(findings[0]?.remedy).toContain('etcd-wizard certs export homelab --client root --out ./root');
  expect(findings[0]?.remedy).toContain('etcd-wizard certs rotate-ca homelab');
});

it('names the new fingerprint when it is over and a profile has the old one', () => {
  const world = healthyWorld();
  const print = inspect(world.input.state.ca.client?.certificatePem ?? '').fingerprint;
  world.input.profile.ca.fingerprint = 'SHA256:before';
  const [finding] = planCluster(world.input).findings;
  expect(finding?.id).toBe('ca-fingerprint');
  expect(finding?.remedy?.join()).toContain(`fingerprint: ${print}`);
});

it('leaves certificates alone while the old CA cannot sign, and stops where one is missing', () => {
  const world = healthyWorld();
  const { input } = world;
  begin(world, { ...createRotation(world), signer: undefined });
  for (const anchor of ANCHORS) Object.assign(input.state.ca[anchor] ?? {}, { hasKey: false });
  input.now += 1820 * 86_400_000;
  const plan = planCluster(input);
  expect(stopsOf(plan)).toBe('');
  expect(plan.actions.flatMap((action) => (action.kind === 'files' ? action.leaves : []))).toEqual([]);
  const { certificates } = getLayout(input.profile, { name: 'pi2' });
  delete factsOf(world, 'pi2').files[certificates.server?.cert ?? ''];
  expect(stopsOf(planCluster(input))).toBe('rotation-cannot-sign pi2');
});

it('asks for the next phase if a member gets a new address while no CA can sign', () => {
  const world = healthyWorld();
  const { input } = world;
  begin(world, { ...createRotation(world), signer: undefined, verified: true });
  input.profile.certificates.extraSans = ['later.home'];
  expect(stopsOf(planCluster(input))).not.toContain('rotation-cannot-sign');
  Object.assign(input.profile.hosts[1] ?? {}, { address: '10.0.21.9', dnsNames: ['moved.home'] });
  expect(stopsOf(planCluster(input))).toContain('rotation-cannot-sign pi2');
});

it('replaces a CA that members do not trust only if a user reads the plan, and then at once', () => {
  const world = healthyWorld();
  for (const { host, files } of world.input.facts)
    for (const anchor of ANCHORS) {
      const path = getLayout(world.input.profile, { name: host }).trust[anchor];
      Object.assign(files[path] ?? {}, { content: fakeCa(anchor, 'homelab', 'of another machine') });
    }
  const { findings } = planCluster(world.input);
  expect(findCaReplacement(findings, { hasUser: false, members: 3 })).toBeUndefined();
  expect(findCaReplacement(findings, { hasUser: true, members: 3 })).toEqual({ loss: 'lost' });
  const rotation = createRotation(world);
  begin(world, rotation);
  expect(stopsOf(planCluster(world.input))).toContain('ca-mismatch');
  begin(world, { ...rotation, phase: 'removal', atOnce: true });
  expect(brief(planCluster(world.input).findings)).toBe(
    'warn ca-of-other-machine pi1,pi2,pi3; warn rotation-at-once; warn rotation-clients',
  );
});

it('tells the old CA from the new one where one of them signed the other', () => {
  const [above, below] = [inspect(fakeCa('client', 'home')), inspect(fakeCa('client'))];
  const signed = { ...below, issuer: above.subject, authorityKeyId: above.subjectKeyId };
  const leaf = { ...below, isCa: false, authorityKeyId: below.subjectKeyId };
  expect(findNearestCa(leaf, [above, signed], [signed])).toBe(signed);
  expect(findNearestCa(leaf, [above], [signed])).toBe(above);
});
