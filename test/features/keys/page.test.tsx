/** The app's browser of a running cluster's keys, on a fake. */

import { describe, expect, test, vi } from 'vitest';
import type { KeyBrowser } from '../../../components/features/keys/browser.ts';
import { WizardError } from '../../../src/base/errors.ts';
import { expectLoadError, openCluster } from '../../components/cluster-page.ts';
import { KEY } from '../../components/draw.tsx';
import { fakeBrowser } from './fake-keys.ts';

const VALUES = { '/service/pg/config': '{\n  "ttl": 30\n}\n', '/service/pg/leader': 'db1', greeting: 'hello' };

const openBrowser = (browser: KeyBrowser) => openCluster({ services: { openKeys: async () => browser } }, '/');

describe('the keys page', () => {
  test('reads a value only when its key is opened', async () => {
    const browser = fakeBrowser(VALUES);
    const read = vi.spyOn(browser, 'read');
    const screen = await openBrowser(browser);
    await screen.matchesSnapshot('All keys (3 keys)');
    await screen.press(KEY.enter, KEY.enter);
    await screen.shows('❯ config');
    expect(read).not.toHaveBeenCalled();
    await screen.press(KEY.enter);
    await screen.matchesSnapshot('"ttl": 30');
    await screen.press('r');
    expect(read.mock.calls).toEqual([['/service/pg/config'], ['/service/pg/config']]);
    await screen.press(KEY.escape, KEY.escape, KEY.left);
    await screen.shows('❯ /service/');
  });

  test('escapes what would control the terminal, and hides a password that a line break would split', async () => {
    const value = `\x1b]0;title\x07\r${'x'.repeat(45)} password=hunter2hunter2hunter2`;
    const screen = await openBrowser(fakeBrowser({ 'a\x1b[2J\xff': value }));
    await screen.shows('❯ a\\x1b[2J\\xff');
    await screen.press(KEY.enter);
    await screen.shows('\\x1b]0;title\\x07\\x0d');
    expect(screen.text()).not.toContain('ter2');
  });

  test.each([
    ['bad-input', 'This key was deleted', 'Something went wrong'],
    ['quorum', 'Something went wrong', 'This key was deleted'],
  ] as const)('tells a deleted key from a failure, and reloads after either: %s', async (code, shown, hidden) => {
    const browser = fakeBrowser({ greeting: 'hello' });
    const screen = await openBrowser(browser);
    await screen.shows('❯ greeting');
    await screen.press(KEY.enter);
    await screen.shows('hello');
    vi.spyOn(browser, 'read').mockRejectedValueOnce(new WizardError(code, 'Not read.'));
    await screen.press('r');
    await screen.fits(shown);
    expect(screen.text()).not.toContain(hidden);
    await screen.press('r');
    await screen.shows('hello');
  });

  test('turns pages in both directions', async () => {
    const names = Array.from({ length: 150 }, (_, index) => [`key${1000 + index}`, '']);
    const screen = await openBrowser(fakeBrowser(Object.fromEntries(names)));
    await screen.press(KEY.down, '>');
    await screen.fits('❯ key1100');
    await screen.press('>', '<');
    await screen.shows('❯ key1000');
  });

  test('filters, and an empty filter shows the folder again', async () => {
    const screen = await openBrowser(fakeBrowser(VALUES));
    await screen.press('/', 'LEAD');
    await screen.matchesSnapshot('LEAD');
    await screen.press(KEY.enter);
    await screen.shows('❯ /service/pg/leader');
    expect(screen.text()).not.toContain('greeting');
    await screen.press('/', '\x15', KEY.enter);
    await screen.shows('greeting');
  });

  test('goes to a typed prefix if the client may not list all keys', async () => {
    const browser = fakeBrowser(VALUES);
    vi.spyOn(browser, 'list').mockRejectedValueOnce(new WizardError('authentication', 'Denied.'));
    const screen = await openBrowser(browser);
    await screen.shows('Denied.');
    await screen.press(':', '/service/pg/l', KEY.enter);
    await screen.shows('❯ leader');
  });

  test('closes its connections when it is left', async () => {
    const openKeys = vi.fn(async (_name: string, _signal: AbortSignal) => fakeBrowser({}));
    const screen = await openCluster({ services: { openKeys } }, '/');
    await screen.shows('no keys');
    expect(openKeys.mock.lastCall?.[1].aborted).toBe(false);
    await screen.press(KEY.escape);
    expect(openKeys.mock.lastCall?.[1].aborted).toBe(true);
  });

  test('says why it cannot be opened', () => expectLoadError('openKeys', '/'));
});
