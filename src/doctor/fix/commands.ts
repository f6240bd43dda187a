/**
 * Fills known values of the cluster into the catalog's commands: files that the evidence names, the member's unit, data
 * directory, user, id and URLs, and the client's endpoints and credentials.
 */

import { uniq } from 'es-toolkit/array/uniq';
import { cleanLine } from '../../base/clean.ts';
import { isInitName } from '../../base/facts.ts';
import { quote } from '../../base/quote.ts';
import { findListed, formatMemberId } from '../../etcd/members.ts';
import { formatOnHost, listRouteOptions, toRootCommands } from '../../hosts/service-commands.ts';
import { anyCaseOf } from '../any-of.ts';
import { listConfiguredPeerUrls } from '../checks/moved-peers.ts';
import {
  type Evidence,
  type FileRole,
  type Manager,
  type ManagerKind,
  type MemberEvidence,
  TRY_MANAGER,
} from '../evidence.ts';
import { readClientFiles } from '../log/typed-command.ts';
import { memoizeByLog } from '../log/whole-text.ts';
import { getMemberList } from '../queries.ts';
import { listFileHosts } from '../report/locate-command.ts';
import type { Diagnosis, Finding } from '../types.ts';
import { findClientFiles } from './client-files.ts';
import { type Slot, withClient } from './etcdctl-client.ts';

/** Signs of Docker in a pasted text. */
const DOCKER = anyCaseOf([
  /\bdockerd?\[\d+\]: /,
  /\bdocker (?:ps|logs|version|info|inspect|exec)\b/,
  /\bdocker:\/\//,
  /\bdocker_(?:service|sandbox|container)\.go/,
  /\b(?:on|using) Docker(?: version)?:? \d/,
  /\[preflight\].{0,80}\bdocker\b/,
]);
const CRICTL = /\bcrictl\b|\bcontainerd:\/\/|\bcri-o\b/;
const KUBERNETES = /\b(?:kube\w*|kubernetes|GitVersion)\b.{0,80}?\bv?1\.(?<minor>\d{1,2})\.\d/i;
const LAST_MINOR_WITH_DOCKER = 23;

/** Until Kubernetes 1.23 the kubelet could run containers with Docker itself. Its hosts often have no crictl. */
const runsWithDocker = memoizeByLog(
  (lines) =>
    lines.some(({ raw }) => DOCKER.test(raw)) &&
    !lines.some(
      ({ raw }) => CRICTL.test(raw) || Number(KUBERNETES.exec(raw)?.groups?.minor ?? 0) > LAST_MINOR_WITH_DOCKER,
    ),
);

/** Docker’s names of the kubelet’s containers begin with k8s_ and the name in the pod. */
const toDocker = (command: string): string =>
  command
    .replace(/\bcrictl ps( -a)? --name (\w+)/g, 'docker ps$1 --filter name=k8s_$2_')
    .replace(/\bcrictl\b/g, 'docker');

const runsWithPodman = memoizeByLog(
  (lines) => lines.some(({ raw }) => /\bpodman\b/.test(raw)) && !lines.some(({ raw }) => DOCKER.test(raw)),
);

type Findings = Pick<Diagnosis, 'findings' | 'harmless'>;

/** Fills the commands of all findings. A placeholder, such as CA-FILE, stays if its value is not known. */
export function fillCommands<D extends Findings>(diagnosis: D, originalEvidence: Evidence): D {
  const evidence = withUsualFiles(originalEvidence);
  const fill = (finding: Finding): Finding => {
    const text = finding.evidence.join('\n');
    const mentionsUrl = (url: string | undefined): boolean => url !== undefined && text.includes(url);
    const member =
      evidence.members.find(({ name }) => finding.hosts.includes(name)) ??
      evidence.members.find(({ clientUrl, peerUrl }) => mentionsUrl(clientUrl) || mentionsUrl(peerUrl));
    const files = findNamedFiles(finding, evidence, member);
    // Drops commands that do not apply (''), and those whose files are not all on one host (an empty list).
    const fillAll = (commands: readonly string[]) =>
      uniq(
        commands.map((each) =>
          runOnMemberHost(fillCommand(each, { evidenceText: text, evidence, member, files }), finding, member),
        ),
      ).filter((command) => command !== '' && listFileHosts(command, evidence)?.length !== 0);
    const { fix, withProfile } = finding;
    return {
      ...finding,
      fix: { ...fix, commands: fillAll(fix.commands) },
      ...(withProfile && { withProfile: { ...withProfile, commands: fillAll(withProfile.commands) } }),
    };
  };
  return { ...diagnosis, findings: diagnosis.findings.map(fill), harmless: diagnosis.harmless.map(fill) };
}

