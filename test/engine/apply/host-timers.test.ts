/** What a host needs to work by itself: passwords and tokens of the user, of the host or of another one, and its turn. */
import { afterEach, expect, it } from 'vitest';
import { forgetKnown, hideKnown } from '../../../src/base/secrets/known.ts';
import type { ApplyContext } from '../../../src/engine/options.ts';
import { COPIES } from '../../../src/etcd/host-timers.ts';
import { setUpHostRenewal } from '../../../src/features/certs/host-renewal/job.ts';
import { COPY_FILE } from '../../../src/features/snapshots/copies/plan.ts';
import { setUpHostSnapshots } from '../../../src/features/snapshots/schedule/job.ts';
import BOOT from '../../../src/hosts/scripts/boot.sh';
import { profileOf } from '../../etcd/fixtures.ts';
import { fakeTransport } from '../../support/fake-transport.ts';
import { formatOutcome, settle } from '../outcome.ts';
import { setUp } from './set-up-job.ts';

afterEach(forgetKnown);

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
    message: 'No host has a separate disk mounted at /mnt/usb, so nothing is copied.',
    next: [expect.any(String), `sudo ${COPY_FILE} begin`],
  });
  await setUp(setUpHostSnapshots, { pi1: absent, pi2: absent, pi3: copied });
  // Another host may have the disk, and is set up later.
  await setUp(setUpHostSnapshots, { pi1: absent, pi2: absent });
});

it.each([
  ['renewal', 'renew.sh', setUpHostRenewal, ['systemctl enable --now a.timer']],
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
    copySecrets: { password: '' },
    transports: new Map([['pi1', host]]),
    touched: new Set(),
    emit: () => undefined,
  } as unknown as ApplyContext;
  const files = failing === 'copy.sh' ? [{ path: COPY_FILE, text: '', mode: 0o755 }] : [];
  const end = await settle(work(context, { host: 'pi1', files, start } as never));
  expect(formatOutcome({ calls, ...end })).toMatchSnapshot();
});
