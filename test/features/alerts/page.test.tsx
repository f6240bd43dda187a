/** The app's page for alerts, and how its fields become the profile's entry. */

import { describe, expect, test } from 'vitest';
import { findWrongField, listChannels } from '../../../components/features/alerts/services.ts';
import type { AppServices } from '../../../components/services.ts';
import type { NotifyDestination, NotifyService } from '../../../src/profile/notify-services.ts';
import { expectLoadError, openCluster, toEntry } from '../../components/cluster-page.ts';
import { KEY } from '../../components/draw.tsx';
import { fakeServices } from '../../terminal/fixtures/services.ts';

describe('the alerts page', () => {
  test('proposes a topic for the phone that is hard to guess', async () => {
    const screen = await openCluster({}, ...toEntry('notify'));
    await screen.shows('❯ Phone');
    await screen.press(KEY.enter);
    await screen.fits('https://ntfy.sh');
    await screen.press(KEY.enter, KEY.enter);
    await screen.shows('Plan for homelab');
    expect(screen.operations()).toEqual([
      { kind: 'notify', to: expect.stringMatching(/^ntfy:https:\/\/ntfy\.sh\/homelab-[0-9a-f]{12}$/) },
    ]);
  });

  test.each([
    ['Email', ['me@home.lan', 'mail lan', ''], 'smtps://smtp.example.org'],

    ['Matrix', ['https://matrix.lan', '#room:lan'], '!ROOM:example.org'],

    ['Custom program', ['tell'], '/usr/local/bin/tell'],
  ])('shows an example for %s after the invalid input %j', async (title, values, example) => {
    const screen = await openCluster({}, ...toEntry('notify'));
    await screen.shows('❯ Phone');
    while (!screen.text().includes(`❯ ${title}`)) await screen.press(KEY.down);
    await screen.press(KEY.enter);
    for (const value of values) await screen.press(...(value === '' ? [] : [value]), KEY.enter);
    await screen.shows(`Expected format: ${example}`);
    expect(screen.operations()).toEqual([]);
  });

  test('does not claim that alerts work after a failed setup, and finishes it', async () => {
    const loadProfile: AppServices['loadProfile'] = async (name) => {
      const loaded = await fakeServices({ pace: 1 }).loadProfile(name);
      return { ...loaded, profile: { ...loaded.profile, notify: { to: 'command:/bin/tell', language: 'en' } } };
    };
    const screen = await openCluster(
      { services: { loadProfile, isUnfinished: async () => true } },
      ...toEntry('notify'),
    );
    await screen.fits('❯ Finish setup');
    expect(screen.words()).toContain('Alerts to command:/bin/tell are not working yet');
    await screen.press(KEY.enter);
    await screen.shows('Plan for homelab');
    expect(screen.operations()).toEqual([{ kind: 'replay' }]);
  });

  test('fills in the present service, and turns alerts off', async () => {
    const fake = fakeServices({ pace: 1 });
    const loadProfile: AppServices['loadProfile'] = async (name) => {
      const loaded = await fake.loadProfile(name);
      const notify = { to: 'mail:me@home.lan', server: 'smtps://mail.lan', login: 'pi', language: 'en' as const };
      return { ...loaded, profile: { ...loaded.profile, notify } };
    };
    const screen = await openCluster({ services: { loadProfile } }, ...toEntry('notify'));
    await screen.shows('Alerts are sent to mail:me@home.lan.');
    await screen.press(KEY.down, KEY.enter);
    await screen.shows('smtps://mail.lan');
    await screen.press(KEY.escape);
    await screen.shows('❯ Phone');
    await screen.press(KEY.up, KEY.enter);
    await screen.shows('Plan for homelab');
    expect(screen.operations()).toEqual([{ kind: 'notify', off: true }]);
  });
});

test('the alerts page lists its services, and says why the profile cannot be read', async () => {
  await (await openCluster({}, ...toEntry('notify'))).matchesSnapshot('❯ Phone');
  await expectLoadError('loadProfile', ...toEntry('notify'));
});

describe('the fields of a service', () => {
  const getWay = (service: NotifyService, present?: NotifyDestination) =>
    listChannels('lab', present).find((each) => each.service === service) ?? expect.unreachable();
  const listValues = (service: NotifyService, present?: NotifyDestination) =>
    getWay(service, present).fields.map(({ value }) => value);

  const MAIL = { to: 'mail:me@example.org', server: 'smtps://smtp.example.org' };

  test.each<[NotifyService, typed: string[], NotifyDestination, shown?: string[]]>([
    ['ntfy', ['lab-1', 'https://ntfy.home//'], { to: 'ntfy:https://ntfy.home/lab-1' }, ['lab-1', 'https://ntfy.home']],
    ['mail', ['me@example.org', 'smtp.example.org', ''], MAIL, ['me@example.org', MAIL.server, '']],
    [
      'mail',
      ['me@example.org', `${MAIL.server}/`, 'me'],
      { ...MAIL, login: 'me' },
      ['me@example.org', MAIL.server, 'me'],
    ],
    [
      'matrix',
      ['https://m.home/', '!a:m.home'],
      { to: 'matrix:https://m.home/!a:m.home' },
      ['https://m.home', '!a:m.home'],
    ],
    ['webhook', [], { to: 'webhook' }],
    ['command', ['/opt/tell'], { to: 'command:/opt/tell' }],
  ])('%s: %j are accepted, saved, and shown again', (service, typed, saved, shown = typed) => {
    const way = getWay(service);
    expect([findWrongField(way, typed), way.build(typed), listValues(service, saved)]).toEqual([
      undefined,
      saved,
      shown,
    ]);
  });

  test('suggests a topic that is hard to guess, and nothing from another service', () => {
    const present = { to: 'command:/opt/tell' };
    expect(listValues('ntfy', present)).toEqual([expect.stringMatching(/^lab-[\da-f]{12}$/), 'https://ntfy.sh']);
    expect([listValues('mail', present), listValues('matrix', present), listValues('command')]).toEqual([
      ['', '', ''],
      ['', ''],
      [''],
    ]);
  });

  test.each<[NotifyService, string[], string]>([
    ['ntfy', ['', 'https://ntfy.home'], 'Topic'],
    ['ntfy', ['lab-1', 'ntfy home'], 'Server'],
    ['mail', ['me', 'smtp.example.org', ''], 'To'],
    ['mail', ['me@example.org', 'https://example.org', ''], 'Mail server'],
    ['matrix', ['m home', '!a:m.home'], 'Server'],
    ['matrix', ['https://m.home', 'room'], 'Room'],
    ['command', ['tell'], 'Path'],
  ])('%s: in %j the wrong field is %s', (service, typed, label) => {
    expect(findWrongField(getWay(service), typed)?.label).toBe(label);
  });
});
