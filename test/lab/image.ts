/**
 * Root file systems of the lab's hosts: one debootstrap, thin overlay layers above it for what differs.
 * Everything is kept in the tests' cache and rebuilt when its recipe changes.
 */
import { copyFile, mkdir, readdir, rm, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { type Arch, debianMirror, NATIVE_ARCH, type Release, requireNetwork, unpackPackages } from '../setup/apt.ts';
import { once, unmountUnder } from '../setup/cache.ts';
import { DEFAULT_ETCD, type EtcdVersion, etcdBinaries } from '../setup/etcd.ts';
import { must } from '../setup/process.ts';
import { ALPINE_CUSTOMISE, COPY_PROGRAM, unpackAlpine } from './alpine.ts';
import { emulate } from './emulator.ts';
import { PI_CUSTOMISE, PI_RELEASE } from './raspberry-pi.ts';
import { RPM_CUSTOMISE, rpmSources } from './rpm.ts';
import { UBUNTU_BASE, UBUNTU_CUSTOMISE, UBUNTU_PACKAGES } from './ubuntu.ts';

const ETCD_VARIANTS = [
  'none',
  'present',
  'package-default',
  '3.4',
  '3.5',
  'rpm',
  'alpine',
  'consumers',
  'clients',
] as const;
/**
 * What a host has of etcd when it boots:
 * `none`; `present`: Debian's package with its default member disabled; `package-default`: Debian's package as it
 * installs itself, its plain-http member running; `3.4`, `3.5`, `3.6`: bare binaries in /usr/local/bin, no package, no user.
 * `rpm`: nothing yet, on what stands in for Fedora: see rpm.ts.
 * `alpine`: nothing yet, on a real Alpine with OpenRC: see alpine.ts.
 * `consumers`: nothing, but the programs that hand-offs are for: see {@link CONSUMERS}.
 * `clients`: the same, with nginx, HAProxy, curl and etcd 3.5's binaries. No service is enabled.
 * `raspberry-pi`: nothing yet, on a host like Raspberry Pi OS, which is always Debian 13: see raspberry-pi.ts.
 * `ubuntu`: nothing yet, on a host that resembles Ubuntu 26.04: see ubuntu.ts.
 */
export type EtcdVariant = (typeof ETCD_VARIANTS)[number] | typeof DEFAULT_ETCD | 'raspberry-pi' | 'ubuntu';

/** Logins of every host. `root` too, by key only. */
export const USERS = {
  /** sudo without a password, except on `raspberry-pi` and `ubuntu` hosts. */
  pi: { password: 'raspberry' },
  /** sudo asks for the password. */
  pat: { password: 'correct horse' },
  /** May not use sudo. */
  guest: { password: 'guest' },
} as const;

/** What starts a host's services. Those with OpenRC are Debian, too: its rc-service, rc-update and supervise-daemon are real. */
export type Init = 'systemd' | 'openrc';

const PACKAGES = ['openssh-server', 'sudo', 'iproute2', 'ca-certificates', 'procps', 'openssl', 'busybox'];
const INIT_PACKAGES: Record<Init, string[]> = {
  systemd: ['systemd', 'systemd-sysv', 'dbus'],
  openrc: ['sysvinit-core'],
};

/** Run in the new root once it has its users. */
const GRANT_ACCESS = `chpasswd <<'END'
${Object.entries(USERS)
  .map(([user, { password }]) => `${user}:${password}`)
  .join('\n')}
END
echo 'pi ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/010_pi
echo 'pat ALL=(ALL) ALL' >/etc/sudoers.d/020_pat
chmod 440 /etc/sudoers.d/*
for home in /root /home/pi /home/pat /home/guest; do
  mkdir -p $home/.ssh; cp /authorized_keys $home/.ssh/authorized_keys; chmod 700 $home/.ssh; chmod 600 $home/.ssh/authorized_keys
  chown -R "$(stat -c %U $home)": $home/.ssh
done
rm /authorized_keys
cat >/etc/ssh/sshd_config.d/lab.conf <<'END'
PermitRootLogin prohibit-password
UseDNS no
HostKey /etc/ssh/ssh_host_ed25519_key
END
`;

/** Run in the new root. Nothing of the build machine and nothing that makes hosts alike may stay. */
const CUSTOMISE = `set -e
rm -f /etc/hostname /etc/machine-id /var/lib/dbus/machine-id /etc/ssh/ssh_host_* /var/cache/apt/archives/*.deb
rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin
useradd -m -s /bin/bash pi; useradd -m -s /bin/bash pat; useradd -m -s /bin/bash guest
${GRANT_ACCESS}`;

/** policy-rc.d keeps packages from starting anything in a chroot. */
const NO_START = "printf '#!/bin/sh\\nexit 101\\n' >/usr/sbin/policy-rc.d; chmod 755 /usr/sbin/policy-rc.d";

/** Installs packages without starting them. */
const installPackages = (packages: string, afterward: string) => `set -e
${NO_START}
export DEBIAN_FRONTEND=noninteractive
apt-get -qq update
apt-get -qq -y --no-install-recommends install ${packages}
${afterward}
rm -rf /usr/sbin/policy-rc.d /var/lib/apt/lists/* /var/cache/apt/*.bin /var/cache/apt/archives/*.deb
`;

/** Patroni with PostgreSQL, Prometheus and DNS servers; tests start those that they need. */
const CONSUMERS = installPackages(
  'patroni postgresql prometheus dnsmasq unbound bind9 bind9-utils bind9-dnsutils',
  `pg_dropcluster "$(ls /usr/lib/postgresql)" main
systemctl -q disable patroni postgresql prometheus dnsmasq unbound named`,
);

const PROXIES = installPackages('nginx haproxy curl', 'systemctl -q disable nginx haproxy');

/** Before the customisation. OpenRC is installed from the mirror: the network's settings are the machine's own. */
const BEFORE: Record<Init, string> = {
  systemd: '',
  openrc: `set -e
${NO_START}
export DEBIAN_FRONTEND=noninteractive
apt-get -qq update
apt-get -qq -y purge systemd-sysv
apt-get -qq -y --no-install-recommends install openrc ifupdown
rm -f /usr/sbin/policy-rc.d /etc/resolv.conf
sed -i '/getty/s/^/#/' /etc/inittab
`,
};

const AFTER: Record<Init, string> = {
  systemd: `systemctl -q mask apt-daily.timer apt-daily-upgrade.timer dpkg-db-backup.timer e2scrub_all.timer fstrim.timer console-getty.service
`,
  // A container has no hardware clock, no disks to check and no modules.
  openrc: `for each in hwclock.sh checkfs.sh checkroot.sh brightness; do rc-update -q delete $each sysinit || true; done
`,
};

/** The key that every login of every host accepts. */
export async function clientKey(): Promise<string> {
  return join(await keyPair('client'), 'id_ed25519');
}

/** A host's own key: the same in every run, so that known_hosts files can be written beforehand. */
export async function hostKey(host: string): Promise<string> {
  return join(await keyPair(`host-${host}`), 'id_ed25519');
}

function keyPair(name: string): Promise<string> {
  return once(`key-${name}`, { type: 'ed25519' }, async (folder) => {
    await must('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-C', `lab ${name}`, '-f', join(folder, 'id_ed25519')]);
  });
}

