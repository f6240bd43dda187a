/** The programs that can be connected. */
import { posix } from 'node:path';
import { fillScript } from '../../../base/fill-script.ts';
import { t } from '../../../base/language.ts';
import { quoteAll } from '../../../base/quote.ts';
import { FIXED_PATH } from '../../../hosts/scripts/path.ts';
import { formatOnHost } from '../../../hosts/service-commands.ts';
import { warn } from '../../../plan/finding.ts';
import type { ClientKind } from '../../../profile/consumers.ts';
import { getLayout } from '../../../runtimes/index.ts';
import { listStackedNotes, renderKubeadm } from '../render/kubeadm.ts';
import { renderPatroni } from '../render/patroni.ts';
import { renderPrometheus } from '../render/prometheus.ts';
import FIND_PATRONI from './find-patroni.sh';
import { k3s } from './k3s.ts';
import {
  formatAsRoot,
  type Program,
  type ProgramHost,
  type ProgramInput,
  restartService,
  withHeader,
} from './program.ts';
import USE_ETCD from './use-etcd.sh';

/** Its login script is part of its files. */
const etcdctl: Program = {
  listSettings: () => [],
  listNextSteps: ([{ host, facts }]) => [
    t`etcdctl is set up in every new login shell. Try it:`,
    `  ${formatOnHost(host, ['sh -lc "etcdctl member list"'], facts)}`,
  ],
  check: ({ host, facts }) =>
    facts.etcdctl === undefined &&
    warn('etcdctl-missing', [host], {
      what: t`etcdctl is not installed on ${host.name}.`,
      why: t`On Debian and Ubuntu, it is in the package etcd-client.`,
    }),
};

const getKubeadmFile = ({ profile }: ProgramInput): string => `/etc/kubernetes/etcd-${profile.name}.yaml`;

const kubeadm: Program = {
  listSettings: (input) => [
    { path: getKubeadmFile(input), content: withHeader(renderKubeadm({ ...input, format: 'v1beta4' }).content) },
  ],
  check({ input }) {
    const { warning } = renderKubeadm({ ...input, format: 'v1beta4' });
    if (warning === undefined) return [];
    const remedy = warning.isUpgradable ? [`etcd-wizard upgrade ${input.profileArg}`] : [];
    return warn('kubeadm-rejects-etcd', [], { what: warning.text, why: '', remedy });
  },
  listNextSteps([first, ...others]) {
    const { profile } = first.input;
    const file = getKubeadmFile(first.input);
    const shared = t`For more than one control plane host, use a copy of ${file} with their shared address: controlPlaneEndpoint: "NAME:6443"`;
    const steps = others.length > 0 ? [shared] : [];
    if (profile.topology === 'stacked') return [...steps, ...listStackedNotes(getLayout(profile, first.host), file)];
    const init = formatAsRoot(first, `kubeadm init --config ${file} --upload-certs`);
    return [...steps, t`Create the Kubernetes cluster (kubeadm 1.31 or later):`, `  ${init}`];
  },
  // The kubelet starts it again. Its endpoints are in kubeadm's own manifest.
  formatRestart: (each, { hasNewCa }) => (hasNewCa ? formatAsRoot(each, 'pkill -x kube-apiserver') : undefined),
};

const getPatroniFolder = ({ profile }: ProgramInput): string => `/etc/patroni/etcd-${profile.name}`;
/** Root runs it, and /etc/patroni may belong to postgres. */
const getPatroniScript = ({ profile }: ProgramInput): string => `/usr/local/sbin/patroni-use-${profile.name}`;

/** Patroni has no drop-in folder, and its file is the user's. The user runs this command to change it. */
function formatPatroniSwitch(each: ProgramHost, file: string): string {
  // Debian starts one instance for each VERSION-NAME.yml.
  const { name } = posix.parse(file);
  const service = /^\d+-\w[\w-]*$/.test(name) ? `patroni@${name}` : 'patroni';
  return formatAsRoot(each, quoteAll([getPatroniScript(each.input), file]), restartService(each, service));
}

const patroni: Program = {
  script: FIND_PATRONI,
  listSettings(input) {
    const folder = getPatroniFolder(input);
    const { content, file } = renderPatroni({ ...input, format: 'etcd3' });
    return [
      file ?? { path: `${folder}/etcd3.yml`, content: `${content}\n`, isSecret: true },
      {
        path: getPatroniScript(input),
        content: fillScript(USE_ETCD, { FIXED_PATH, SECTION: `${folder}/etcd3.yml`, CLUSTER: input.profile.name }),
        mode: 0o755,
      },
    ];
  },
  listNextSteps: (hosts) => [
    t`If Patroni already runs with another store, stop it on all hosts first, and begin with the primary.`,
    t`Put the etcd3 section into Patroni’s configuration (a backup is kept) and start it:`,
    ...hosts.flatMap((each) => {
      const files = each.found.get('config') ?? [];
      if (files.length > 0) return files.map((file) => `  ${formatPatroniSwitch(each, file)}`);
      const section = `${getPatroniFolder(each.input)}/etcd3.yml`;
      return t`${each.host.name} has no Patroni configuration yet. When you create it, add the section in ${section}.`;
    }),
  ],
  formatRestart(each, { hasNewSettings }) {
    // Another instance on the host may use another store.
    const files = hasNewSettings ? (each.found.get('uses') ?? []) : [];
    const own = files.filter((entry) => entry.endsWith(`:${getPatroniFolder(each.input)}/ca.pem`));
    const commands = own.map((entry) => formatPatroniSwitch(each, entry.slice(0, entry.lastIndexOf(':'))));
    return commands.length > 0 ? commands.join(' && ') : undefined;
  },
};

/** It reloads the file of targets and all three TLS files by itself. */
const prometheus: Program = {
  listSettings(input) {
    const { file } = renderPrometheus({ ...input, format: 'targets' });
    return file ? [file] : [];
  },
  listNextSteps: (hosts) => [
    t`Add to prometheus.yml; if it already has scrape_configs, add the job there.`,
    ...renderPrometheus({ ...hosts[0].input, format: 'file-sd' })
      .content.split('\n')
      .map((line) => `  ${line}`),
    t`Then restart ${'Prometheus'}.`,
    ...hosts.map((each) => `  ${formatAsRoot(each, restartService(each, 'prometheus'))}`),
  ],
};

export const PROGRAMS: Record<ClientKind, Program> = { etcdctl, k3s, kubeadm, patroni, prometheus };
