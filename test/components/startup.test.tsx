/** The app on real timers and Ink's own test renderer, so that the fake clock and window of draw.tsx hide nothing. */
import { render } from 'ink-testing-library';
import { expect, onTestFinished, test, vi } from 'vitest';
import { App } from '../../components/app.tsx';
import { fixedTerminal, Root } from '../../src/terminal/ink.ts';
import { WAIT_MS } from '../setup/limits.ts';
import { fakeServices } from '../terminal/fixtures/services.ts';
import { HOMELAB } from './cluster-page.ts';
import { KEY, settle } from './draw.tsx';

test('the app opens a saved cluster on Enter, returns on Esc and exits on q', async () => {
  const onExit = vi.fn();
  const services = fakeServices({ pace: 1, profiles: [HOMELAB] });
  const { stdin, lastFrame, unmount } = render(
    <Root terminal={fixedTerminal({ columns: 100, rows: 30 })}>
      <App services={services} signal={new AbortController().signal} onInterrupt={() => {}} onExit={onExit} />
    </Root>,
  );
  onTestFinished(unmount);
  for (const [text, key] of [
    ['next expiry', KEY.enter],
    ['leader', KEY.escape],
    ['New cluster', 'q'],
  ] as const) {
    await vi.waitFor(() => expect(lastFrame()).toContain(text), { timeout: WAIT_MS, interval: 5 });
    await settle();
    stdin.write(key);
  }
  expect(onExit.mock.calls).toEqual([[{ messages: [] }]]);
});