/** Assumes the installer's client files unless the text names others. */
function withUsualFiles(evidence: Evidence): Evidence {
  const files = readClientFiles(evidence.lines) === undefined ? findClientFiles(evidence) : undefined;
  if (files === undefined) return evidence;
  const toFile = (path: string) => ({ path, exists: true, certificates: [] });
  const client = { ca: toFile(files.ca), certificate: toFile(files.certificate), key: toFile(files.key) };
  return { ...evidence, client: { ...client, environment: {} } };
}

interface FillContext {
  /** The finding's evidence as one text. */
  evidenceText: string;
  evidence: Evidence;
  member: MemberEvidence | undefined;
  /** The paths for the placeholders. `any` is the first file that the evidence names, of whatever kind. */
  files: Partial<Record<'any' | 'ca' | 'certificate' | 'key', string>>;
}

const KINDS: Record<FileRole, 'ca' | 'certificate' | 'key' | undefined> = {
  'client-ca': 'ca',
  'peer-ca': 'ca',
  'server-cert': 'certificate',
  'peer-cert': 'certificate',
  'client-cert-of-server': 'certificate',
  'server-key': 'key',
  'peer-key': 'key',
  'client-crl': undefined,
  'peer-crl': undefined,
};

/**
 * Finds the paths for a finding's commands: of each kind, the first file that its evidence names. A kind that it does
 * not name is taken from the files that belong to the same port as the first named file.
 */
function findNamedFiles(
  { evidence: sentences }: Finding,
  { client, members }: Evidence,
  member?: MemberEvidence,
): FillContext['files'] {
  const orderedMembers = [...(member === undefined ? [] : [member]), ...members.filter((each) => each !== member)];
  const knownFiles = [
    ...orderedMembers.flatMap(({ files }) =>
      Object.entries(files).map(([role, { path: filePath }]) => ({
        path: filePath,
        role,
        kind: KINDS[role as FileRole],
      })),
    ),
    ...(client === undefined
      ? []
      : [
          { path: client.ca?.path, role: 'client', kind: 'ca' as const },
          { path: client.certificate?.path, role: 'client', kind: 'certificate' as const },
          { path: client.key?.path, role: 'client', kind: 'key' as const },
        ]),
  ];
  const text = sentences.join('\n');
  const mentionedFiles = knownFiles
    .flatMap(({ path: filePath, ...each }) => {
      const at = filePath === undefined ? -1 : text.indexOf(filePath);
      return filePath === undefined || at < 0 ? [] : [{ ...each, path: filePath, at }];
    })
    .toSorted((a, b) => a.at - b.at);
  const [first] = mentionedFiles;
  // The first word of a role names its group of files. "client-ca" verifies clients, so it belongs to the server's.
  const getPort = (role: string): string => (role === 'client-ca' ? 'server' : (role.split('-')[0] ?? ''));
  const filesOfSamePort =
    first === undefined ? [] : knownFiles.filter(({ role }) => getPort(role) === getPort(first.role));
  const findPath = (kind: 'ca' | 'certificate' | 'key'): string | undefined =>
    [...mentionedFiles, ...filesOfSamePort].find((each) => each.kind === kind)?.path;
  const [ca, certificate, key] = [findPath('ca'), findPath('certificate'), findPath('key')];
  return {
    ...(first && { any: first.path }),
    ...(ca !== undefined && { ca }),
    ...(certificate !== undefined && { certificate }),
    ...(key !== undefined && { key }),
  };
}

