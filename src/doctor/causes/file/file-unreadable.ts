import { t } from '../../../base/language.ts';
import { endedEtcdIsRunning, fileIsReadable } from '../../checks/contradictions.ts';
import { checkFiles } from '../../checks/files.ts';
import { citeLine } from '../../checks/helpers.ts';
import { type Cause, type Check, DOWN, ifContainer, type Observation } from '../types.ts';
import { FILE_PATH, isNotDataFile } from './shared.ts';

const CLOSED = /\bopen (?<file>\/[^\s:"]{1,300}\.(?:ya?ml|conf|json|env)): permission denied/;

/** A separate check, because the file's directory can look like a data directory: /var/snap/etcd. */
const detectClosedSettings: Check = ({ lines }) =>
  lines.flatMap((line): Observation | [] => {
    const file = CLOSED.exec(line.raw)?.groups?.file;
    if (file === undefined || line.program === 'etcdctl') return [];
    return {
      ...citeLine(line),
      title: t`etcd is not allowed to read its configuration file {file}`,
      certainty: line.isOwn ? 'proved' : 'likely',
      values: { file },
      instructions: t`Let the user that etcd runs as read the file, and enter every folder above it. It holds no keys, so mode 0644 is enough.`,
      commands: ['namei -l {file}', 'sudo chmod 0644 {file}', ({ restart }) => restart],
    };
  });

export const fileUnreadable: Cause = {
  id: 'file-unreadable',
  family: 'file',
  title: t`The service user is not allowed to read a certificate or key file`,
  explanation: t`The user that etcd runs as must be able to read the file, and to enter every folder above it. Files that were copied as root can often be read by root only. If owner and mode look right, a security module (SELinux, AppArmor) may forbid it.`,
  confusedWith: {
    'apparmor-denied': t`If owner and mode are right and the audit log has "avc: denied", SELinux denies the access.`,
  },
  patterns: [
    {
      match: new RegExp(
        `\\b(?:open|stat|lstat|read) ${FILE_PATH}: (?:permission denied|operation not permitted|Access is denied)`,
      ),
      on: 'text',
      title: t`etcd is not allowed to read {file}`,
      summary: t`On HOST the service user cannot read $1.`,
      when: (line, ...rest) => line.program !== 'etcdctl' && isNotDataFile?.(line, ...rest) === true,
    },
    { match: new RegExp(`EACCES: permission denied, open '${FILE_PATH}'`) },
    {
      match:
        /(?:could not load PEM client certificate|unable to set private key|error setting certificate|PermissionError).{0,200}Permission denied/i,
    },
  ],
  checks: [checkFiles, detectClosedSettings],
  ruledOutBy: [fileIsReadable, endedEtcdIsRunning],
  suggestedBy: { 'certificates-changed': 6 },
  leadsTo: DOWN,
  instructions: [
    t`Give the file to the service’s user (keys 0600, certificates 0644), and see that every folder above can be entered.`,
    ifContainer(t`In Kubernetes: fsGroup, or defaultMode 0440 of the secret.`),
  ],
  commands: ['namei -l {file}', 'sudo chown etcd:etcd {file} && sudo chmod 0600 {file}'],
  fixedBy: 'replay',
  unitDirectives: /^(?:User|Group)$/,
  remedies: {
    container: {
      instructions: [
        t`The path is the container’s own. Find out which folder on the host is mounted there, and give the container’s user read access to the files in it, and to every folder above.`,
        t`With SELinux (a dot after the mode in "ls -l") also mount the folder with :z.`,
      ],
    },
    openshift: {
      instructions: [
        t`In the chart’s values, make the mounted secret readable for the user that OpenShift assigns to the pod.`,
        t`Bitnami’s chart, also as a part of others, leaves its own user and group out on OpenShift: set global.compatibility.openshift.adaptSecurityContext to disabled, and allow the pod’s service account that user (security context constraint nonroot-v2 or anyuid).`,
        t`With another chart, set defaultMode 0444 for the volume of the secret.`,
      ],
      commands: [({ status }) => status],
    },
    pod: {
      instructions: t`A mounted secret is changed through its pod, not at the file: give the pod an fsGroup that etcd’s user has, or the volume defaultMode 0444. Charts have both among their values (podSecurityContext).`,
      commands: [({ status }) => status],
    },
  },
};
