/**
 * Renders a running cluster as an Ansible project, for `handoff ansible`: inventory, variables, playbooks and role. The project
 * has paths of private keys, but never their content. Pure.
 */
import { posix } from 'node:path';
import { Document, Scalar, visit } from 'yaml';
import { formatMode } from '../../../../base/file-mode.ts';
import { groupBy } from '../../../../base/group.ts';
import { quote } from '../../../../base/quote.ts';
import type { Anchor, LeafSpec } from '../../../../pki/types.ts';
import { checkHostCertificates } from '../../../../plan/certificates.ts';
import { renderMemberFiles } from '../../../../plan/member-files.ts';
import { getRevocations } from '../../../../plan/revocation.ts';
import type { ClusterView, HostView } from '../../../../plan/view.ts';
import type { KeyAlgorithm, ProfileHost } from '../../../../profile/schema.ts';
import type { Layout } from '../../../../runtimes/layout.ts';
import { START_CHECK_FILE } from '../../../../runtimes/start-check/index.ts';
import { CONFIGURATION, HANDLERS, PLAYBOOK, RENEWAL, RENEWAL_TASKS, renderTasks } from './plays.ts';
import { renderReadme } from './readme.ts';
import { createTemplate, hasJinja } from './template.ts';

/** The paths of the CAs' files on this computer, by what the CA is trusted for (`client` or `peer`). */
export type CaPaths = Partial<Record<Anchor, { certificate: string; key: string }>>;

const ROLE = 'roles/etcd';
type Variables = Record<string, unknown>;

/**
 * @param cluster must match its profile, run under systemd, and keep its certificates behind the link `.current`
 * @param caPaths the CAs that Ansible may sign with; empty if the wizard or the hosts renew the certificates
 * @returns contents by path in the folder
 */
export function renderAnsible(cluster: ClusterView, caPaths: CaPaths): Record<string, string | Buffer> {
  const { hosts } = cluster;
  const { profile } = cluster.input;
  const renderFile = (view: HostView, path: string | undefined) =>
    renderMemberFiles(cluster, view).files.find((file) => file.path === path)?.text ?? '';
  const settingsTemplate = createTemplate(hosts.map((view) => renderFile(view, view.layout.confFile)));
  const unitTemplate = createTemplate(hosts.map((view) => renderFile(view, view.layout.unitFile)));
  const renews = Object.keys(caPaths).length > 0;
  const variables = hosts.map((view) => ({
    ...listVariables(view),
    ...(renews && { etcd_certificates: checkHostCertificates(cluster, view).map(({ leaf }) => describeLeaf(leaf)) }),
  }));
  const { common, own: hostVariables } = splitCommon(variables);
  const inventory = Object.fromEntries(
    hosts.map(({ name, host, member }, index) => [
      name,
      {
        ...listConnection(host),
        etcd_client_url: member.clientUrl,
        ...settingsTemplate.values[index],
        ...unitTemplate.values[index],
        ...hostVariables[index],
      },
    ]),
  );
  // All hosts have the same CA files and CRL, so the first host's are used.
  const [firstHost] = hosts;
  const trustedCaFiles = firstHost ? listTrusted(firstHost.layout) : [];
  const revocations = firstHost?.facts.files[firstHost.layout.revocations]?.base64;
  // A CRL file counts only if etcd is configured to use it on its client or peer port.
  const hasRevocations = revocations !== undefined && getRevocations(cluster).ports.length > 0;
  return {
    'README.md': renderReadme(profile.name, cluster.profileArg, renews),
    'ansible.cfg': CONFIGURATION,
    'inventory.yml': `---\n${toYaml({ etcd_members: { hosts: inventory } })}`,
    'playbook.yml': PLAYBOOK,
    'group_vars/etcd_members.yml': `---\n${toYaml(common)}${renews ? renderRenewalVariables(cluster, caPaths) : ''}`,
    [`${ROLE}/tasks/main.yml`]: renderTasks(hasRevocations),
    [`${ROLE}/handlers/main.yml`]: HANDLERS,
    [`${ROLE}/templates/etcd.conf.j2`]: settingsTemplate.text,
    [`${ROLE}/templates/etcd.service.j2`]: unitTemplate.text,
    ...Object.fromEntries(
      hosts.map((view) => [`${ROLE}/files/start-check-${view.name}.sh`, renderFile(view, START_CHECK_FILE)]),
    ),
    ...Object.fromEntries(
      trustedCaFiles.map((path) => [
        `${ROLE}/files/${posix.basename(path)}`,
        firstHost?.facts.files[path]?.content ?? '',
      ]),
    ),
    ...(hasRevocations && { [`${ROLE}/files/revoked.crl`]: Buffer.from(revocations, 'base64') }),
    ...(renews && { 'renew.yml': RENEWAL, [`${ROLE}/tasks/renew.yml`]: RENEWAL_TASKS }),
  };
}

