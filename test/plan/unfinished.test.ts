/** Plans after a run that was killed in the middle of an operation. */
import { describe, expect, it } from 'vitest';
import { formatMoment } from '../../src/etcd/snapshot-file.ts';
import { continueChange } from '../../src/features/members/operation.ts';
import type { UnfinishedOperation } from '../../src/plan/controller-state.ts';
import { planCluster } from '../../src/plan/plan.ts';
import { listUnfinished } from '../../src/plan/unfinished.ts';
import { brief, carryOut, factsOf, healthyWorld, NOW, newWorld, stopsOf } from './fixtures.ts';

const command = 'etcd-wizard member replace homelab pi3 --address 10.0.31.9';
const replacement: UnfinishedOperation = { kind: 'members', command, members: ['pi3'], begunAt: NOW, decided: {} };
const upgrade: UnfinishedOperation = {
  ...replacement,
  kind: 'packages',
  command: 'etcd-wizard upgrade homelab',
  members: [],
};

/** The profile has the new address of pi3, and the cluster the old one. */
function halfReplaced() {
  const world = healthyWorld();
  const { profile } = world.input;
  world.input.profile = {
    ...profile,
    addressing: 'ip',
    hosts: profile.hosts.map((host) => (host.name === 'pi3' ? { ...host, address: '10.0.31.9' } : host)),
  };
  return world;
}

describe('after an interrupted operation the plan', () => {
  it('names the command that goes on, in place of advice for what is half done', () => {
    const world = halfReplaced();
    expect(brief(planCluster(world.input).findings)).toContain('stop peer-address-changed');
    world.input.state.operations = [replacement];
    const { actions, findings } = planCluster(world.input);
    expect(actions).toEqual([]);
    expect(brief(findings)).toBe('stop members-unfinished pi3');
    expect(findings[0]).toMatchObject({
      what: 'The membership change has not finished: pi3.',
      why: `It was started at ${formatMoment(new Date(NOW))}.`,
      remedy: ['To continue:', command],
    });
  });

  it('warns where nothing else is wrong, as for a member that has no vote yet', () => {
    const world = healthyWorld();
    world.input.state.operations = [replacement, upgrade];
    expect(brief(planCluster(world.input).findings)).toBe('warn members-unfinished pi3; warn upgrade-unfinished');
  });

  it('still reports what an unfinished upgrade does not explain', () => {
    const world = halfReplaced();
    world.input.state.operations = [upgrade];
    expect(brief(planCluster(world.input).findings)).toMatch(/stop peer-address-changed.*warn upgrade-unfinished/);
  });
});

describe('a member without a vote', () => {
  function withLearner(name: string) {
    const { input } = healthyWorld();
    Object.assign(input.observed?.members.find((each) => each.name === 'pi3') ?? {}, { isLearner: true, name });
    return input;
  }

  it.each([
    ['that runs', 'pi3'],
    ['that has never reached the others', ''],
  ])('%s is named although nothing was recorded of its joining', (_, name) => {
    const { findings } = planCluster(withLearner(name));
    expect(brief(findings)).toBe('warn member-without-vote pi3');
    expect(findings[0]).toMatchObject({
      what: 'pi3 has not finished joining: it cannot vote yet.',
      remedy: ['To finish joining:', 'etcd-wizard member add homelab pi3'],
    });
  });

  it('is named once where its joining was recorded, and not by the run that goes on with it', () => {
    const input = withLearner('pi3');
    expect(planCluster({ ...input, allowed: { changesMembers: true, joining: ['pi3'] } }).findings).toEqual([]);
    input.state.operations = [replacement];
    expect(brief(planCluster(input).findings)).toBe('warn members-unfinished pi3');
  });
});

it('an unfinished uninstall is the only operation that is named, because it blocks the others', () => {
  const uninstall = 'etcd-wizard uninstall homelab';
  expect(listUnfinished({ operations: [replacement] }, 'homelab')).toMatchObject([{ command }]);
  expect(listUnfinished({ operations: [replacement], uninstall }, 'homelab')).toMatchObject([{ command: uninstall }]);
});

it('The same command goes on with the member and the host that its first run chose', () => {
  const typed = { joins: ['pi3'], leaves: { name: 'pi3' }, formerUrls: ['new'], command };
  const decided = { leavingId: '7', formerUrls: ['old'] };
  expect(continueChange(typed, [{ ...replacement, decided }])).toEqual({ ...typed, ...decided, continues: true });
  expect(continueChange({ ...typed, command: 'other' }, [{ ...replacement, decided }])).not.toHaveProperty('continues');
});

it('a host may be exchanged in the profile after a run that wrote files and started no member', () => {
  const before = newWorld();
  const { actions } = planCluster(before.input);
  const first = actions.findIndex(({ kind }) => kind === 'start' || kind === 'restart');
  carryOut(before, planCluster(before.input), actions.slice(0, first));
  const { hosts } = before.input.profile;
  const after = newWorld({ hosts: hosts.map((host) => (host.name === 'pi3' ? { ...host, name: 'pi4' } : host)) });
  after.input.state = before.input.state;
  after.input.facts = after.input.facts.map((facts) => (facts.host === 'pi4' ? facts : factsOf(before, facts.host)));
  expect(stopsOf(planCluster(after.input))).toBe('');
});
