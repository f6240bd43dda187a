/** Lets etcd's user read all of its files. */

import { posix } from 'node:path';
import { t } from '../../../base/language.ts';
import { unique } from '../../../base/unique.ts';
import type { FileEvidence, FileRole, MemberEvidence } from '../../evidence.ts';
import { assignFile, type Cluster, type MemberChange, NoStepsError } from './change.ts';
import { toWord } from './shell.ts';

const HOME = /^\/(?:root|home\/[^/]+)$/;

export function getServiceUser({ container, process, notRunning }: MemberEvidence): string {
  if (container !== undefined) return container.user?.split(':')[0] ?? 'root';
  return process?.user ?? notRunning?.user ?? 'root';
}

/** As a shell word. */
function getServiceGroup(member: MemberEvidence): string {
  if (member.container !== undefined) return toWord(member.container.user?.split(':')[1] ?? '0');
  const group = member.directives?.findLast(({ key }) => key === 'Group')?.value;
  return group ? toWord(group) : `$(id -g ${toWord(getServiceUser(member))})`;
}

export function planAccess(change: MemberChange, { stamp }: Cluster): void {
  const { member } = change;
  const user = getServiceUser(member);
  const commands: string[] = [];
  const opened: string[] = [];
  for (const [role, file] of Object.entries(change.files) as [FileRole, FileEvidence][]) {
    const { blockedBy, path } = file;
    if (blockedBy === undefined) continue;
    change.faults.add('access');
    if (HOME.test(blockedBy.path)) {
      const copy = `/etc/etcd-tls-${stamp}/${role}.pem`;
      commands.push(`install -D -o ${toWord(user)} -m 600 ${toWord(path)} ${copy}`);
      assignFile(change, role, { ...file, path: copy });
      change.summary.push(t`Copy ${path} out of the home directory.`);
      continue;
    }
    for (const folder of listClosedFolders(file, blockedBy.path)) {
      commands.push(`chgrp ${getServiceGroup(member)} ${toWord(folder)}`, `chmod u+x,g+x,g-w ${toWord(folder)}`);
      opened.push(folder);
    }
    const isOfOtherGroup = blockedBy.group !== 'root' && (blockedBy.mode & 0o050) !== 0;
    if (isOfOtherGroup && blockedBy.group !== user)
      throw new NoStepsError(
        t`${blockedBy.path} is shared with the group ${blockedBy.group}; add ${user} to that group.`,
      );
    const ofFile = openFile(file, member);
    commands.push(...ofFile);
    if (ofFile.length > 0) opened.push(path);
  }
  change.commands.push(...unique(commands));
  change.opened.push(...unique(opened));
  if (opened.length > 0) change.summary.push(t`Give the user ${user} access to ${unique(opened).join(', ')}.`);
}

/** The access test stops at the first closed folder, so those below it may be closed too. */
function listClosedFolders({ path, target = path }: FileEvidence, first: string): string[] {
  const folders: string[] = [];
  for (const start of [path, target]) {
    for (
      let folder = posix.dirname(start);
      `${folder}/`.startsWith(`${first}/`) && folder !== '/';
      folder = posix.dirname(folder)
    )
      folders.unshift(folder);
  }
  return folders;
}

function openFile({ path, owner, mode = 0 }: FileEvidence, member: MemberEvidence): string[] {
  const user = getServiceUser(member);
  const file = toWord(path);
  const readable = (mode & 0o400) === 0 ? [`chmod u+r ${file}`] : [];
  if (owner === user) return readable;
  if ((mode & 0o004) !== 0) return [];
  // Only root keeps its access after losing a file.
  if (owner === 'root') return [`chown ${toWord(user)} ${file}`, ...readable];
  return [`chgrp ${getServiceGroup(member)} ${file}`, `chmod g+r ${file}`];
}
