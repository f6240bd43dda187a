/** Connects K3s servers through drop-in files, which K3s reads after the user's config.yaml. */

import { fillScript } from '../../../base/fill-script.ts';
import { formatStamp } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { quote } from '../../../base/quote.ts';
import { formatOnHost } from '../../../hosts/service-commands.ts';
import type { RemoteFile } from '../../../hosts/transport.ts';
import { type Findings, stop, warn } from '../../../plan/finding.ts';
import type { ClusterState } from '../../../state/cluster.ts';
import { readIfExists, writeAtomic } from '../../../state/files.ts';
import { renderK3s } from '../render/k3s.ts';
import template from './k3s.sh';
import { formatAsRoot, type Program, type ProgramHost, restartService, withHeader } from './program.ts';

const DROP_IN = '/etc/rancher/k3s/config.yaml.d/90-etcd-wizard.yaml';
export const TOKEN_DROP_IN = '/etc/rancher/k3s/config.yaml.d/10-etcd-wizard-token.yaml';
/** Stored like a client's password, so that exports with state include it: K3s cannot read its data without it. */
const TOKEN_NAME = 'k3s-token';
const CGROUP_FLAGS = 'cgroup_memory=1 cgroup_enable=memory';

export const k3s: Program = {
  script: fillScript(template, { DROP_IN, TOKEN_DROP_IN }),
  listSettings: (input) => [{ path: DROP_IN, content: withHeader(renderK3s({ ...input, format: 'config' }).content) }],
  check: (each) => [
    checkData(each),
    each.facts.memoryCgroup === false &&
      warn('memory-cgroup', [each.host], {
        what: t`The memory cgroup is disabled in the kernel on ${each.host.name}.`,
        why: t`K3s does not start without it.`,
        remedy: listCgroupSteps([each]).map((line) => line.trim()),
      }),
    (each.found.get('same') ?? [])
      .filter((file) => /\.service$|init\.d/.test(file))
      .map((file) =>
        warn('k3s-flags-override', [each.host], {
          what: t`${file} on ${each.host.name} sets the datastore with flags.`,
          why: t`Flags override the drop-in file, so K3s will not follow changes of the endpoints.`,
          remedy: [t`Remove the --datastore flags from that file.`],
        }),
      ),
  ],
  listNextSteps: (hosts) => [
    ...listCgroupSteps(hosts.filter(({ facts }) => facts.memoryCgroup === false)),
    ...(isTokenUpToUser(hosts) && !hosts.every(hasToken) ? [t`Give all K3s servers the same token.`] : []),
    hosts.every(isInstalled) ? t`Start K3s, one host at a time:` : t`Install K3s, one host at a time:`,
    ...hosts.map((each) => `  ${formatStart(each)}`),
  ],
  formatRestart(each, { hasNewCa, hasNewSettings }) {
    const isRunning = ['active', 'activating'].includes(each.facts.services.k3s?.active ?? '');
    return isRunning && (hasNewCa || hasNewSettings) ? formatStart(each) : undefined;
  },
};

const isInstalled = ({ facts }: ProgramHost): boolean => facts.services.k3s?.exists === true;

/** The installer calls sudo itself. */
const formatStart = (each: ProgramHost): string =>
  isInstalled(each)
    ? formatAsRoot(each, restartService(each, 'k3s'))
    : formatOnHost(each.host, ['curl -sfL https://get.k3s.io | sh -'], each.facts);

function checkData({ host, found, facts }: ProgramHost): Findings {
  if (facts.files[DROP_IN] !== undefined) return [];
  const [embedded] = found.get('embedded') ?? [];
  // A server that the user has already moved to this cluster keeps its unused SQLite file.
  const [sqlite] = found.has('same') ? [] : (found.get('sqlite') ?? []);
  const [other] = found.get('other') ?? [];
  const path = embedded ?? other ?? sqlite;
  if (path === undefined) return [];
  return stop('k3s-has-data', [host], {
    what: t`K3s on ${host.name} already has a datastore, and its data would not be moved.`,
    why:
      embedded === undefined
        ? t`Found ${path}. With these settings, K3s would start as an empty cluster.`
        : t`Found ${path}. K3s would keep using this embedded etcd and ignore the new settings.`,
    remedy: [t`Choose other hosts. To start over on this one, back up your workloads and uninstall K3s first.`],
  });
}

function listCgroupSteps(hosts: readonly ProgramHost[]): string[] {
  if (hosts.length === 0) return [];
  const steps = hosts.map((each) => {
    const [file] = each.found.get('cmdline') ?? [];
    if (file === undefined) return t`${each.host.name}: add "${CGROUP_FLAGS}" to the kernel command line and reboot.`;
    const append = `sed -i "/cgroup_enable=memory/b;s/.*root=[[:print:]]*/& ${CGROUP_FLAGS}/" ${quote(file)}`;
    return `  ${formatAsRoot(each, append, 'reboot')}`;
  });
  return [t`Enable the memory cgroup first. This reboots the host, so wait for each one to come back:`, ...steps];
}

const hasToken = ({ found }: ProgramHost): boolean => found.has('hastoken') || found.has('token');

const findUsedToken = (hosts: readonly ProgramHost[]): string | undefined =>
  hosts.flatMap(({ found }) => found.get('token') ?? []).find((token) => /^[\x21-\x7e]{1,300}$/.test(token));

/** The user has configured a token, but no server has started with it yet. */
const isTokenUpToUser = (hosts: readonly ProgramHost[]): boolean =>
  findUsedToken(hosts) === undefined && hosts.some(hasToken);

/** All servers must share one token, with which K3s encrypts its keys in etcd. A server that has one keeps it. */
export const needsToken = (host: ProgramHost, all: readonly ProgramHost[]): boolean =>
  !hasToken(host) && !isTokenUpToUser(all);

/** Takes the token of a server that has one, or else the cluster's own. */
export async function createTokenFile(state: ClusterState, all: readonly ProgramHost[]): Promise<RemoteFile> {
  const used = findUsedToken(all);
  if (used !== undefined) await saveToken(state, used);
  const token = await state.clients.readPassword(TOKEN_NAME);
  const content = Buffer.from(`token: ${JSON.stringify(token)}\n`);
  return { path: TOKEN_DROP_IN, content, mode: 0o600, owner: 'root', group: 'root' };
}

/** Keeps the token that it replaces, which older backups still need. */
async function saveToken({ clients }: ClusterState, token: string): Promise<void> {
  const path = clients.getPasswordPath(TOKEN_NAME);
  const before = await readIfExists(path);
  if (before !== undefined && before.trim() !== token)
    await writeAtomic(clients.getPasswordPath(`${TOKEN_NAME}-${formatStamp(Date.now())}`), before, 0o600);
  await writeAtomic(path, `${token}\n`, 0o600);
}
