/** Which clients have full access, and which are limited by the profile. */
import { t } from '../base/language.ts';
import { usesKubeadmLayout } from './kubeadm.ts';
import type { Parsed, Profile, ProfileFile, ReportProblem } from './schema.ts';

type Client = Parsed['certificates']['clients'][number];
type Clients = { certificates: { clients: readonly Client[] } };

/** Limited clients require etcd's authentication. */
export const hasLimitedClients = ({ certificates: { clients } }: Clients): boolean =>
  clients.some(({ access }) => access !== undefined);

/**
 * A name that members' certificates have and clients' lack. kubeadm puts it into every peer certificate, and every CA
 * already signs it for the server certificates.
 */
export const MEMBER_NAME = 'localhost';

/** Whether the peer port has to require that name, because a limited client could pose as a member otherwise. */
export const needsMemberName = (profile: Profile): boolean =>
  profile.ca.peers === 'same' && profile.ca.allowedNames.peer === undefined && hasLimitedClients(profile);

/** Clients whose certificate alone grants full access come first. */
export const listClientsByRights = ({ certificates: { clients } }: Clients): Client[] => {
  // An anonymous client, whose certificate has no common name, needs a password as well.
  const getRank = ({ access, anonymous }: Client) => Number(access !== undefined || anonymous === true);
  return [...clients].sort((a, b) => getRank(a) - getRank(b));
};

/**
 * The wizard asks only for the names of clients. This restores their other fields, such as `access`, from the earlier
 * profile's clients.
 */
export function restoreClientFields(file: ProfileFile, earlierClients: readonly Client[] = []): ProfileFile {
  const clients = file.certificates?.clients?.map(
    (client) => earlierClients.find(({ commonName }) => commonName === client.commonName) ?? client,
  );
  return clients === undefined ? file : { ...file, certificates: { ...file.certificates, clients } };
}

/** Common names of the hosts' own client certificates (plan/leaves.ts). */
const listHostCommonNames = (parsed: Parsed): string[] => [
  ...parsed.hosts.flatMap(({ name, dnsNames }) => [name, ...dnsNames.slice(0, 1)]),
  ...(usesKubeadmLayout(parsed) ? ['kube-etcd-healthcheck-client', 'kube-apiserver-etcd-client'] : []),
];

export function checkClientAccess(parsed: Parsed, report: ReportProblem): void {
  if (!hasLimitedClients(parsed)) return;
  const { clients } = parsed.certificates;
  const path = ['certificates', 'clients'];
  const hostNames = listHostCommonNames(parsed);
  for (const [index, { commonName, access }] of clients.entries()) {
    if (access === undefined) continue;
    if (commonName === 'root')
      report([...path, index, 'access'], access, t`no value: etcd’s root user always has full access`);
    if (hostNames.includes(commonName))
      report(
        [...path, index, 'commonName'],
        commonName,
        t`a different name: a host’s certificate already uses this one`,
      );
    for (const [ruleIndex, { prefix }] of access.entries())
      if (access.findIndex((each) => each.prefix === prefix) < ruleIndex)
        report([...path, index, 'access', ruleIndex, 'prefix'], prefix, t`each prefix only once`);
  }
  if (!clients.some(({ commonName, anonymous }) => commonName === 'root' && !anonymous))
    report(
      path,
      undefined,
      t`an entry { commonName: root }, which etcd and etcd-wizard need when other clients have access set`,
    );
  if (parsed.etcd.plainHttp)
    report(['etcd', 'plainHttp'], true, t`false: access needs client names, which come from certificates`);
}
