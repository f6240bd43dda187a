/** The files that hosts get for alerts. */
import { it } from 'vitest';
import type { HostTimerFiles } from '../../../src/etcd/host-timers.ts';
import { renderAlertFiles } from '../../../src/features/alerts/host-files.ts';
import type { Profile } from '../../../src/profile/schema.ts';
import { profileOf } from '../../etcd/fixtures.ts';
import { ALPINE, type Changes, DEBIAN, expectFiles, GENTOO, list, type Row } from '../../hosts/timer-files.ts';

it('hosts watch each other and write as in the file', async () => {
  const to = (text: string, more: Changes = {}): Row => ({ profile: { notify: { to: text, ...more } } });
  const write = async ({ profile: changes, facts }: Row) => {
    const profile = profileOf({ ...to('ntfy:https://ntfy.home/etcd').profile, ...changes });
    const { pi1 } = await renderAlertFiles(profile, profile.notify as NonNullable<Profile['notify']>, [
      { ...DEBIAN, ...facts },
    ]);
    return list(pi1 as HostTimerFiles);
  };
  await expectFiles('host-files.txt', write, {
    'a room of Matrix': to('matrix:https://matrix.home/!room:home'),
    'mail by a login': to('mail:me@home.org', { server: 'smtp://mail.home', login: 'etcd@home.org' }),
    'mail from server to server': to('mail:me@home.org', { server: 'smtp://mail.home:26' }),
    'mail by TLS': to('mail:me@home.org', { server: 'smtps://mail.home', login: 'etcd' }),
    'a webhook': to('webhook'),
    'a command': to('command:/usr/local/bin/tell'),
    'a log on a disk of its own': { profile: { etcd: { walDir: '/mnt/log/wal' } } },
    'Debian without programs': { facts: { files: {} } },
    Alpine: ALPINE,
    'another OpenRC': GENTOO,
  });
});
