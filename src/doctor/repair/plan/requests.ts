/** Commands that ask a repaired member, with whichever client and certificate are at hand. */

import { t } from '../../../base/language.ts';
import { formatUrlHost } from '../../../etcd/members.ts';
import { isValidForHost } from '../../../pki/hostname.ts';
import type { FileEvidence, MemberEvidence } from '../../evidence.ts';
import { hasDeniedRequest } from '../../observations.ts';
import {
  CLIENT,
  getSettingUrls,
  getSettingValue,
  isFlagOn,
  isWildcardAddress,
  parseUrl,
  splitList,
} from '../../queries.ts';
import { findChain, isValid, readCertificates } from './certificates.ts';
import { type Cluster, listHostFiles, type MemberChange, NoStepsError, type Registration, ROLES } from './change.ts';
import { isLearner } from './present.ts';
import { isRevokedKey } from './revocations.ts';
import { formatContainerAddress } from './service-commands.ts';
import { asRoot, toWord } from './shell.ts';
import type { Task } from './task.ts';

const CURL = 'curl -fsS -m 5 --noproxy "*"';

/** etcd denies a read only after its quorum has confirmed it, so this answer is a sign of health. */
const DENIAL = 'etcdserver: (user name is empty|permission denied)';

/** Whether only a password gives root's rights. Without --client-cert-auth, etcd takes no certificate for a user. */
export function needsPassword(member: MemberEvidence, { evidence }: Cluster): boolean {
  if (member.hostAnswers?.isDenied) return true;
  return hasDeniedRequest(evidence) && !isFlagOn(member, 'client-cert-auth');
}

interface Client {
  host: string;
  tool: 'etcdctl' | 'curl';
  /** With its TLS options. */
  command: string;
  url: string;
}

/** curl comes first on a host: /health needs no etcd user. */
function listClients(change: MemberChange, cluster: Cluster): Client[] {
  const { member, ports } = change;
  const { curl, etcdctl } = member.resources?.tools ?? {};
  const hasTls = ports.includes('client');
  const url = (member.clientUrl ?? '').replace(/^http:/, hasTls ? 'https:' : 'http:');
  const clients: Client[] = [];
  const own = hasTls ? findHostOptions(change, cluster) : '';
  if (own !== undefined && (hasTls || url.startsWith('http:'))) {
    const base = { host: member.name, url: chooseUrl(change, url) };
    // The host asks its own member, whose present certificate may lack that name.
    const [insecure, skipVerify] = change.awaitsCertificate ? [' -k', ' --insecure-skip-tls-verify'] : ['', ''];
    const route = formatCurlRoute(change, base.url);
    const httpUrl = chooseHttpUrl(change, base.url);
    if (curl && httpUrl)
      clients.push({
        ...base,
        url: httpUrl,
        tool: 'curl',
        command: asRoot(member, `${CURL}${route}${insecure}${own}`),
      });
    if (etcdctl && route === '')
      clients.push({ ...base, tool: 'etcdctl', command: asRoot(member, `${toWord(etcdctl)}${skipVerify}${own}`) });
  }
  const { ca, certificate, key } = cluster.evidence.client ?? {};
  if (ca !== undefined && !change.awaitsCertificate)
    clients.push({ host: CLIENT, url, tool: 'etcdctl', command: `etcdctl${formatOptions(ca, certificate, key)}` });
  return clients;
}

/** With --listen-client-http-urls, the client port serves only gRPC. @returns undefined if curl has no URL that it can verify */
function chooseHttpUrl({ member, presents }: MemberChange, url: string): string | undefined {
  const apart = getSettingUrls(member, 'listen-client-http-urls');
  if (apart.length === 0) return url;
  if (member.container?.network) return undefined;
  const [leaf] = presents.client ?? [];
  const own = parseUrl(url)?.host ?? '';
  const found = apart
    .map((each) => (isWildcardAddress(each.host) ? { ...each, host: own } : each))
    .find(({ scheme, host }) => scheme === 'http' || (leaf && isValidForHost(leaf.info, host)));
  return found && `${found.scheme}://${formatUrlHost(found.host)}:${found.port}`;
}