/** A filled-in value is first written as NUL, its index, NUL, so that later replacements cannot match inside it. */
const SLOT = /\0(\d+)\0/g;

function fillCommand(command: string, { evidence, member, files, evidenceText }: FillContext): string {
  // Quotes a value and returns its marker (see SLOT).
  const values: string[] = [];
  const slot: Slot = (value) => `\0${values.push(quote(cleanLine(value))) - 1}\0`;
  const fillIfKnown = (text: string, word: RegExp, value: string | undefined): string =>
    value === undefined || value === '' ? text : text.replace(word, () => slot(value));
  // Values that are already quoted stay unchanged.
  let text = command.replace(/'[^']*'(?:\\''[^']*')*/g, (quoted) => `\0${values.push(quoted) - 1}\0`);
  text = fillIfKnown(text, /\bCA-FILE\b/g, files.ca);
  text = fillIfKnown(text, /\bCERTIFICATE-FILE\b/g, files.certificate);
  text = fillIfKnown(text, /\bKEY-FILE\b/g, files.key);
  if (/^curl .*--cacert CA /.test(text)) {
    text = fillIfKnown(text, /(?<=--cacert )CA\b/, evidence.client?.ca?.path);
    text = fillIfKnown(text, /(?<=--cert )CERTIFICATE\b/, evidence.client?.certificate?.path);
    text = fillIfKnown(text, /(?<=--key )KEY\b/, evidence.client?.key?.path);
  }
  if (member !== undefined) text = fillMemberValues(text, member, evidence, slot);
  text = adaptToManager(text, member === undefined ? evidence.manager : member.manager, evidenceText);
  if (member === undefined) text = fillIfKnown(text, /\/var\/lib\/etcd(?![\w-])/g, findLoggedDataDir(evidence.lines));
  text = fillIfKnown(text, /(?<=\s)FILE(?=\s|$)/g, files.any);
  if (/^etcdctl (?!--user|--help)/.test(text)) text = withClient(text, evidence, slot);
  const isPastedText = evidence.source === 'lines';
  if (isPastedText) text = runInContainer(text, evidence);
  if (isPastedText && runsWithPodman(evidence.lines)) text = text.replace(/\bdocker (?=[a-z])/g, 'podman ');
  if (isPastedText && runsWithDocker(evidence.lines)) text = toDocker(text);
  // A remedy's own `ssh -p PORT LOGIN …` also gets the member's key file and jump host.
  if (member?.login && text.startsWith('ssh -p '))
    text = ['ssh', ...listRouteOptions(member.login.ssh), text.slice('ssh '.length)].join(' ');
  return text.replace(SLOT, (_, index: string) => values[Number(index)] ?? '');
}

/** The data directory, if all lines that name one agree. */
const findLoggedDataDir = memoizeByLog((lines) => {
  const namedPaths = lines.flatMap(
    ({ raw }) =>
      /"data-dir":"(\/[^"]+)"|data dir = (\/\S+)|(?<![\w./-])[\w.-]*(\/[\w./-]+)\/member\/(?:snap|wal)\b/
        .exec(raw)
        ?.slice(1) ?? [],
  );
  const [path, ...others] = new Set(namedPaths.filter((each) => each !== undefined));
  return others.length === 0 ? path : undefined;
});

