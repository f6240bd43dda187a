/** Every question of the wizard in each language, in the smallest window. Texts are translated when their modules are loaded. */

import { readFile } from 'node:fs/promises';
import { beforeAll, describe, expect, test, vi } from 'vitest';
import { readCatalogue } from '../../scripts/languages.mjs';
import { displayWidth } from '../../src/terminal/width.ts';

const SIZE = { columns: 60, rows: 20 };

describe.each(['fr', 'ru', 'zh'] as const)('the wizard in %s', (language) => {
  let shapes: typeof import('./wizard-shapes.ts');
  let draw: typeof import('./draw.tsx').draw;
  let wizard: typeof import('./wizard-at.tsx');
  /** Ends of texts that have an ellipsis of their own, such as "checking…". */
  let ellipses: string[];
  beforeAll(async () => {
    vi.resetModules();
    const catalogue: Record<string, string | string[]> = readCatalogue(await readFile(`languages/${language}.po`));
    ellipses = Object.values(catalogue).flatMap((text) => /\S+…$/.exec(`${text}`)?.[0] ?? []);
    const { setLanguage } = await import('../../src/base/language.ts');
    setLanguage(language, catalogue);
    ({ draw } = await import('./draw.tsx'));
    wizard = await import('./wizard-at.tsx');
    shapes = await import('./wizard-shapes.ts');
  });

  test('asks every question in a window of 60 x 20, without a cut word', async () => {
    for (const [id, title, answers] of shapes.FRAMES) {
      const drawing = draw(wizard.wizardAt(id, answers, undefined, shapes.OPTIONS).tree, SIZE);
      await drawing.shows(title.slice(0, 20));
      expect(drawing.lines().length, id).toBeLessThanOrEqual(SIZE.rows - 1);
      for (const line of drawing.lines()) {
        expect(displayWidth(line), line).toBeLessThanOrEqual(SIZE.columns);
        const isCut = /\p{L}{2}…$/u.test(line) && !ellipses.some((each) => line.endsWith(each));
        expect(isCut, `${id}: ${line}`).toBe(false);
      }
      drawing.close();
    }
  });

  test.each([60, 80])('shows when certificates expire in %i columns, and no column moves with them', async (cells) => {
    const { renderHealthBody } = await import('../../components/screens/health-lines.ts');
    const { HealthHistory } = await import('../../components/screens/health-history.ts');
    const { fakeHealth, fakeMember } = await import('../terminal/fixtures/health.ts');
    const { toTexts } = await import('../../components/lines.ts');
    const { formatCount, formatDaysLeft } = await import('../../src/base/format.ts');
    const { t } = await import('../../src/base/language.ts');
    const view = { title: 'homelab', history: new HealthHistory(), paused: false, time: '14:02:31', chosen: 0, cells };
    const render = (daysLeft: number, up = true) =>
      toTexts(renderHealthBody({ ...view, health: fakeHealth([fakeMember('pi1', { daysLeft, up })]) }));
    for (const [days, text] of [
      [1824, formatCount(5, 'year')],
      [21, `▲ ${formatCount(21, 'day')}`],
      [-12, `✗ ${cells === 60 ? t`expired` : formatDaysLeft(-12)}`],
    ] as const)
      expect(render(days)[1]).toContain(text);
    expect(render(1824, false)[0]).toBe(render(1824)[0]);
  });
});
