/** Programs that use a cluster, and the formats of their configuration. */
import { t } from '../../../src/base/language.ts';
import { FORMATS, type HandoffKind } from '../../../src/profile/handoffs.ts';

export interface HandoffTarget {
  title: string;
  detail: string;
  kind: HandoffKind;
  formats: readonly string[];
  /** What the command can install, with its options. */
  installs: readonly { description: string; options: string }[];
}

const [HOSTS_FILE, ...DNS_FORMATS] = FORMATS.dns;

const copyCertificates = (where: string) => ({
  description: t`To copy the certificates to ${where}:`,
  options: '--install',
});

export const HANDOFF_TARGETS: readonly HandoffTarget[] = [
  {
    title: 'etcdctl',
    detail: t`the command-line client, in a shell`,
    kind: 'etcdctl',
    formats: FORMATS.etcdctl,
    installs: [{ description: t`To set it up on the members, for the user pi:`, options: '--install --user pi' }],
  },
  {
    title: 'kubeadm',
    detail: t`Kubernetes, using this etcd`,
    kind: 'kubeadm',
    formats: FORMATS.kubeadm,
    installs: [copyCertificates(t`the hosts that the profile names under consumers`)],
  },
  {
    title: 'K3s',
    detail: t`K3s with this etcd as its datastore`,
    kind: 'k3s',
    formats: FORMATS.k3s,
    installs: [copyCertificates(t`the servers that the profile names under consumers`)],
  },
  {
    title: 'Prometheus',
    detail: t`collects the members’ metrics`,
    kind: 'prometheus',
    formats: FORMATS.prometheus,
    installs: [
      {
        description: t`To copy what it needs to the hosts that the profile names under consumers:`,
        options: '--install',
      },
    ],
  },
  {
    title: t`DNS server`,
    detail: t`the members’ names, for your DNS server`,
    kind: 'dns',
    formats: DNS_FORMATS,
    installs: [],
  },
  {
    title: t`Hosts file`,
    detail: t`the members’ names without a DNS server`,
    kind: 'dns',
    formats: [HOSTS_FILE],
    installs: [{ description: t`To keep it in /etc/hosts of the members:`, options: '--install-hosts' }],
  },
  {
    title: 'Patroni',
    detail: t`PostgreSQL, with its leader in this etcd`,
    kind: 'patroni',
    formats: FORMATS.patroni,
    installs: [copyCertificates(t`the hosts that the profile names under consumers`)],
  },
];

/** Formats whose name needs an explanation. */
export const FORMAT_DESCRIPTIONS: Record<string, string> = {
  'etcdctl env': t`variables for this shell`,
  'etcdctl powershell': t`variables for this window`,
  'etcdctl profile': t`for /etc/profile.d`,
  'etcdctl flags': t`one command`,
  'kubeadm v1beta4': t`kubeadm 1.31 and later`,
  'kubeadm v1beta3': t`kubeadm before 1.31`,
  'kubeadm apiserver': t`flags of kube-apiserver`,
  'k3s config': t`for config.yaml`,
  'k3s env': t`variables`,
  'k3s flags': t`flags of k3s server`,
  'prometheus scrape': t`a whole scrape job`,
  'prometheus file-sd': t`a job that reads its targets from a file`,
  'prometheus targets': t`that file`,
  'dns routeros': 'MikroTik',
};

/** File extensions by format. */
export const FILE_EXTENSIONS: Record<string, string> = {
  env: 'env',
  powershell: 'ps1',
  profile: 'sh',
  v1beta4: 'yaml',
  v1beta3: 'yaml',
  config: 'yaml',
  etcd3: 'yaml',
  scrape: 'yaml',
  'file-sd': 'yaml',
  targets: 'yaml',
  routeros: 'rsc',
  dnsmasq: 'conf',
  unbound: 'conf',
  bind: 'zone',
};