/** The host does not know a container's names. etcdctl has no such option. */
function formatCurlRoute({ member }: MemberChange, url: string): string {
  const address = formatContainerAddress(member, url);
  return address === undefined ? '' : ` --connect-to ::${address}:`;
}

/** The user may dial a name that the member's certificate does not have yet. */
function chooseUrl({ member, presents }: MemberChange, dialed: string): string {
  const [first] = presents.client ?? [];
  const fits = (url: string) => first && isValidForHost(first.info, parseUrl(url)?.host ?? '');
  if (first === undefined || first.info.isCa || fits(dialed)) return dialed;
  const own = ['advertise-client-urls', 'listen-client-urls'].flatMap((flag) => getSettingUrls(member, flag));
  return own.find(({ scheme, url }) => scheme === 'https' && fits(url))?.url ?? dialed;
}

/** curl and etcdctl have the same ones. */
function formatOptions(...files: (Pick<FileEvidence, 'path'> | undefined)[]): string {
  return files
    .map((file, index) => (file ? ` ${['--cacert', '--cert', '--key'][index]} ${toWord(file.path)}` : ''))
    .join('');
}

function findHostOptions(change: MemberChange, cluster: Cluster, isForUser = false): string | undefined {
  const files = findHostFiles(change, cluster, isForUser);
  return files && formatOptions(...files);
}

/** @returns undefined if the host lacks the server's CA, or a certificate that its client port accepts */
export function findHostFiles(
  change: MemberChange,
  { evidence, now }: Cluster,
  isForUser: boolean,
): [ca: FileEvidence, certificate?: FileEvidence | undefined, key?: FileEvidence | undefined] | undefined {
  const { member, files, trusts, presents, ports, installations } = change;
  const isInstalled = (file: FileEvidence | undefined) =>
    installations.some(({ target }) => target.path === file?.path);
  const untouched = listHostFiles(member)
    .filter((file) => !isInstalled(file))
    .map((file) => ({ file, held: readCertificates(file, member.name) }))
    .filter(({ held }) => held.every((each) => isValid(each, now)) && !isRevokedKey(evidence, held[0]?.info.publicKey));

  const [server, ...intermediates] = presents.client ?? [];
  const caFiles = [...ports.map((port) => ({ file: files[ROLES[port].ca], held: trusts[port] ?? [] })), ...untouched];
  const ca = caFiles.find(({ held }) => server && held[0]?.info.isCa && findChain(server, held, intermediates))?.file;
  if (ca === undefined) return undefined;
  if (trusts.client === undefined) return [ca];

  const findKey = (publicKey = '') => listHostFiles(member).find(({ key }) => key?.publicKey === publicKey);
  const pairs = [
    ...ports.map((port) => ({
      file: files[ROLES[port].certificate],
      key: files[ROLES[port].key],
      held: presents[port] ?? [],
    })),
    ...untouched
      .filter(({ held }) => !held[0]?.info.isCa)
      .map((each) => ({ ...each, key: findKey(each.held[0]?.info.publicKey) })),
  ];
  const allowed = splitList(getSettingValue(member, 'client-cert-allowed-hostname'));
  // A user should borrow a member's own key only if there is no client's.
  const accepted = (isForUser ? pairs.toReversed() : pairs).find(({ file, key, held: [first, ...rest] }) => {
    const issued = installations.find(({ target }) => target.path === file?.path)?.issuance;
    const usages = issued?.usages ?? first?.info.extendedKeyUsage;
    if (key === undefined || first === undefined || usages?.includes('clientAuth') === false) return false;
    if (!issued && allowed.length > 0 && !allowed.some((name) => isValidForHost(first.info, name))) return false;
    return findChain(first, trusts.client ?? [], rest) !== undefined;
  });
  return accepted && [ca, accepted.file, accepted.key];
}

/** A shell command that runs the check until it passes, or fails after that time. */
export const retry = (check: string, seconds: number): string =>
  `(end=$(($(date +%s) + ${seconds})); until ${check}; do\n    test $(date +%s) -lt $end || exit 1; sleep 1; done)`;

