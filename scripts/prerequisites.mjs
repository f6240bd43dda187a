// What the tests need of the machine, in one place for `npm test` and the lab.
import { spawnSync } from 'node:child_process';
import { accessSync, constants, existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';

/** Debian packages that tests use. Not etcd-server: installing it would start a member on this machine. */
export const PACKAGES = {
  'openssh-client': ['ssh', 'ssh-keygen', 'ssh-keyscan'],
  'openssh-server': ['sshd'],
  sudo: ['sudo'],
  opendoas: ['doas'],
  openssl: ['openssl'],
  age: ['age'],
  tmux: ['tmux'],
  shellcheck: ['shellcheck'],
  busybox: ['busybox'],
  zsh: ['zsh'],
  fish: ['fish'],
  iproute2: ['ip', 'ss'],
  'systemd-container': ['systemd-nspawn'],
  debootstrap: ['debootstrap'],
  'dnsmasq-base': ['dnsmasq'],
  'dpkg-dev': ['dpkg-scanpackages'],
  'golang-cfssl': ['cfssl', 'cfssljson'],
  // Alpine's disk in the lab.
  'qemu-utils': ['qemu-img'],
  'python3-pip': ['pip3'],
};

/** Large packages, which a run needs only if its tests name one of the commands. */
const LARGE_PACKAGES = {
  // With its community collections.
  ansible: ['ansible-playbook', 'ansible-community'],
  // For Node's Windows build.
  ...(process.arch === 'x64' && { wine: ['wine'] }),
};

/** Verifies the Debian packages that tests download. Ubuntu has a package for it, but does not install it. */
export const DEBIAN_KEYRING = '/usr/share/keyrings/debian-archive-keyring.gpg';

/** The test on emulated arm64 hosts takes minutes: only when it is asked for. */
const ARM64_WANTED = process.env.ETCD_WIZARD_TEST_ARM64 === '1';
const EMULATOR = {
  'qemu-user-static': ['qemu-aarch64-static'],
  'binfmt-support': ['update-binfmts'],
};

export const LAB = [
  'ssh',
  'ssh-keygen',
  'ip',
  'systemd-nspawn',
  'debootstrap',
  'dnsmasq',
  'dpkg-scanpackages',
  'busybox',
  'mount',
  'nsenter',
  'setpriv',
  'chroot',
  'apt-get',
  'dpkg',
];

/** @param {string} command @returns {boolean} */
export function has(command) {
  // sshd and the like are not on an ordinary user's PATH.
  const folders = [...(process.env.PATH ?? '').split(delimiter), '/usr/sbin', '/sbin', '/usr/local/sbin'];
  return folders.some((folder) => {
    try {
      accessSync(join(folder, command), constants.X_OK);
      return true;
    } catch {
      return false;
    }
  });
}

/** Packages of which a command or file is missing. @param {string} source of the selected tests @returns {string[]} */
export function missingPackages(source) {
  const isNamed = (command) => new RegExp(`\\b${command}\\b`).test(source);
  const missing = Object.entries({ ...PACKAGES, ...(ARM64_WANTED && process.arch !== 'arm64' && EMULATOR) })
    .concat(Object.entries(LARGE_PACKAGES).filter(([, commands]) => commands.some(isNamed)))
    .filter(([, commands]) => !commands.every(has))
    .map(([name]) => name);
  if (!existsSync(DEBIAN_KEYRING)) missing.push('debian-archive-keyring');
  return missing;
}

/** Why the lab of real hosts cannot run on this machine, in words; undefined when it can. @returns {string | undefined} */
export function labObstacle() {
  if (process.platform !== 'linux') return `it needs Linux, this is ${process.platform}`;
  if (process.getuid?.() !== 0) return 'it needs root, for containers and network namespaces: run it as root';
  const missing = LAB.filter((command) => !has(command));
  if (missing.length > 0) return `it needs ${missing.join(', ')}`;
  return spawnSync('unshare', ['--net', '--mount', 'true']).status === 0
    ? undefined
    : 'it needs network namespaces, which this container forbids: run it in a virtual machine or a privileged container';
}

/** Why hosts of architecture arm64 cannot run on this machine, or were not asked for; undefined when they can. @returns {string | undefined} */
export function arm64Obstacle() {
  if (!ARM64_WANTED) return 'it takes minutes, so only "ETCD_WIZARD_TEST_ARM64=1 npm test -- --lab arm64" runs it';
  if (process.arch === 'arm64') return undefined;
  const missing = Object.keys(EMULATOR).filter((name) => !EMULATOR[name].every(has));
  if (missing.length > 0) return `it needs ${missing.join(', ')}`;
  return existsSync('/proc/sys/fs/binfmt_misc') ? undefined : 'the kernel has no binfmt_misc';
}
