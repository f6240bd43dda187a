/** Paths, owners and modes of a consumer's three files, and commands to copy them manually. */
import { t } from '../../../base/language.ts';
import { quote, quoteAll } from '../../../base/quote.ts';
import { type ClientFiles, type ConsumerKind, type HandoffInput, OWN_CLIENT } from '../../../profile/handoffs.ts';
import type { Profile, SshSettings } from '../../../profile/schema.ts';

export interface InstallPlace {
  files: ClientFiles;
  folders: { path: string; mode: number; owner: string; group: string }[];
  /** certificate: also for the CA file. */
  modes: { certificate: number; key: number };
  owner: string;
  group: string;
  /** Account that must exist on the host. */
  account?: string;
}

const ROOT = { owner: 'root', group: 'root' };

export function getInstallPlace(kind: ConsumerKind, cluster: string): InstallPlace {
  const modes = { certificate: 0o644, key: 0o600 };
  // Where kubeadm's documentation puts the files of an external etcd on control-plane hosts.
  if (kind === 'kubeadm') {
    const folder = '/etc/kubernetes/pki';
    const pair = `${folder}/apiserver-etcd-client`;
    const folders = [folder, `${folder}/etcd`].map((path) => ({ path, mode: 0o755, ...ROOT }));
    return {
      files: { ca: `${folder}/etcd/ca.crt`, cert: `${pair}.crt`, key: `${pair}.key` },
      folders,
      // As members have them in kubeadm's layout (CIS 1.1.20).
      modes: { certificate: 0o600, key: 0o600 },
      ...ROOT,
    };
  }
  const filesIn = (path: string) => ({
    ca: `${path}/ca.pem`,
    cert: `${path}/client.pem`,
    key: `${path}/client-key.pem`,
  });
  // Ours to choose; K3s reads them as root when it starts.
  if (kind === 'k3s') {
    const path = '/etc/rancher/k3s/etcd';
    return { files: filesIn(path), folders: [{ path, mode: 0o700, ...ROOT }], modes, ...ROOT };
  }
  // Patroni runs as the user of PostgreSQL.
  const group = kind === 'patroni' ? 'postgres' : kind;
  const path = `/etc/${kind}/etcd-${cluster}`;
  const account = { owner: 'root', group };
  return {
    files: filesIn(path),
    folders: [{ path, mode: 0o750, ...account }],
    modes: { certificate: 0o640, key: 0o640 },
    ...account,
    account: group,
  };
}

/**
 * For a program without a hand-off of its own.
 * @param reader the user or group that reads the key; default: root
 * @param isCombined the program takes certificate and key from one file
 */
export function getOtherPlace(
  name: string,
  { owner = 'root', group = 'root' }: { owner?: string | undefined; group?: string | undefined },
  isCombined: boolean,
): InstallPlace {
  const parent = '/etc/etcd-clients';
  const path = `${parent}/${name}`;
  const cert = `${path}/client.pem`;
  return {
    files: { ca: `${path}/ca.pem`, cert, key: isCombined ? cert : `${path}/client-key.pem` },
    folders: [parent, path].map((each) => ({ path: each, mode: 0o755, ...ROOT })),
    modes: { certificate: 0o644, key: group === 'root' ? 0o600 : 0o640 },
    owner,
    group,
  };
}

/** Where clients of a cluster are known to run: its members and the hosts under `consumers`, each once. */
export function listClientHosts({ consumers, hosts }: Profile): (ConsumerHost & { name: string })[] {
  const others = consumers.flatMap((each) => (typeof each === 'object' ? each.hosts : []));
  const all = [...hosts, ...others.map((host) => ({ ...host, name: host.address }))];
  return all.filter((host, index) => all.findIndex(({ address }) => address === host.address) === index);
}

/** A host under `consumers` in the profile. */
export interface ConsumerHost {
  address: string;
  ssh: SshSettings;
}

export function listConsumerHosts(profile: Profile, kind: ConsumerKind): ConsumerHost[] {
  const all = profile.consumers.flatMap((consumer) =>
    typeof consumer === 'object' && consumer.kind === kind ? consumer.hosts : [],
  );
  return all.filter((host, index) => all.findIndex(({ address }) => address === host.address) === index);
}

/** How the client's files get to the consumer's hosts. The key is piped, so that no intermediate file exposes it. */
export function listFileNotes(
  kind: ConsumerKind,
  { profile, profileArg, client, isInstalled }: HandoffInput,
): string[] {
  if (isInstalled) return [t`Run this again after "certs renew" to update the copies.`];
  const { files, folders, modes, owner, group } = getInstallPlace(kind, profile.name);
  const out = `./${profile.name}-${kind}`;
  const hosts = listConsumerHosts(profile, kind);
  const by = (mode: number, user: string, of: string) => ['-m', mode.toString(8), '-o', user, '-g', of];
  const makeFolders = folders
    .map((each) => quoteAll(['sudo', 'install', '-d', ...by(each.mode, each.owner, each.group), each.path]))
    .join(' && ');
  const copy = (from: string, to: string, mode: number) =>
    `${quote(quoteAll(['sudo', 'install', ...by(mode, owner, group), '/dev/stdin', to]))} < ${quote(`${out}/${from}`)}`;
  const commands = [
    quote(makeFolders),
    copy('ca.pem', files.ca, modes.certificate),
    copy(`${client}.pem`, files.cert, modes.certificate),
    copy(`${client}-key.pem`, files.key, modes.key),
  ];
  const own = OWN_CLIENT[kind];
  return [
    ...(client === own
      ? []
      : [t`This uses the client "${client}". For a separate one, add commonName: ${own} under certificates.clients.`]),
    hosts.length > 0
      ? t`Copy the three files with --install, or manually:`
      : t`Copy the three files to each host that needs them (or add the hosts under consumers in the profile and use --install):`,
    `  etcd-wizard certs export ${profileArg} --client ${quote(client)} --out ${quote(out)}`,
    ...(hosts.length === 0 ? ['ssh USER@HOST'] : hosts.map(buildSshCommand)).flatMap((ssh) =>
      commands.map((command) => `  ${ssh} ${command}`),
    ),
  ];
}

const buildSshCommand = ({ address, ssh }: ConsumerHost): string =>
  quoteAll([
    'ssh',
    ...(ssh.port === undefined ? [] : ['-p', String(ssh.port)]),
    ...(ssh.jump === undefined ? [] : ['-J', ssh.jump]),
    `${ssh.user === undefined ? '' : `${ssh.user}@`}${ssh.host ?? address}`,
  ]);
