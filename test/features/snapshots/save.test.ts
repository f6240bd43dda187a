import { expect, it } from 'vitest';
import { describeSaved } from '../../../src/features/snapshots/describe-saved.ts';

it('warns of a snapshot without a quorum, whose restored data could not be compared', () => {
  const saved = { file: 'a.db', bytes: 1, checksum: '', revision: 7, at: new Date(0), members: [], member: 'pi1' };
  const lines = describeSaved(
    { ...saved, data: 'a.db', hasQuorum: false, isFromDisk: false, check: { place: 'pi2', result: 'unknown' } },
    { profile: '', state: '' },
  );
  expect(lines.slice(1, 4)).toEqual([
    '  a.db',
    'pi1 did not have quorum: other members may have newer changes that are not in this file.',
    'pi2 restored it into a temporary member. The data could not be compared with the cluster’s.',
  ]);
});
