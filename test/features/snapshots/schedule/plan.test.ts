/** Hosts that save the data of their members by themselves. */
import { describe, expect, it } from 'vitest';
import { COPIES, SNAPSHOTS } from '../../../../src/etcd/host-timers.ts';
import { findCopyFailure } from '../../../../src/features/snapshots/copies/failure.ts';
import { hashCopySecrets } from '../../../../src/features/snapshots/copies/plan.ts';
import { renderHostSnapshots } from '../../../../src/features/snapshots/schedule/host-files.ts';
import { planUninstall } from '../../../../src/features/uninstall/plan.ts';
import { planJobRemovals } from '../../../../src/plan/host-jobs.ts';
import { planCluster } from '../../../../src/plan/plan.ts';
import { formatPlan } from '../../../../src/plan/render.ts';
import { readSnapshotSettings } from '../../../../src/plan/timer-settings.ts';
import type { ActionOf } from '../../../../src/plan/types.ts';
import { factsOf, healthyWorld, NOW, newWorld, rootFile, stopsOf, type World } from '../../../plan/fixtures.ts';

const SECONDS = NOW / 1000;
const snapshots = {};

function plan({ input }: World) {
  const { profile, facts } = input;
  if (profile.snapshots)
    input.hostSnapshots = renderHostSnapshots(profile, profile.snapshots, facts, input.copySecrets);
  return planCluster(input);
}
const listActions = (world: World) =>
  plan(world)
    .actions.filter((action): action is ActionOf<'host-snapshots'> => action.kind === 'host-snapshots')
    .sort((a, b) => a.host.localeCompare(b.host));
const readSettings = (action: ActionOf<'host-snapshots'> | undefined) =>
  action?.files.find(({ path }) => path === SNAPSHOTS.settings)?.text ?? '';

/** Each host has its timer, with this last result. */
function worldWith(result: string): World {
  const world = healthyWorld({ snapshots });
  for (const { host, files } of listActions(world))
    for (const { path, text, mode } of [...files, { path: SNAPSHOTS.result, text: result, mode: 0o644 }])
      factsOf(world, host).files[path] = rootFile(path, text, { mode });
  return world;
}

