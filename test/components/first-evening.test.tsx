/** What the first evening takes: a newcomer with three hosts, their addresses and one password. */

import { expect, test } from 'vitest';
import { fakeServices } from '../terminal/fixtures/services.ts';
import { drawApp, settle } from './draw.tsx';
import { walkFirstEvening } from './first-evening.ts';

test.each([
  { columns: 80, rows: 24 },
  { columns: 120, rows: 40 },
])(
  'from the home screen to a healthy cluster it takes at most 12 keys and 400 words at $columns columns',
  async (size) => {
    const screen = drawApp(fakeServices({ pace: 1, asks: 'password' }), undefined, size);
    const evening = await walkFirstEvening(
      { ...screen, pause: settle },
      {
        hosts: 'pi@10.0.11.1 10.0.11.2 10.0.11.4',
        password: 'raspberry',
      },
    );
    expect(evening.screens).toEqual(['home', 'hosts', 'host keys', 'password', 'topology', 'certificates', 'plan']);
    expect(evening.keys).toBeLessThanOrEqual(12);
    expect(evening.words).toBeLessThanOrEqual(400);
    // Fewer would be those of screens that were not recognized.
    expect(evening.words).toBeGreaterThan(200);
  },
);
