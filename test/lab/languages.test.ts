/** The wizard from the first key to a healthy cluster in each language, in the smallest window. */
import { readFile } from 'node:fs/promises';
import { afterEach, describe, expect, it } from 'vitest';
import { readCatalogue } from '../../scripts/languages.mjs';
import { startWizard } from '../../src/wizard/reducer.ts';
import { listSequence } from '../../src/wizard/sequence.ts';
import { Lab } from './lab.ts';
import { Screen } from './screen.ts';

const LOCALES = { fr: 'fr_FR.UTF-8', ru: 'ru_RU.UTF-8', zh: 'zh_CN.UTF-8' };

let lab: Lab;
let screen: Screen;
afterEach(async () => {
  await screen?.close();
  await lab?.stop();
});

describe.each(Object.entries(LOCALES))('in the language %s', (language, LANG) => {
  it('builds a cluster whose files are those of every language', async () => {
    const texts: Record<string, string | string[]> = readCatalogue(await readFile(`languages/${language}.po`));
    /** The translation, however the window breaks its lines. */
    const shows = (text: string, timeoutMs?: number) => {
      const words = `${texts[text]}`.replace(/\{\d\}.*/, '').replace(/[.*+?()|[\]\\]/g, '\\$&');
      return screen.shows(new RegExp(words.replace(/\s+/g, '\\s+'), 'u'), timeoutMs);
    };
    lab = await Lab.start({ hosts: 3 });
    screen = await Screen.shell(lab.controller, { columns: 60, rows: 20, env: { LANG, LC_ALL: '' } });
    await screen.type('$EW; echo status $?');
    await shows('New cluster');
    await screen.press('Enter');
    for (const { id, title } of listSequence(startWizard({ takenNames: [], asksEssentialsOnly: true }))) {
      await shows(title);
      if (id === 'hosts') {
        await screen.paste('pi@10.77.0.11', 'pi@10.77.0.12', 'pi@10.77.0.13');
        await screen.shows(/pi3 [\s\S]*● Debian/);
      }
      await screen.press('Enter');
    }
    // The key, too: the words alone may be part of a title.
    await screen.shows(new RegExp(`y ${texts.apply}`), 60_000);
    await screen.press('y');
    await shows('open a shell with etcdctl ready to use', 90_000);
    await screen.press('Enter');
    // With the dot: the run's result has the word, too.
    await screen.shows(new RegExp(`● ${texts.healthy}`));
    await screen.press('q');
    await screen.shows(/^status 0$/m);
    expect(await lab.run(['replay', 'homelab', '--yes', '--json'])).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('"nothing-to-do"'),
    });
  });
});
