/** What the fixes of the doctor say, and which of several candidates they take. */
import { describe, expect, it } from 'vitest';
import type { Remediation } from '../../../src/doctor/fix/remediation.ts';
import { parseEnvironmentFile } from '../../../src/etcd/environment-file.ts';
import { createFix } from '../../../src/features/replay/repair.ts';
import { formatOutcome } from '../../engine/outcome.ts';
import { factsOf, healthyWorld, type World } from '../../plan/fixtures.ts';
import { planOperation } from '../plans.ts';

const create = (more: Partial<Remediation>) =>
  createFix('my lab', { remediation: { clocks: [], effective: {}, closed: [], restarts: [], ...more } });
const plan = (world: World, more: Partial<Remediation>) => planOperation(world, create(more));
const ids = (world: World, more: Partial<Remediation>) => plan(world, more).actions.map(({ id }) => id);

it('only a repair of peers without TLS is continued by the doctor', () => {
  expect(create({})?.resume).toBeUndefined();
  expect(create({ peerTls: true })?.resume).toBe("etcd-wizard doctor 'my lab' --fix");
});

it('wrong names are written first, and only a wrong address leaves /etc/hosts', () => {
  const hosts = [1, 2, 3].map((n) => ({ name: `pi${n}`, address: `10.0.11.${n}`, dnsNames: [`pi${n}.home`] }));
  const world = healthyWorld({ addressing: 'dns', hosts });
  Object.assign(factsOf(world, 'pi2').resolves, { 'pi1.home': [], 'pi3.home': ['10.0.11.9'] });
  const { findings, actions } = plan(world, { names: ['pi2'] });
  expect(formatOutcome({ findings: findings.filter(({ id }) => id.endsWith('-first')), actions })).toMatchSnapshot();
});

it('a clock is set by its difference, and its stopped time service is started', () => {
  const world = healthyWorld();
  const { clock } = factsOf(world, 'pi2');
  Object.assign(clock, { skewMs: -7_200_000, service: undefined, unit: 'chrony' });
  const { findings, actions } = plan(world, { clocks: ['pi2'] });
  expect(formatOutcome({ findings: findings.filter(({ id }) => id.endsWith('-first')), actions })).toMatchSnapshot();
});

describe('of two drop-ins', () => {
  const FOLDER = '/etc/systemd/system/etcd.service.d';
  const [A, B, CONF] = [`${FOLDER}/a.conf`, `${FOLDER}/b.conf`, '/etc/etcd/etcd.conf'];
  const world = healthyWorld();
  for (const { services } of world.input.facts)
    Object.assign(services.etcd ?? {}, { fragment: `/etc/systemd/system/etcd.service ${A} ${B}` });
  const own = Object.entries(parseEnvironmentFile(factsOf(world, 'pi3').files[CONF]?.content ?? '')).map(
    ([name, value]) => ({ flag: name.slice(5).toLowerCase().replaceAll('_', '-'), value, from: `${CONF}:1` }),
  );
  const override = (flag: string, from: string) => ({ effective: { pi3: [...own, { flag, value: 'x', from }] } });
  const report = (host: string, path: string) => ({ dropIns: [{ host, path }] });

  it.each<[string, Partial<Remediation>, string[]]>([
    ['the one that sets another CA', override('trusted-ca-file', `${B}:2`), [`pi3:${B}`]],
    ['both, if the CA is from a third file', override('trusted-ca-file', '/srv/env:2'), [`pi3:${A}`, `pi3:${B}`]],
    ['none, if the CA is from the member’s own file', override('trusted-ca-file', `${CONF}:2`), []],
    ['the one that the doctor reported, on its host', report('pi2', A), [`pi2:${A}`]],
    ['none, if the reported one is gone', report('pi2', `${FOLDER}/c.conf`), []],
  ])('these are moved aside: %s', (_, remediation, expected) => {
    const moves = ids(world, remediation).filter((id) => id.startsWith('move-aside'));
    expect(moves).toEqual(expected.map((each) => `move-aside:${each}`));
  });

  it('the one that is moved is named as the reason of the restart', () => {
    expect(plan(world, report('pi2', A)).actions).toMatchObject([
      { title: `move ${A} aside` },
      { kind: 'restart', why: `${A} overrode its settings.` },
    ]);
  });
});
