/** Stand-ins for K3s and RKE2 servers: a real etcd with the files, units and settings that their source gives it. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { Diagnosis } from '../../../src/doctor/types.ts';
import { waitFor } from '../../setup/process.ts';
import { issue } from '../hand-built/pki.ts';
import type { Host } from '../host.ts';
import type { Lab } from '../lab.ts';
import { describeUnit, expireFiles, type Service, stopService, succeeds } from './faults.ts';
import { expectOthers, grow } from './grow.ts';
import { runDoctor, type Site } from './table.ts';

type Program = 'k3s' | 'rke2';

const TOKEN = 'K10-cluster-token';
const SERVICES = { k3s: 'k3s', rke2: 'rke2-server' };
const UNITS = { k3s: '/etc/systemd/system/k3s.service', rke2: '/usr/local/lib/systemd/system/rke2-server.service' };

const formatUnit = (command: string): string => `[Install]
WantedBy=multi-user.target
[Service]
Type=notify
NotifyAccess=all
EnvironmentFile=-/etc/default/%N
KillMode=process
Delegate=yes
TimeoutStartSec=0
Restart=always
RestartSec=5s
ExecStart=/usr/local/bin/${command}
`;

const formatScript = (words: string): string => `#!/sbin/openrc-run
supervisor=supervise-daemon
name=k3s
command="/usr/local/bin/k3s"
command_args="${words} \\
    >>/var/log/k3s.log 2>&1"
output_log=/var/log/k3s.log
error_log=/var/log/k3s.log
pidfile="/var/run/k3s.pid"
respawn_delay=5
respawn_max=0
`;
const UNDER_OPENRC: Service = {
  stop: 'rc-service k3s stop',
  restart: 'rc-service k3s restart',
  hasLooped: `[ "$(grep -c 'fatal.*PEM data' /var/log/k3s.log)" -gt 1 ]`,
};

/** K3s gets its data directory as an argument, quoted as by its installer, and RKE2 from its configuration file. */
async function install(host: Host, program: Program, dataDir: string | undefined): Promise<void> {
  const script = await readFile(join(import.meta.dirname, 'rancher-stand-in.sh'));
  await host.write(`/usr/local/bin/${program}`, script, { mode: 0o755 });
  const words = ['server'];
  const settings = [`node-ip: ${host.address}`, `token: ${TOKEN}`];
  if (program === 'k3s') words.push("'--token'", `'${TOKEN}'`, "'--egress-selector-mode=agent'");
  if (dataDir && program === 'k3s') words.push("'--data-dir'", `'${dataDir}'`);
  if (dataDir && program === 'rke2') settings.push(`data-dir: "${dataDir}"`);
  await host.write(`/etc/rancher/${program}/config.yaml`, `${settings.join('\n')}\n`);
  await host.sh('ln -f /opt/etcd /opt/k3s-server');
  const command = words.join(' \\\n\t');
  if (await host.exists('/run/openrc')) return host.write('/etc/init.d/k3s', formatScript(command), { mode: 0o755 });
  await host.write(UNITS[program], formatUnit(`${program} ${command}`));
  await host.sh(`systemctl daemon-reload; systemctl -q enable ${SERVICES[program]}`);
}

