import { expect, it } from 'vitest';
import { formatUpgradeCommand } from '../../src/plan/upgrade-command.ts';
import { profileOf } from '../etcd/fixtures.ts';

it.each([
  [{}, 'etcd-wizard upgrade lab --to 3.6.17'],
  [{ runtime: 'static-pod' }, undefined],
  [{ topology: 'stacked' }, undefined],
  [{ etcd: { install: 'present' } }, undefined],
])('the command that upgrades a profile with %j is %s', (settings, expected) => {
  expect(formatUpgradeCommand(profileOf(settings), 'lab', '3.6.17')).toBe(expected);
});
