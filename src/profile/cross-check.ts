/** Rules of a profile that depend on several fields. Pure. */

import { t } from '../base/language.ts';
import { hasOwnAuthority } from './authority.ts';
import { checkClientAccess } from './client-access.ts';
import { checkExtraArgs } from './extra-args.ts';
import { usesKubeadmLayout, usesStaticPods } from './kubeadm.ts';
import { parseImageVersion } from './names.ts';
import { formatField, type Parsed, type ProfileProblem, type ReportProblem } from './schema.ts';

export function checkAcrossFields(parsed: Parsed): ProfileProblem[] {
  /** Only the first problem of each field is kept. */
  const problems = new Map<string, ProfileProblem>();
  const report: ReportProblem = (path, value, expected) => {
    const field = formatField(path);
    if (!problems.has(field)) problems.set(field, { path, field, value, expected });
  };

  checkHosts(parsed, report);
  checkCa(parsed, report);
  checkInstallation(parsed, report);
  checkSnapshotFolder(parsed, report);
  const { ca, certificates } = parsed;
  // In the texts for `reportRepeated`, % stands for the earlier item.
  reportRepeated(
    report,
    ['etcd', 'archives'],
    parsed.etcd.archives,
    'arch',
    t`a unique architecture; % has the same one`,
  );
  reportRepeated(
    report,
    ['certificates', 'clients'],
    certificates.clients,
    'commonName',
    t`a unique name; % has the same one`,
  );
  for (const [index, { anonymous }] of certificates.clients.entries())
    if (anonymous && ca.source === 'vault')
      report(['certificates', 'clients', index, 'anonymous'], anonymous, t`false: Vault requires a common name`);
  checkClientAccess(parsed, report);
  checkConsumers(parsed, report);
  for (const [flag, expected] of checkExtraArgs(parsed.etcd.extraArgs))
    report(['etcd', 'extraArgs', flag], parsed.etcd.extraArgs[flag], expected);
  return [...problems.values()];
}

function checkHosts(parsed: Parsed, report: ReportProblem): void {
  const { hosts } = parsed;
  const getClientPort = (each: (typeof hosts)[number]) => each.clientPort ?? parsed.etcd.clientPort;
  const getPeerPort = (each: (typeof hosts)[number]) => each.peerPort ?? parsed.etcd.peerPort;

  reportRepeated(report, ['hosts'], hosts, 'name', t`a unique name; % has the same one`);
  // Names that a file system or a user could confuse.
  const expectedName = t`a name that differs from %’s by more than case`;
  reportRepeated(report, ['hosts'], hosts, 'name', expectedName, ({ name }) => name.toLowerCase());
  // Members may share an address only if their ports differ, as in the local cluster of `etcd-wizard try`.
  for (const [port, what] of [
    [getPeerPort, t`peer`],
    [getClientPort, t`client`],
  ] as const) {
    const expected = t`a unique address; % has the same address and ${what} port`;
    reportRepeated(
      report,
      ['hosts'],
      hosts,
      'address',
      expected,
      (each) => `${each.address.toLowerCase()} ${port(each)}`,
    );
  }
  hosts.forEach((each, index) => {
    if (getClientPort(each) === getPeerPort(each))
      report(
        each.peerPort === undefined && each.clientPort === undefined
          ? ['etcd', 'peerPort']
          : ['hosts', index, 'peerPort'],
        getPeerPort(each),
        t`a port other than the client port`,
      );
    if (parsed.addressing === 'dns' && each.dnsNames.length === 0)
      report(['hosts', index, 'dnsNames'], undefined, t`at least one DNS name, because addressing is dns`);
  });
}

function checkCa(parsed: Parsed, report: ReportProblem): void {
  const { hosts, ca } = parsed;
  if (ca.source === 'existing' && ca.existing === undefined)
    report(['ca', 'existing'], undefined, t`certFile (and keyFile), because ca.source is existing`);
  if (ca.source === 'vault' && ca.vault === undefined)
    report(['ca', 'vault'], undefined, t`address and roles, because ca.source is vault`);
  if (ca.peers === 'separate' && !hasOwnAuthority(parsed))
    report(
      ['ca', 'peers'],
      ca.peers,
      t`same: one CA signs everything; set ca.existing.intermediate: true to give peers their own CA`,
    );
  // A PKCS#12 file may contain the key.
  if (ca.existing?.intermediate && ca.existing.keyFile === undefined && !/\.(p12|pfx)$/i.test(ca.existing.certFile))
    report(['ca', 'existing', 'keyFile'], undefined, t`the CA key, because intermediate is true`);
  if (ca.existing?.host !== undefined && !hosts.some(({ name }) => name === ca.existing?.host))
    report(['ca', 'existing', 'host'], ca.existing.host, t`the name of one of the hosts`);
  if (ca.vault?.address.toLowerCase().startsWith('http://') && !ca.vault.plainHttp)
    report(['ca', 'vault', 'address'], ca.vault.address, t`an https:// address, or plainHttp: true below it`);
  const obstacle = findHostRenewalObstacle(parsed);
  if (obstacle !== undefined) report(['ca', 'vault', 'renewOnHosts'], true, obstacle);
}

