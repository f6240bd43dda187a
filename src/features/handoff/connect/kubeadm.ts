/** Connects the control plane that kubeadm creates. */
import { formatList } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { formatOnHost, toRootCommands } from '../../../hosts/service-commands.ts';
import { type Findings, stop, warn } from '../../../plan/finding.ts';
import { findControlPlaneEndpoint } from '../../../profile/consumers.ts';
import { usesStaticPods } from '../../../profile/kubeadm.ts';
import { getLayout } from '../../../runtimes/index.ts';
import { IGNORE_STATIC_POD, listResetCommands, listResetNotes, renderKubeadm } from '../render/kubeadm.ts';
import { KUBERNETES_DATA, KUBERNETES_EFFECTS } from './kubernetes.ts';
import { formatAsRoot, type Program, type ProgramHost, type ProgramInput, withHeader } from './program.ts';

const getFile = ({ profile }: ProgramInput): string => `/etc/kubernetes/etcd-${profile.name}.yaml`;

export const kubeadm: Program = {
  script: String.raw`[ ! -e /etc/kubernetes/manifests/kube-apiserver.yaml ] || printf 'joined\tyes\n'`,
  listSettings: (input) => [
    { path: getFile(input), content: withHeader(renderKubeadm({ ...input, format: 'v1beta4' }).content) },
  ],
  settingsPattern: '/etc/kubernetes/etcd-*.yaml',
  effects: KUBERNETES_EFFECTS,
  data: KUBERNETES_DATA,
  // The kubelet starts it again.
  caReader: { title: 'kube-apiserver', process: 'kube-apiserver', restart: () => 'pkill -x kube-apiserver' },
  listBuiltIn(profile) {
    if (profile.topology !== 'stacked') return [];
    return profile.hosts.map((host) => ({ host, caFile: getLayout(profile, host).trust.client }));
  },
  check: ({ input }, all) => [checkVersion(input), warnOfReset(input), checkSharedAddress(input, all)],
  listNextSteps(hosts) {
    const address = findControlPlaneEndpoint(hosts[0].input.profile);
    const first = hosts.find(hasJoined) ?? hosts.find((each) => isAddressOf(each, address)) ?? hosts[0];
    const others = hosts.filter((each) => each !== first && !hasJoined(each));
    const lines: string[] = [];
    if (!hasJoined(first)) {
      const init = `kubeadm init --config ${getFile(first.input)} --upload-certs${formatIgnored([first])}`;
      lines.push(t`Create the Kubernetes cluster (kubeadm 1.31 or later):`, `  ${formatAsRoot(first, init)}`);
    }
    if (others.length > 0 && address !== undefined)
      lines.push(
        t`To join ${formatList(others.map(({ host }) => host))}, run this and paste its output there:`,
        `  ${formatJoinRequest(first, others)}`,
      );
    return lines;
  },
  checkRemoval(members) {
    const nodes = members.filter((view) => view.isControlPlane || view.runtime.isShared(view));
    if (nodes.length === 0) return [];
    return stop('control-plane', nodes, {
      what: t`Kubernetes on ${formatList(nodes)} stores all of its state in this etcd.`,
      why: t`That Kubernetes cluster cannot work without it.`,
      remedy: [
        t`To remove Kubernetes as well, run these first. Unlike a plain "kubeadm reset", they keep etcd’s data:`,
        ...nodes.map((view) => formatAsRoot(view, ...listResetCommands(view.layout))),
      ],
    });
  },
};

const hasJoined = ({ found }: ProgramHost): boolean => found.has('joined');

const isAddressOf = ({ host }: ProgramHost, endpoint = ''): boolean =>
  endpoint.replace(/:\d+$/, '').replace(/[[\]]/g, '') === host.address;

function formatIgnored(hosts: readonly ProgramHost[]): string {
  const hasPod = ({ host, input: { profile } }: ProgramHost) =>
    usesStaticPods(profile) && profile.hosts.some(({ address }) => address === host.address);
  return hosts.some(hasPod) ? ` ${IGNORE_STATIC_POD}` : '';
}

/** The join command that `kubeadm init` prints expires after two hours, and installs the etcd certificates of that time. */
function formatJoinRequest({ host, facts, input }: ProgramHost, others: readonly ProgramHost[]): string {
  const [upload, token] = toRootCommands(facts, [
    `kubeadm init phase upload-certs --upload-certs --config ${getFile(input)}`,
    'kubeadm token create --print-join-command',
  ]);
  const [join] = toRootCommands(facts, [`$join --control-plane --certificate-key $key${formatIgnored(others)}`]);
  return formatOnHost(host, [`key=$(${upload} | tail -n 1)`, `join=$(${token})`, `echo ${join}`], facts);
}

function checkVersion(input: ProgramInput): Findings {
  const { warning } = renderKubeadm({ ...input, format: 'v1beta4' });
  if (warning === undefined) return [];
  const remedy = warning.isUpgradable ? [`etcd-wizard upgrade ${input.profileArg}`] : [];
  return warn('kubeadm-rejects-etcd', [], { what: warning.text, why: '', remedy });
}

function warnOfReset(input: ProgramInput): Findings {
  const [why, ...remedy] = listResetNotes(input).map((line) => line.trim());
  if (why === undefined) return [];
  return warn('kubeadm-reset', [], {
    what: t`A plain "kubeadm reset" on a member’s host erases that member.`,
    why,
    remedy,
  });
}

function checkSharedAddress({ profile }: ProgramInput, all: readonly ProgramHost[]): Findings {
  if (all.length < 2 || all.some(hasJoined)) return [];
  const address = findControlPlaneEndpoint(profile);
  const only = all.find((each) => isAddressOf(each, address));
  if (address !== undefined && only === undefined) return [];
  return warn('control-plane-address', [], {
    what: only
      ? t`Kubernetes is reached through ${only.host.name}, so its API is down whenever that host is.`
      : t`Without a shared address, no second control plane host can join.`,
    why: t`The address is hard to change after "kubeadm init".`,
    remedy: [t`To use a load balancer or a DNS name, connect kubeadm with --control-plane-endpoint.`],
  });
}