const named = (what: string, init: Init, arch: Arch, ...more: string[]) =>
  [what, ...(init === 'systemd' ? [] : [init]), ...(arch === NATIVE_ARCH ? [] : [arch]), ...more].join('-');
/** Part of a recipe, for what another processor's images do not share with this one's. */
const foreign = (arch: Arch) => (arch === NATIVE_ARCH ? {} : { arch });

/** Debian with that init, sshd and the lab's users, without etcd. */
async function baseImage(release: Release, init: Init, arch: Arch): Promise<string> {
  const key = `${await clientKey()}.pub`;
  const packages = [...INIT_PACKAGES[init], ...PACKAGES];
  const customise = BEFORE[init] + CUSTOMISE + AFTER[init];
  const recipe = { release, PACKAGES: packages, CUSTOMISE: customise, key, ...foreign(arch) };
  return await once(named(`base-${release}`, init, arch), recipe, async (folder) => {
    requireNetwork(basename(folder, '.part'));
    if (arch !== NATIVE_ARCH) await emulate(arch);
    const include = `--include=${packages.join(',')}`;
    await must('debootstrap', [`--arch=${arch}`, '--variant=minbase', include, release, folder, await debianMirror()], {
      timeoutMs: 900_000,
    });
    await copyFile(key, join(folder, 'authorized_keys'));
    if (BEFORE[init] !== '') await copyFile('/etc/resolv.conf', join(folder, 'etc/resolv.conf'));
    await must('chroot', [folder, 'sh', '-c', customise], { timeoutMs: 600_000 });
  });
}

