import { t } from '../../../base/language.ts';
import { detectSystemError } from '../file/shared.ts';
import { type Cause, DOWN } from '../types.ts';

export const fileInUse: Cause = {
  id: 'file-in-use',
  family: 'machine',
  title: t`Another program keeps a file of etcd open, so Windows does not let etcd change it`,
  explanation: t`On Windows a file can be deleted or renamed only while no other program has it open. Virus scanners, backups and the search index open new files for a moment, a second etcd for as long as it runs. The data is sound.`,
  checks: [
    detectSystemError(
      /being used by another process|another process has locked a portion of the file|(?:remove|rename) (?:[a-z]:)?\S*\\\S{1,300}(?: \S{1,300})?: Access is denied/i,
    ),
  ],
  suggestedBy: { repeats: 2 },
  leadsTo: DOWN,
  instructions: [
    t`See that only one etcd uses this folder, and leave the folder out in the virus scanner, the backup and the search index. Then start etcd again.`,
    t`Remove no files of etcd by hand.`,
  ],
  commands: ['Get-Process etcd'],
};
