/** A stand-in for k0s controllers: a real etcd with the files, unit and arguments that k0s's source gives it. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { waitFor } from '../../setup/process.ts';
import { issue } from '../hand-built/pki.ts';
import type { Host } from '../host.ts';
import type { Lab } from '../lab.ts';
import { expireFiles, succeeds } from './faults.ts';
import { grow } from './grow.ts';

const formatUnit = (words: string): string => `[Unit]
Description=k0s - Zero Friction Kubernetes
ConditionFileIsExecutable=/usr/local/bin/k0s
[Service]
StartLimitInterval=5
StartLimitBurst=10
ExecStart=/usr/local/bin/k0s ${words}
RestartSec=10
Delegate=yes
KillMode=process
TimeoutStartSec=0
Restart=always
[Install]
WantedBy=multi-user.target
`;

const formatScript = (words: string): string => `#!/sbin/openrc-run
supervisor=supervise-daemon
command=/usr/local/bin/k0s
command_args="${words.replace(/\S+/g, "'$&'")} "
name=$(basename $(readlink -f $command))
supervise_daemon_args="--stdout /var/log/\${name}.log --stderr /var/log/\${name}.err"
retry="SIGTERM/90/SIGKILL/5"
`;

export async function controlK0s(host: Host, action: 'start' | 'stop' | 'restart'): Promise<void> {
  const usesOpenrc = await host.exists('/run/openrc');
  await host.sh(usesOpenrc ? `rc-service k0scontroller ${action}` : `systemctl ${action} k0scontroller`);
}

async function install(host: Host, data: string): Promise<void> {
  const script = await readFile(join(import.meta.dirname, 'k0s-stand-in.sh'));
  await host.write('/usr/local/bin/k0s', script, { mode: 0o755 });
  await host.write('/etc/k0s/k0s.yaml', `spec:\n  storage:\n    etcd:\n      peerAddress: ${host.address}\n`);
  await host.sh(`id etcd || useradd -r etcd; useradd -r kube-apiserver
    mkdir -p ${data}/bin; mv /usr/local/bin/etcd ${data}/bin/; mv /usr/local/bin/etcd* /opt/
    cp /bin/dash ${data}/bin/kube-apiserver`);
  const option = data === '/var/lib/k0s' ? '' : ` --data-dir=${data}`;
  const words = `controller --config=/etc/k0s/k0s.yaml${option}`;
  if (await host.exists('/run/openrc'))
    return host.write('/etc/init.d/k0scontroller', formatScript(words), { mode: 0o755 });
  await host.write('/etc/systemd/system/k0scontroller.service', formatUnit(words));
  await host.sh('systemctl daemon-reload; systemctl -q enable k0scontroller');
}

/** The hosts need etcd's programs in /usr/local/bin. k0s has no etcdctl, so the test's own is in /opt. */
export async function setUpK0s(lab: Lab, data = '/var/lib/k0s') {
  const pki = `${data}/pki`;
  const pair = (name: string) => ({ certificate: `${pki}/${name}.crt`, key: `${pki}/${name}.key` });
  const client = pair('apiserver-etcd-client');
  const etcdctl = `/opt/etcdctl --cacert ${pki}/etcd/ca.crt --cert ${client.certificate} --key ${client.key}`;
  const ca = await issue(join(lab.controller.home, 'pki'), { name: 'etcd-ca' });
  await grow([lab.host(0), ...lab.hosts.slice(1)], {
    etcdctl: () => etcdctl,
    async start(host, initial) {
      await install(host, data);
      await host.write(`${pki}/etcd/ca.crt`, ca.certificate);
      await host.write(`${pki}/etcd/ca.key`, ca.key, { mode: 0o640 });
      const joining = `--initial-cluster=${initial['initial-cluster']} --initial-cluster-state=existing`;
      await host.write('/root/initial', host === lab.host(0) ? '' : joining);
      await controlK0s(host, 'start');
    },
  });
  const serves = (host: Host) => succeeds(host, `${etcdctl} endpoint health`);
  const files = ['etcd/server', 'etcd/peer', 'apiserver-etcd-client'].map((name) => ({ ...pair(name), ca }));
  return {
    pki,
    serves,
    waitUntilServing: (host: Host) => waitFor(`${host.name} serves`, () => serves(host), 120_000, 500),
    expire: (host: Host) => expireFiles(host, files).apply(),
  };
}