/** A folder to serve over HTTP as an apt repository: etcd's packages and what they need beyond the base. */
export async function aptRepository(release: Release, arch: Arch = NATIVE_ARCH): Promise<string> {
  // Emulated hosts have OpenRC only: systemd is slow to boot there.
  const init = arch === NATIVE_ARCH ? 'systemd' : 'openrc';
  const base = await baseImage(release, init, arch);
  return downloadPackages(named(`repository-${release}`, 'systemd', arch), base, ['etcd-server', 'etcd-client']);
}

/** A mail server with logins of its own. */
export const MAIL_SERVER = ['postfix', 'sasl2-bin', 'libsasl2-modules'] as const;

/** A folder to serve in the same way, with other packages. */
export const extraRepository = async (release: Release, name: string, ...more: string[]): Promise<string> =>
  downloadPackages(`repository-${release}-${name}`, await baseImage(release, 'systemd', NATIVE_ARCH), [name, ...more]);

const downloadPackages = (name: string, base: string, packages: string[]): Promise<string> =>
  once(name, { base, packages }, async (folder) => {
    const scratch = join(folder, '.scratch');
    await withLayer(base, scratch, async (root) => {
      await connect(root, folder);
      const script = `apt-get -qq update && apt-get -qq install -y --download-only --no-install-recommends ${packages.join(' ')}`;
      await must('chroot', [root, 'sh', '-c', script], { timeoutMs: 300_000 });
      const debs = join(root, 'var/cache/apt/archives');
      for (const deb of await readdir(debs))
        if (deb.endsWith('.deb')) await copyFile(join(debs, deb), join(folder, deb));
    });
    await rm(scratch, { recursive: true });
    await writeFile(join(folder, 'Packages'), await must('dpkg-scanpackages', ['-m', '.'], { cwd: folder }));
  });

/** Layers from top to bottom, as overlayfs wants them in `lowerdir`. */
export async function imageLayers(
  release: Release,
  etcd: EtcdVariant,
  init: Init = 'systemd',
  arch: Arch = NATIVE_ARCH,
): Promise<string[]> {
  if (arch !== NATIVE_ARCH) await emulate(arch);
  if (etcd === 'alpine') return [await alpineImage(release)];
  if (etcd === 'raspberry-pi') return raspberryPiLayers();
  if (etcd === 'ubuntu') return ubuntuLayers();
  const base = await baseImage(release, init, arch);
  if (etcd === 'none') return [base];
  if (etcd === '3.4' || etcd === '3.5' || etcd === DEFAULT_ETCD) return [await binariesLayer(etcd, arch), base];
  if (etcd === 'rpm') return [await rpmLayer(base, release), base];
  if (etcd === 'consumers') return [await consumersLayer(base, release), base];
  if (etcd === 'clients') return [await binariesLayer('3.5', arch), ...(await proxyLayers(base, release))];
  const repository = await aptRepository(release, arch);
  const disabled = { systemd: 'systemctl -q disable etcd.service', openrc: 'rc-update -q delete etcd default' };
  const disable = etcd === 'present' ? disabled[init] : ':';
  const install = `set -e
${NO_START}
DEBIAN_FRONTEND=noninteractive dpkg -i /repository/*.deb
${disable}
rm -rf /usr/sbin/policy-rc.d /repository`;
  const recipe = { repository, install, ...(init === 'openrc' && { base }) };
  const layer = await once(named(`layer-${release}`, init, arch, etcd), recipe, async (folder) => {
    await withLayer(base, folder, async (root) => {
      await mkdir(join(root, 'repository'));
      for (const file of await readdir(repository))
        await copyFile(join(repository, file), join(root, 'repository', file));
      await must('chroot', [root, 'sh', '-c', install], { timeoutMs: 300_000 });
    });
  });
  return [layer, base];
}

