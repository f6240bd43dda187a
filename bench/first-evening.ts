/** What the first evening takes, counted on real hosts that are new to this computer and want a password. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { walkFirstEvening } from '../test/components/first-evening.ts';
import { USERS } from '../test/lab/image.ts';
import { Lab } from '../test/lab/lab.ts';
import { Screen } from '../test/lab/screen.ts';
import { limitRow, type Row } from './report.ts';

export async function firstEvening(): Promise<Row[]> {
  const lab = await Lab.start({ hosts: 3, etcd: 'none' });
  try {
    await rm(join(lab.controller.home, '.ssh'), { recursive: true });
    const screen = await Screen.shell(lab.controller);
    try {
      await screen.type('$EW');
      const { screens, keys, words } = await walkFirstEvening(
        { text: () => screen.visible(), press: (...pressed) => screen.send(...pressed) },
        { hosts: `pi@${lab.hosts.map(({ address }) => address).join(' ')}`, password: USERS.pi.password },
        120_000,
      );
      return [
        limitRow('**first evening**, from the home screen to a healthy cluster: screens', screens.length, 7),
        limitRow('… keys, besides typed text', keys, 8),
        limitRow('… words to read', words, 400),
      ];
    } finally {
      await screen.close();
    }
  } finally {
    await lab.stop();
  }
}
