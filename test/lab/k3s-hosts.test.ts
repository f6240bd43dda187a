/** What connecting and disconnecting K3s does to its hosts. K3s itself is a fake: its files, and a service that sleeps. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { sha256 } from '../../src/base/sha256.ts';
import { limitGroup } from './cgroup.ts';
import { DROP_INS } from './fake-k3s.ts';
import { USERS } from './image.ts';
import { Lab } from './lab.ts';
import { buildCluster, pasteAll, runWizard } from './paste.ts';
import { findRelease, VERSION_1_1 } from './releases.ts';

const CONNECT = 'handoff k3s homelab --hosts pi1,pi2,pi3 --yes';
const UNINSTALL = 'uninstall homelab --confirm homelab --yes';
const KEY = '/etc/rancher/k3s/etcd/client-key.pem';
const SERVER_TOKEN = '/var/lib/rancher/k3s/server/token';

describe('the hosts of K3s', { timeout: 400_000 }, () => {
  let lab: Lab;
  const run = (line: string, code = 0) => runWizard(lab, line, code);
  const server = () => lab.host(0);
  /** With the command on several lines, as the installer writes it. */
  const startFake = async (service: string, ...words: string[]) => {
    const command = ['/usr/local/bin/k3s', ...words].join(' \\\n\t');
    await server().write(
      `/etc/systemd/system/${service}.service`,
      `[Service]\nExecStart=${command}\n[Install]\nWantedBy=multi-user.target\n`,
    );
    await server().sh(`systemctl daemon-reload && systemctl -q enable --now ${service}`);
  };
  const etcdctl = (command: string) =>
    server().sh(
      `cd /etc/etcd/ssl && etcdctl --endpoints https://${server().address}:2379 --cacert ca.pem --cert client.pem --key client-key.pem ${command}`,
    );

  beforeAll(async () => {
    lab = await Lab.start({ etcd: '3.5' });
    await buildCluster(lab);
    await server().write('/usr/local/bin/k3s', '#!/bin/sh\nexec sleep infinity\n', { mode: 0o755 });
  });
  afterAll(async () => await lab?.stop());

  it.each([
    ['k3s-has-data', 'k3s', ['server', "'--data-dir'", "'/mnt/ssd/k3s'"]],
    ['k3s-has-data', 'k3s-second', ['server']],
    ['k3s-agent', 'k3s-agent', ['agent']],
  ])('stop the plan with %s if %s has run', async (id, service, words) => {
    await startFake(service, ...words);
    expect(await run(`${CONNECT} --json`, 1)).toContain(`"id":"${id}"`);
    await server().sh(
      `systemctl -q disable --now ${service}; rm /etc/systemd/system/${service}.service; systemctl daemon-reload`,
    );
  });

  it('need curl', async () => {
    expect(await run(`${CONNECT} --dry-run --json`, 2)).toContain('"k3s-needs-curl"');
    for (const host of lab.hosts) await host.sh('ln -s /bin/false /usr/local/bin/curl');
  });

  it('are connected with a tenth of a core each', async () => {
    for (const { ns } of lab.hosts) await limitGroup(ns, 0.1);
    try {
      expect(await run(CONNECT)).toContain('Checked on pi1, pi2 and pi3');
    } finally {
      for (const { ns } of lab.hosts) await limitGroup(ns, 2);
    }
  });

  it('follow a rotated token, and an export without it says so', async () => {
    await startFake('k3s', 'server');
    await lab.host(2).write(SERVER_TOKEN, 'K10ab::server:rotated\n');
    await server().write(SERVER_TOKEN, 'K10ab::server:former\n');
    await etcdctl(`put /bootstrap/${sha256('rotated').slice(0, 12)} encrypted`);
    await lab.controller.exec('sh', ['-c', 'umask 077; echo a long passphrase for the pack >passphrase']);
    const pack = async (file: string) =>
      (await lab.run(['profile', 'export', 'homelab', file, '--with-state', '--passphrase-file', 'passphrase'])).stderr;
    expect(await pack('first')).toContain('etcd-wizard replay homelab');
    expect(await run('replay homelab --yes')).not.toContain('server:rotated');
    expect(await pack('second')).not.toContain('▲');
    expect(await server().sh(`grep -h ^token: ${DROP_INS}/*`)).toContain(':rotated');
  });

  it('get no token that does not open a restored snapshot', async () => {
    await etcdctl('del /bootstrap/ --prefix');
    await etcdctl(`put /bootstrap/${sha256('lost').slice(0, 12)} encrypted`);
    const [file] = /\/\S+\.db/.exec(await run('snapshot save homelab')) ?? [];
    const printed = await run(`snapshot restore homelab ${file} --over homelab --yes --json`);
    for (const part of ['"k3s-token-unknown"', '"client-restore"', 'systemctl restart k3s'])
      expect(printed).toContain(part);
    await server().write('/etc/rancher/k3s/config.yaml', 'token: "lost"\n');
    await run('replay homelab --yes');
    expect(await lab.host(1).sh(`grep -h ^token: ${DROP_INS}/*`)).toBe('token: "lost"\n');
  });

  it('move their newer password file aside after a restore from before a token rotation', async () => {
    const passwords = '/var/lib/rancher/k3s/server/cred/passwd';
    await lab.host(1).write(SERVER_TOKEN, 'K10ab::server:lost\n');
    for (const host of lab.hosts) await host.write(passwords, 'has the token\n');
    const [file] = /\/\S+\.db/.exec(await run('snapshot save homelab')) ?? [];
    const printed = await run(`snapshot restore homelab ${file} --over homelab --yes`);
    await pasteAll(lab, printed.slice(printed.lastIndexOf('The data was restored')));
    expect(await Promise.all(lab.hosts.map((host) => host.exists(passwords))), printed).toEqual([false, true, false]);
    await lab.host(1).sh('rm -r /var/lib/rancher/k3s');
  });

  it('are disconnected by an uninstall, which leaves K3s unable to start on SQLite', async () => {
    await run(UNINSTALL);
    for (const host of lab.hosts)
      await host.sh(`test ! -e ${KEY} && ls /var/backups/etcd-wizard/homelab/*/*k3s*client-key.pem`);
    await server().sh(
      `! systemctl -q is-active k3s && ! systemctl -q is-enabled k3s && grep -r datastore-endpoint ${DROP_INS}`,
    );
    await lab.host(1).sh(`! grep -r -e datastore -e token ${DROP_INS}`);
  });

  it('are connected to the next cluster, also over the files that 1.1.0 leaves', async () => {
    const rebuild = async () => {
      await lab.controller.exec('sh', ['-c', 'rm -r .config/etcd-wizard .local/state/etcd-wizard/homelab']);
      await buildCluster(lab, { snapshots: undefined });
      await pasteAll(lab, (await run(CONNECT)).replace(/.*get\.k3s\.io.*/g, ''));
      await server().sh('systemctl is-active k3s && systemctl is-enabled k3s');
    };
    await rebuild();
    const released = (await findRelease(VERSION_1_1)) ?? expect.fail('1.1.0 is not in the history');
    const env = { ETCD_WIZARD_SUDO_PASSWORD: USERS.pat.password };
    expect(await lab.controller.exec(process.execPath, [released, ...UNINSTALL.split(' ')], { env })).toMatchObject({
      code: 0,
    });
    expect(await server().exists(KEY)).toBe(true);
    await rebuild();
  });

  it('are disconnected on request, and stay so', async () => {
    await run('handoff k3s homelab --disconnect --yes');
    await run('plan homelab');
    expect(await server().exists(KEY)).toBe(false);
  });
});
