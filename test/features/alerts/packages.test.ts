/** The packages that the hosts' timers need are a step of the plan. */
import { expect, it } from 'vitest';
import { renderAlertFiles } from '../../../src/features/alerts/host-files.ts';
import { renderHostSnapshots } from '../../../src/features/snapshots/schedule/host-files.ts';
import { planCluster } from '../../../src/plan/plan.ts';
import { factsOf, healthyWorld, rootFile } from '../../plan/fixtures.ts';

it('installs all missing tools of a host in one step before its timers', async () => {
  const world = healthyWorld({
    notify: { to: 'ntfy:https://ntfy.sh/homelab' },
    snapshots: { copies: { to: 'ssh://backup@nas.lan/etcd' } },
  });
  const { input } = world;
  const { profile, facts } = input;
  const has = (host: string, ...tools: string[]) => {
    for (const tool of tools) factsOf(world, host).files[`/usr/bin/${tool}`] = rootFile(`/usr/bin/${tool}`, '');
  };
  has('pi1', 'openssl');
  has('pi2', 'openssl', 'curl', 'restic', 'ssh');
  input.notifySecret = 'checksum';
  input.copySecrets = {};
  if (profile.notify) input.alertFiles = await renderAlertFiles(profile, profile.notify, facts);
  if (profile.snapshots)
    input.hostSnapshots = renderHostSnapshots(profile, profile.snapshots, facts, { password: 'x' });

  const { actions } = planCluster(input);
  expect(actions.filter(({ host }) => host === 'pi1')).toMatchObject([
    { title: 'install restic, openssh-client and curl', commands: ['apt-get install restic openssh-client curl'] },
    { kind: 'host-snapshots' },
    { kind: 'host-notify' },
  ]);
  expect(actions.filter(({ host }) => host === 'pi2').map(({ kind }) => kind)).toEqual([
    'host-snapshots',
    'host-notify',
  ]);
});
