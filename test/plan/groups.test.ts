import { expect, it } from 'vitest';
import { warn } from '../../src/plan/finding.ts';
import { formatAccepted, selectFindings } from '../../src/plan/groups.ts';

it('findings that differ only in their host are one, and accepted ones are counted', () => {
  const slow = (host: string, disk: string) => warn('slow', [host], { what: `${host} has a slow ${disk}.`, why: '' });
  const findings = [slow('pi1', 'card'), slow('pi2', 'stick'), slow('pi3', 'card')];
  const { shown, accepted } = selectFindings([...findings, { ...slow('pi4', 'card'), isAccepted: true }]);
  expect(shown.map(({ what }) => what)).toEqual(['pi1 has a slow card. Also applies to pi3.', 'pi2 has a slow stick.']);
  expect(formatAccepted(accepted)).toBe('1 warning that you accepted in earlier plans not shown');
});
