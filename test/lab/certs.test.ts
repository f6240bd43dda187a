/** Certificates of a running cluster through their life: listed, renewed, and asked for a name. */
import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { listAllWarnings } from '../../src/health/warnings.ts';
import { etcdBinaries } from '../setup/etcd.ts';
import { waitFor } from '../setup/process.ts';
import { ageClient, ageHost } from './expire.ts';
import { Lab } from './lab.ts';
import { expectOldKeysDeleted } from './old-keys.ts';
import { expectHealthy, expectNothingToDo } from './outcome.ts';
import { moveIn } from './own-computer.ts';
import { Screen } from './screen.ts';

describe('certificates of a running cluster', () => {
  let lab: Lab;
  let profile: string;
  /** The controller's state folder of the cluster. */
  let state: string;

  const list = async (...args: string[]) => await lab.run(['certs', 'list', profile, ...args]);
  const renew = async (...args: string[]) => await lab.run(['certs', 'renew', profile, '--yes', ...args]);
  const each = (script: string) => Promise.all(lab.hosts.map((host) => host.sh(script)));
  const pids = () => each('systemctl show -p MainPID --value etcd');
  const fingerprints = () =>
    each('for f in server peer client; do openssl x509 -in /etc/etcd/ssl/$f.pem -noout -fingerprint; done');
  const configuration = () =>
    each('cat /etc/etcd/etcd.conf /etc/systemd/system/etcd.service; cat /etc/etcd/ssl/*ca.pem');

  beforeAll(async () => {
    lab = await Lab.start({ hosts: 3 });
    state = join(lab.controller.home, '.local/state/etcd-wizard/homelab');
    profile = await lab.controller.profile();
    const replay = await lab.run(['replay', profile, '--yes']);
    expect(replay, replay.stderr).toMatchObject({ code: 0 });
  });
  afterAll(async () => await lab?.stop());

  it('are listed with exit code 0 while none is due, without a write on the hosts', async () => {
    const before = await Promise.all(
      lab.hosts.map((host) => host.tree('/etc', '/run/etcd-wizard.lock', '/var/backups')),
    );
    const { code, stdout, stderr } = await list();
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    expect(stdout).toMatch(/^host +certificate +left +expires +issuer +names\n/);
    expect(stdout).toMatch(/pi2 +peer +20 years +\d{4}-\d\d-\d\d +homelab etcd peer CA +10\.\d+\.\d+\.12\n/);
    const { certificates } = JSON.parse((await list('--json')).stdout) as { certificates: { state: string }[] };
    expect(certificates).toHaveLength(12);
    expect(new Set(certificates.map(({ state }) => state))).toEqual(new Set(['fine']));
    expect(
      await Promise.all(lab.hosts.map((host) => host.tree('/etc', '/run/etcd-wizard.lock', '/var/backups'))),
    ).toEqual(before);
  });

  it('are not renewed before they are due', async () => {
    const before = await fingerprints();
    const result = await renew();
    expect(result, result.stderr).toMatchObject({ code: 0 });
    expect(result.stdout).toContain('no certificate is due for renewal');
    expect(await fingerprints()).toEqual(before);
  });

  it('are renewed only on the hosts where they are due, without a restart or another change', async () => {
    for (const host of lab.hosts.slice(0, 2)) await ageHost(host, state, { days: 90, past: 61 });
    const listed = await list();
    expect(listed.code).toBe(2);
    expect(listed.stdout).toMatch(/pi1 +server +28 days, due/);
    expect(listed.stderr).toContain(`etcd-wizard certs renew ${profile}`);
    // Drift that a replay would mend is no business of a renewal.
    await lab.host(0).sh('echo "# by hand" >>/etc/etcd/etcd.conf');
    const [before, running, configured] = [await fingerprints(), await pids(), await configuration()];
    const result = await renew();
    expect(result, result.stderr).toMatchObject({ code: 0 });
    await expectHealthy(lab, profile);
    const after = await fingerprints();
    expect(after.map((prints, index) => prints === before[index])).toEqual([false, false, true]);
    expect([await pids(), await configuration()]).toEqual([running, configured]);
    expect((await list()).code).toBe(0);
    expect(await lab.run(['replay', profile, '--yes'])).toMatchObject({ code: 0 });
  });

  it(
    'leave no private keys in the backups that were replaced long ago',
    () => expectOldKeysDeleted(lab, profile, { settings: '/etc/etcd/etcd.conf', key: '/etc/etcd/ssl/server-key.pem' }),
    120_000,
  );

  it('are renewed for a timer with one line, and in silence when none is due', async () => {
    const renewDue = () => lab.run(['certs', 'renew', profile, '--due']);
    expect(await renewDue()).toMatchObject({ code: 0, stdout: '', stderr: '' });
    await ageClient('root', state, { days: 30, past: 21 });
    await ageHost(lab.host(0), state, { days: 90, past: 61 });
    const line = 'homelab: renewed the certificates of the client root and pi1.\n';
    expect(await renewDue()).toMatchObject({ code: 0, stdout: line, stderr: '' });
    expect((await list()).code).toBe(0);
  });

  it('get the same warnings from health and the doctor shortly before they expire', async () => {
    await ageHost(lab.host(1), state, { days: 90, past: 71 });
    const [health, doctor] = await Promise.all([
      lab.run(['health', profile, '--json']),
      lab.run(['doctor', profile, '--json']),
    ]);
    expect([health.code, doctor.code]).toEqual([0, 0]);
    const lasting = (warnings: string[]) => warnings.filter((each) => !each.includes('responding slowly'));
    const warnings = lasting(listAllWarnings(JSON.parse(health.stdout)));
    expect(warnings.join()).toContain('certificates expire in 18 days (pi2)');
    expect(lasting(JSON.parse(doctor.stdout).warnings)).toEqual(warnings);
  });

  it('are renewed by a timer of the user’s own computer, which catches up on a run that it missed', async () => {
    await ageClient('root', state, { days: 30, past: 21 });
    await ageHost(lab.host(1), state, { days: 90, past: 61 });
    const name = 'etcd-wizard-renew-homelab';
    const computer = await moveIn(lab.host(0), lab.controller.home);
    // pi1 is this computer now, so it must not need its own host key.
    await computer.exec("sed -i '/^pi1,/d' .ssh/known_hosts");
    await lab.host(0).sh('systemctl daemon-reload; systemctl start "user@$(id -u pi)"');
    const timer = await computer.exec('etcd-wizard certs renew ./homelab.yaml --timer --yes');
    expect(timer, timer.stdout + timer.stderr).toMatchObject({ code: 0 });
    // The timer's own Node is gone, as after an update.
    await lab.host(0).sh('mv /usr/local/bin/node /usr/bin/node');
    const readRenewal = async () =>
      JSON.parse((await computer.exec('etcd-wizard health ./homelab.yaml --json')).stdout).renewal.state;
    // As if it had been off since yesterday. The delay is there for the network.
    const missed = await computer.exec(`systemctl --user stop ${name}.timer
      mkdir -p .config/systemd/user/${name}.timer.d
      printf '[Timer]\\nRandomizedDelaySec=0\\n' >.config/systemd/user/${name}.timer.d/now.conf
      touch -d yesterday .local/share/systemd/timers/stamp-${name}.timer
      systemctl --user daemon-reload; systemctl --user start ${name}.timer`);
    expect(missed, missed.stderr).toMatchObject({ code: 0 });
    const line = 'homelab: renewed the certificates of the client root and pi2.';
    await waitFor('a renewal', async () => (await lab.host(0).journal()).includes(line), 60_000, 500);
    await lab.host(1).sh('openssl x509 -noout -checkend 8640000 -in /etc/etcd/ssl/server.pem');
    await waitFor('its record', async () => (await readRenewal()) === 'on', 20_000, 200);
    const removal = await computer.exec('etcd-wizard certs renew ./homelab.yaml --timer --remove');
    expect(removal.stderr).toContain('no longer renews certificates for homelab');
  });

  it('are renewed after the controller’s own client certificate has expired', async () => {
    await ageClient('root', state, { days: 30, past: 31 });
    const listed = await list();
    expect(listed.code).toBe(1);
    expect(listed.stdout).toMatch(/controller +client root +expired/);
    const running = await pids();
    const result = await renew();
    expect(result, result.stdout + result.stderr).toMatchObject({ code: 0 });
    expect(result.stdout).toContain('Clients on other machines keep using their old certificate');
    expect(await pids()).toEqual(running);
    expect((await list()).code).toBe(0);
  });

  it('are renewed when all have expired, as after a clock that jumped', async () => {
    await ageClient('root', state, { days: 30, past: 31 });
    for (const host of lab.hosts) await ageHost(host, state, { days: 30, past: 31 });
    // Present connections stay, new ones are refused.
    await each('systemctl restart --no-block etcd; sleep 2');
    expect((await lab.run(['health', profile, '--once'])).code).not.toBe(0);
    const result = await renew();
    expect(result, result.stdout + result.stderr).toMatchObject({ code: 0 });
    await expectHealthy(lab, profile);
    expect((await list()).code).toBe(0);
  });

  it('are all renewed with --all, one member after the other', async () => {
    const [before, running] = [await fingerprints(), await pids()];
    const dry = await lab.run(['certs', 'renew', profile, '--all', '--dry-run']);
    expect(dry).toMatchObject({ code: 2 });
    expect(dry.stdout).toContain('renewed early');
    expect(await fingerprints()).toEqual(before);
    const result = await renew('--all', '--json');
    expect(result, result.stdout).toMatchObject({ code: 0 });
    const steps = [...result.stdout.matchAll(/"id":"files:(pi\d)".*"state":"(started|done)"/g)].map(
      ([, host, what]) => `${host} ${what}`,
    );
    // In whatever order (the leader is last), each is done before the next begins.
    const order = steps.filter((step) => step.endsWith('started')).map((step) => step.slice(0, 3));
    expect([...order].sort()).toEqual(['pi1', 'pi2', 'pi3']);
    expect(steps).toEqual(order.flatMap((host) => [`${host} started`, `${host} done`]));
    expect((await fingerprints()).some((prints, index) => prints === before[index])).toBe(false);
    expect(await pids()).toEqual(running);
    await expectNothingToDo(lab, profile);
  });

  it('are renewed and exported in the app', async () => {
    expect(await lab.run(['profile', 'import', profile, '--yes'])).toMatchObject({ code: 0 });
    await ageHost(lab.host(0), state, { days: 90, past: 61 });
    const before = await fingerprints();
    const screen = await Screen.shell(lab.controller);
    try {
      await screen.type('$EW; echo status $?');
      await screen.shows(/homelab +● healthy/);
      await screen.press('o');
      await screen.shows(/❯ Troubleshoot/);
      await screen.press('t');
      // Somebody has put others there, which only a look at the host shows.
      await screen.shows(/as installed from this computer[\s\S]*❯ pi1 +server +✓ \d+ years/);
      await screen.press('r');
      await screen.shows(/as found on the hosts[\s\S]*❯ pi1 +server +▲ 28 days, due[\s\S]*3 due: press w to renew/);
      await screen.press('w');
      await screen.shows(/Plan for homelab[\s\S]*y apply/);
      expect(await fingerprints()).toEqual(before);
      await screen.press('y');
      await screen.shows(/✓ Certificates renewed\./, 60_000);
      await screen.press('Enter');
      await screen.shows(/as installed from this computer[\s\S]*pi1 +server +✓ \d+ years/);
      expect(await screen.visible()).not.toContain('due:');
      await screen.press('s');
      await screen.shows(/Folder: \.\/homelab-root/);
      await screen.press('Enter');
      await screen.shows(/✓ Saved\.[\s\S]*Only you can read root-key\.pem \(0600\)/);
      await screen.press('Enter', 'q', 'q', 'q');
      await screen.until(/^status 0$/m);
    } finally {
      await screen.close();
    }
    const after = await fingerprints();
    expect(after.map((prints, index) => prints === before[index])).toEqual([false, true, true]);
    const { mode } = await stat(join(lab.controller.home, 'homelab-root/root-key.pem'));
    expect(mode & 0o777).toBe(0o600);
  });

  it('get the required client and peer names before members start to refuse other names', async () => {
    const requests = await Promise.all([
      buildUnnamedClientRequest('ca', 2379),
      buildUnnamedClientRequest('peer-ca', 2380),
    ]);
    const sendRequests = () => Promise.all(requests.map((args) => lab.controller.exec('curl', args)));
    for (const { stdout, stderr } of await sendRequests()) expect(stdout, stderr).toContain('etcdserver');
    profile = await lab.controller.profile({
      ca: { allowedNames: { client: 'clients.homelab', peer: 'members.homelab' } },
    });
    const running = await pids();
    const first = await lab.run(['replay', profile, '--yes']);
    expect(first, first.stdout + first.stderr).toMatchObject({ code: 4 });
    expect(first.stdout).toContain('This run does not restrict clients on the client port and on the peer port yet');
    expect(await pids()).toEqual(running);
    const second = await lab.run(['replay', profile, '--yes']);
    expect(second, second.stdout + second.stderr).toMatchObject({ code: 0 });
    await expectHealthy(lab, profile);
    expect(await each('tr "\\0" "\\n" </proc/$(pidof etcd)/environ | grep ALLOWED | sort')).toEqual(
      Array(3).fill(
        'ETCD_CLIENT_CERT_ALLOWED_HOSTNAME=clients.homelab\nETCD_PEER_CERT_ALLOWED_HOSTNAME=members.homelab\n',
      ),
    );
    expect((await sendRequests()).map(({ code }) => code === 0)).toEqual([false, false]);
    expect(await lab.host(0).journal('etcd')).toContain('client certificate authentication failed');
    expect(await lab.run(['health', profile, '--once', '--json'])).toMatchObject({ code: 0 });
    await expectNothingToDo(lab, profile);
  });

  it('with required names still work for etcdctl', async () => {
    expect(await lab.run(['certs', 'export', profile, '--client', 'root', '--out', 'root'])).toMatchObject({
      code: 0,
    });
    const { etcdctl } = await etcdBinaries('3.5');
    const files = ['--cacert', 'root/ca.pem', '--cert', 'root/root.pem', '--key', 'root/root-key.pem'];
    const endpoints = lab.hosts.map(({ address }) => `https://${address}:2379`).join(',');
    const health = await lab.controller.exec(etcdctl, ['--endpoints', endpoints, ...files, 'endpoint', 'health']);
    expect(health, health.stderr).toMatchObject({ code: 0 });
  });

  it('are renewed for a stopped member, which the final health check reports', async () => {
    await lab.host(1).sh('systemctl stop etcd');
    const before = await fingerprints();
    const result = await renew('--all');
    expect(result.code).toBe(4);
    expect(result.stderr).toContain('pi2');
    expect((await fingerprints()).some((prints, index) => prints === before[index])).toBe(false);
    const replay = await lab.run(['replay', profile, '--yes']);
    expect(replay, replay.stderr).toMatchObject({ code: 0 });
    expect(replay.stdout).toContain('3 of 3 up');
  });

  it('are listed as recorded for a host that is off', async () => {
    await lab.host(2).shutdown();
    const { code, stdout, stderr } = await list();
    expect(code).toBe(6);
    expect(stdout).toMatch(/pi3 +server +\d+ years \(as recorded\)/);
    expect(stderr).toContain('pi3 could not be checked');
  });

  /** How curl knocks at a port with a certificate of that CA and without a name: from any address such a one is let in. */
  async function buildUnnamedClientRequest(ca: string, port: number): Promise<string[]> {
    const at = (name: string) => join(lab.controller.home, name);
    const run = async (...args: string[]) =>
      expect(await lab.controller.exec('openssl', args)).toMatchObject({ code: 0 });
    const [key, csr, cert] = [at(`${ca}-s.key`), at(`${ca}-s.csr`), at(`${ca}-s.pem`)];
    const curve = [
      '-newkey',
      'ec',
      '-pkeyopt',
      'ec_paramgen_curve:P-256',
      '-nodes',
      '-addext',
      'extendedKeyUsage=clientAuth',
    ];
    await run('req', '-new', ...curve, '-subj', '/CN=stranger', '-keyout', key, '-out', csr);
    const signer = ['-CA', join(state, `${ca}.pem`), '-CAkey', join(state, `${ca}-key.pem`), '-CAcreateserial'];
    await run('x509', '-req', '-in', csr, '-days', '2', '-copy_extensions', 'copy', '-out', cert, ...signer);
    const url = `https://${lab.host(0).address}:${port}/version`;
    return ['-sS', '--http1.1', '-m', '5', '--cacert', join(state, `${ca}.pem`), '--cert', cert, '--key', key, url];
  }
});
