/** Adopting a running cluster in the app. */

import { describe, expect, test } from 'vitest';
import { fakeServices } from '../terminal/fixtures/services.ts';
import { drawApp, KEY } from './draw.tsx';

const open = async () => {
  const services = fakeServices({ pace: 1, profiles: [{ name: 'garage', hosts: 3, topology: 'external' }] });
  const drawing = drawApp(services);
  await drawing.shows('garage');
  await drawing.press(KEY.up, KEY.up, KEY.enter);
  await drawing.shows('Any one of its hosts');
  return drawing;
};

describe('adopting a running cluster', () => {
  test('leads from one of its hosts to its menu', async () => {
    const screen = await open();
    await screen.matchesSnapshot('Any one of its hosts');
    await screen.press('pi@10.0.11.1', KEY.enter);
    await screen.shows('The key of the CA');
    await screen.press(KEY.enter);
    await screen.shows('save it');
    await screen.matchesSnapshot('Profile name: etcd');
    await screen.press(KEY.clear, ' homelab ', KEY.enter);
    await screen.shows('homelab is saved');
    expect(screen.text()).toContain('Connect a client');
  });

  test('keeps what was typed after an error, and shows the reason', async () => {
    const screen = await open();
    await screen.press('pi@10.0.11.9', KEY.enter, KEY.enter);
    await screen.shows('etcd is not running on 10.0.11.9');
    expect(screen.text()).toContain('pi@10.0.11.9');
    await screen.press(KEY.escape);
    await screen.shows('New cluster');
  });

  test('asks for the host that is missing, and accepts it then', async () => {
    const screen = await open();
    await screen.press(KEY.enter, KEY.enter);
    await screen.shows('Type one of its hosts first');
    await screen.press('pi@10.0.11.1', KEY.enter, KEY.enter);
    await screen.shows('3 members found');
  });

  test('refuses a name that is taken and asks for another one', async () => {
    const screen = await open();
    await screen.press('pi@10.0.11.1', KEY.enter, KEY.enter);
    await screen.shows('save it');
    await screen.press(KEY.clear, 'garage', KEY.enter);
    await screen.shows('A cluster named garage already exists');
    await screen.press(KEY.escape);
    await screen.shows('Any one of its hosts');
  });
});
