/** Selecting hosts from an imported list. */

import { expect, test } from 'vitest';
import { KEY, paste } from '../draw.tsx';
import { drawWithHosts } from '../wizard-at.tsx';

const LIST = `NAME    STATE    IPV4
nas     running  10.0.11.5
kv1     running  10.0.11.1 (eth0) 10.0.12.1 (wlan0)
kv2     running  10.0.21.1
kv3     running  10.0.31.1
old     stopped  -
`;

test('shows each host with its reason, and adds the selected ones with the chosen address', async () => {
  const { shows, press, state, matchesSnapshot } = drawWithHosts('hosts', []);
  await shows('Which hosts');
  await press(paste(LIST));
  await matchesSnapshot('❯ [x] kv1');
  await press(KEY.right, KEY.down, ' ', KEY.up, KEY.up, ' ', KEY.enter);
  await shows('3 members');
  expect(state().answers.hosts?.map(({ address }) => address)).toEqual(['10.0.11.5', '10.0.12.1', '10.0.31.1']);
});

test('adds nothing on Enter without a selection, or on Escape', async () => {
  const { shows, press, text } = drawWithHosts('hosts', []);
  await shows('Which hosts');
  await press(paste(LIST));
  await shows('Found 5 hosts');
  await press('a', 'a', KEY.enter);
  await shows('select all');
  await press(KEY.escape);
  await shows('Which hosts will run etcd?');
  expect(text()).not.toContain('kv1');
});
