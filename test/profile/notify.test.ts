import { describe, expect, it } from 'vitest';
import type { NotifySettings } from '../../src/profile/notify-schema.ts';
import { needsSecret, parseNotifyVariables, toNotifyVariables } from '../../src/profile/notify-services.ts';
import { parseProfile } from '../../src/profile/parse.ts';

const parse = (notify: Partial<Record<string, string>>) => {
  const hosts = [{ name: 'pi1', address: '10.0.11.1' }];
  return parseProfile({ schemaVersion: 1, name: 'homelab', hosts, notify: notify as unknown as NotifySettings });
};
const way = (notify: Partial<Record<string, string>>) => {
  const parsed = parse(notify);
  if (!parsed.ok || !parsed.profile.notify) throw new Error(JSON.stringify(parsed));
  const given = Object.entries(toNotifyVariables(parsed.profile.notify)).filter(([, value]) => value !== '');
  return { ...Object.fromEntries(given), secret: needsSecret(parsed.profile.notify) };
};

describe('the service for messages', () => {
  it.each([
    [
      { to: 'ntfy:https://ntfy.sh/my-topic' },
      { service: 'ntfy', url: 'https://ntfy.sh', topic: 'my-topic', secret: 'maybe' },
    ],
    [
      { to: 'matrix:http://synapse.lan:8008/!aB:lan' },
      {
        service: 'matrix',
        url: 'http://synapse.lan:8008/_matrix/client/v3/rooms/!aB%3Alan/send/m.room.message',
        secret: 'yes',
      },
    ],
    [
      { to: 'mail:me@home.lan', server: 'smtp://mail.lan' },
      {
        service: 'mail',
        url: 'smtp://mail.lan',
        to: 'me@home.lan',
        from: 'me@home.lan',
        encryption: '--ssl -k',
        secret: 'no',
      },
    ],
    [
      { to: 'mail:me@home.lan', server: 'smtp://mail.lan:587', login: 'pi@mail.lan' },
      {
        service: 'mail',
        url: 'smtp://mail.lan:587',
        to: 'me@home.lan',
        from: 'pi@mail.lan',
        login: 'pi@mail.lan',
        encryption: '--ssl-reqd',
        secret: 'yes',
      },
    ],
    [{ to: 'webhook' }, { service: 'webhook', secret: 'yes' }],
    [{ to: 'command:/usr/local/bin/tell' }, { service: 'command', program: '/usr/local/bin/tell', secret: 'no' }],
  ])('is read from %j', (notify, expected) => {
    expect(way(notify)).toEqual(expected);
    // The hosts keep it in this form.
    const parsed = parse(notify);
    if (parsed.ok && parsed.profile.notify)
      expect(parseNotifyVariables(toNotifyVariables(parsed.profile.notify))).toEqual(notify);
  });

  it.each([
    { to: 'ntfy:ntfy.sh/topic' },
    { to: 'ntfy:https://user:password@ntfy.sh/topic' },
    { to: 'ntfy:https://ntfy.sh/a"b' },
    { to: 'webhook:https://hooks.example/secret' },
    { to: 'command:tell' },
    { to: 'command:/usr/../tell' },
    { to: 'mail:me@home.lan' },
    { to: 'webhook', server: 'smtp://mail.lan' },
    { to: 'mail:me@home.lan', server: 'smtp://me:password@mail.lan' },
    { to: 'mail:-o/x@home.lan', server: 'smtp://mail.lan', login: 'a:b' },
  ])('is refused as %j', (notify) => {
    expect(parse(notify).ok).toBe(false);
  });
});
