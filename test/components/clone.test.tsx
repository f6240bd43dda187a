/** A new cluster with the answers of a saved one. */

import { describe, expect, test } from 'vitest';
import type { ProfileFile } from '../../src/profile/schema.ts';
import { type FakeOptions, fakeServices } from '../terminal/fixtures/services.ts';
import { toEntry } from './cluster-page.ts';
import { drawApp, KEY } from './draw.tsx';

describe('cloning a cluster', () => {
  const file: ProfileFile = {
    schemaVersion: 1,
    name: 'homelab',
    topology: 'external',
    addressing: 'ip',
    hosts: [{ name: 'pi1', address: '10.7.7.7' }],
    etcd: { install: 'package', token: 'homelab-1f0c' },
    ca: { source: 'self-signed', fingerprint: 'SHA256:AA' },
  };
  const start = async (options: Partial<FakeOptions> = {}) => {
    const profiles = [{ name: 'homelab', hosts: 3, topology: 'external' }];
    const fake = fakeServices({ pace: 1, profiles, files: { homelab: file }, ...options });
    const screen = { ...drawApp(fake), fake };
    await screen.shows('● healthy');
    await screen.press('o', ...toEntry('clone'));
    return screen;
  };

  test('opens the wizard at the name with the answers but without the hosts', async () => {
    const screen = await start();
    await screen.shows('What should the cluster be called?');
    expect(screen.text()).toContain('● Hosts');
    await screen.press('attic', KEY.enter);
    await screen.shows('Which hosts will run etcd?');
    expect(screen.text()).not.toContain('10.7.7.7');
    expect(JSON.stringify(screen.fake.drafts)).not.toMatch(/homelab-1f0c|SHA256:AA|10\.7\.7\.7/);
    expect(screen.fake.drafts.at(-1)).toMatchObject({ answers: { install: 'package', caSource: 'self-signed' } });
  });

  test('warns about fields it cannot copy and about replacing an unfinished wizard', async () => {
    const screen = await start({
      files: { homelab: { ...file, etcd: { extraArgs: { 'heartbeat-interval': 200 } }, runtime: 'systemd' } },
      draft: { version: 1, answers: { name: 'half' }, answered: ['name'], typed: {}, current: 'topology' },
    });
    await screen.shows('y continue');
    await screen.matchesSnapshot('ask about: runtime');
    await screen.press(KEY.escape);
    await screen.shows('Nothing was changed.');
    expect(screen.fake.drafts).toEqual([]);
  });

  test('reports a profile that no longer exists', async () => {
    const screen = await start({ files: {} });
    await screen.shows('There is no such profile.');
    await screen.press(KEY.enter);
    await screen.shows('❯ Clone');
  });
});
