/** Which pending edits a run sets aside, so that it works with their old values. */
import { describe, expect, it } from 'vitest';
import { canWait, listPendingEdits, takeFields } from '../../src/plan/applied/pending-edits.ts';
import { profileOf } from '../etcd/fixtures.ts';
import { hostsOf } from './scenes.ts';

function listHostsOfRun(edited: Record<string, unknown>) {
  const [applied, wanted] = [profileOf(hostsOf(3)), profileOf(edited)];
  return takeFields(wanted, applied, listPendingEdits(applied, wanted).filter(canWait)).hosts;
}

describe('a run that owns no field', () => {
  it('uses a changed address at once, while another edit of that host waits', () => {
    const [host] = listHostsOfRun(hostsOf(3, { address: '10.0.99.1', clientPort: 2479 }));
    expect(host?.address).toBe('10.0.99.1');
    expect(host?.clientPort).toBeUndefined();
  });

  it.each([
    ['a host that was removed', 2, ['pi1', 'pi2']],
    ['a host that was added', 4, ['pi1', 'pi2', 'pi3']],
  ])('leaves out %s', (_name, count, names) => {
    expect(listHostsOfRun(hostsOf(count)).map(({ name }) => name)).toEqual(names);
  });
});
