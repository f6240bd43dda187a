/**
 * kubeadm's own file for one member, as its documentation for an etcd of static pods has it (guide "Set up a High
 * Availability etcd Cluster with kubeadm"): what `kubeadm init phase certs etcd-…` and `kubeadm init phase etcd local` read.
 */
import { isIP } from 'node:net';
import { posix } from 'node:path';
import { stringify } from 'yaml';
import { buildKubeadmSettings } from '../../../etcd/kubeadm-settings.ts';
import type { Profile } from '../../../profile/schema.ts';
import { getLayout } from '../../../runtimes/index.ts';
import { buildMemberSettings } from '../../../runtimes/settings.ts';
import { getEtcdImage } from '../../../runtimes/static-pod/manifest.ts';

export type KubeadmApi = 'v1beta4' | 'v1beta3';

/** kubeadm's default certificate folder. */
const KUBEADM_PKI = '/etc/kubernetes/pki';

/**
 * With this file kubeadm writes the same manifest and certificates as the wizard: for inspection, and to continue without the
 * wizard. The InitConfiguration is needed: without it kubeadm puts the address of the host on which it is run
 * into every certificate (kubeadm#2334).
 * @param hostName a host of the profile, whose members are static pods
 * @param running version and token as the cluster has them
 * @throws RangeError when the profile has no such host
 */
export function renderKubeadmcfg(
  profile: Profile,
  hostName: string,
  running: { version: string; token: string },
  api: KubeadmApi,
): string {
  const host = profile.hosts.find(({ name }) => name === hostName);
  if (host === undefined) throw new RangeError(`${hostName} is not a host of ${profile.name}`);
  const { directory, extraSans } = profile.certificates;
  const settings = buildMemberSettings(profile, host, { ...running, layout: getLayout(profile, host) });
  // A missing flag would be lost when kubeadm writes the manifest, such as one that restricts clients.
  const own = new Map(kubeadmSets(profile, running.version));
  const flags = settings.filter(([flag, value]) => own.get(flag) !== value);
  const apiVersion = `kubeadm.k8s.io/${api}`;
  const names = [host.address, ...host.dnsNames];
  const taken = (sans: readonly string[]) => sans.filter((each) => !isRefusedName(each)).map(lowerCase);
  const documents = [
    {
      apiVersion,
      kind: 'InitConfiguration',
      nodeRegistration: { name: host.name },
      localAPIEndpoint: { advertiseAddress: host.address },
    },
    {
      apiVersion,
      kind: 'ClusterConfiguration',
      ...(directory !== KUBEADM_PKI && { certificatesDir: directory }),
      etcd: {
        local: {
          ...imageOf(profile, running.version),
          dataDir: profile.etcd.dataDir,
          serverCertSANs: taken([...names, ...extraSans]),
          peerCertSANs: taken(names),
          // Since v1beta4 a list, because a flag may be given more than once.
          extraArgs: api === 'v1beta4' ? flags.map(([name, value]) => ({ name, value })) : Object.fromEntries(flags),
        },
      },
    },
  ];
  return documents.map((each) => `---\n${stringify(each, { lineWidth: 0 })}`).join('');
}

/** What of one member kubeadm refuses: its name as that of a node, and names in its certificates (validation.go of its API). */
export function findRefusedNames(profile: Profile, hostName: string): { node: boolean; sans: string[] } {
  const names = profile.hosts.find(({ name }) => name === hostName)?.dnsNames ?? [];
  return { node: isRefusedName(hostName), sans: [...names, ...profile.certificates.extraSans].filter(isRefusedName) };
}

const lowerCase = (text: string): string => text.toLowerCase();

/** Neither an address nor a name by RFC 1123, one wildcard label in front allowed; kubeadm has names in lower case. */
const isRefusedName = (name: string): boolean =>
  isIP(name) === 0 &&
  !name
    .replace(/^\*\./, '')
    .toLowerCase()
    .split('.')
    .every((label) => /^[a-z0-9]([a-z0-9-]*[a-z0-9])?$/.test(label));

/** Flags that kubeadm sets by default, or from other fields of the file: its getEtcdCommand (phases/etcd/local.go). */
function kubeadmSets({ etcd, certificates }: Profile, version: string): (readonly [flag: string, value: string])[] {
  const file = (name: string) => posix.join(certificates.directory, 'etcd', name);
  return [
    ['data-dir', etcd.dataDir],
    ['cert-file', file('server.crt')],
    ['key-file', file('server.key')],
    ['trusted-ca-file', file('ca.crt')],
    ['client-cert-auth', 'true'],
    ['peer-cert-file', file('peer.crt')],
    ['peer-key-file', file('peer.key')],
    ['peer-trusted-ca-file', file('ca.crt')],
    ['peer-client-cert-auth', 'true'],
    ...buildKubeadmSettings(version, {}),
  ];
}

/** kubeadm joins repository, "/etcd:" and tag itself; images of another name are not possible. */
function imageOf({ etcd }: Profile, version: string): { imageRepository?: string; imageTag?: string } {
  const [, imageRepository, imageTag] = /^(.+)\/etcd:([^/:@]+)$/.exec(etcd.image ?? getEtcdImage(version)) ?? [];
  return imageRepository === undefined || imageTag === undefined ? {} : { imageRepository, imageTag };
}
