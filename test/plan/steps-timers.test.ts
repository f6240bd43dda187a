/** When a plan sets up the timers of a host again, and what it says of those that fail. */
import { expect, it } from 'vitest';
import { COPIES, RENEWAL, SNAPSHOTS } from '../../src/etcd/host-timers.ts';
import { findCopyFailure, readCopyResult } from '../../src/features/snapshots/copies/failure.ts';
import { pickCopySecrets } from '../../src/features/snapshots/copies/plan.ts';
import { DAY, NOW } from './fixtures.ts';
import {
  allowing,
  type Change,
  checkScenes,
  file,
  given,
  gone,
  hostsOf,
  running,
  type Scenes,
  showFindings,
  showSteps,
} from './scenes.ts';

const SECONDS = NOW / 1000;
const OK = `ok ${SECONDS} It works.\n`;
const wanted = { pi1: { files: ['/a', '/b'].map((path) => ({ path, text: 'x', mode: 0o644 })), start: ['start'] } };
const WRITTEN = [file('pi1', '/a', 'x'), file('pi1', '/b', 'x')];
const changed = file('pi1', '/b', 'y');
const saving = (snapshots: object, ...more: Change[]): Scenes[string] => [
  running({ snapshots }),
  given({ hostSnapshots: wanted }),
  ...WRITTEN,
  file('pi1', SNAPSHOTS.result, OK),
  ...more,
];
const DISK = { copies: { to: '/mnt/usb' } };
const copied = (text: string) =>
  ['pi1', 'pi2', 'pi3'].flatMap((host) => [file(host, `${COPIES.folder}/password`), file(host, COPIES.result, text)]);

it('a plan sets timers up again where they differ, and warns of those that fail', () =>
  checkScenes(
    {
      'a file of the snapshots differs': saving({}, changed),
      'it differs in a renewal': saving({}, changed, allowing({ renews: 'due' })),
      'their setup was interrupted': saving({}, gone('pi1', SNAPSHOTS.result)),
      'they have failed': saving({}, file('pi1', SNAPSHOTS.result, `failed ${SECONDS} No room.`)),
      'the profile has none any more': [running({}), file('pi1', SNAPSHOTS.settings, 'folder=/srv/snapshots\n')],
      'the password of copies is nowhere': saving(DISK),
      'copies are new': saving(DISK, given({ copySecrets: {} })),
      'no host has the disk for copies': saving(DISK, ...copied(`copies: absent ${SECONDS} No disk.`)),
      'the one host with that disk fails': saving(
        DISK,
        ...copied(`copies: absent ${SECONDS} No disk.`),
        file('pi2', COPIES.result, `copies: failed ${SECONDS} It is full.`),
      ),
      'a host’s own renewal has failed': [
        running(hostsOf(1)),
        given({ now: NOW + 1300 * DAY }),
        file('pi1', RENEWAL.result, `failed ${SECONDS + 1300 * 86_400} Vault is sealed.`),
        file('pi1', RENEWAL.settings, ''),
      ],
    },
    'steps-timers.txt',
    (plan) => [...showFindings(plan), ...showSteps(/^host-/)(plan).slice(2)],
  ));

it.each([
  ['/mnt/usb', ['password']],
  ['ssh://backup@nas.home/srv/etcd', ['password', 'ssh-key', 'known_hosts']],
])('copies to %s need %j', (to, names) => {
  expect(Object.keys(pickCopySecrets(to, { password: '', 'ssh-key': '', known_hosts: '', s3: '' }))).toEqual(names);
});

const HOUR = 3600;
it.each([
  ['failed', 1, 3 * HOUR, undefined],
  ['failed', 1, 3 * HOUR + 1, 'pi1: No route.'],
  ['failed', -1, 3 * HOUR + 1, undefined],
  ['ok', 1, 4 * HOUR, undefined],
  ['ok', 1, 4 * HOUR + 1, 'The latest copy contains data from 2026-11-21 12:00 UTC.'],
])('an hourly copy that reported "%s" %i s after the newest is judged after %i s: %s', (state, after, age, why) => {
  const result = readCopyResult(`copies: ${state} ${SECONDS + after} No route.\ncopied: ${SECONDS} x.db\n`);
  expect(result?.at).toBe(NOW + after * 1000);
  const results = new Map(result && [['pi1', result]]);
  expect(findCopyFailure(results, { every: '1h' }, NOW + age * 1000, 1)).toBe(why);
});
