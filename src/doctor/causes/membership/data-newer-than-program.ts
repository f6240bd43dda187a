import { t } from '../../../base/language.ts';
import { getMinorVersion } from '../../../etcd/versions.ts';
import { citeLine } from '../../checks/helpers.ts';
import { quoteLine } from '../../engine/patterns.ts';
import type { Evidence, LogLine } from '../../evidence.ts';
import { type Cause, type Check, DOWN, type RemedyStep } from '../types.ts';

/** Up to 3.4 with the numbers in the sentence, then in fields. */
const REFUSES =
  /(?:cluster cannot be downgraded|invalid downgrade;) \(current version: (?<program>\S+) is lower than determined cluster version: (?<data>[\d.]+\d)|invalid downgrade; server version is lower than determined/;

/** kubeadm's backup is of one member only. Restored next to running members, it would lack entries that it had acknowledged. */
const FROM_KUBEADM: readonly RemedyStep[] = [
  t`With kubeadm the version is that of the image in /etc/kubernetes/manifests/etcd.yaml. Write the newer one there, or repeat the upgrade once its reason to roll back is gone.`,
  t`If this control plane is the only one, there is another way: kubeadm copied the data before the upgrade (the folder "etcd" in kubeadm-backup-etcd-…). Stop the kubelet, move /var/lib/etcd away and keep it, put that copy in its place, start the kubelet. Later writes are missing then.`,
];

const isByKubeadm = ({ manager, lines }: Evidence): boolean =>
  manager?.kind === 'static-pod' || lines.some(({ raw }) => /\bkubeadm\b/.test(raw));

function readVersions({ message, error, fields }: LogLine): { program?: string; data?: string } | undefined {
  const match = REFUSES.exec(`${message} ${error}`);
  if (match === null) return undefined;
  const { program = fields['current-server-version'], data = fields['determined-cluster-version'] } =
    match.groups ?? {};
  return { ...(program !== undefined && { program }), ...(data !== undefined && { data }) };
}

const detectOlderProgram: Check = (evidence) =>
  evidence.lines.flatMap((line) => {
    const versions = readVersions(line);
    if (versions === undefined) return [];
    const { program, data } = versions;
    const isKnown = program !== undefined && data !== undefined;
    const again = isKnown
      ? t`Start etcd ${getMinorVersion(data)} again, in its newest patch release, on the same data: etcd ${program} cannot read it. Nothing is lost, and nothing has to be deleted.`
      : t`Start the newer release again on the same data. Nothing is lost, and nothing has to be deleted.`;
    return {
      ...citeLine(line),
      ...(isKnown && {
        title: t`etcd ${program} is older than its data, which etcd ${getMinorVersion(data)} has used`,
      }),
      text: [
        ...(isKnown ? [t`etcd ${program} was started on data that etcd ${getMinorVersion(data)} has used.`] : []),
        quoteLine(line),
      ],
      certainty: line.isOwn ? 'proved' : 'likely',
      ...(isByKubeadm(evidence)
        ? {
            instructions: [again, ...FROM_KUBEADM],
            commands: [
              'sudo grep image: /etc/kubernetes/manifests/etcd.yaml',
              'sudo ls -d /etc/kubernetes/tmp/kubeadm-backup-etcd-*',
            ],
          }
        : {
            instructions: [
              again,
              t`A release goes back only on purpose: from 3.6 on by "etcdctl downgrade" while the newer one runs, before that from a snapshot.`,
            ],
            commands: [({ settings }) => settings],
          }),
    };
  });

export const dataNewerThanProgram: Cause = {
  id: 'data-newer-than-program',
  family: 'membership',
  title: t`etcd is older than its data: a newer release has run on it before`,
  explanation: t`etcd writes the cluster’s version into its data, and an older release refuses to read that. So a binary, a package or an image that goes back (also when kubeadm undoes an upgrade) does not start. The data is sound.`,
  patterns: [{ match: /experimental-v3demo cannot be disabled once it is enabled/ }],
  checks: [detectOlderProgram],
  suggestedBy: { downgraded: 1 },
  leadsTo: [...DOWN, 'service-restarts'],
  instructions: t`Start the newer release again on the same data.`,
};
