/** The ways in which people configure and start etcd by hand. */
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { etcdBinaries } from '../../setup/etcd.ts';
import { findKubernetes } from '../../setup/kubernetes.ts';
import { must } from '../../setup/process.ts';
import type { Host } from '../host.ts';
import { extraRepository } from '../image.ts';
import { installKubelet, MANIFEST } from '../kubelet.ts';

export type Settings = Record<string, string>;

export interface Layout {
  version: '3.4' | '3.5' | '3.6';
  /** With OpenRC and BusyBox. */
  isAlpine?: true;
  folder: string;
  /** Endings of certificate and key files. */
  endings: [string, string];
  user: string;
  metricsUrl: string;
  prepare(host: Host): Promise<unknown>;
  /** Edits the settings, but neither reloads nor restarts anything. */
  configure?(host: Host, settings: Settings): Promise<unknown>;
  /** Does not wait for a quorum. */
  start(host: Host, settings: Settings): Promise<unknown>;
  stop(host: Host): Promise<unknown>;
}

async function writeUnit(host: Host, lines: string): Promise<void> {
  const unit = `[Service]\nType=notify\nUser=etcd\nRestart=on-failure\nRestartSec=5\n${lines}\n[Install]\nWantedBy=multi-user.target\n`;
  await host.write('/etc/systemd/system/etcd.service', unit);
}

const withUnit = (configure: NonNullable<Layout['configure']>) => ({
  configure,
  async start(host: Host, settings: Settings) {
    await configure(host, settings);
    await host.sh('systemctl -q enable etcd && systemctl daemon-reload && systemctl start --no-block etcd');
  },
});

const SERVICE = {
  folder: '/etc/etcd/ssl',
  endings: ['.pem', '-key.pem'],
  user: 'etcd',
  // For the test's own quorum check. The printed steps do not use a wildcard address.
  metricsUrl: 'http://0.0.0.0:2381',
  prepare: (host) => host.sh('id etcd || useradd --system etcd'),
  // A leader that stops in order waits for a successor.
  stop: (host) => host.sh('pkill -9 -x etcd; systemctl stop etcd; systemctl reset-failed'),
} satisfies Partial<Layout>;

const toFlags = (settings: Settings): string[] => Object.entries(settings).map(([flag, value]) => `--${flag}=${value}`);

function toYaml(settings: Settings): string {
  const sections = { top: [] as string[], client: ['client-transport-security:'], peer: ['peer-transport-security:'] };
  for (const [flag, value] of Object.entries(settings)) {
    if (/-(?:file|auth)$/.test(flag))
      sections[flag.startsWith('peer-') ? 'peer' : 'client'].push(`  ${flag.replace(/^peer-/, '')}: ${value}`);
    else sections.top.push(`${flag}: '${value}'`);
  }
  return `${Object.values(sections).flat().join('\n')}\n`;
}

async function nameImage(): Promise<string> {
  const output = await must((await etcdBinaries('3.5')).etcd, ['--version']);
  return `registry.k8s.io/etcd:${/etcd Version: (\S+)/.exec(output)?.[1]}-0`;
}

async function installCurl(host: Host): Promise<void> {
  const folder = await extraRepository('bookworm', 'curl');
  for (const name of (await readdir(folder)).filter((each) => each.endsWith('.deb')))
    await host.write(`/root/packages/${name}`, await readFile(join(folder, name)));
  await host.sh(
    'for each in /root/packages/*; do dpkg-deb --fsys-tarfile "$each" | tar -C / --keep-directory-symlink -x; done; ldconfig',
  );
}

const TEMPLATE = '/root/etcd.yaml';
let starts = 0;

export const LAYOUTS = {
  flags: {
    ...SERVICE,
    version: '3.5',
    ...withUnit((host, settings) =>
      writeUnit(host, ['ExecStart=/usr/local/bin/etcd', ...toFlags(settings)].join(' \\\n  ')),
    ),
  },
  yaml: {
    ...SERVICE,
    version: '3.6',
    // The steps prefer curl to etcdctl.
    prepare: (host) => Promise.all([SERVICE.prepare(host), installCurl(host)]),
    ...withUnit(async (host, settings) => {
      await host.write('/etc/etcd/etcd.yml', toYaml(settings));
      await writeUnit(host, 'ExecStart=/usr/local/bin/etcd --config-file /etc/etcd/etcd.yml');
    }),
  },
  variables: {
    ...SERVICE,
    version: '3.4',
    ...withUnit(async (host, settings) => {
      const lines = Object.entries(settings).map(
        ([flag, value]) => `ETCD_${flag.toUpperCase().replaceAll('-', '_')}="${value}"\n`,
      );
      await host.write('/etc/default/etcd', lines.join(''));
      await writeUnit(host, 'EnvironmentFile=/etc/default/etcd\nExecStart=/usr/local/bin/etcd');
    }),
  },
  kubeadm: {
    version: '3.5',
    folder: '/etc/kubernetes/pki/etcd',
    endings: ['.crt', '.key'],
    user: 'root',
    metricsUrl: 'http://127.0.0.1:2381',
    async prepare(host) {
      await installKubelet(host, await nameImage(), { node: true });
      await installCurl(host);
      await host.write('/usr/bin/kubeadm', await readFile(join((await findKubernetes()) ?? '', 'kubeadm')), {
        mode: 0o755,
      });
      await host.sh(
        `systemctl stop kubelet && kubeadm init phase etcd local && mv ${MANIFEST} ${TEMPLATE} && systemctl start kubelet`,
      );
    },
    async start(host, settings) {
      const flags = toFlags(settings).map((flag) => `    - ${flag}\n`);
      // Another manifest is another pod, which the kubelet starts without waiting for the last one's cleanup.
      const manifest = (await host.read(TEMPLATE))
        .replace(/(?: {4}- --.*\n)+/, flags.join(''))
        .replace(/image: .*/, `image: ${await nameImage()}`)
        .replace('  annotations:\n', `$&    start: "${++starts}"\n`);
      await host.write('/etc/kubernetes/next', manifest, { mode: 0o600 });
      await host.sh(`mv /etc/kubernetes/next ${MANIFEST}
        until find /var/log/pods -name 0.log -size +0 -newer ${MANIFEST} | grep -q .; do sleep 0.5; done`);
    },
    stop: (host) => host.sh(`rm -f ${MANIFEST}; sleep 1; while pkill -9 -x etcd; do sleep 1; done`),
  },
} satisfies Record<string, Layout>;

export const ALPINE: Layout = {
  ...SERVICE,
  version: '3.4',
  isAlpine: true,
  prepare: (host) => host.sh('apk add etcd etcd-ctl etcd-openrc'),
  async start(host, settings) {
    await host.write('/etc/etcd/conf.yml', toYaml(settings));
    await host.sh('rc-service etcd start');
  },
  stop: (host) => host.sh('rc-service etcd stop; true'),
};

export type LayoutName = keyof typeof LAYOUTS;