describe('the snapshots by a host', () => {
  it.each([
    { every: '6h', keep: 3, directory: '/mnt/usb' },
    { every: '2d', keep: 30, directory: '/var/backups/etcd-snapshots' },
  ])('can be read back from it after the profile was lost: $every', (settings) => {
    const [first] = listActions(healthyWorld({ snapshots: settings }));
    expect(readSnapshotSettings(readSettings(first))).toEqual(settings);
    expect(readSnapshotSettings('folder=/x\nevery=soon\n')).toBeUndefined();
    expect(readSnapshotSettings()).toBeUndefined();
  });

  it('begin again where the next boot would not start their timer', () => {
    const world = worldWith(`ok ${SECONDS} Saved revision 7.`);
    const name = `${SNAPSHOTS.unit}.timer`;
    const timer = { name, exists: true, active: 'active', masked: false };
    for (const { host, services } of world.input.facts) services[name] = { ...timer, enabled: host !== 'pi2' };
    expect(listActions(world).map(({ host, why }) => `${host}: ${why}`)).toEqual([
      'pi2: Its timer is stopped or disabled.',
    ]);
    expect(formatPlan(plan(world))).toContain(`WARNING: pi2 does not start ${name} at boot.`);
  });

  it('begin on every member, at different hours, once all of them run', () => {
    const { actions } = plan(newWorld({ snapshots }));
    expect(actions.slice(-3).map(({ id, round }) => `${id} ${round}`)).toEqual([
      'host-snapshots:pi1 4',
      'host-snapshots:pi2 4',
      'host-snapshots:pi3 4',
    ]);
    const settings = listActions(healthyWorld({ snapshots })).map(readSettings);
    expect(settings[0]).toContain(`folder=/var/backups/etcd-snapshots/homelab
prefix=homelab-pi1
every=86400
offset=`);
    expect(settings[0]).toContain(`keep=7
programs=/usr/local/bin
data=/var/lib/etcd/homelab
endpoint=https://10.0.11.1:2379
ca=/etc/etcd/ssl/ca.pem
cert=/etc/etcd/ssl/client.pem
key=/etc/etcd/ssl/client-key.pem
`);
    expect(new Set(settings.map((text) => /^offset=(\d+)$/m.exec(text)?.[1])).size).toBe(3);
  });

  it('need no step once they are set up, and one after an interrupted setup or another setting', () => {
    const done = worldWith(`ok ${SECONDS} Saved revision 7.\n`);
    expect(plan(done)).toMatchObject({ actions: [], findings: [] });
    expect(listActions(worldWith(''))).toHaveLength(3);
    const failed = worldWith(`unready ${SECONDS} No cron runs here\n`);
    expect(plan(failed).actions).toEqual([]);
    expect(plan(failed).findings.map(({ id }) => id)).toEqual(Array(3).fill('host-snapshot-failed'));
    Object.assign(failed.input, { allowed: { requiresBackups: true }, retriesBackups: true });
    expect(listActions(failed)[0]?.why).toBe('The last attempt failed. No cron runs here.');
    expect(plan(failed).findings).toEqual([]);
    if (done.input.profile.snapshots) done.input.profile.snapshots.keep = 3;
    expect(listActions(done).map(readSettings)[0]).toContain('keep=3\n');
  });

  it('have another reason for a changed job than for a new one', () => {
    const world = worldWith(`ok ${SECONDS} Saved revision 7.\n`);
    if (world.input.profile.snapshots) world.input.profile.snapshots.keep = 3;
    expect(listActions(world)[0]?.why).not.toContain('snapshots: false');
    expect(listActions(healthyWorld({ snapshots }))[0]?.why).toContain('snapshots: false');
  });

  it('end when the profile no longer asks for them, and the files stay', () => {
    const world = worldWith(`ok ${SECONDS} Saved revision 7.\n`);
    world.input.profile.snapshots = false;
    const { actions } = plan(world);
    expect(actions.map(({ id }) => id)).toEqual([2, 3, 1].map((n) => `host-snapshots-end:pi${n}`));
    expect(actions[0]?.why).toContain('Existing snapshots stay in /var/backups/etcd-snapshots/homelab.');
    expect(actions[0]?.commands.join('\n')).toMatch(/rm -rf \/etc\/etcd-wizard\/snapshots /);
    expect(actions[0]?.commands.join('\n')).not.toContain('/var/backups');
  });

  it('end with the cluster', () => {
    const world = worldWith(`ok ${SECONDS} Saved revision 7.\n`);
    const { actions } = planCluster(world.input, {
      replace: (cluster) => planUninstall(cluster, { installedOn: [], removesPackages: false }),
    });
    expect(actions.map(({ id }) => id)).toContain('host-snapshots-end:pi1');
  });

  it('start by cron under OpenRC', () => {
    const world = healthyWorld({ snapshots });
    Object.assign(factsOf(world, 'pi1'), { package: { ...factsOf(world, 'pi1').package, manager: 'apk' } });
    for (const facts of world.input.facts) facts.init = 'openrc';
    const [alpine, other] = listActions(world);
    expect(alpine?.files.at(-1)).toMatchObject({ path: '/etc/periodic/hourly/etcd-wizard-snapshot', mode: 0o755 });
    expect(alpine?.files.at(-1)?.text).toMatch(/\n\(sleep \d+; exec \S+\/save\.sh\) >\/dev\/null 2>&1 &\n$/);
    expect(other?.files.at(-1)?.path).toBe('/etc/cron.hourly/etcd-wizard-snapshot');
  });

  describe('need etcdutl from etcd 3.6 on', () => {
    /** Alpine, before its package is installed. */
    function alpine(changes: Record<string, unknown>, candidate = '3.6.11-r2', more = {}): World {
      const world = newWorld({ snapshots, ...changes });
      for (const facts of world.input.facts) {
        delete facts.etcd;
        Object.assign(facts, { init: 'openrc', package: { manager: 'apk', name: 'etcd', candidate, ...more } });
      }
      return world;
    }

    it('but a cluster whose package lacks it is built anyway', () => {
      expect(stopsOf(plan(alpine({})))).toBe('');
      const missing = plan(alpine({})).findings.find(({ id }) => id === 'etcdutl-missing');
      expect(missing).toMatchObject({ severity: 'warn', hosts: ['pi1', 'pi2', 'pi3'] });
      expect(missing?.remedy.join('\n')).toMatch(/etcd\.install: archive[\s\S]*apk add etcd-utl/);
    });

    it.each([
      ['the package is older', alpine({}, '3.5.24-r1')],
      ['its own package is in the lists', alpine({}, '3.7.4-r0', { optional: true })],
      ['no snapshots are wanted', alpine({ snapshots: false })],
    ])('but not if %s', (_, world) => {
      expect(plan(world).findings.map(({ id }) => id)).not.toContain('etcdutl-missing');
    });

    it('and a running cluster is only warned', () => {
      const world = healthyWorld({ snapshots });
      for (const facts of world.input.facts) facts.etcd = { path: '/usr/bin/etcd', version: '3.6.11' };
      const find = () => plan(world).findings.find(({ id }) => id === 'etcdutl-missing');
      expect(find()).toMatchObject({
        severity: 'warn',
        what: 'pi1, pi2 and pi3 would be unable to take snapshots: etcdutl is missing.',
        why: 'Since etcd 3.6, only etcdutl can read and restore snapshots.',
        remedy: [
          expect.stringContaining('etcd.install: archive'),
          'Or copy etcdutl from an etcd release to /usr/local/bin on the host.',
        ],
      });
      for (const facts of world.input.facts) facts.etcdutl = true;
      expect(find()).toBeUndefined();
    });

    it('which counts beside an etcd that is not on the PATH', () => {
      const world = newWorld({ snapshots, etcd: { install: 'present', program: '/opt/etcd/etcd' } });
      for (const facts of world.input.facts) facts.etcd = { path: '/opt/etcd/etcd', version: '3.6.11' };
      factsOf(world, 'pi2').files['/opt/etcd/etcdutl'] = rootFile('/opt/etcd/etcdutl');
      expect(plan(world).findings.find(({ id }) => id === 'etcdutl-missing')?.hosts).toEqual(['pi1', 'pi3']);
    });
  });

  describe('with copies elsewhere', () => {
    const to = 'ssh://backup@nas.home/srv/etcd';
    const copySecrets = hashCopySecrets({ password: 'x\n' });
    /** Each host has its timer, its secrets and these results of copies. */
    const worldOf = (results: Record<string, string>) => {
      const world = healthyWorld({ snapshots: { copies: { to } } });
      world.input.copySecrets = copySecrets;
      for (const { host, files } of listActions(world))
        for (const { path, text, mode } of [
          ...files,
          { path: SNAPSHOTS.result, text: `ok ${SECONDS} Saved.\n`, mode: 0o644 },
          {
            path: COPIES.result,
            mode: 0o644,
            text: results[host] ?? `copies: ok ${SECONDS} Copied.\ncopied: ${SECONDS} x.db\n`,
          },
        ])
          factsOf(world, host).files[path] = rootFile(path, text, { mode });
      for (const facts of world.input.facts)
        for (const [path, sum] of Object.entries(copySecrets))
          facts.files[path] = { ...rootFile(path, ''), sha256: sum };
      return world;
    };

    it('are planned with their place, and need no step once they are set up', () => {
      const world = healthyWorld({ snapshots: { copies: { to } } });
      world.input.copySecrets = copySecrets;
      const [first] = listActions(world);
      expect(first?.title).toContain(`with a copy in ${to}`);
      expect(readSnapshotSettings(readSettings(first))).toMatchObject({ copies: { to, keep: 30 } });
      expect(plan(worldOf({}))).toMatchObject({ actions: [], findings: [] });
    });

    it('begin again after a first attempt that failed, and with another password', () => {
      const failed = worldOf({ pi1: `copies: unready ${SECONDS} No route to host\n` });
      expect(listActions(failed).map(({ host, why }) => `${host}: ${why}`)).toEqual([
        'pi1: The last attempt failed. No route to host.',
      ]);
      const other = worldOf({});
      other.input.copySecrets = hashCopySecrets({ password: 'y\n' });
      expect(listActions(other)).toHaveLength(3);
    });

    it.each([
      [
        'no host could copy for two days',
        `copies: failed ${SECONDS} The disk is full\ncopied: ${SECONDS - 180_000} x.db\n`,
        'The disk is full.',
      ],
      ['no host has the disk', `copies: absent ${SECONDS} There is none\n`, 'No host has a separate disk'],
      [
        'their timers stand still',
        `copies: ok 1 Copied.\ncopied: ${SECONDS - 400_000} x.db\n`,
        'The latest copy contains data from',
      ],
    ])('are reported when %s', (_, result, why) => {
      const { findings } = plan(worldOf({ pi1: result, pi2: result, pi3: result }));
      expect(findings[0]).toMatchObject({ id: 'copies-failed', severity: 'warn', why: expect.stringContaining(why) });
    });

    it('are not missed while the host with the disk does not answer', () => {
      const absent = { state: 'absent', at: NOW, text: '' } as const;
      const judge = (hosts: number) => findCopyFailure(new Map([['pi1', absent]]), { every: '1d' }, NOW, hosts);
      expect(judge(2)).toBeUndefined();
      expect(judge(1)).toContain('No host has a separate disk');
    });

    it('are left to one host, while another one fails', () => {
      expect(plan(worldOf({ pi2: `copies: failed ${SECONDS} It is off\n` })).findings).toEqual([]);
    });

    it('end, and the hosts forget their login but not the password', () => {
      const world = worldOf({});
      if (world.input.profile.snapshots) delete world.input.profile.snapshots.copies;
      const [first] = listActions(world);
      expect(first?.start[0]).toBe(
        'rm -f /etc/etcd-wizard/snapshots/copies/ssh-key /etc/etcd-wizard/snapshots/copies/s3',
      );
      world.input.profile.snapshots = false;
      expect(plan(world).actions[0]?.commands.join('\n')).toMatch(
        /cp -p \S+\/password \S+\/copies-password[^\n]*\nrm -rf/,
      );
      expect(plan(world).actions[0]?.why).toMatch(/The password for the copies stays in \S+\/copies-password\.$/);
    });

    it('take their password from a host that leaves the cluster', () => {
      const commands = planJobRemovals(
        worldOf({}).input,
        { name: 'pi3', facts: factsOf(worldOf({}), 'pi3') },
        '',
      )[0]?.commands.join('\n');
      expect(commands).not.toContain('cp ');
      expect(commands).toMatch(/rm -f \S+\/copies-password\nrm -rf \/etc\/etcd-wizard\/snapshots /);
    });
  });
});

