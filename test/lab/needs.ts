/** What the lab's tests download, in addition to `../setup/needs.ts`. */
import { arm64Obstacle } from '../../scripts/prerequisites.mjs';
import { packContainerRuntime } from '../setup/container-runtime.ts';
import { etcdBinaries } from '../setup/etcd.ts';
import { buildCrictl } from '../setup/go-programs.ts';
import { ALWAYS, type Need, DOWNLOADS as SHARED_DOWNLOADS } from '../setup/needs.ts';
import { hasNodePackage } from '../setup/node-package.ts';
import { must } from '../setup/process.ts';
import { emulatedLibraries } from './emulator.ts';
import {
  aptRepository,
  dockerLayer,
  dropbearLayer,
  extraRepository,
  imageLayers,
  MAIL_SERVER,
  pythonLayer,
} from './image.ts';
import * as releases from './releases.ts';
import { windowsDisk } from './windows.ts';

export { BUILDS } from '../setup/needs.ts';

const PACKAGES = ['cron', 'curl', 'restic', 'vip-manager', 'python3-etcd3', 'ufw', 'nftables', 'iptables-persistent'];

async function prepareContainerRuntime(): Promise<void> {
  const { etcd } = await etcdBinaries('3.5');
  const version = /etcd Version: (\S+)/.exec(await must(etcd, ['--version']))?.[1] ?? '';
  await packContainerRuntime(`registry.k8s.io/etcd:${version}-0`);
}

async function prepareArm64(): Promise<void> {
  if (arm64Obstacle() !== undefined) return;
  await aptRepository('bookworm', 'arm64');
  await imageLayers('bookworm', 'none', 'openrc', 'arm64');
  await etcdBinaries('3.5', 'arm64');
  await emulatedLibraries('arm64');
  hasNodePackage('arm64');
}

export const DOWNLOADS: Need[] = [
  [ALWAYS, () => imageLayers('bookworm', 'present')],
  [/'trixie'|'raspberry-pi'|'ubuntu'/, () => imageLayers('trixie', 'present')],
  [/'openrc'/, () => imageLayers('bookworm', 'present', 'openrc')],
  ...SHARED_DOWNLOADS,
  // In a path, these words name folders.
  ...(['consumers', 'clients', 'rpm', 'alpine', 'raspberry-pi', 'ubuntu'] as const).map(
    (variant): Need => [new RegExp(`(?<!join\\([^)]*)'${variant}'`), () => imageLayers('bookworm', variant)],
  ),
  [/\bpython: /, () => pythonLayer('bookworm')],
  [/\bdropbear: /, () => dropbearLayer('bookworm')],
  [/\bdocker: /, () => dockerLayer('trixie')],
  ...PACKAGES.map((name): Need => [new RegExp(`'${name}'`), () => extraRepository('bookworm', name)]),
  [/MAIL_SERVER/, () => extraRepository('bookworm', ...MAIL_SERVER)],
  [/buildCrictl\(/, buildCrictl],
  [/packContainerRuntime\(/, prepareContainerRuntime],
  [/windowsDisk\(/, () => process.arch === 'x64' && windowsDisk()],
  [/arm64Obstacle\(/, prepareArm64],
  // A test names a release by its commit or its constant, or takes the whole list.
  ...releases.RELEASES.map((commit): Need => {
    const names = Object.entries(releases).flatMap(([name, value]) => (value === commit ? [name] : []));
    const usedBy = new RegExp(`^(?=[^]*findRelease\\()[^]*\\b(?:${['RELEASES', commit, ...names].join('|')})\\b`);
    return [usedBy, () => releases.findRelease(commit)];
  }),
];