/** Why `renewOnHosts` cannot work with this profile; undefined if it can, or if it is off. */
function findHostRenewalObstacle(parsed: Parsed): string | undefined {
  const { vault } = parsed.ca;
  if (!vault?.renewOnHosts) return undefined;
  const loginName = vault.auth === 'approle' ? vault.roleId : vault.username;
  const isLoginShared = vault.auth === 'token' || loginName?.includes('{host}') === false;
  if (isLoginShared) return t`no renewal on the hosts: each host needs its own login ({host} in roleId or username)`;
  if (!vault.address.toLowerCase().startsWith('https://'))
    return t`no renewal on the hosts: their logins need an https:// address`;
  if (usesKubeadmLayout(parsed))
    return t`no renewal on the hosts: with the kubeadm layout, renewal restarts the members`;
  return undefined;
}

function checkInstallation(parsed: Parsed, report: ReportProblem): void {
  const { image, version } = parsed.etcd;
  if (parsed.topology === 'stacked' && parsed.runtime !== 'static-pod' && parsed.runtime !== 'auto')
    report(['runtime'], parsed.runtime, t`static-pod, because topology is stacked: the kubelet runs stacked members`);
  const hasStaticPods = usesStaticPods(parsed);
  if (image !== undefined && !hasStaticPods)
    report(['etcd', 'image'], image, t`no image: only static pods (runtime: static-pod) use one`);
  else if (image !== undefined && version !== undefined && ![undefined, version].includes(parseImageVersion(image)))
    report(['etcd', 'image'], image, t`an etcd ${version} image, to match etcd.version`);
  if (parsed.etcd.install === 'archive' && parsed.etcd.archives.length === 0 && version === undefined)
    report(
      ['etcd', 'archives'],
      undefined,
      t`one entry per architecture, or just etcd.version for the official etcd release, because install is archive`,
    );
  if (parsed.etcd.install === 'archive' && hasStaticPods)
    report(['etcd', 'install'], 'archive', t`no archive: static pods run a container image (etcd.image)`);
  if (parsed.etcd.program !== undefined && (parsed.etcd.install !== 'present' || hasStaticPods))
    report(
      ['etcd', 'program'],
      parsed.etcd.program,
      t`no program: it applies only to etcd.install: present, without static pods`,
    );
}

function checkSnapshotFolder(parsed: Parsed, report: ReportProblem): void {
  const configuredFolders = [parsed.etcd, ...parsed.hosts].flatMap(({ dataDir, walDir }) =>
    [dataDir ?? [], walDir ?? []].flat(),
  );
  const dataFolders = ['/var/lib/etcd', ...configuredFolders];
  const { directory = '' } = parsed.snapshots || {};
  if (dataFolders.some((path) => `${directory}/`.startsWith(`${path}/`)))
    report(
      ['snapshots', 'directory'],
      directory,
      t`a directory outside etcd’s data directory, which is moved when the data is replaced`,
    );
}

/**
 * Reports each item whose key equals that of an earlier item. A `%` in `expected` is replaced with that earlier item,
 * such as `hosts[0]`.
 */
function reportRepeated<T>(
  report: ReportProblem,
  path: string[],
  items: readonly T[],
  field: keyof T & string,
  expected: string,
  keyOf = (item: T) => String(item[field]),
): void {
  const keys = items.map(keyOf);
  items.forEach((item, index) => {
    const first = keys.indexOf(keys[index] ?? '');
    if (first < index) report([...path, index, field], item[field], expected.replace('%', `${path.at(-1)}[${first}]`));
  });
}

function checkConsumers({ consumers, hosts }: Parsed, report: ReportProblem): void {
  const names = hosts.map(({ name }) => name);
  for (const [index, consumer] of consumers.entries()) {
    if (typeof consumer === 'string') continue;
    for (const [memberIndex, name] of (consumer.members ?? []).entries())
      if (!names.includes(name))
        report(['consumers', index, 'members', memberIndex], name, t`one of ${names.join(', ')}`);
  }
}
