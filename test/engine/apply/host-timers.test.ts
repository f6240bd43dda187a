/** What a host needs to work by itself: passwords and tokens of the user, of the host or of another one, and its turn. */
import { afterEach, expect, it } from 'vitest';
import { forgetKnown, hideKnown } from '../../../src/base/secrets/known.ts';
import type { ApplyContext } from '../../../src/engine/options.ts';
import type { HostTimerFiles } from '../../../src/etcd/host-timers.ts';
import { COPIES } from '../../../src/etcd/host-timers.ts';
import { setUpHostNotices } from '../../../src/features/alerts/job.ts';
import { SECRET_FILE } from '../../../src/features/alerts/plan.ts';
import { setUpHostRenewal } from '../../../src/features/certs/host-renewal/job.ts';
import { COPY_FILE } from '../../../src/features/snapshots/copies/plan.ts';
import { setUpHostSnapshots } from '../../../src/features/snapshots/schedule/job.ts';
import BOOT from '../../../src/hosts/scripts/boot.sh';
import { profileOf } from '../../etcd/fixtures.ts';
import { fakeTransport } from '../../support/fake-transport.ts';
import { formatOutcome, settle } from '../outcome.ts';

afterEach(forgetKnown);

/** Text by path. */
type Files = Record<string, string>;

/** Sets up the first host, or several at once. @param hosts their files */
async function setUp(
  work: (context: ApplyContext, action: never) => Promise<void>,
  hosts: Record<string, Files>,
  more: Partial<ApplyContext> = {},
  names = ['pi1'],
) {
  const installed: Files = {};
  let copying = 0;
  let most = 0;
  const connect = (host: string, files: Files) =>
    fakeTransport(host, async (script, { args = [], input }) => {
      if (script === BOOT) installed[host] = String(input);
      const isCopy = script.includes('copy.sh begin');
      if (isCopy) most = Math.max(most, ++copying);
      await new Promise(setImmediate);
      if (isCopy) copying--;
      const stdout = script.startsWith('cat --') ? files[args[0] ?? ''] : '';
      return { code: stdout === undefined ? 1 : 0, stdout };
    });
  const context: Partial<ApplyContext> = {
    profile: profileOf({
      snapshots: { every: '1d', copies: { to: '/mnt/usb' } },
      notify: { to: 'ntfy:https://ntfy.example/a' },
    }),
    transports: new Map(Object.entries(hosts).map(([host, files]) => [host, connect(host, files)])),
    touched: new Set(),
    emit: () => undefined,
    signal: new AbortController().signal,
    ...more,
  };
  const files: HostTimerFiles = { files: [{ path: COPY_FILE, text: '', mode: 0o755 }], start: [] };
  await Promise.all(names.map((host) => work(context as ApplyContext, { host, ...files } as never)));
  return { installed, most, touched: [...(context.touched ?? [])] };
}

it.each<[string, Record<string, Files>, given: string | undefined, used: string]>([
  ['its own', { pi1: { [SECRET_FILE]: 'tk_own' }, pi2: { [SECRET_FILE]: 'tk_other' } }, undefined, 'tk_own'],
  ['another host’s if it has none', { pi1: {}, pi2: {}, pi3: { [SECRET_FILE]: 'tk_third' } }, undefined, 'tk_third'],
  [
    'the next one if a host has more than one line',
    { pi1: {}, pi2: { [SECRET_FILE]: 'tk_a\ntk_b' }, pi3: { [SECRET_FILE]: 'tk_third' } },
    undefined,
    'tk_third',
  ],
  ['the one that the user gives', { pi1: { [SECRET_FILE]: 'tk_own' } }, 'tk_given', 'tk_given'],
])('a host sends messages with %s as its token', async (_which, hosts, notifySecret, used) => {
  const { installed } = await setUp(setUpHostNotices, hosts, { notifySecret });
  expect(Object.keys(installed)).toEqual(['pi1']);
  expect(installed.pi1?.match(/tk_\w+/g)).toEqual([used]);
});

it('a host without secrets for copies gets the valid ones of another host, in a folder for root alone', async () => {
  const secrets = { password: 'pw-1234', s3: 'id-1234\nkey-1234\n', known_hosts: '@cert-authority * damaged-1234\n' };
  const files = Object.fromEntries(Object.entries(secrets).map(([name, text]) => [`${COPIES.folder}/${name}`, text]));
  const { installed, touched } = await setUp(setUpHostSnapshots, { pi1: {}, pi2: files });
  expect([touched, hideKnown('key-1234', '*')]).toEqual([['pi1'], '*']);
  expect(installed.pi1).toContain(`folder\t0700\troot\troot\t${COPIES.folder}\n`);
  expect(installed.pi1?.match(/\w+-1234/g)?.sort()).toEqual(['id-1234', 'key-1234', 'pw-1234']);
});

it('hosts begin their copies one after the other, because all write to the same place', async () => {
  expect(
    await setUp(setUpHostSnapshots, { pi1: {}, pi2: {} }, { copySecrets: { password: 'word' } }, ['pi1', 'pi2']),
  ).toMatchObject({ most: 1 });
});

it('copies to a disk fail only if every host reports that it has none', async () => {
  const password = { [`${COPIES.folder}/password`]: 'word' };
  const absent = { ...password, [COPIES.result]: 'copies: absent 1700000000 There is no disk.' };
  const copied = { [COPIES.result]: 'copies: ok 1700000000 Copied.' };
  await expect(setUp(setUpHostSnapshots, { pi1: absent, pi2: absent, pi3: absent })).rejects.toMatchObject({
    message: 'No host has a disk of its own at /mnt/usb, so nothing is copied.',
    next: [expect.any(String), `sudo ${COPY_FILE} begin`],
  });
  await setUp(setUpHostSnapshots, { pi1: absent, pi2: absent, pi3: copied });
  // Another host may have the disk, and is set up later.
  await setUp(setUpHostSnapshots, { pi1: absent, pi2: absent });
});

it.each([
  ['renewal', 'renew.sh', setUpHostRenewal, ['systemctl enable --now a.timer']],
  ['messages', 'watch.sh', setUpHostNotices, ['rc-service crond start']],
  ['snapshots', 'save.sh', setUpHostSnapshots, []],
  ['copies', 'copy.sh', setUpHostSnapshots, []],
])('a host whose first run for %s fails names the last line of %s', async (_, failing, work, start) => {
  const calls: unknown[] = [];
  const host = fakeTransport('pi1', (script, { args, input, timeoutMs }) => {
    const manifest = String(input)
      .split(/[\0\n]/)
      .filter((line) => /^(folder|set|own|file)\t|^the-login$/.test(line));
    calls.push(script === BOOT ? manifest.join(', ').replaceAll('\t', ' ') : { script, args, timeoutMs });
    return script.includes(`"$1"/${failing}`) ? { code: 1, stdout: 'first\nIt is refused.\n' } : {};
  });
  const context = {
    profile: profileOf({ snapshots: { every: '1d', copies: { to: '/mnt/usb' } } }),
    source: { getHostLogin: async () => 'the-login' },
    notifySecret: '',
    copySecrets: { password: '' },
    transports: new Map([['pi1', host]]),
    touched: new Set(),
    emit: () => undefined,
  } as unknown as ApplyContext;
  const files = failing === 'copy.sh' ? [{ path: COPY_FILE, text: '', mode: 0o755 }] : [];
  const end = await settle(work(context, { host: 'pi1', files, start } as never));
  expect(formatOutcome({ calls, ...end })).toMatchSnapshot();
});
