/** Records the first evening in real time, on hosts without etcd that this computer has never seen and that ask for a password. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { walkFirstEvening } from '../components/first-evening.ts';
import { USERS } from '../lab/image.ts';
import { Lab } from '../lab/lab.ts';
import { serveReleases } from '../lab/mirror.ts';
import { Screen } from '../lab/screen.ts';
import { DEFAULT_ETCD } from '../setup/etcd.ts';
import { sleep } from '../setup/process.ts';
import { animate, type Frame } from './animation.ts';

const TITLE = 'The first evening: from three addresses to a healthy etcd cluster with TLS';
const FRAME_MS = 100;
const KEYSTROKE_MS = 55;
/** Time to read a screen before its key is pressed. */
const READ_MS = 2200;

/** @returns an animated SVG */
export async function recordFirstEvening(): Promise<string> {
  const lab = await Lab.start({ hosts: 3, etcd: 'none' });
  try {
    await rm(join(lab.controller.home, '.ssh'), { recursive: true });
    const mirror = await serveReleases(lab, DEFAULT_ETCD);
    const screen = await Screen.shell(lab.controller, { env: { FORCE_COLOR: '1', ...mirror } });
    try {
      await screen.type('clear; $EW');
      await screen.shows(/❯ New cluster/);
      const addresses = lab.hosts.map(({ address }) => address);
      return await record(screen, () => play(screen, addresses));
    } finally {
      await screen.close();
    }
  } finally {
    await lab.stop();
  }
}

async function play(screen: Screen, addresses: readonly string[]): Promise<void> {
  const press = async (...keys: string[]) => {
    await sleep(keys.length > 1 ? READ_MS / 2 : READ_MS);
    for (const character of keys.join('')) {
      await screen.send(character);
      await sleep(KEYSTROKE_MS);
    }
  };
  const newcomer = { hosts: `pi@${addresses.join(' ')}`, password: USERS.pi.password };
  await walkFirstEvening({ text: () => screen.visible(), press }, newcomer, 120_000);
  await sleep(3 * READ_MS);
}

async function record(screen: Screen, act: () => Promise<void>): Promise<string> {
  const frames: Frame[] = [];
  const began = performance.now();
  const done = act().then(() => true);
  do frames.push({ text: await screen.styled(), at: performance.now() - began });
  while (!(await Promise.race([done, sleep(FRAME_MS)])));
  return animate(frames, performance.now() - began + FRAME_MS, TITLE);
}
