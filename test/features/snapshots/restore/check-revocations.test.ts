import { expect, it } from 'vitest';
import { createRestore } from '../../../../src/features/snapshots/restore/operation.ts';
import { identifyAuthority } from '../../../../src/plan/revocation.ts';
import { healthyWorld, inspect, stopsOf } from '../../../plan/fixtures.ts';
import { planOperation } from '../../plans.ts';
import { RESTORE } from './request.ts';

it('a restore stops at a revocation of the CA itself, which would lock out every client', () => {
  const world = healthyWorld();
  const { state } = world.input;
  // The fake CA has no serial number of its own.
  const ca = { ...inspect(state.ca.client?.certificatePem ?? ''), serial: '7B' };
  Object.assign(state.ca.client ?? {}, { certificatePem: JSON.stringify(ca) });
  const listStops = (serial: string) => {
    const added = [{ serial, at: 0, authorities: [identifyAuthority(ca)] }];
    // The engine merges them into the known ones before it plans.
    Object.assign(state, { resolved: { ...state.resolved, revoked: added } });
    const restore = createRestore({ ...RESTORE, isConfirmed: true, revocations: { added, ignored: 0 } });
    return stopsOf(planOperation(world, restore));
  };
  expect(listStops('7A')).not.toContain('revocations-unusable');
  expect(listStops(ca.serial)).toContain('revocations-unusable');
});
