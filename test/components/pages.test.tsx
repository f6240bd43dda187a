/** Every page of a saved cluster, and what each of its keys leads to. After a change: npx vitest run test/components/pages.test.tsx -u */
import { beforeAll, expect, test, vi } from 'vitest';
import { NOW } from '../terminal/fixtures/cluster.ts';
import { MENU_ACTIONS, openCluster, toEntry } from './cluster-page.ts';
import { type Drawing, KEY, readFrame } from './draw.tsx';

/** They lead to a cluster's changing health, and out of the app. */
const ELSEWHERE = ['health', 'shell'];
const HOME = '\x1b[H';
const PRESSED: Readonly<Record<string, string>> = { '⏎': KEY.enter, tab: KEY.tab, space: ' ' };
const IGNORED = ['?', 'esc', '↑↓', '←→', 'PgDn', 'q', 'y', '^C'];

beforeAll(async () => {
  vi.useFakeTimers({ toFake: ['Date'], now: NOW });
  // Loaded on first use, which takes longer than a frame.
  await import('../../src/plan/render.ts');
  return () => vi.useRealTimers();
});

const PLAN = 'Plan for homelab';
const getTitle = (frame: string): string => frame.trim().split('   ')[0] ?? '';

/** @param confirmation the key that is there only once the user had time to read */
const rest = async (drawing: Drawing, confirmation = ''): Promise<string> =>
  (await readFrame(drawing, (frame) => frame.includes(confirmation)))
    .replace(/homelab-[0-9a-f]{12}/, 'homelab-TOPIC')
    // In the time zone of this computer.
    .replace(/\d\d:\d\d:\d\d$/m, 'TIME')
    .replace(/\n Latency[\s\S]*/, '');

/** In the footer, and in the help, which the next key closes. A text field has none. */
async function listKeys(drawing: Drawing, page: string): Promise<string[]> {
  const footer = (page.split('\n\n').at(-1) ?? '').split(/ {3}|\n/).map((hint) => hint.trim().split(' ')[0] ?? '');
  if (footer.includes('?')) await drawing.press('?');
  const help = footer.includes('?') ? await rest(drawing) : '';
  if (footer.includes('?')) await drawing.press('?');
  const others = [...help.matchAll(/^ {3}(\S+) {3,}/gm)].map(([, key = '']) => key);
  return [...new Set([...footer, ...others])].filter((key) => key !== '' && !IGNORED.includes(key));
}

const press = (drawing: Drawing, key: string) =>
  drawing.press(
    PRESSED[key] ?? key.replace(/^\^(.)$/, (_, letter: string) => String.fromCharCode(letter.charCodeAt(0) - 64)),
  );

test.each(MENU_ACTIONS.map(({ id }) => id).filter((id) => !ELSEWHERE.includes(id)))('%s', async (id) => {
  let drawing = await openCluster({}, ...toEntry(id));
  const confirmation = { replay: 'y do it', delete: 'y forget it' }[id as string];
  const page = await rest(drawing, confirmation);
  const isKnown = (frame: string) => id !== 'replay' && getTitle(frame) === PLAN;
  const frames = [`=== ${id}\n${isKnown(page) ? PLAN : page}`];
  /** From the page; each frame once. */
  const show = async (name: string, ...keys: string[]): Promise<boolean> => {
    if ((await rest(drawing)) !== page) await drawing.press(KEY.escape, HOME);
    if ((await rest(drawing)) !== page) {
      drawing.close();
      drawing = await openCluster({}, ...toEntry(id));
      await rest(drawing, confirmation);
    }
    for (const key of keys) await press(drawing, key);
    const frame = await rest(drawing);
    frames.push(`--- ${name}\n${isKnown(frame) ? PLAN : frame}`);
    return frame.includes('tab other form');
  };
  for (const key of isKnown(page) ? [] : await listKeys(drawing, page)) await show(key, key);
  const entries = page.includes('⏎ open')
    ? [...page.matchAll(/^ {3}(\S.*?) {3}/gm)].map(([, title = '']) => title)
    : [];
  for (const [row, title] of entries.entries()) {
    const keys = [...Array.from({ length: row + 1 }, () => KEY.down), '⏎'];
    if (await show(title, ...keys)) await show(`${title}, other form`, ...keys, 'tab');
  }
  await expect(`${frames.join('\n')}\n`).toMatchFileSnapshot(`pages/${id}.txt`);
});