async function binariesLayer(version: EtcdVersion, arch: Arch): Promise<string> {
  const { etcd, etcdctl } = await etcdBinaries(version, arch);
  const programs = [etcd, etcdctl];
  // Since 3.6, only etcdutl can restore a snapshot.
  if (version === DEFAULT_ETCD) programs.push(join(dirname(etcd), 'etcdutl'));
  return await once(named('layer-binaries', 'systemd', arch, version), { programs }, async (folder) => {
    await mkdir(join(folder, 'usr/local/bin'), { recursive: true });
    await must('install', ['-m', '755', ...programs, join(folder, 'usr/local/bin')]);
  });
}

/** Programs alone: what dpkg records belongs to the layers below. */
async function programsLayer(release: Release, name: string, packages: string, afterward = ''): Promise<string> {
  const base = await baseImage(release, 'systemd', NATIVE_ARCH);
  const install = `set -e
apt-get -qq update
DEBIAN_FRONTEND=noninteractive apt-get -qq -y --no-install-recommends install ${packages}${afterward}`;
  return await once(`layer-${release}-${name}`, { base, install }, async (folder) => {
    await withLayer(base, folder, async (root) => {
      await connect(root, folder);
      await must('chroot', [root, 'sh', '-c', install], { timeoutMs: 300_000 });
    });
    for (const each of await readdir(folder))
      if (each !== 'usr') await rm(join(folder, each), { recursive: true, force: true });
  });
}

export const pythonLayer = (release: Release) => programsLayer(release, 'python', 'python3 python3-cryptography');

/** Debian 12 has Compose 1 as `docker-compose`, Debian 13 has Compose 2. */
export const dockerLayer = (release: Release) =>
  programsLayer(
    release,
    'docker',
    `docker.io docker-compose iptables curl${release === 'trixie' ? ' docker-cli' : ''}`,
  );

/** DietPi's SSH server takes the place of OpenSSH, with the same host key, and without scp and SFTP. */
export const dropbearLayer = (release: Release) =>
  programsLayer(
    release,
    'dropbear',
    'dropbear-bin',
    `
rm /usr/sbin/sshd /usr/bin/scp /usr/lib/openssh/sftp-server
cat >/usr/lib/systemd/system/ssh.service <<'END'
[Service]
ExecStartPre=/usr/bin/dropbearconvert openssh dropbear /etc/ssh/ssh_host_ed25519_key /run/dropbear-key
ExecStart=/usr/sbin/dropbear -F -E -g -r /run/dropbear-key
KillMode=process
END`,
  );

/** dnf and a repository of one package; takes some fifteen seconds the first time. */
async function rpmLayer(base: string, release: Release): Promise<string> {
  const { etcd, etcdctl } = await etcdBinaries('3.5');
  const version = /etcd Version: (\S+)/.exec(await must(etcd, ['--version']))?.[1] ?? '';
  const sources = rpmSources(version);
  const customise = `${NO_START}\n${RPM_CUSTOMISE}`;
  return await once(named(`layer-${release}`, 'systemd', NATIVE_ARCH, 'rpm'), { base, sources, customise }, (folder) =>
    withLayer(base, folder, async (root) => {
      await mkdir(join(root, 'build'));
      for (const [name, content] of Object.entries(sources)) await writeFile(join(root, 'build', name), content);
      for (const program of [etcd, etcdctl]) await copyFile(program, join(root, 'build', basename(program)));
      await connect(root, folder);
      await must('chroot', [root, 'sh', '-c', customise], { timeoutMs: 300_000 });
    }),
  );
}