function fillMemberValues(command: string, member: MemberEvidence, evidence: Evidence, slot: Slot): string {
  const { name, process, dataDir, clientUrl } = member;
  // Without a profile, `peerUrl` is the one that the member list already has.
  const configured = evidence.source === 'endpoints' ? listConfiguredPeerUrls(member) : [];
  const peerUrl = configured.map(({ url }) => url).join(',') || member.peerUrl;
  const listed = findListed(getMemberList(evidence), member);
  let text = command.replace(/https:\/\/ADDRESS:2380/g, () => (peerUrl ? slot(peerUrl) : 'https://ADDRESS:2380'));
  if (clientUrl) text = text.replace(/https:\/\/ADDRESS:2379/g, () => slot(clientUrl));
  if (listed) text = text.replace(/(?<=member (?:update|remove|promote) )ID\b/, () => slot(formatMemberId(listed.id)));
  text = text.replace(/(?<=member add )NAME\b/, () => slot(name));
  if (clientUrl && URL.canParse(clientUrl)) text = text.replace(/\bTARGET\b/g, () => slot(new URL(clientUrl).host));
  // The origin of an unknown setting is "FILE:LINE".
  const configPath = member.configFile?.path ?? member.unknownSettings[0]?.from.replace(/:\d+$/, '');
  if (configPath) text = text.replace(/(?<=--config-file )FILE\b/, () => slot(configPath));
  if (dataDir) text = text.replace(/\/var\/lib\/etcd(?![\w/-])/g, () => slot(dataDir.path));
  const { user } = member.container ?? {};
  if (user !== undefined) text = text.replace(/(?<=chown )etcd:etcd\b/, () => slot(user));
  else if (process && process.user !== 'etcd')
    text = text.replace(/(?<=chown )etcd:etcd\b/, () => slot(`${process.user}:`));
  return text;
}

/** The paths and account of a usual installation. They may be wrong unless systemd or OpenRC starts etcd. */
const HOST_PATHS = /\/var\/lib\/etcd\b|\/etc\/etcd\b|\bchown etcd:/;

/** The talosctl equivalents of etcdctl commands. */
const TALOS: readonly (readonly [RegExp, string])[] = [
  [/^etcdctl .*\bmember list\b.*/, 'talosctl -n NODE etcd members'],
  [/^etcdctl .*\bmember remove (\S+).*/, 'talosctl -n NODE etcd remove-member $1'],
  [/^etcdctl .*\bendpoint (?:status|health)\b.*/, 'talosctl -n NODE etcd status'],
  [/^etcdctl .*\balarm list\b.*/, 'talosctl -n NODE etcd alarm list'],
  [/^etcdctl .*\balarm disarm\b.*/, 'talosctl -n NODE etcd alarm disarm'],
  [/^etcdctl .*\bdefrag\b.*/, 'talosctl -n NODE etcd defrag'],
  [/^etcdctl .*\bsnapshot save (\S+).*/, 'talosctl -n NODE etcd snapshot $1'],
];

function toTalos(command: string): string {
  const [pattern, equivalent] = TALOS.find(([each]) => each.test(command)) ?? [];
  if (pattern !== undefined && equivalent !== undefined) return command.replace(pattern, equivalent);
  return /^(?:talosctl|kubectl|etcd-wizard) /.test(command) ? command : '';
}

/** With these managers, the etcd binary exists only inside the container or the distribution's own program. */
const IN_CONTAINER: readonly ManagerKind[] = ['static-pod', 'etcd-manager', 'container', 'rke', 'k0s', 'k3s'];

/** Windows equivalents. A command that has none and does not run there is left out. */
const ON_WINDOWS: readonly (readonly [RegExp, string])[] = [
  [/^sudo ss .*/, 'netstat -ano | findstr LISTENING'],
  [/^ip -brief address$/, 'ipconfig'],
  [/^df .*/, 'Get-PSDrive -PSProvider FileSystem'],
  [/^date -u$/, 'w32tm /query /status'],
  [/^getent hosts (\S+)$/, 'Resolve-DnsName $1'],
];
/** A program that Windows has too, without a pipe to grep or a Unix path. */
const RUNS_ON_WINDOWS =
  /^(?:etcd|etcdctl|etcdutl|etcd-wizard|openssl|kubectl|docker|curl|netstat|ipconfig|w32tm|(?:Get|Start|Stop|Restart|Resolve)-\w+) (?!.*(?:\| grep|\/etc\/|\/var\/|\/dev\/))/;

function toWindows(command: string): string {
  const [pattern, equivalent] = ON_WINDOWS.find(([each]) => each.test(command)) ?? [];
  if (pattern !== undefined && equivalent !== undefined) return command.replace(pattern, equivalent);
  return RUNS_ON_WINDOWS.test(command) ? command : '';
}