/** The hosts need etcd's programs in /opt. RKE2 also needs a kubelet, and the name of etcd's image in /root/image. */
export async function setUpRancher(lab: Lab, program: Program, dataDir?: string): Promise<Site> {
  const first = lab.host(0);
  const hosts: Site['hosts'] = [first, ...lab.hosts.slice(1)];
  const data = dataDir ?? `/var/lib/rancher/${program}`;
  const tls = `${data}/server/tls/etcd`;
  const unit = (await first.exists('/run/openrc')) ? UNDER_OPENRC : describeUnit(SERVICES[program]);
  const createCa = (name: string) => issue(join(lab.controller.home, 'pki'), { name: `etcd-${name}-ca@1700000000` });
  const cas = { server: await createCa('server'), peer: await createCa('peer') };
  const etcdctl = () => `/opt/etcdctl --cacert ${tls}/server-ca.crt --cert ${tls}/client.crt --key ${tls}/client.key`;
  const serves = () => succeeds(first, `${etcdctl()} endpoint health`);
  await grow(hosts, {
    etcdctl,
    suffix: '-5f3a9c1e',
    async start(host, initial) {
      await install(host, program, dataDir);
      for (const [name, { certificate, key }] of Object.entries(cas)) {
        await host.write(`${tls}/${name}-ca.crt`, certificate);
        await host.write(`${tls}/${name}-ca.key`, key, { mode: 0o600 });
      }
      const lines = Object.entries(initial).map((pair) => pair.join(': '));
      await host.write('/root/initial', lines.join('\n'));
      await host.sh(`chmod 700 ${data}/server; ${unit.restart}`);
    },
  });
  for (const host of hosts) {
    await host.sh(`${unit.stop}; ${unit.restart}`);
    // RKE2's etcd answers while the service is still rewriting its files.
    if (program === 'rke2') await host.sh('systemctl start rke2-server');
    await waitFor('the server is back', () => succeeds(host, `${etcdctl()} endpoint health`), 120_000, 500);
  }

  /** `--fix` changes nothing, and the printed commands do the repair. */
  async function check(diagnosis: Diagnosis): Promise<void> {
    expectOthers(diagnosis, hosts);
    expect(diagnosis.findings.map(({ id }) => id)).not.toContain('listens-elsewhere');
    const before = await first.tree(tls, '/etc');
    const logins = hosts.slice(1).flatMap(({ sshAddress }) => ['--ssh', `pi@${sshAddress}`]);
    const { code, output } = await runDoctor(lab, { hosts }, ...logins, '--fix', '--yes');
    expect(code, output).toBe(5);
    expect(output).not.toContain(TOKEN);
    expect(await first.tree(tls, '/etc')).toBe(before);
    // The PATH of sudo on Red Hat.
    await first.sh('echo "Defaults secure_path=/sbin:/bin:/usr/sbin:/usr/bin" >/etc/sudoers.d/path');
    for (const command of diagnosis.findings[0]?.fix.commands ?? []) await first.sh(command);
    await first.sh('rm /etc/sudoers.d/path');
    await waitFor('the printed commands have helped', serves, 120_000, 500);
  }
  const rotate = `${program} certificate rotate --data-dir ${data}; ${unit.restart}`;
  const revert = async () => (await serves()) || first.sh(rotate);
  const pair = (name: string) => ({ certificate: `${tls}/${name}.crt`, key: `${tls}/${name}.key` });
  const expired = expireFiles(first, [
    { ...pair('server-client'), ca: cas.server },
    { ...pair('client'), ca: cas.server },
    { ...pair('peer-server-client'), ca: cas.peer },
  ]);
  // As rke2-killall.sh does. etcd outlives the service alone.
  const stop = `${unit.stop}; rm -f ${data}/agent/pod-manifests/etcd.yaml; pkill -9 -x etcd; true`;
  const hasLooped =
    program === 'k3s' ? unit.hasLooped : `! pgrep -x etcd && grep -qs 'PEM data' /var/log/pods/*/etcd/[1-9].log`;
  return {
    hosts,
    folders: [tls, `${data}/server/db/etcd/config`],
    serves,
    async check({ warnings }) {
      expect(warnings).toEqual([]);
      const { code, stderr } = await lab.run(['adopt', `pi@${first.sshAddress}`, '--yes']);
      expect(code).not.toBe(0);
      expect(stderr).toMatch(/(?:K3s|RKE2) manages/);
    },
    faults: {
      stopped: { ...stopService(first, { ...unit, stop }), check, revert },
      'crash-looping': {
        cause: 'certificate-not-pem',
        async apply() {
          await first.sh(`: >${tls}/peer-server-client.key; ${unit.restart}`);
          await waitFor('etcd keeps exiting', () => succeeds(first, hasLooped), 180_000, 500);
        },
        check,
        revert,
      },
      expired: { ...expired, check, revert },
    },
    remove: () =>
      Promise.all(
        hosts.map((host) =>
          host.exec(`${stop}; rm -rf ${data} ${UNITS[program]} /var/log/pods/*; systemctl daemon-reload`),
        ),
      ),
  };
}
