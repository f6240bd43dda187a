/** Where a host gets the secret of the alert service from. */
import { afterEach, expect, it } from 'vitest';
import { forgetKnown } from '../../../src/base/secrets/known.ts';
import { sha256 } from '../../../src/base/sha256.ts';
import type { ConvergeOptions } from '../../../src/engine/options.ts';
import { NOTIFY } from '../../../src/etcd/host-timers.ts';
import { alertsJob, setUpAlerts } from '../../../src/features/alerts/job.ts';
import { SECRET_FILE } from '../../../src/features/alerts/plan.ts';
import { type Files, setUp } from '../../engine/apply/set-up-job.ts';
import { profileOf } from '../../etcd/fixtures.ts';
import { fakeTransport } from '../../support/fake-transport.ts';

afterEach(forgetKnown);

const formatSettings = (url: string) => `service=ntfy\nurl=${url}\ntopic=a\n`;

it.each<[string, Record<string, Files>, given: string | undefined, used: string]>([
  ['its own', { pi1: { [SECRET_FILE]: 'tk_own' }, pi2: { [SECRET_FILE]: 'tk_other' } }, undefined, 'tk_own'],
  ['another host’s if it has none', { pi1: {}, pi2: {}, pi3: { [SECRET_FILE]: 'tk_third' } }, undefined, 'tk_third'],
  [
    'the next one if a host has more than one line',
    { pi1: {}, pi2: { [SECRET_FILE]: 'tk_a\ntk_b' }, pi3: { [SECRET_FILE]: 'tk_third' } },
    undefined,
    'tk_third',
  ],
  [
    'another host’s if its own is for another server',
    {
      pi1: { [SECRET_FILE]: 'tk_old', [NOTIFY.settings]: formatSettings('https://old.example') },
      pi2: { [SECRET_FILE]: 'tk_new' },
    },
    undefined,
    'tk_new',
  ],
  ['the one that the user gives', { pi1: { [SECRET_FILE]: 'tk_own' } }, 'tk_given', 'tk_given'],
])('a host sends messages with %s as its token', async (_which, hosts, notifySecret, used) => {
  for (const files of Object.values(hosts)) files[NOTIFY.settings] ??= formatSettings('https://ntfy.example');
  const { installed } = await setUp(setUpAlerts, hosts, { notifySecret });
  expect(Object.keys(installed)).toEqual(['pi1']);
  expect(installed.pi1?.match(/tk_\w+/g)).toEqual([used]);
});

it('a host whose test message fails names the last line of the script’s output', async () => {
  const host = fakeTransport('pi1', (script) =>
    script.includes('watch.sh first') ? { code: 1, stdout: 'first\nIt is refused.\n' } : {},
  );
  await expect(
    setUp(setUpAlerts, {}, { notifySecret: '', transports: new Map([['pi1', host]]) }),
  ).rejects.toMatchObject({
    message: expect.stringContaining('alerts could not be set up'),
    why: expect.stringContaining('It is refused.'),
    next: expect.arrayContaining([expect.stringContaining('turn alerts off')]),
  });
});

it('a plan gets only the checksum of a new secret', async () => {
  const run = { profile: profileOf(), notifySecret: 'tk_given' } as ConvergeOptions;
  expect(await alertsJob.readInput(run, [], { ca: {}, issued: {}, clients: {} })).toEqual({
    notifySecret: sha256('tk_given'),
  });
});
