/** Hosts that write to the owner when the cluster needs help. */
import { describe, expect, it } from 'vitest';
import { sha256 } from '../../../src/base/sha256.ts';
import { NOTIFY } from '../../../src/etcd/host-timers.ts';
import { renderAlertFiles } from '../../../src/features/alerts/host-files.ts';
import { SECRET_FILE } from '../../../src/features/alerts/plan.ts';
import { planUninstall } from '../../../src/features/uninstall/plan.ts';
import { planCluster } from '../../../src/plan/plan.ts';
import { readNotifySettings } from '../../../src/plan/timer-settings.ts';
import type { ActionOf } from '../../../src/plan/types.ts';
import { factsOf, healthyWorld, NOW, rootFile, type World } from '../../plan/fixtures.ts';

const notify = { to: 'ntfy:https://ntfy.sh/homelab', language: 'en' as const };
const SECRET = sha256('tk_1');

async function plan({ input }: World) {
  const { profile, facts } = input;
  if (profile.notify) input.alertFiles = await renderAlertFiles(profile, profile.notify, facts);
  return planCluster(input);
}
const isNotice = (action: { kind: string }): action is ActionOf<'host-notify'> => action.kind === 'host-notify';
const listActions = async (world: World) =>
  (await plan(world)).actions.filter(isNotice).sort((a, b) => a.host.localeCompare(b.host));

const prepared = (settings: Record<string, unknown>) => {
  const world = healthyWorld({ notify: settings });
  world.input.notifySecret = SECRET;
  return world;
};

/** Each host has its timer, with this last result. */
async function worldWith(result: string, settings: Record<string, unknown> = notify): Promise<World> {
  const world = prepared(settings);
  for (const facts of world.input.facts)
    for (const name of ['curl', 'openssl']) facts.files[`/usr/bin/${name}`] = rootFile(`/usr/bin/${name}`, '');
  for (const { host, files } of await listActions(world)) {
    const present = factsOf(world, host).files;
    for (const { path, text } of [...files, { path: NOTIFY.result, text: result }])
      present[path] = rootFile(path, text);
    present[SECRET_FILE] = { ...rootFile(SECRET_FILE, ''), sha256: SECRET };
  }
  delete world.input.notifySecret;
  return world;
}
const WELL = `ok ${NOW / 1000} It watches the cluster.\n`;

