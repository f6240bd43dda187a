/** Taking a cluster down from the app. */

import { describe, expect, test } from 'vitest';
import { openCluster, toEntry } from '../../components/cluster-page.ts';
import { KEY } from '../../components/draw.tsx';

describe('an uninstall', () => {
  test('shows its plan only after the right name was typed', async () => {
    const screen = await openCluster({}, ...toEntry('uninstall'));
    await screen.shows('homelab works.');
    await screen.press('y', KEY.enter);
    await screen.shows('That does not match. The cluster name is homelab.');
    await screen.press(KEY.backspace, 'homelab', KEY.enter);
    await screen.shows('Plan for homelab');
  });

  test('changes nothing on Esc', async () => {
    const screen = await openCluster({}, ...toEntry('uninstall'));
    await screen.shows('homelab works.');
    await screen.press(KEY.escape);
    await screen.shows('Nothing was changed.');
    expect(screen.text()).toContain('❯ Uninstall');
  });
});
