/** An interrupted change of members is finished in the app. */
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { sleep } from '../setup/process.ts';
import { runUntil } from './interruption.ts';
import { Lab } from './lab.ts';
import { Screen } from './screen.ts';

let lab: Lab;
beforeAll(async () => {
  lab = await Lab.start({ hosts: 3, etcd: '3.5' });
  const hosts = [{ name: 'pi1', address: lab.host(0).address, ssh: { user: 'pi' } }];
  await lab.run(['profile', 'import', await lab.controller.profile({ hosts }), '--yes']);
  expect(await lab.run(['replay', 'homelab', '--yes'])).toMatchObject({ code: 0 });
});
afterAll(async () => await lab?.stop());

it.each([
  ['doctor', 1, { columns: 80, rows: 24 }],
  ['dashboard', 2, { columns: 60, rows: 20 }],
])('the %s finishes adding a member with one key', async (from, index, size) => {
  const { name, address } = lab.host(index);
  const add = ['member', 'add', 'homelab', name, '--address', `pi@${address}`, '--yes', '--json'];
  expect(await runUntil(lab.controller, add, 2, 'SIGINT')).toMatchObject({ sent: true });
  const screen = await Screen.shell(lab.controller, size);
  onTestFinished(() => screen.close());
  await screen.type('$EW');
  await screen.shows(/❯ .*homelab/);
  await screen.press('Enter');
  await screen.shows(/Press\s+F\s+to\s+finish/);
  if (from === 'doctor') {
    await screen.press('d');
    await screen.shows(/F finish.*check again/s, 60_000);
    expect(await screen.visible()).not.toContain('fix it');
  }
  await screen.press('F');
  await screen.shows(/y apply/, 60_000);
  // A plan ignores keys that arrive before it could have been read.
  await sleep(1000);
  await screen.press('y');
  await screen.shows(/✓ verified/, 120_000);
  await screen.shows(/⏎/);
  const health = JSON.parse((await lab.run(['health', 'homelab', '--once', '--json'])).stdout);
  expect(health).toMatchObject({ state: 'healthy', members: { length: index + 1 } });
  expect(health.unfinished ?? []).toEqual([]);
});
