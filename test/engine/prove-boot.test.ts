import { expect, it } from 'vitest';
import type { HostFacts } from '../../src/base/facts.ts';
import { verifyBoot } from '../../src/engine/verify/boot.ts';
import { SNAPSHOTS } from '../../src/etcd/host-timers.ts';
import type { Transport } from '../../src/hosts/transport.ts';
import { ClusterState } from '../../src/state/cluster.ts';
import { profileOf } from '../etcd/fixtures.ts';
import { createFolderPerTest, folder } from '../hosts/shells.ts';
import { JOBS } from '../plan/fixtures.ts';
import { fakeTransport } from '../support/fake-transport.ts';

/** Two jobs, both enabled by a schedule of snapshots. */
const jobs = JOBS.filter(({ timer }) => timer === SNAPSHOTS).flatMap((job) => [
  job,
  { ...job, timer: { ...SNAPSHOTS, unit: 'other' } },
]);

createFolderPerTest();

interface Host {
  init?: 'systemd' | 'openrc';
  privilege?: Transport['privilege'];
  /** What its next boot does not start. */
  prints?: string;
  /** Its service before it was adopted. */
  former?: string;
  /** What the facts after the run say about etcd's service. */
  enabled?: boolean;
}

/** @returns what was asked, and the error */
async function verify(
  { init, privilege = 'sudo', prints = '', former, enabled }: Host,
  profile: Record<string, unknown> = {},
) {
  const state = new ClusterState(folder, 'homelab');
  if (former) await state.saveAdopted({ pi2: { service: former, settings: {} } }, 0);
  const asked: string[] = [];
  const host = fakeTransport('pi2', (_, { args = [] }) => {
    asked.push(...args);
    return { stdout: prints };
  });
  const options = { profile: profileOf(profile), state, jobs, signal: new AbortController().signal };
  const transports = new Map([['pi2', Object.assign(host, { init, privilege })]]);
  const facts = { host: 'pi2', services: { etcd: { enabled } } } as unknown as HostFacts;
  const error = await verifyBoot(options, transports, enabled === undefined ? [] : [facts]).then(
    () => undefined,
    (thrown: unknown) => thrown,
  );
  return { asked, error };
}
const TIMERS = { snapshots: {} };
const [SAVE, OTHER] = ['etcd-wizard-snapshot.timer', 'other.timer'];

it.each<[string, Host, object, string[]]>([
  ['the service of its member', {}, {}, ['etcd']],
  ['that of OpenRC, which is also what a host prints besides', { init: 'openrc', prints: 'motd\n' }, {}, ['etcd']],
  ['the timers of systemd', {}, TIMERS, ['etcd', SAVE, OTHER]],
  ['no timers under OpenRC, where cron starts them', { init: 'openrc' }, TIMERS, ['etcd']],
  ['an adopted member whose service has our name', { former: 'etcd' }, {}, ['etcd']],
  ['nothing of one whose service has another name', { former: 'etcd3', prints: 'etcd\n' }, {}, []],
  ['nothing that the facts have just confirmed', { enabled: true }, {}, []],
  ['a service that is disabled in the facts', { enabled: false }, {}, ['etcd']],
  ['timers that the facts do not confirm', { enabled: true }, TIMERS, ['etcd', SAVE, OTHER]],
])('asks for %s', async (_, host, profile, expected) => {
  expect(await verify(host, { ...profile })).toEqual({ asked: expected, error: undefined });
});

it.each<[string, Host, object, string, string[]]>([
  ['the member', { prints: 'etcd\n' }, {}, 'etcd', ['sudo systemctl enable etcd.service']],
  [
    'it under OpenRC',
    { init: 'openrc', privilege: 'doas', prints: 'etcd\n' },
    {},
    'etcd',
    ['doas rc-update add etcd default'],
  ],
  [
    'it and a timer',
    { privilege: 'root', prints: `etcd\n${OTHER}\n` },
    TIMERS,
    `etcd, ${OTHER}`,
    ['systemctl enable etcd.service', `systemctl enable --now ${OTHER}`],
  ],
])('fails with the commands that enable %s', async (_, host, profile, names, commands) => {
  expect((await verify(host, { ...profile })).error).toMatchObject({
    code: 'proof',
    host: 'pi2',
    message: `pi2 does not start ${names} at boot.`,
    next: ['On that host:', ...commands],
  });
});
