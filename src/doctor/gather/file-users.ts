/**
 * Lists the other programs and configuration files that use the certificates and keys in etcd's folders, so that a
 * repair does not break them.
 */

import { posix } from 'node:path';
import { uniqueBy } from '../../base/unique.ts';
import type { FileUser, MemberEvidence } from '../evidence.ts';
import type { FileReport } from './host-files.ts';

/** etcd itself, and the processes of the doctor's own search, which have the paths in their arguments. */
const OWN_PROCESSES = /^(?:etcd|grep|(?:ba|da|a|z)?sh|fish|sudo|doas|timeout|busybox|supervise-daemo|)$/;
/** Kubespray puts etcdctl's variables into this file, beside etcd's own. */
const KUBESPRAY_VARIABLES = '/etc/etcd.env';
const BACKUP_FILE = /(?:~|\.(?:bak|old|orig|save|swp|disabled|edited|dpkg-\w+|rpm\w+))$|\/\.git\//;
/** A script or note in the certificates' own folder has made or describes them, and does not use them. */
const isGeneratorFile = ({ path, name }: FileUser): boolean =>
  name.startsWith(`${posix.dirname(path)}/`) && /\.(?:sh|cnf|json|txt|md)$|\/Makefile$/.test(name);

export function listFileUsers(report: FileReport, { nextStart, configFile, files }: MemberEvidence): FileUser[] {
  const ownPaths = [configFile?.path, ...(nextStart?.files ?? []).map(({ path }) => path)];
  const isOwn = ({ name, path }: FileUser): boolean =>
    name === KUBESPRAY_VARIABLES ? Object.values(files).some((file) => file.path === path) : ownPaths.includes(name);
  const all = report
    .list('user')
    .map(([path = '', kind, name = '']): FileUser => ({ path, kind: kind === 'process' ? kind : 'file', name }));
  const isOther = (user: FileUser): boolean =>
    user.kind === 'process'
      ? !OWN_PROCESSES.test(user.name)
      : !isOwn(user) && !BACKUP_FILE.test(user.name) && !isGeneratorFile(user);
  return uniqueBy(
    all.filter((user) => user.path !== '' && isOther(user)),
    ({ path, name }) => `${path}\n${name}`,
  );
}
