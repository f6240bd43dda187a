import { describe, expect, it } from 'vitest';
import { planCluster } from '../../../src/plan/plan.ts';
import { healthyWorld, stopsOf, type World } from '../../plan/fixtures.ts';

/** All hosts have the package of Debian 12; `candidate` is what their lists have. */
function packagedWorld(candidate?: string): World {
  const world = healthyWorld();
  for (const facts of world.input.facts) {
    facts.package = { manager: 'apt', name: 'etcd-server', installed: '3.4.23-4+b4', ...(candidate && { candidate }) };
    facts.etcd = { path: '/usr/bin/etcd', version: '3.4.23' };
  }
  return world;
}
const allowed = { packages: 'upgrade' } as const;
const upgrade = ({ input }: World) => planCluster({ ...input, allowed });
const ids = ({ findings }: ReturnType<typeof upgrade>) => findings.map(({ id }) => id);

describe('an upgrade of packages', () => {
  it('upgrades and restarts one member after another', () => {
    const planned = upgrade(packagedWorld('3.5.16-4'));
    expect(stopsOf(planned)).toBe('');
    expect(ids(planned)).toContain('upgrade');
    for (const host of ['pi1', 'pi2', 'pi3']) {
      const actions = planned.actions.filter((action) => action.host === host);
      expect(actions[0]?.kind).toBe('install-package');
      expect(actions.at(-1)).toMatchObject({ kind: 'restart', version: '3.5.16' });
    }
  });

  it.each([
    ['apk', {}, 'apk add --upgrade etcd etcd-ctl etcd-openrc'],
    ['apk', { optional: true }, 'apk add --upgrade etcd etcd-ctl etcd-openrc etcd-utl'],
    ['dnf', {}, 'dnf upgrade etcd'],
  ] as const)('has %s change packages that are installed (%j)', (manager, more, command) => {
    const world = packagedWorld('3.5.16-r0');
    for (const { package: known } of world.input.facts) Object.assign(known, { manager, ...more });
    const installation = upgrade(world).actions.find(({ kind }) => kind === 'install-package');
    expect(installation?.commands.at(-1)).toBe(command);
  });

  describe('that the distribution made while etcd runs', () => {
    function replaced(running: string, installed: string): World {
      const world = healthyWorld();
      for (const facts of world.input.facts) {
        facts.etcd = { path: '/usr/bin/etcd', version: installed };
        for (const process of facts.etcdProcesses) process.version = running;
      }
      return world;
    }

    it('is completed by a replay, one member after another', () => {
      const restarts = planCluster(replaced('3.5.32', '3.6.11').input).actions;
      expect(restarts.at(-1)).toMatchObject({ kind: 'restart', why: 'etcd 3.5.32 → 3.6.11.', version: '3.6.11' });
      expect(planCluster(replaced('3.5.33', '3.5.33').input).actions).toEqual([]);
    });

    it.each([allowed, {}])('stops if etcd cannot go there in one step, and says what to do first', (given) => {
      const { findings } = planCluster({ ...replaced('3.5.24', '3.6.10').input, allowed: given });
      const stop = findings.find(({ severity }) => severity === 'stop');
      expect(stop).toMatchObject({
        id: 'upgrade-step',
        what: expect.stringMatching(/etcd 3\.5\.24; the available package has 3\.6\.10/),
      });
      expect(stop?.remedy.join('\n')).toMatch(/First install etcd 3\.5\.32 from a release archive/);
    });
  });

  it('refuses to go on from 3.4 while etcd’s users and roles are on', () => {
    const { input } = packagedWorld('3.5.16-4');
    expect(stopsOf(planCluster({ ...input, allowed, usesAuth: true }))).toContain('upgrade-auth');
    expect(stopsOf(planCluster({ ...input, allowed, usesAuth: false }))).toBe('');
  });

  it('switches users off that a replay made, and on again after the last member', () => {
    const { input } = packagedWorld('3.5.16-4');
    const clients = [
      { commonName: 'root' },
      { commonName: 'app', access: [{ prefix: '/app/', may: 'write' as const }] },
    ];
    const certificates = { ...input.profile.certificates, clients };
    const observed = input.observed && { ...input.observed, users: { users: {}, roles: { 'etcd-wizard': [] } } };
    const profile = { ...input.profile, certificates };
    const plan = planCluster({ ...input, profile, observed, allowed, usesAuth: true });
    expect(stopsOf(plan)).toBe('');
    const ids = plan.actions.map(({ id }) => id);
    expect([ids[0], ids.at(-1)]).toEqual(['users:pause', 'users']);
    expect(plan.findings).toContainEqual(expect.objectContaining({ id: 'users-paused', isLoss: true }));
    expect(plan.actions[0]?.commands).toEqual(['etcdctl auth disable']);
    expect(plan.actions.at(-1)?.commands).toContain('etcdctl auth enable');
    // The profile limits no client any more.
    const last = planCluster({ ...input, observed, allowed, usesAuth: true }).actions;
    expect(last.flatMap(({ kind, round }) => (kind === 'users' ? [round] : []))).toEqual([0]);
  });

  it('is no part of a replay, and says when there is nothing later', () => {
    const installs = ({ actions }: ReturnType<typeof upgrade>) =>
      actions.some(({ kind }) => kind === 'install-package');
    expect(installs(planCluster(packagedWorld('3.5.16-4').input))).toBe(false);
    const planned = upgrade(packagedWorld('3.4.23-4+b4'));
    expect(installs(planned)).toBe(false);
    expect(ids(planned)).toContain('packages-newest');
  });
});