describe('a disk in /etc/fstab that is not mounted', () => {
  const BACKUPS = { directory: '/mnt/usb' };
  const COPIED = { copies: { to: '/mnt/usb' } };
  const ALL = ['pi1', 'pi2', 'pi3'];

  it.each<[string, object, { isScheduling?: true; mountedOn?: string[]; idle?: string[] }, string[]]>([
    ['stops "snapshot schedule" if it is for backups', BACKUPS, { isScheduling: true }, [`stop ${ALL}`]],
    ['names only the hosts without it', BACKUPS, { isScheduling: true, mountedOn: ['pi1'] }, ['stop pi2,pi3']],
    ['stops nothing once it is mounted', BACKUPS, { isScheduling: true, mountedOn: ALL }, []],
    ['stops no other run', BACKUPS, {}, [`warn ${ALL}`]],
    ['is left to the host if it is an automount disk', BACKUPS, { isScheduling: true, idle: ['/mnt/usb'] }, []],
    ['stops "snapshot schedule" if it is for copies', COPIED, { isScheduling: true }, [`stop ${ALL}`]],
    ['is needed on only one host for copies', COPIED, { isScheduling: true, mountedOn: ['pi3'] }, []],
  ])('%s', (_title, settings, { isScheduling, mountedOn = [], idle = [] }, expected) => {
    const world = healthyWorld({ snapshots: settings });
    if (isScheduling) world.input.allowed = { requiresBackups: true };
    for (const facts of world.input.facts) {
      const mounted = mountedOn.includes(facts.host) ? ['/', '/mnt/usb'] : ['/'];
      facts.mountPoints = { mounted, inFstab: ['/mnt/usb'], idle };
    }
    const findings = plan(world).findings.filter(({ id }) => id === 'folder-disk-missing');
    expect(findings.map(({ severity, hosts }) => `${severity} ${hosts}`)).toEqual(expected);
  });
});
