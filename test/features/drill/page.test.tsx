/** Starting a drill from the app. */

import { expect, test } from 'vitest';
import { openCluster, toEntry } from '../../components/cluster-page.ts';

test('the menu entry shows the plan of a drill first', async () => {
  const screen = await openCluster({}, ...toEntry('drill'));
  await screen.shows('Plan for homelab');
  expect(screen.operations()).toEqual([{ kind: 'drill' }]);
});