/** With two repositories, of etcd 3.4 and 3.5; it uses the first. */
async function alpineImage(release: Release): Promise<string> {
  const base = await baseImage(release, 'systemd', NATIVE_ARCH);
  const key = `${await clientKey()}.pub`;
  const customise = ALPINE_CUSTOMISE + GRANT_ACCESS;
  return await once('alpine', { base, customise, COPY_PROGRAM }, async (folder) => {
    requireNetwork('Alpine');
    await unpackAlpine(folder);
    await must('sh', ['-c', COPY_PROGRAM, 'sh', base, folder, '/usr/sbin/sshd']);
    await copyFile(key, join(folder, 'authorized_keys'));
    for (const each of ['3.4', '3.5'] as const) {
      const { etcd, etcdctl } = await etcdBinaries(each);
      const version = /etcd Version: (\S+)/.exec(await must(etcd, ['--version']))?.[1] ?? '';
      await mkdir(join(folder, 'build', version), { recursive: true });
      for (const program of [etcd, etcdctl]) await copyFile(program, join(folder, 'build', version, basename(program)));
    }
    const signer = join(folder, 'build/lab.rsa');
    await must('openssl', ['genrsa', '-out', signer, '2048']);
    await must('openssl', ['rsa', '-in', signer, '-pubout', '-out', `${signer}.pub`]);
    const env = { PATH: '/usr/sbin:/usr/bin:/sbin:/bin' };
    await must('chroot', [folder, 'sh', '-c', customise], { env, timeoutMs: 600_000 });
  });
}

function consumersLayer(base: string, release: Release): Promise<string> {
  return once(named(`layer-${release}`, 'systemd', NATIVE_ARCH, 'consumers'), { base, CONSUMERS }, (folder) =>
    withLayer(base, folder, async (root) => {
      await connect(root, folder);
      await must('chroot', [root, 'sh', '-c', CONSUMERS], { timeoutMs: 600_000 });
    }),
  );
}

async function proxyLayers(base: string, release: Release): Promise<string[]> {
  const below = [await consumersLayer(base, release), base];
  const layer = await once(`layer-${release}-proxies`, { below, PROXIES }, (folder) =>
    withLayer(below.join(':'), folder, async (root) => {
      await connect(root, folder);
      await must('chroot', [root, 'sh', '-c', PROXIES], { timeoutMs: 600_000 });
    }),
  );
  return [layer, ...below];
}

async function raspberryPiLayers(): Promise<string[]> {
  const base = await baseImage(PI_RELEASE, 'systemd', NATIVE_ARCH);
  const customise = `set -e\n${NO_START}\n${PI_CUSTOMISE}`;
  const layer = await once('layer-raspberry-pi', { base, customise }, (folder) =>
    withLayer(base, folder, async (root) => {
      await connect(root, folder);
      await must('chroot', [root, 'sh', '-c', customise], { timeoutMs: 600_000 });
    }),
  );
  return [layer, base];
}

async function ubuntuLayers(): Promise<string[]> {
  const base = await baseImage(UBUNTU_BASE, 'systemd', NATIVE_ARCH);
  const layer = await once('layer-ubuntu', { base, UBUNTU_PACKAGES, UBUNTU_CUSTOMISE }, (folder) =>
    withLayer(base, folder, async (root) => {
      await unpackPackages('forky', UBUNTU_PACKAGES, root);
      await must('chroot', [root, 'sh', '-c', UBUNTU_CUSTOMISE]);
    }),
  );
  return [layer, base];
}

/** Lets programs in `root` download. @param folder in the cache, which they build */
async function connect(root: string, folder: string): Promise<void> {
  requireNetwork(basename(folder, '.part'));
  await copyFile('/etc/resolv.conf', join(root, 'etc/resolv.conf'));
}

/** Mounts `folder` as a writable layer above the base for as long as `change` runs: what it writes is the new layer. */
async function withLayer(base: string, folder: string, change: (root: string) => Promise<void>): Promise<void> {
  const [work, root] = [`${folder}.work`, `${folder}.root`];
  await unmountUnder(root);
  for (const each of [folder, work, root]) await mkdir(each, { recursive: true });
  await must('mount', ['-t', 'overlay', 'overlay', '-o', `lowerdir=${base},upperdir=${folder},workdir=${work}`, root]);
  try {
    await must('mount', ['-t', 'proc', 'proc', join(root, 'proc')]);
    await change(root);
  } finally {
    await unmountUnder(root);
    await rm(work, { recursive: true, force: true });
    await rm(root, { recursive: true, force: true });
  }
}
