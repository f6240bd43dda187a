/** From the fields of a notification service to the profile's entry, and back. */
import { expect, it } from 'vitest';
import { findWrongField, listWays } from '../../components/features/alerts/services.ts';
import type { NotifyDestination, NotifyService } from '../../src/profile/notify-services.ts';

const getWay = (service: NotifyService, present?: NotifyDestination) =>
  listWays('lab', present).find((each) => each.service === service) ?? expect.unreachable();
const listValues = (service: NotifyService, present?: NotifyDestination) =>
  getWay(service, present).fields.map(({ value }) => value);

const MAIL = { to: 'mail:me@example.org', server: 'smtps://smtp.example.org' };

it.each<[NotifyService, typed: string[], NotifyDestination, shown?: string[]]>([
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
  expect([findWrongField(way, typed), way.build(typed), listValues(service, saved)]).toEqual([undefined, saved, shown]);
});

it('suggests a topic that is hard to guess, and nothing from another service', () => {
  const present = { to: 'command:/opt/tell' };
  expect(listValues('ntfy', present)).toEqual([expect.stringMatching(/^lab-[\da-f]{12}$/), 'https://ntfy.sh']);
  expect([listValues('mail', present), listValues('matrix', present), listValues('command')]).toEqual([
    ['', '', ''],
    ['', ''],
    [''],
  ]);
});

it.each<[NotifyService, string[], string]>([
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