/** A learner fails etcd's health check, so it only has to follow a leader. Without the member list, any member may be one. */
function formatHealthCheck({ tool, command, url }: Client, learner: boolean | undefined): string {
  const isCurl = tool === 'curl';
  const ask = (path: string, request: string) =>
    `${command} ${isCurl ? toWord(`${url}${path}`) : `--endpoints ${toWord(url)} ${request}`}`;
  const request = ask('/health', 'endpoint health');
  // etcdctl fails without an etcd user. Its second run shows why an unhealthy member failed.
  const health = isCurl ? request : `{ ${request} 2>&1 | grep -qE "is healthy|${DENIAL}" || ${request}; }`;
  if (learner === false) return health;
  const status = ask('/metrics', 'endpoint status -w json');
  if (learner && isCurl) return `${status} | grep -q "^etcd_server_has_leader 1"`;
  // Newer releases deny the status, too. A learner answers at all only after it has joined.
  if (learner) return `${status} 2>&1 | grep -qE "leader.:[1-9]|${DENIAL}"`;
  const follows = isCurl
    ? 'grep -cE "^etcd_server_(has_leader|is_learner) 1" | grep -qx 2'
    : 'grep "isLearner.:true" | grep -q "leader.:[1-9]"';
  return `{ ${health} || ${status} | ${follows}; }`;
}

const findHostClient = (change: MemberChange, cluster: Cluster): Client | undefined =>
  listClients(change, cluster).find(({ host }) => host !== CLIENT);

/** A command for the member's host that succeeds if a client with the host's files is served. */
export function askAsClient(change: MemberChange, cluster: Cluster): string | undefined {
  const client = findHostClient(change, cluster);
  return client && formatHealthCheck(client, isLearner(cluster.evidence, change.member));
}

/** A command for the member's host that a user can take settings from. */
export function formatUserCommand(change: MemberChange, cluster: Cluster): string | undefined {
  const { member, ports } = change;
  const { etcdctl, curl } = member.resources?.tools ?? {};
  const options = ports.includes('client') ? findHostOptions(change, cluster, true) : undefined;
  const url = chooseUrl(change, member.clientUrl ?? '');
  if (options === undefined || !url.startsWith('https:')) return undefined;
  const route = formatCurlRoute(change, url);
  const user = needsPassword(member, cluster) ? ' --user root' : '';
  if (etcdctl && route === '')
    return asRoot(member, `${toWord(etcdctl)} --endpoints ${toWord(url)}${options}${user} endpoint health`);
  const httpUrl = chooseHttpUrl(change, url);
  return curl && httpUrl && asRoot(member, `curl${route}${options} ${toWord(`${httpUrl}/health`)}`);
}

function findMetricsClient({ member }: MemberChange): Client | undefined {
  const metrics = getSettingUrls(member, 'listen-metrics-urls').find(
    ({ scheme, host }) => scheme === 'http' && !isWildcardAddress(host),
  );
  const isReachable = metrics !== undefined && member.resources?.tools.curl && member.container?.network === undefined;
  return isReachable ? { host: member.name, tool: 'curl', command: CURL, url: metrics.url } : undefined;
}

/** A command for the member's host that succeeds if the member is healthy. */
export function formatHostCheck(change: MemberChange, cluster: Cluster): string | undefined {
  const [leaf] = change.presents.client ?? [];
  const host = parseUrl(chooseUrl(change, change.member.clientUrl ?? ''))?.host ?? '';
  // An undo brings back a certificate that may lack the member's address, which says nothing about its health.
  const awaitsCertificate = leaf !== undefined && !isValidForHost(leaf.info, host);
  const client = findMetricsClient(change) ?? findHostClient({ ...change, awaitsCertificate }, cluster);
  return client && formatHealthCheck(client, isLearner(cluster.evidence, change.member));
}

