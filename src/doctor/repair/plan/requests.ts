/** Commands that ask a repaired member, with whichever client and certificate are at hand. */

import { t } from '../../../base/language.ts';
import type { FileEvidence } from '../../evidence.ts';
import { CLIENT, getSettingUrls, isWildcardAddress } from '../../queries.ts';
import { findChain, isValid, readCertificates } from './certificates.ts';
import { type Cluster, listHostFiles, type MemberChange, NoStepsError, type Registration, ROLES } from './change.ts';
import { asRoot, toWord } from './shell.ts';
import type { Task } from './task.ts';

const CURL = 'curl -fsS -m 5 --noproxy "*"';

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
    const base = { host: member.name, url };
    // The host asks its own member, whose present certificate may lack that name.
    const [insecure, skipVerify] = change.awaitsCertificate ? [' -k', ' --insecure-skip-tls-verify'] : ['', ''];
    if (curl) clients.push({ ...base, tool: 'curl', command: asRoot(member, `${CURL}${insecure}${own}`) });
    if (etcdctl)
      clients.push({ ...base, tool: 'etcdctl', command: asRoot(member, `${toWord(etcdctl)}${skipVerify}${own}`) });
  }
  const { ca, certificate, key } = cluster.evidence.client ?? {};
  if (ca !== undefined && !change.awaitsCertificate)
    clients.push({ host: CLIENT, url, tool: 'etcdctl', command: `etcdctl${formatOptions(ca, certificate, key)}` });
  return clients;
}

/** curl and etcdctl have the same ones. */
function formatOptions(...files: (Pick<FileEvidence, 'path'> | undefined)[]): string {
  return files
    .map((file, index) => (file ? ` ${['--cacert', '--cert', '--key'][index]} ${toWord(file.path)}` : ''))
    .join('');
}

/** @returns undefined if the host lacks the server's CA, or a certificate that its client port accepts */
function findHostOptions(change: MemberChange, { now }: Cluster): string | undefined {
  const { member, files, trusts, presents, ports, installations } = change;
  const isInstalled = (file: FileEvidence | undefined) =>
    installations.some(({ target }) => target.path === file?.path);
  const untouched = listHostFiles(member)
    .filter((file) => !isInstalled(file))
    .map((file) => ({ file, held: readCertificates(file, member.name) }))
    .filter(({ held }) => held.every((each) => isValid(each, now)));

  const [server, ...intermediates] = presents.client ?? [];
  const caFiles = [...ports.map((port) => ({ file: files[ROLES[port].ca], held: trusts[port] ?? [] })), ...untouched];
  const ca = caFiles.find(({ held }) => server && held[0]?.info.isCa && findChain(server, held, intermediates))?.file;
  if (ca === undefined) return undefined;
  if (trusts.client === undefined) return formatOptions(ca);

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
  const accepted = pairs.find(({ key, held: [first, ...rest] }) => {
    if (key === undefined || first === undefined || first.info.extendedKeyUsage?.includes('clientAuth') === false)
      return false;
    return findChain(first, trusts.client ?? [], rest) !== undefined;
  });
  return accepted && formatOptions(ca, accepted.file, accepted.key);
}

/** @returns undefined if no client was found */
export function waitUntilHealthy(change: MemberChange, seconds: number, cluster: Cluster): Task | undefined {
  const { member } = change;
  const retry = (check: string) => [
    `(end=$(($(date +%s) + ${seconds})); until ${check}; do\n    test $(date +%s) -lt $end || exit 1; sleep 1; done)`,
  ];
  const metrics = getSettingUrls(member, 'listen-metrics-urls').find(
    ({ scheme, host }) => scheme === 'http' && !isWildcardAddress(host),
  );
  if (metrics !== undefined && member.resources?.tools.curl && member.container?.network === undefined)
    return { host: member.name, commands: retry(`${CURL} ${toWord(`${metrics.url}/health`)}`) };

  const [client] = listClients(change, cluster);
  if (client === undefined) return undefined;
  const { host, tool, command, url } = client;
  const request = tool === 'curl' ? toWord(`${url}/health`) : `--endpoints ${toWord(url)} endpoint health`;
  const operations = [{ kind: 'wait' as const, member: member.name, url, seconds }];
  return { host, commands: retry(`${command} ${request}`), operations };
}

/** @param change of the member that is asked */
export function updatePeerUrls(change: MemberChange, { id, peerUrls }: Registration, cluster: Cluster): Task {
  const clients = listClients(change, cluster);
  // The JSON gateway, which curl needs, may be turned off.
  const client = clients.find(({ tool, host }) => tool === 'etcdctl' && host !== CLIENT) ?? clients[0];
  if (client === undefined) throw new NoStepsError(t`No client was found that can change the member list.`);
  const { host, tool, command, url } = client;
  const decimalId = String(BigInt(`0x${id}`));
  const request =
    tool === 'curl'
      ? `${toWord(`${url}/v3/cluster/member/update`)} -d ${toWord(JSON.stringify({ ID: decimalId, peerURLs: peerUrls }))}`
      : `--endpoints ${toWord(url)} member update ${id} --peer-urls ${toWord(peerUrls.join(','))}`;
  const operations = [{ kind: 'update-member' as const, member: change.member.name, url, id: decimalId, peerUrls }];
  return { host, commands: [`${command} ${request}`], operations };
}
