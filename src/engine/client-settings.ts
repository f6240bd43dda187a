/** Finds settings of etcd's clients on the members' hosts that name endpoints as they were before a change of members. */

import { cleanLine } from '../base/clean.ts';
import { fillScript } from '../base/fill-script.ts';
import { groupBy } from '../base/group.ts';
import { t } from '../base/language.ts';
import { listMembers, type Member } from '../etcd/members.ts';
import type { Transport } from '../hosts/transport.ts';
import { isConnected, listConsumerHosts } from '../profile/consumers.ts';
import type { Profile } from '../profile/schema.ts';
import { requireMemberAccess } from '../state/member-access.ts';
import scriptTemplate from './client-settings.sh';
import type { ConvergeOptions } from './options.ts';

/** Where programs keep the endpoints of their etcd: apiserver, K3s, RKE2, Patroni, Prometheus, Calico, shells. */
const FILES = [
  '/etc/kubernetes/manifests/kube-apiserver.yaml',
  '/etc/rancher/*/config.yaml',
  '/etc/rancher/*/config.yaml.d/*.yaml',
  '/etc/rancher/k3s/k3s.env',
  '/etc/systemd/system/k3s*.env',
  '/etc/default/k3s*',
  '/etc/patroni*.yml',
  '/etc/patroni/*.yml',
  '/etc/prometheus/*.yml',
  '/etc/calico/*.cfg',
  '/etc/profile.d/*.sh',
  '/etc/environment',
].join(' ');

interface ClientProgram {
  /** Matches the paths of the program's files. */
  path: RegExp;
  name: string;
  /** What to do with the new line. */
  advice: string;
  /** The line with the endpoints as such a file has it, then commands. */
  lines(urls: readonly string[]): string[];
}

const REPLACE_AND_RESTART = t`Replace the endpoints line with this one and restart the service, one host at a time:`;
/** The first program that matches a path counts. */
const PROGRAMS: readonly ClientProgram[] = [
  {
    path: /kube-apiserver/,
    name: t`The Kubernetes API server`,
    advice: t`Replace the endpoints line with this one, one host at a time; the kubelet restarts the API server automatically:`,
    lines: (urls) => [
      `  - --etcd-servers=${urls.join(',')}`,
      t`Update kubeadm too (etcd.external.endpoints), or its next upgrade restores the old endpoints:`,
      '  kubectl --namespace kube-system edit configmap kubeadm-config',
    ],
  },
  {
    path: /k3s[^/]*\.env$|default\/k3s/,
    name: 'K3s',
    advice: REPLACE_AND_RESTART,
    lines: (urls) => [`  K3S_DATASTORE_ENDPOINT='${urls.join(',')}'`, '  sudo systemctl restart k3s'],
  },
  {
    path: /rancher\/rke2/,
    name: 'RKE2',
    advice: REPLACE_AND_RESTART,
    lines: (urls) => [`  datastore-endpoint: ${urls.join(',')}`, '  sudo systemctl restart rke2-server'],
  },
  {
    path: /rancher/,
    name: 'K3s',
    advice: REPLACE_AND_RESTART,
    lines: (urls) => [`  datastore-endpoint: ${urls.join(',')}`, '  sudo systemctl restart k3s'],
  },
  {
    path: /patroni/,
    name: 'Patroni',
    advice: t`Replace the endpoints line with this one. It takes effect at the next start; a running Patroni discovers new members automatically:`,
    lines: (urls) => [`  hosts: ${urls.map(withoutScheme).join(',')}`],
  },
  {
    path: /prometheus/,
    name: 'Prometheus',
    advice: t`Replace the targets with these, then reload Prometheus:`,
    lines: (urls) => [
      `  - targets: [${urls.map((url) => `'${withoutScheme(url)}'`).join(', ')}]`,
      '  sudo systemctl reload prometheus',
    ],
  },
  {
    path: /calico/,
    name: 'calicoctl',
    advice: t`Replace the endpoints line with this one:`,
    lines: (urls) => [`  etcdEndpoints: ${urls.join(',')}`],
  },
  {
    path: /environment$/,
    name: t`The system-wide environment`,
    advice: t`Replace the endpoints line with this one, then log in again:`,
    lines: (urls) => [`  ETCDCTL_ENDPOINTS=${urls.join(',')}`],
  },
  {
    path: /./,
    name: t`The shell environment`,
    advice: t`Replace the endpoints line with this one, then log in again:`,
    lines: (urls) => [`  export ETCDCTL_ENDPOINTS=${urls.join(',')}`],
  },
];

/** Prints `FILE:ENDPOINT` for the given endpoints, and nothing else of a file: some have passwords. */
const SCRIPT = fillScript(scriptTemplate, { FILES });

