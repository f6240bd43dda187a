/** Hosts on which an etcd is already: the package's own, somebody else's, another cluster's; and profiles that became another cluster's. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Result } from '../setup/process.ts';
import type { ProfileOverrides } from './controller.ts';
import { startAgain } from './interruption.ts';
import { Lab } from './lab.ts';
import { expectNothingToDo, findingsOf, stopsOf } from './outcome.ts';

/** Somebody's own etcd under a unit of its own, on the address and port that ours is to have. */
const KV = `[Service]
Type=notify
User=etcd
ExecStart=/usr/bin/etcd --name kv --data-dir /var/lib/etcd/kv --listen-client-urls http://10.77.0.11:2379 --advertise-client-urls http://10.77.0.11:2379
[Install]
WantedBy=multi-user.target
`;

describe('replay of hosts that already run etcd', () => {
  let lab: Lab;
  let profile: string;

  const readFileTrees = () =>
    Promise.all(lab.hosts.map((host) => host.tree('/etc', '/var/backups', '/run/etcd-wizard.lock')));
  const pids = () => Promise.all(lab.hosts.map((host) => host.sh('pgrep -x etcd || true')));
  const replay = (...args: string[]) => lab.run(['replay', profile, '--yes', ...args]);
  const expectExitCode = (result: Result, code: number) =>
    expect(result, result.stdout + result.stderr).toMatchObject({ code });

  /** A replay that stops before it changes anything. */
  async function expectRefusal(path = profile, ...args: string[]) {
    const before = [await readFileTrees(), await pids()];
    const result = await lab.run(['replay', path, '--yes', '--json', ...args]);
    expectExitCode(result, 1);
    expect([await readFileTrees(), await pids()]).toEqual(before);
    return result;
  }

  /** The value of a key in a data directory that no etcd runs on, as pi3's etcd reads it. */
  async function readStoredValue(folder: string, key: string): Promise<string> {
    const script = `cp -a "$1" /tmp/copy
      etcd --data-dir /tmp/copy --force-new-cluster --listen-client-urls http://127.0.0.1:9379 \\
        --advertise-client-urls http://127.0.0.1:9379 --listen-peer-urls http://127.0.0.1:9380 >/dev/null 2>&1 </dev/null &
      ETCDCTL_API=3 etcdctl --endpoints http://127.0.0.1:9379 --dial-timeout 10s --command-timeout 10s \\
        get --print-value-only "$2"
      kill $!; wait $!; rm -rf /tmp/copy`;
    return (await lab.host(2).sh(script, { args: [folder, key] })).trim();
  }

  beforeAll(async () => {
    lab = await Lab.start({ hosts: 3, etcd: ['present', 'package-default', 'package-default'] });
    profile = await lab.controller.profile();
  });
  afterAll(async () => await lab?.stop());

  it('refuses to stop a package’s member that stores a key unless --take-over names its host', async () => {
    await lab.host(2).sh('ETCDCTL_API=3 etcdctl put precious value');
    const refused = await expectRefusal();
    expect(findingsOf(refused).filter(({ id }) => id === 'foreign-etcd')).toHaveLength(1);
    const stop = { id: 'foreign-etcd', hosts: ['pi3'], why: expect.stringContaining('1 key') };
    const remedy = expect.arrayContaining([`etcd-wizard replay ${profile} --take-over pi3`]);
    expect(stopsOf(refused)).toMatchObject([{ ...stop, remedy }]);
    expect(stopsOf(await expectRefusal(profile, '--take-over', 'pi2'))).toMatchObject([stop]);
  });

  it('stops the named member and keeps its data, and stops an empty one without being told to', async () => {
    expectExitCode(await replay('--take-over', 'pi3'), 0);
    for (const host of lab.hosts)
      expect(await host.sh('systemctl is-enabled etcd; systemctl is-active etcd')).toBe('enabled\nactive\n');
    expect(await readStoredValue('/var/lib/etcd/default', 'precious')).toBe('value');
    await expectNothingToDo(lab, profile, '--yes');
  });

  it('moves existing data out of the configured data directory instead of deleting it', async () => {
    await startAgain(lab);
    const own = await lab.controller.profile({ etcd: { dataDir: '/var/lib/etcd/default' } }, { file: 'own.yaml' });
    await lab.host(1).sh('systemctl enable -q --now etcd');
    const done = await lab.run(['replay', own, '--yes']);
    expectExitCode(done, 0);
    expect(done.stdout).toMatch(/pi2 +stop the existing etcd[^\n]*\n +pi2 +move \/var\/lib\/etcd\/default aside\n/);
    const kept = await lab.host(1).sh("find /var/backups/etcd-wizard/homelab -name '*.wal' -printf '%P\\n'");
    expect(kept).toMatch(/^\w+Z\/var-lib-etcd-default\/member\/wal\/\S+\.wal\n$/);
    await expectNothingToDo(lab, own);
  });

  it('refuses another etcd and takes over only one that a systemd unit runs', async () => {
    await startAgain(lab);
    await lab.host(0).write('/etc/systemd/system/kv.service', KV);
    await lab
      .host(0)
      .sh(
        'systemctl daemon-reload; systemctl enable -q --now kv; ETCDCTL_API=3 etcdctl --endpoints http://10.77.0.11:2379 put a b',
      );
    const byHand =
      'cd; exec setsid -f etcd --listen-client-urls http://127.0.0.1:4001 --advertise-client-urls http://127.0.0.1:4001 --listen-peer-urls http://127.0.0.1:4002';
    await lab.host(1).sh('su pi -s /bin/sh -c "$1" >/dev/null 2>&1 </dev/null; sleep 0.5', { args: [byHand] });

    const ofUnit = {
      id: 'foreign-etcd',
      hosts: ['pi1'],
      what: expect.stringMatching(/kv\.service.*\/var\/lib\/etcd\/kv/),
    };
    const ofShell = { id: 'foreign-etcd', hosts: ['pi2'], what: expect.stringContaining('/home/pi/default.etcd') };
    expect(stopsOf(await expectRefusal())).toMatchObject([ofUnit, ofShell]);
    expect(stopsOf(await expectRefusal(profile, '--take-over', 'pi1', '--take-over', 'pi2'))).toMatchObject([ofShell]);
    await lab.host(1).sh('pkill -x -u pi etcd');

    expectExitCode(await replay('--take-over', 'pi1'), 0);
    expect((await lab.host(0).exec('systemctl is-enabled kv; systemctl is-active kv')).stdout).toBe(
      'disabled\ninactive\n',
    );
    await lab.host(0).sh('tar -C /var/lib/etcd/kv -cf /tmp/kv.tar .');
    const copy = await lab.host(0).sh('base64 </tmp/kv.tar');
    await lab.host(2).sh('mkdir /root/kv && base64 -d | tar -C /root/kv -xf -', { input: copy });
    expect(await readStoredValue('/root/kv', 'a')).toBe('b');
    await expectNothingToDo(lab, profile, '--yes');
  });

  const changeHosts = (change: (index: number) => object) =>
    lab.hosts.map(({ name, address }, index) => ({ name, address, ssh: { user: 'pi' }, ...change(index) }));
  it.each<[string, () => ProfileOverrides, string, RegExp]>([
    [
      'another name',
      () => ({ name: 'second' }),
      'other-cluster-runs',
      /name: homelab.*etcd-wizard uninstall homelab.*--take-over pi1 --take-over pi2 --take-over pi3/,
    ],
    [
      'another data directory',
      () => ({ etcd: { dataDir: '/var/lib/etcd/other' } }),
      'data-dir-changed',
      /etcd\.dataDir: \/var\/lib\/etcd\/homelab.*etcd-wizard member replace \S+ pi1/,
    ],
    ['another token', () => ({ etcd: { token: 'other' } }), 'token-changed', /(homelab-\w+).*etcd\.token.*\1/],
    [
      'another peer port',
      () => ({ etcd: { peerPort: 3380 } }),
      'peer-address-changed',
      /10\.77\.0\.11:2380.*10\.77\.0\.11:3380.*etcd-wizard member update/,
    ],
    [
      'DNS names instead of addresses',
      () => ({ hosts: changeHosts((index) => ({ dnsNames: [`etcd.az${index + 1}.home`] })) }),
      'peer-address-changed',
      /etcd\.az1\.home:2380.*addressing/,
    ],
    [
      'one CA for clients and peers',
      () => ({ ca: { peers: 'same' } }),
      'trust-changed',
      /ca\.peers: same.*etcd-wizard certs rotate-ca/,
    ],
    [
      'one host less',
      () => ({ hosts: changeHosts(() => ({})).slice(0, 2) }),
      'member-surplus',
      /etcd-wizard member remove \S+ pi3/,
    ],
    [
      'another host name',
      () => ({ hosts: changeHosts((index) => (index === 2 ? { name: 'pi9' } : {})) }),
      'name-changed',
      /etcd-wizard member replace \S+ pi3 --address 10\.77\.0\.13 --name pi9/,
    ],
  ])('refuses to give a running cluster %s', async (difference, overrides, id, advice) => {
    const path = await lab.controller.profile(overrides(), { file: `${difference.replaceAll(' ', '-')}.yaml` });
    const stops = stopsOf(await expectRefusal(path));
    const expected = stops.filter((stop) => stop.id === id);
    expect(JSON.stringify(expected), JSON.stringify(stops)).toMatch(advice);
    expect(JSON.stringify(stops)).not.toMatch(/member add|undefined|null/);
  });
});
