/** When a rescue refuses, and the nearest case in which it goes on. The hosts and etcd are fakes. */
import { describe, expect, it } from 'vitest';
import { operateInApp } from '../../support/app.ts';
import { variant } from '../../support/variants.ts';
import { Disaster, RESCUE } from './disaster.ts';

const cluster = new Disaster();
const REPAIR = 'doctor lab --fix';
const isRefused = (next: unknown[], code = 1) => ({ code, next, changed: [] });
const IS_RESCUED = { code: 0, changed: expect.arrayContaining(['pi1']) };

describe('a rescue', () => {
  it('restores the survivor’s data, and warns that the lost majority can form a second cluster', async () => {
    await cluster.switchOff('pi2', 'pi3');
    const outcome = await cluster.try(RESCUE);
    expect(outcome).toMatchObject(IS_RESCUED);
    expect(outcome.findings).toEqual(expect.arrayContaining(['hosts-left-out', 'last-writes', 'second-cluster']));
    expect(outcome.output.trimEnd().split('\n').at(-1)).toContain('second cluster');
    expect(await cluster.try('plan lab')).toMatchObject({ code: 0 });
  });

  variant('gives no such warning if the lost hosts were reinstalled', async () => {
    await cluster.lose('pi2');
    await cluster.stopMembers('pi1');
    await cluster.switchOff('pi3');
    const outcome = await cluster.try('rescue lab --without pi3 --yes');
    expect(outcome).toMatchObject(IS_RESCUED);
    expect(outcome.findings).not.toContain('second-cluster');
  });

  it('refuses a cluster that has quorum, even with --over', async () => {
    await cluster.switchOff('pi3');
    expect(await cluster.try('rescue lab --without pi3 --over lab --yes')).toMatchObject(isRefused([REPAIR]));
  });

  it('refuses if the missing members serve where only the survivor reaches them, even with --over', async () => {
    await cluster.loseMajority();
    await cluster.serveBehindPi1('pi2', { hasQuorum: true });
    const outcome = await cluster.try(`${RESCUE} --over lab`);
    // The doctor's fix would need to reach them.
    expect(outcome).toMatchObject(isRefused([]));
    expect(outcome.output).toMatch(/ssh -t .*systemctl start etcd/);
  });

  it('needs --over if a missing member answers and could form a quorum with the survivor', async () => {
    await cluster.loseMajority();
    await cluster.serveBehindPi1('pi2', { hasQuorum: false });
    const { code, next } = await cluster.try(RESCUE);
    expect(code).toBe(1);
    const outcome = await cluster.try(`${next.at(-1)} --yes`);
    expect(outcome).toMatchObject(IS_RESCUED);
    expect(outcome.findings).toContain('data-unread');
  });

  it('needs --over while most members still have their data', async () => {
    await cluster.stopMembers('pi1', 'pi2');
    await cluster.switchOff('pi3');
    const over = 'rescue lab --without pi3 --over lab';
    expect(await cluster.try('rescue lab --without pi3 --yes')).toMatchObject(isRefused([REPAIR, over]));
    expect(await cluster.try(`${over} --yes`)).toMatchObject(IS_RESCUED);
  });

  it('with --yes leaves out only hosts that are named', async () => {
    await cluster.loseMajority();
    const next = ['rescue lab --without pi2 --without pi3', expect.stringContaining('member update')];
    expect(await cluster.try('rescue lab --without pi2 --yes')).toMatchObject(isRefused(next));
  });

  variant('needs no names from a person who reads the plan', async () => {
    await cluster.loseMajority();
    expect(await operateInApp(cluster, { kind: 'rescue' }, { accepts: true })).toMatchObject({ outcome: 'healthy' });
  });

  it('does not give up a host that only refuses the login', async () => {
    await cluster.stopMembers('pi2');
    await cluster.switchOff('pi3');
    cluster.hosts.pi2.refusesLogins = true;
    const { error } = await operateInApp(cluster, { kind: 'rescue' }, { accepts: true });
    expect(error).toContain('pi2');
  });

  it('leads to the backups if no reachable host has data', async () => {
    await cluster.lose('pi1');
    await cluster.loseMajority();
    expect(await cluster.try(RESCUE)).toMatchObject(isRefused(['snapshot list lab']));
  });

  it('leads to the doctor if no host can be reached', async () => {
    await cluster.switchOff('pi1', 'pi2', 'pi3');
    expect(await cluster.try(RESCUE)).toMatchObject({ next: ['doctor lab'], changed: [] });
  });

  it.each(['--without pi9', '--take-over pi9', '--over attic'])('refuses %s', async (flag) => {
    await cluster.loseMajority();
    expect(await cluster.try(`${RESCUE} ${flag}`)).toMatchObject({ code: 64, changed: [] });
  });

  it('does not remove hosts from a profile that is the user’s own file', async () => {
    await cluster.loseMajority();
    await cluster.expectRun('profile export lab own.yaml', 0, []);
    const { code, changed } = await cluster.try(RESCUE.replace('lab', './own.yaml'));
    expect({ code, changed }).toEqual({ code: 65, changed: [] });
  });

  it('looks again once its plan is accepted', async () => {
    await cluster.loseMajority();
    const { pi1 } = cluster.hosts;
    const { answer } = pi1;
    // The snapshot is tested on the host after the first look.
    pi1.answer = async (request) => {
      if (request.script.includes('etcd could not restore it'))
        await cluster.serveBehindPi1('pi2', { hasQuorum: true });
      return answer(request);
    };
    const outcome = await cluster.try(RESCUE);
    expect(outcome).toMatchObject({ code: 1, changed: [] });
    expect(outcome.findings).toContain('last-writes');
    expect(outcome.next).not.toContainEqual(expect.stringMatching(/^rescue/));
    expect((await cluster.state.read()).restore).toBeUndefined();
  });

  it('with --dry-run shows the plan, and leaves nothing behind', async () => {
    await cluster.loseMajority();
    const before = await cluster.state.read();
    const outcome = await cluster.try('rescue lab --dry-run');
    expect(outcome).toMatchObject({ code: 2, changed: [], findings: expect.arrayContaining(['second-cluster']) });
    expect(await cluster.state.read()).toEqual(before);
    expect(await cluster.listRescued()).toEqual([]);
  });
});
