/** Cause: the user that etcd runs as may not read a certificate, key or configuration file. */

import { posix } from 'node:path';
import { t } from '../../../base/language.ts';
import { START_CHECK_FILE } from '../../../runtimes/start-check/index.ts';
import { etcdRunsAfterFatalError, fileIsReadable } from '../../checks/contradictions.ts';
import { checkFiles } from '../../checks/files.ts';
import { citeLine } from '../../checks/helpers.ts';
import { type Cause, type Check, DOWNTIME_EFFECTS, ifContainer, type Observation } from '../types.ts';
import { FILE_PATH, isNotDataFile, START_CHECK_DENIED } from './shared.ts';

const CONFIG_FILE_DENIED = /\bopen (?<file>\/[^\s:"]{1,300}\.(?:ya?ml|conf|json|env)): permission denied/;

/**
 * Finds an unreadable configuration file. As a check instead of a pattern, it claims the line before the patterns for
 * the data directory can, which would mistake a path such as /var/snap/etcd for that directory.
 */
const detectUnreadableConfig: Check = ({ lines }) =>
  lines.flatMap((line): Observation | [] => {
    const file = START_CHECK_DENIED.test(line.raw) ? START_CHECK_FILE : CONFIG_FILE_DENIED.exec(line.raw)?.groups?.file;
    if (file === undefined || line.program === 'etcdctl') return [];
    return {
      ...citeLine(line),
      title: t`etcd is not allowed to read its configuration file {config}`,
      certainty: line.isLoggedByEtcd ? 'proved' : 'likely',
      // The value is named {config}, because an unreadable certificate in the same folder would replace {file}.
      values: { config: file },
      instructions: t`Let the user that etcd runs as read the file and traverse every parent directory. The file contains no keys, so mode 0644 is fine.`,
      commands: ['namei -l {config}', 'sudo chmod 0644 {config}', ({ restart }) => restart],
    };
  });

/** A running member does not notice this until its next start. */
const detectUnreadableStartCheck: Check = ({ members }) =>
  members.flatMap(({ name, startCheckDenied }): Observation | [] => {
    if (startCheckDenied === undefined) return [];
    return {
      hosts: [name],
      certainty: 'proved',
      title: t`etcd cannot start again, because it may not read its start check`,
      text: `${name}: ${START_CHECK_FILE} ${t`cannot be read by the service user: ${startCheckDenied}`}.`,
      instructions: t`Let the user that etcd runs as read the file and traverse every parent directory. The file contains no keys, so mode 0644 is fine.`,
      commands: [`sudo chmod 0755 ${posix.dirname(START_CHECK_FILE)} && sudo chmod 0644 ${START_CHECK_FILE}`],
    };
  });

export const fileUnreadable: Cause = {
  id: 'file-unreadable',
  family: 'file',
  title: t`The service user is not allowed to read a certificate or key file`,
  explanation: t`The user that etcd runs as must be able to read the file and traverse every parent directory. Files copied as root are often readable only by root. If the owner and mode look correct, a security module (SELinux, AppArmor) may be denying access.`,
  confusedWith: {
    'apparmor-denied': t`If the owner and mode are correct and the audit log shows "avc: denied", SELinux is denying access.`,
  },
  patterns: [
    {
      match: new RegExp(
        `\\b(?:open|stat|lstat|read) ${FILE_PATH}: (?:permission denied|operation not permitted|Access is denied)`,
      ),
      searchIn: 'message-and-error',
      title: t`etcd is not allowed to read {file}`,
      // HOST becomes the host that logged the line, and $1 the path.
      summary: t`The service user on HOST cannot read $1.`,
      when: (line, ...rest) => line.program !== 'etcdctl' && isNotDataFile?.(line, ...rest) === true,
    },
    { match: new RegExp(`EACCES: permission denied, open '${FILE_PATH}'`) },
    {
      match:
        /(?:could not load PEM client certificate|unable to set private key|error setting certificate|PermissionError).{0,200}Permission denied/i,
    },
  ],
  checks: [checkFiles, detectUnreadableConfig, detectUnreadableStartCheck],
  ruledOutByLaterOutput: [fileIsReadable, etcdRunsAfterFatalError],
  rankAfterEvent: { 'certificates-changed': 6 },
  leadsTo: DOWNTIME_EFFECTS,
  instructions: [
    t`Make the service user the file’s owner (keys 0600, certificates 0644), and check that it can traverse every parent directory.`,
    ifContainer(t`In Kubernetes: set fsGroup, or defaultMode 0440 on the secret.`),
  ],
  commands: ['namei -l {file}', 'sudo chown etcd:etcd {file} && sudo chmod 0600 {file}'],
  fixedBy: 'replay',
  unitDirectives: /^(?:User|Group)$/,
  remedies: {
    container: {
      instructions: [
        t`The path is inside the container. Find the host directory mounted there, and give the container’s user read access to its files and every parent directory.`,
        t`With SELinux (a dot after the mode in "ls -l"), also mount the directory with :z.`,
      ],
    },
    openshift: {
      instructions: [
        t`In the chart’s values, make the mounted secret readable by the user that OpenShift assigns to the pod.`,
        t`On OpenShift, Bitnami’s chart omits its own user and group, even as a subchart: set global.compatibility.openshift.adaptSecurityContext to disabled, and let the pod’s service account run as that user (security context constraint nonroot-v2 or anyuid).`,
        t`With other charts, set defaultMode 0444 on the secret volume.`,
      ],
      commands: [({ status }) => status],
    },
    pod: {
      instructions: t`Change a mounted secret’s permissions in the pod, not on the file: set an fsGroup that etcd’s user belongs to, or defaultMode 0444 on the volume. Charts offer both in their values (podSecurityContext).`,
      commands: [({ status }) => status],
    },
  },
};
