/** Cause: an older etcd was started on data that a newer version has used. */

import { t } from '../../../base/language.ts';
import { getMinorVersion } from '../../../etcd/versions.ts';
import { anyOf } from '../../any-of.ts';
import { citeLine } from '../../checks/helpers.ts';
import { quoteLine } from '../../engine/patterns.ts';
import type { Evidence, LogLine } from '../../evidence.ts';
import { type Cause, type Check, DOWNTIME_EFFECTS, type RemedyStep } from '../types.ts';

/** etcd's refusal to downgrade. Up to 3.4 the versions are in the message, later in log fields. */
const DOWNGRADE_REFUSED = anyOf([
  /(?:cluster cannot be downgraded|invalid downgrade;) \(current version: (?<program>\S+) is lower than determined cluster version: (?<data>[\d.]+\d)/,
  'invalid downgrade; server version is lower than determined',
]);

/** Since 3.6, the check of the storage version comes first. Its error is repeated in the following lines. */
const UNKNOWN_SCHEMA =
  /(?:Failed to validate schema|bootstrap failed|discovery failed):? version "(?<data>3\.(?:[7-9]|\d\d))\.0" is not supported/;

/**
 * kubeadm's backup holds one member's data, so it is offered only for a single node. A member restored from it next to
 * running members would lack entries that it has already acknowledged.
 */
const KUBEADM_STEPS: readonly RemedyStep[] = [
  t`With kubeadm, the image in /etc/kubernetes/manifests/etcd.yaml determines the version. Set it to the newer version, or retry the upgrade once the cause of the rollback is fixed.`,
  t`If this is the only control plane node, you can instead use the copy kubeadm made before the upgrade (the "etcd" directory in kubeadm-backup-etcd-…). Stop the kubelet, move /var/lib/etcd aside and keep it, put the copy in its place and start the kubelet. Later writes will be missing.`,
];

const usesKubeadm = ({ manager, lines }: Evidence): boolean =>
  manager?.kind === 'static-pod' || lines.some(({ raw }) => /\bkubeadm\b/.test(raw));

/** Reads the versions of the etcd binary (`program`) and of its data from a refusal. Undefined for any other line. */
function readVersions({ message, error, fields }: LogLine): { program?: string; data?: string } | undefined {
  const text = `${message} ${error}`;
  const match = DOWNGRADE_REFUSED.exec(text) ?? UNKNOWN_SCHEMA.exec(text);
  if (match === null) return undefined;
  const { program = fields['current-server-version'], data = fields['determined-cluster-version'] } =
    match.groups ?? {};
  return { ...(program !== undefined && { program }), ...(data !== undefined && { data }) };
}

/** The etcd version that the line's host logged last, for refusals that do not state it. */
const findProgramVersion = ({ lines }: Evidence, { host }: LogLine): string | undefined =>
  lines.findLast((line) => line.host === host && line.fields['etcd-version'] !== undefined)?.fields['etcd-version'];

const detectOlderProgram: Check = (evidence) =>
  evidence.lines.flatMap((line) => {
    const versions = readVersions(line);
    if (versions === undefined) return [];
    const { program = findProgramVersion(evidence, line), data } = versions;
    const areVersionsKnown = program !== undefined && data !== undefined;
    const startNewerVersion = areVersionsKnown
      ? t`Start the latest patch release of etcd ${getMinorVersion(data)} on the same data: etcd ${program} cannot read it. No data is lost, and nothing needs to be deleted.`
      : t`Start the newer version again on the same data. No data is lost, and nothing needs to be deleted.`;
    return {
      ...citeLine(line),
      ...(areVersionsKnown && {
        title: t`etcd ${program} is too old for data already used by etcd ${getMinorVersion(data)}`,
      }),
      text: [
        ...(areVersionsKnown
          ? [t`etcd ${program} was started on data already used by etcd ${getMinorVersion(data)}.`]
          : []),
        quoteLine(line),
      ],
      certainty: line.isLoggedByEtcd ? 'proved' : 'likely',
      ...(usesKubeadm(evidence)
        ? {
            instructions: [startNewerVersion, ...KUBEADM_STEPS],
            commands: [
              'sudo grep image: /etc/kubernetes/manifests/etcd.yaml',
              'sudo ls -d /etc/kubernetes/tmp/kubeadm-backup-etcd-*',
            ],
          }
        : {
            instructions: [
              startNewerVersion,
              t`Downgrades must be explicit: in 3.6 and later, use "etcdctl downgrade" while the newer version is running; in earlier versions, restore a snapshot.`,
            ],
            commands: [({ settings }) => settings],
          }),
    };
  });

export const dataNewerThanProgram: Cause = {
  id: 'data-newer-than-program',
  family: 'membership',
  title: t`etcd is too old for its data, which a newer version has already used`,
  explanation: t`etcd records the cluster version in its data, and older versions refuse to read it. So etcd does not start after a binary, package or image is rolled back (including when kubeadm reverts an upgrade). The data is intact.`,
  patterns: [{ match: /experimental-v3demo cannot be disabled once it is enabled/ }],
  checks: [detectOlderProgram],
  rankAfterEvent: { downgraded: 1 },
  leadsTo: [...DOWNTIME_EFFECTS, 'service-restarts'],
  instructions: t`Start the newer version again on the same data.`,
};
