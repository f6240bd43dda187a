/** Cause: etcd cannot open a file that a pasted listing shows as world-readable. */

import { t } from '../../../base/language.ts';
import { citeLine } from '../../checks/helpers.ts';
import { quoteLine } from '../../engine/patterns.ts';
import { listFacts } from '../../printed/later.ts';
import { type Cause, type Check, DOWNTIME_EFFECTS, type Observation } from '../types.ts';
import { describeMode, isClosed } from './shared.ts';

const DENIED = /\bopen (?<file>\/[^\s:"']{1,300}): permission denied/i;
const OTHERS_READ = 0o004;

/**
 * Finds a denied file whose own mode allows reading. The obstacle is then a parent directory, SELinux, or a container's
 * mount.
 */
const detectClosedPath: Check = ({ lines, printed = [] }) => {
  // If the text changes a mode or owner, the error may be from before that change.
  if (lines.some(({ raw }) => /\bch(?:mod|own|con)\b|\bsetfacl\b/.test(raw))) return [];
  const files = listFacts(printed, 'files').flatMap(({ fact }) => fact);
  const worldReadablePaths = files.flatMap(({ path, mode = 0, isFolder }) =>
    (mode & OTHERS_READ) !== 0 && isFolder !== true ? path : [],
  );
  return lines.flatMap((line): Observation | [] => {
    const file = DENIED.exec(line.raw)?.groups?.file;
    if (file === undefined || !worldReadablePaths.includes(file)) return [];
    return {
      ...citeLine(line),
      title: t`etcd cannot open {file}, although it is world-readable`,
      text: [
        t`${file} is world-readable, but etcd is denied access.`,
        ...files.filter((each) => isClosed(each) && file.startsWith(`${each.path}/`)).map(describeMode),
        quoteLine(line),
      ],
      values: { file },
    };
  });
};

export const pathClosed: Cause = {
  id: 'path-closed',
  family: 'file',
  title: t`etcd cannot open a world-readable file`,
  explanation: t`To open a file, a user must also be able to traverse every parent directory. SELinux checks labels instead of modes, and a host directory has the wrong label for a container. A container may also run etcd as a non-root user, with a different view of the directory.`,
  checks: [detectClosedPath],
  leadsTo: DOWNTIME_EFFECTS,
  instructions: [
    t`Check the file’s parent directories: each needs "x" for etcd’s user.`,
    t`With SELinux (a dot after the mode in "ls -l"), mount the directory into a container with :Z, and restore the default labels on a service’s files (restorecon).`,
  ],
  commands: ['namei -l {file}', 'ls -lZ {file}', 'sudo ausearch -m avc -ts recent'],
};