describe('the messages by hosts', () => {
  it('begin on every member after all else', async () => {
    const world = prepared(notify);
    const [first, ...others] = await listActions(world);
    expect(others).toHaveLength(2);
    expect(first).toMatchObject({ id: 'host-notify:pi1', round: 4 });
    expect(first?.start).toEqual(['systemctl daemon-reload', 'systemctl enable --now etcd-wizard-notify.timer']);
    const settings = first?.files.find(({ path }) => path === NOTIFY.settings);
    expect(settings).toMatchObject({ mode: 0o600 });
    expect(settings?.text).toContain(`
members='pi1=https://10.0.11.1:2379 pi2=https://10.0.21.1:2379 pi3=https://10.0.31.1:2379'
`);
    expect(settings?.text).toContain('\nservice=ntfy\nurl=https://ntfy.sh\ntopic=homelab\n');
    expect(JSON.stringify(first)).not.toContain(SECRET);
  });

  it.each([
    { to: 'ntfy:https://ntfy.sh/homelab' },
    { to: 'matrix:https://matrix.org/!a/b:matrix.org' },
    { to: 'mail:me@example.org', server: 'smtps://mail.example.org', login: 'hosts' },
    { to: 'mail:me@home.lan', server: 'smtp://[fd00::1]:25' },
    { to: 'webhook' },
    { to: 'command:/usr/local/bin/tell' },
  ])('can be read back from a host after the profile was lost: $to', async (way) => {
    const settings = { ...way, language: 'en' };
    const [first] = await listActions(prepared(settings));
    expect(readNotifySettings(first?.files[0]?.text)).toEqual(settings);
    expect(readNotifySettings('service=smoke\n')).toBeUndefined();
    expect(readNotifySettings()).toBeUndefined();
  });

  it('do not count as switched off before they are there', async () => {
    const world = prepared(notify);
    const name = `${NOTIFY.unit}.timer`;
    for (const { services } of world.input.facts)
      services[name] = { name, exists: false, active: 'inactive', enabled: false, masked: false };
    expect((await plan(world)).findings).toEqual([]);
  });

  it('do not count as switched off after a first setup that failed', async () => {
    const name = `${NOTIFY.unit}.timer`;
    const listFindings = async (result: string) => {
      const world = await worldWith(result);
      for (const { services } of world.input.facts)
        services[name] = { name, exists: true, active: 'inactive', enabled: false, masked: false };
      const { findings, actions } = await plan(world);
      expect(actions).toHaveLength(3);
      return findings.map(({ id }) => id);
    };
    expect(await listFindings('')).toEqual([]);
    expect(await listFindings(`unready ${NOW / 1000} no curl\n`)).toEqual([]);
    expect(await listFindings(WELL)).toContain('not-at-boot');
  });

  it('wait for their secret where no host has it, unless the service needs none', async () => {
    const lost = await plan(healthyWorld({ notify }));
    expect(lost.actions).toEqual([]);
    expect(lost.findings).toMatchObject([{ id: 'notify-secret-missing', severity: 'warn' }]);
    expect(lost.findings[0]?.remedy).toContain('etcd-wizard notify homelab');
    expect(await listActions(healthyWorld({ notify: { ...notify, to: 'command:/root/tell' } }))).toHaveLength(3);
  });

  it.each([
    ['ntfy:http://ntfy.home/homelab', 'tk_1', ['notify-token-unencrypted']],
    ['matrix:http://127.0.0.1.example/!a:home', 'tk_1', ['notify-token-unencrypted']],
    ['ntfy:http://ntfy.home/homelab', '', []],
    ['ntfy:http://127.0.0.1:8080/homelab', 'tk_1', []],
  ])('to %s with the token "%s" get the warnings %j', async (to, token, ids) => {
    const world = prepared({ to });
    world.input.notifySecret = sha256(token);
    expect((await plan(world)).findings.map(({ id }) => id)).toEqual(ids);
  });

  it('end when the profile no longer asks for them, and with the cluster', async () => {
    const world = await worldWith(WELL);
    const removed = planCluster(world.input, {
      replace: (cluster) => planUninstall(cluster, { installedOn: [], removesPackages: false }),
    });
    expect(removed.actions.map(({ id }) => id)).toContain('host-notify-end:pi1');
    delete world.input.profile.notify;
    const { actions } = await plan(world);
    expect(actions.map(({ id }) => id)).toEqual([2, 3, 1].map((n) => `host-notify-end:pi${n}`));
    expect(actions[0]?.why).not.toContain('snapshots');
    expect(actions[0]?.commands).toHaveLength(3);
    expect(actions[0]?.commands.join('\n')).toMatch(
      /disable --now etcd-wizard-notify\.timer[\s\S]*rm -rf \/etc\/etcd-wizard\/notify .* \/run\/etcd-wizard-notify\n/,
    );
  });

  it('start by cron under OpenRC', async () => {
    const world = prepared(notify);
    Object.assign(factsOf(world, 'pi1'), { package: { ...factsOf(world, 'pi1').package, manager: 'apk' } });
    for (const facts of world.input.facts) facts.init = 'openrc';
    const [alpine, other] = await listActions(world);
    expect(alpine?.start).toEqual([]);
    expect(alpine?.files.at(-1)).toMatchObject({ path: '/etc/periodic/15min/etcd-wizard-notify', mode: 0o755 });
    expect(other?.files.at(-1)).toMatchObject({ path: '/etc/cron.d/etcd-wizard-notify', mode: 0o644 });
    expect(other?.files.at(-1)?.text).toMatch(/^\*\/2 \* \* \* \* root \/etc\/etcd-wizard\/notify\/watch\.sh /m);
  });
});
