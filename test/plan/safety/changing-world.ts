/**
 * In-memory hosts with a member list of their own, so that members can join, leave and move. It judges each action by the hosts' files and
 * processes, independently of the planner's model.
 */
import { expect } from 'vitest';
import { type EtcdMember, getQuorum } from '../../../src/etcd/members.ts';
import { OLD_ADDRESSES_FILE } from '../../../src/plan/questions.ts';
import { listRounds, listTurns } from '../../../src/plan/rounds.ts';
import type { Action, Plan } from '../../../src/plan/types.ts';
import { carryOut, factsOf, healthyWorld, inspect, rootFile, type World } from '../fixtures.ts';

export class ChangingWorld {
  readonly world: World;
  members: EtcdMember[];
  /** Old addresses that hosts have for the time of a move. */
  readonly #borrowed = new Map<string, string | undefined>();

  constructor(count: number) {
    const hosts = Array.from({ length: count }, (_, n) => ({ name: `pi${n + 1}`, address: `10.0.11.${n + 1}` }));
    this.world = healthyWorld({ hosts });
    this.members = this.world.input.observed?.members ?? [];
  }

  get #voters(): EtcdMember[] {
    return this.members.filter(({ isLearner }) => !isLearner);
  }

  #settings = (name: string) => this.world.input.facts.find(({ host }) => host === name)?.etcdProcesses[0]?.environment;

  /** Where its process listens, if the host has that address. */
  #findAddress(name: string): string | undefined {
    const url = this.#settings(name)?.ETCD_LISTEN_PEER_URLS;
    if (url === undefined) return undefined;
    const own = [...factsOf(this.world, name).addresses.map(({ address }) => address), this.#borrowed.get(name)];
    return own.find((address) => address === new URL(url).hostname);
  }

  /** Empty without a quorum. */
  listServing(without?: string): string[] {
    const up = this.#voters.map(({ name }) => name).filter((name) => name !== without && this.#findAddress(name));
    return up.length >= getQuorum(this.#voters.length) ? up : [];
  }

  listLockedOut(): string[] {
    return this.listServing().filter((name) => {
      const certificate = inspect(factsOf(this.world, name).files['/etc/etcd/ssl/server.pem']?.content ?? '');
      return !certificate.ipAddresses.includes(this.#findAddress(name) ?? '');
    });
  }

  observe(pickLeader: (names: string[]) => string | undefined = ([first]) => first): void {
    const serving = this.listServing();
    const members = structuredClone(this.members);
    this.world.input.observed =
      serving.length === 0 ? undefined : { clusterId: 'c1', members, serving, leader: pickLeader(serving) };
  }

  /** @param limit the run is interrupted after this many actions */
  apply(plan: Plan, limit = plan.actions.length): void {
    const turns = listRounds(plan.actions).flatMap(([, round]) => listTurns(round));
    const actions = [
      ...plan.actions.filter(({ host }) => host === 'controller'),
      ...turns.flatMap(({ steps, start }) => (start ? [...steps, start] : steps)),
    ];
    const isDeclared = plan.state !== 'running' || plan.findings.some(({ id }) => id === 'restart-outage');
    for (const action of actions.slice(0, limit)) {
      const lockedOut = this.listLockedOut();
      if (action.kind === 'restart' && !isDeclared) expect(this.listServing(action.host), action.id).not.toEqual([]);
      this.#perform(plan, action);
      if (!isDeclared) expect(this.listServing(), action.id).not.toEqual([]);
      expect(lockedOut, action.id).toEqual(expect.arrayContaining(this.listLockedOut()));
    }
  }

  #perform(plan: Plan, action: Action): void {
    const { host } = action;
    if (action.kind === 'member-remove') {
      this.members = this.members.filter(({ id }) => id !== action.memberId);
      return;
    }
    carryOut(this.world, plan, [action]);
    const entry = this.members.find(({ name, id }) => name === host || id === `new ${host}`) ?? {};
    if (action.kind === 'member-add')
      this.members.push({ id: `new ${host}`, name: '', peerUrls: [action.peerUrl], clientUrls: [], isLearner: true });
    if (action.kind === 'member-promote') Object.assign(entry, { isLearner: false });
    if (action.kind === 'member-update') Object.assign(entry, { peerUrls: action.peerUrls });
    if (action.kind === 'start' || action.kind === 'restart')
      Object.assign(entry, { name: host, clientUrls: [this.#settings(host)?.ETCD_ADVERTISE_CLIENT_URLS] });
    if (action.kind === 'old-address') {
      const facts = factsOf(this.world, host);
      const { files } = facts;
      facts.sources = Object.fromEntries(action.peers.map(({ now }) => [now, action.source]));
      this.#borrowed.set(host, action.own);
      if (action.peers.length > 0 || action.own)
        files[OLD_ADDRESSES_FILE] = rootFile(OLD_ADDRESSES_FILE, action.own && `address del ${action.own}/32`);
      else delete files[OLD_ADDRESSES_FILE];
      if (action.stops) this.stop(host);
    }
  }

  stop(name: string): void {
    const facts = factsOf(this.world, name);
    facts.etcdProcesses = [];
    Object.assign(facts.services.etcd ?? {}, { active: 'inactive' });
  }

  /** The host gets another address, and so does the profile. */
  move(name: string, { keepsOld }: { keepsOld: boolean }): void {
    const facts = factsOf(this.world, name);
    const address = `10.0.12.${name.slice(2)}`;
    facts.addresses = [...(keepsOld ? facts.addresses : []), { interface: 'eth1', address, dynamic: false }];
    Object.assign(this.world.input.profile.hosts.find((host) => host.name === name) ?? {}, { address });
  }
}