/** Some clients' files list an endpoint without its scheme: `10.0.11.1:2379`. */
const withoutScheme = (url: string): string => url.replace(/^https?:\/\//, '');

/** After a change of members, or from http to https, their clients may have old endpoints. */
export async function adviseClients(
  { profile, state, operation }: ConvergeOptions,
  members: ReadonlyMap<string, Transport>,
  formerUrls: readonly string[],
): Promise<string[]> {
  if (formerUrls.length === 0) return [];
  const urls = listMembers(profile).map(({ clientUrl }) => clientUrl);
  // Unless the operation gives the former URLs, they are those of adopted members. Then an additional URL is no reason
  // for advice: it may be that of a member that was down when the cluster was adopted.
  if (operation.formerUrls === undefined && formerUrls.every((url) => urls.includes(url))) return [];
  const { credentials } = await requireMemberAccess(profile, state);
  const servesWithoutTls = credentials.caPem === '';
  return listClientAdvice(members, formerUrls, listMembers(profile), servesWithoutTls, profile);
}

/**
 * Summary lines that tell the user which clients' settings need the new endpoints.
 * @param before the client URLs that the cluster had
 * @param plain members serve without TLS, as those of an adopted cluster may before their first replay
 */
export async function listClientAdvice(
  transports: ReadonlyMap<string, Transport>,
  before: readonly string[],
  members: readonly Member[],
  plain: boolean,
  profile?: Profile,
): Promise<string[]> {
  const newUrls = members.map(({ clientUrl }) => clientUrl);
  if (newUrls.length === before.length && newUrls.every((url) => before.includes(url))) return [];
  const urls = plain ? newUrls.map((url) => url.replace(/^https:/, 'http:')) : newUrls;
  const outdatedFiles = await findOldEndpoints(transports, before, urls);
  const filesToReport = outdatedFiles.filter((each) => !profile || !isConnectedApiServer(profile, each));
  const filesByProgram = groupBy(filesToReport, ({ file }) => PROGRAMS.find(({ path }) => path.test(file)));
  return [
    '',
    t`Clients that you configured yourself need the new endpoints:`,
    ...urls.map((url) => `  ${url}`),
    ...[...filesByProgram].flatMap(([program, files]) =>
      program === undefined
        ? []
        : [
            '',
            t`${program.name} still has old endpoints:`,
            ...files.map(({ host, file }) => `  ${cleanLine(`${host}: ${file}`)}`),
            program.advice,
            ...program.lines(urls),
          ],
    ),
  ];
}

/**
 * Whether the file is that of an API server which the wizard has connected. The run's result already has a command that
 * updates it.
 */
function isConnectedApiServer(profile: Profile, { host, file }: { host: string; file: string }): boolean {
  if (!file.includes('kube-apiserver') || !isConnected(profile, 'kubeadm')) return false;
  return listConsumerHosts(profile, 'kubeadm').some(({ name }) => name === host);
}

/**
 * @param before client URLs that the cluster had
 * @returns the files that name a former member, or that list every former endpoint but lack a new one
 */
async function findOldEndpoints(
  transports: ReadonlyMap<string, Transport>,
  before: readonly string[],
  after: readonly string[],
): Promise<{ host: string; file: string }[]> {
  // If the cluster goes from http to https, only the scheme tells old from new. Otherwise it is ignored, since not
  // every file has one.
  const changesToHttps =
    before.every((url) => url.startsWith('http:')) && after.every((url) => url.startsWith('https:'));
  const [oldUrls, newUrls] = changesToHttps ? [before, after] : [before.map(withoutScheme), after.map(withoutScheme)];
  const filesByHost = await Promise.all(
    [...transports].map(async ([host, transport]) => {
      const args = [...new Set([...oldUrls, ...newUrls])];
      const options = { args, privileged: true, timeoutMs: 15_000, label: t`find endpoints in client settings` };
      // The change itself has succeeded, so hosts that cannot be inspected are skipped.
      const output = await transport.exec(SCRIPT, options).catch(() => undefined);
      const endpointsByFile = new Map<string, string[]>();
      for (const line of output?.stdout.toString().split('\n') ?? []) {
        const colon = line.indexOf(':');
        const file = line.slice(0, colon);
        const endpoint = line.slice(colon + 1);
        endpointsByFile.set(file, [...(endpointsByFile.get(file) ?? []), endpoint]);
      }
      return [...endpointsByFile].flatMap(([file, endpoints]) => {
        const isInFile = (url: string) => endpoints.includes(url);
        const hasRemovedEndpoint = oldUrls.some((url) => isInFile(url) && !newUrls.includes(url));
        const lacksAddedEndpoint = oldUrls.every(isInFile) && !newUrls.every(isInFile);
        return hasRemovedEndpoint || lacksAddedEndpoint ? [{ host, file }] : [];
      });
    }),
  );
  return filesByHost.flat();
}