/** Adapts a command to the service manager. Returns '' if it does not apply. */
function adaptToManager(command: string, manager: Manager | undefined, evidenceText: string): string {
  const { kind, name = '' } = manager ?? {};
  // The catalog's commands are written for systemd and OpenRC.
  if (isInitName(kind)) return command;
  if (kind === 'pod') return /^(?:kubectl|helm|etcdctl) /.test(command) ? command : '';
  if (kind === 'talos') return toTalos(command);
  if (kind === 'windows') return toWindows(command);
  if (kind !== undefined && IN_CONTAINER.includes(kind) && /^etcd --/.test(command))
    return kind === 'static-pod' && command === 'etcd --version'
      ? 'sudo grep image: /etc/kubernetes/manifests/etcd.yaml'
      : '';
  // The kind 'command' means that etcd was started by hand.
  if (kind === 'command') return /\bsystemctl |\bjournalctl /.test(command) ? '' : command;
  // The real data directory is known only for an inspected K3s or RKE2. Otherwise the default one is assumed.
  if (manager?.rancher !== undefined) {
    const folder = quote(cleanLine(`${manager.rancher.dataDir}/server/db/etcd`));
    const adapted = command.replace(/\/var\/lib\/etcd(?![\w/-])/g, () => folder);
    return HOST_PATHS.test(adapted) ? '' : adapted;
  }
  const text =
    kind === 'k3s'
      ? command
          .replace(/\/var\/lib\/etcd(?![\w/-])/g, '/var/lib/rancher/k3s/server/db/etcd')
          .replace(/(?<=\/rancher\/)k3s/g, name.startsWith('rke2') ? 'rke2' : 'k3s')
      : command;
  // The command is dropped if it still assumes a host's usual paths. Without a known manager, the paths that the
  // evidence names are exempt, because they are known to exist.
  const textToCheck =
    kind === undefined ? text.replace(/(?<=\s)\/\S+/g, (path) => (evidenceText.includes(path) ? '' : path)) : text;
  return HOST_PATHS.test(textToCheck) ? '' : text;
}

/** Runs etcdctl in etcd's container, which has the client files. Not for snapshots, which would be saved inside it. */
function runInContainer(command: string, { manager, lines }: Evidence): string {
  const { kind, name } = manager ?? {};
  if (!command.startsWith('etcdctl ') || /\bsnapshot\b/.test(command)) return command;
  if (kind === 'pod') return `kubectl exec POD -- ${command}`;
  if (hasEtcdctlOnHost(lines)) return command;
  if (kind === 'rke') return `sudo docker exec etcd ${command}`;
  if (kind === 'container') return `sudo docker exec ${name === undefined ? 'CONTAINER' : quote(name)} ${command}`;
  return kind === 'static-pod' ? `sudo crictl exec $(sudo crictl ps --name etcd -q) ${command}` : command;
}

/** Whether the pasted text shows etcdctl being run directly: at the start of a line, after a prompt, or with sudo. */
const hasEtcdctlOnHost = memoizeByLog((lines) =>
  lines.some(({ raw }) => /(?:^|[$#] ?|\bsudo |\bETCDCTL_API=\d )(?:[^\s$#]*\/)?etcdctl /.test(raw)),
);

/**
 * Wraps a command that moves a member's data or mounts its disk in an SSH login to its host.
 * @returns '' if that host is not certain
 */
function runOnMemberHost(command: string, { certainty, hosts }: Finding, member: MemberEvidence | undefined): string {
  if (!/\bmv |^sudo mount \//.test(command)) return command;
  const host = member?.host;
  if (certainty !== 'proved' || hosts.length !== 1 || host === undefined) return '';
  // A member of a `try` cluster runs here, as this user.
  const isHere = member?.process?.manager === TRY_MANAGER || member?.notRunning?.manager === TRY_MANAGER;
  const withoutSudo = command.replace(/^sudo /, '');
  if (isHere) return withoutSudo;
  const { login = { address: host, ssh: {} }, facts } = member ?? {};
  const commands = withoutSudo === command ? [command] : toRootCommands({ privilege: facts?.privilege }, [withoutSudo]);
  return formatOnHost(login, commands, facts);
}