function renderRenewalVariables({ input }: ClusterView, caPaths: CaPaths): string {
  const { keyAlgorithm, validityDays } = input.profile.certificates;
  const variables = {
    etcd_cas: caPaths,
    etcd_key: describeKey(keyAlgorithm),
    etcd_certificate_lifetime: `+${validityDays}d`,
    // A third of the lifetime, in hours: 24 / 3 for each day.
    etcd_renew_before: `+${validityDays * 8}h`,
  };
  return `\n# For renew.yml. The CAs' files are on this computer; keys stay out of this folder.\n${toYaml(variables)}`;
}

/** How Ansible reaches the host. Like the wizard, Ansible takes missing settings from ~/.ssh/config. */
function listConnection({ address, ssh }: ProfileHost): Variables {
  const { host = address, user, port, identityFile, jump } = ssh;
  return {
    ansible_host: host,
    ...(user !== undefined && { ansible_user: user }),
    // Root needs no sudo, which such a host may lack.
    ...(user === 'root' && { ansible_become: false }),
    ...(port !== undefined && { ansible_port: port }),
    ...(identityFile !== undefined && { ansible_ssh_private_key_file: identityFile }),
    ...(jump !== undefined && { ansible_ssh_common_args: `-o ProxyJump=${quote(jump)}` }),
  };
}

const listTrusted = ({ trust }: Layout): string[] => [...new Set(Object.values(trust))];

const listVariables = ({ layout }: HostView): Variables => ({
  etcd_data_directory: layout.dataDir,
  etcd_folders: layout.folders.map(({ path, owner, group, mode }) => ({ path, owner, group, mode: formatMode(mode) })),
  etcd_certificate_directory: layout.certificateRoot,
  etcd_trusted_cas: listTrusted(layout).map((path) => posix.basename(path)),
  etcd_certificate_files: Object.values(layout.certificates).flatMap(({ cert, key }) =>
    [cert, key].map((path) => posix.basename(path)),
  ),
});

/** Describes a certificate for renew.yml, with the same names and usages that `issueLeaf` gives it. */
const describeLeaf = ({ role, anchor, commonName, dnsNames, ipAddresses }: LeafSpec): Variables => {
  const names = [...dnsNames.map((name) => `DNS:${name}`), ...ipAddresses.map((address) => `IP:${address}`)];
  return {
    name: role,
    ca: anchor,
    common_name: commonName,
    extended_key_usage: [...(role === 'client' ? [] : ['serverAuth']), 'clientAuth'],
    ...(names.length > 0 && { subject_alt_name: names }),
  };
};

function describeKey(algorithm: KeyAlgorithm): Variables {
  const [type, size] = algorithm.split('-');
  return type === 'rsa'
    ? { type: 'RSA', size: Number(size), usage: ['digitalSignature', 'keyEncipherment'] }
    : { type: 'ECC', curve: size === 'p384' ? 'secp384r1' : 'secp256r1', usage: ['digitalSignature'] };
}

/** Variables that are the same on all hosts belong to the group. */
function splitCommon(hosts: readonly Variables[]): { common: Variables; own: Variables[] } {
  const isCommon = ([name, value]: [string, unknown]): boolean =>
    groupBy(hosts, (each) => JSON.stringify(each[name])).size === 1 && value !== undefined;
  const pick = (each: Variables, wanted: boolean) =>
    Object.fromEntries(Object.entries(each).filter((entry) => isCommon(entry) === wanted));
  return { common: pick(hosts[0] ?? {}, true), own: hosts.map((each) => pick(each, false)) };
}

/**
 * Ansible reads YAML 1.1, where strings such as `no` and `0640` need quotes. A string with Jinja's braces is tagged `!unsafe`,
 * or Ansible would evaluate it.
 */
function toYaml(value: unknown): string {
  const document = new Document(value, { version: '1.1' });
  visit(document, {
    Scalar(_, node) {
      if (typeof node.value === 'string' && hasJinja(node.value)) {
        node.tag = '!unsafe';
        node.type = Scalar.QUOTE_DOUBLE;
      }
    },
  });
  return document.toString({ lineWidth: 0, directives: false });
}