/** @returns undefined if no client was found */
export function waitUntilHealthy(change: MemberChange, seconds: number, cluster: Cluster): Task | undefined {
  const { member } = change;
  const client = findMetricsClient(change) ?? listClients(change, cluster)[0];
  if (client === undefined) return undefined;
  const check = formatHealthCheck(client, isLearner(cluster.evidence, member));
  const operations = [{ kind: 'wait' as const, member: member.name, url: client.url, seconds }];
  return { host: client.host, commands: [retry(check, seconds)], operations };
}

/** Commands for the member's host, for each of its clients. `status` and `members` print JSON. */
export function listStateRequests(change: MemberChange, cluster: Cluster) {
  const clients = listClients(change, cluster).filter(({ host }) => host !== CLIENT);
  return clients.map((client) => {
    const { tool, command, url } = client;
    const ask = (path: string, request: string) =>
      tool === 'curl'
        ? `${command} -m 2 ${toWord(`${url}/v3/${path}`)} -d {}`
        : `${command} --dial-timeout 2s --command-timeout 2s --endpoints ${toWord(url)} ${request} -w json`;
    return {
      health: formatHealthCheck(client, false),
      status: ask('maintenance/status', 'endpoint status'),
      members: ask('cluster/member/list', 'member list'),
    };
  });
}

/** Seconds. Above what a full database takes on an SD card. */
const SNAPSHOT_WAIT = 300;

/** @returns commands for the member's host; undefined if it has no client that the member gives a snapshot */
export function saveSnapshot(change: MemberChange, path: string, cluster: Cluster): string[] | undefined {
  const { member } = change;
  if (needsPassword(member, cluster)) return undefined;
  const clients = listClients(change, cluster).filter(({ host }) => host !== CLIENT);
  const client = clients.find(({ tool }) => tool === 'etcdctl') ?? clients[0];
  if (client === undefined) return undefined;
  const { tool, command, url } = client;
  if (tool === 'etcdctl') {
    const etcdctl = `${command} --endpoints ${toWord(url)}`;
    // "snapshot save" would wait forever for a connection.
    return [`${etcdctl} endpoint status`, `${etcdctl} --command-timeout ${SNAPSHOT_WAIT}s snapshot save ${path}`];
  }
  const part = `${path}.part`;
  const download = `${command} -m ${SNAPSHOT_WAIT} ${toWord(`${url}/v3/maintenance/snapshot`)} -d {}`;
  return [
    `${download} | sed -n "s/.*blob.: *.\\([A-Za-z0-9+\\/=]*\\).*/\\1/p" | base64 -d | ${asRoot(member, `tee ${part}`)} >/dev/null`,
    // A complete snapshot is whole pages and a SHA-256.
    `test $(($(${asRoot(member, `stat -c %s ${part}`)}) % 512)) = 32`,
    asRoot(member, `mv ${part} ${path}`),
  ];
}

/** @param change of the member that is asked */
export function updatePeerUrls(change: MemberChange, { id, peerUrls }: Registration, cluster: Cluster): Task {
  const update = `member update ${id} --peer-urls ${toWord(peerUrls.join(','))}`;
  if (needsPassword(change.member, cluster))
    throw new NoStepsError(
      t`Only etcd’s root user may change the member list. Run "${`etcdctl --user root ${update}`}", and then the doctor again.`,
    );
  const clients = listClients(change, cluster);
  // The JSON gateway, which curl needs, may be turned off.
  const client = clients.find(({ tool, host }) => tool === 'etcdctl' && host !== CLIENT) ?? clients[0];
  if (client === undefined) throw new NoStepsError(t`No client was found that can change the member list.`);
  const { host, tool, command, url } = client;
  const decimalId = String(BigInt(`0x${id}`));
  const request =
    tool === 'curl'
      ? `${toWord(`${url}/v3/cluster/member/update`)} -d ${toWord(JSON.stringify({ ID: decimalId, peerURLs: peerUrls }))}`
      : `--endpoints ${toWord(url)} ${update}`;
  const operations = [{ kind: 'update-member' as const, member: change.member.name, url, id: decimalId, peerUrls }];
  return { host, commands: [`${command} ${request}`], operations };
}
