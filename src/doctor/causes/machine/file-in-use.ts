/** Cause: on Windows, another program holds one of etcd's files open. */

import { t } from '../../../base/language.ts';
import { anyCaseOf } from '../../any-of.ts';
import { detectSystemError } from '../file/shared.ts';
import { type Cause, DOWNTIME_EFFECTS } from '../types.ts';

export const fileInUse: Cause = {
  id: 'file-in-use',
  family: 'machine',
  title: t`Another program has an etcd file open, so Windows does not let etcd change it`,
  explanation: t`On Windows, a file cannot be deleted or renamed while another program has it open. Virus scanners, backup tools and the search indexer open new files briefly; a second etcd keeps them open as long as it runs. The data is intact.`,
  checks: [
    detectSystemError(
      anyCaseOf([
        'being used by another process',
        'another process has locked a portion of the file',
        /(?:remove|rename) (?:[a-z]:)?\S*\\\S{1,300}(?: \S{1,300})?: Access is denied/,
      ]),
    ),
  ],
  rankAfterEvent: { repeats: 2 },
  leadsTo: DOWNTIME_EFFECTS,
  instructions: [
    t`Make sure that only one etcd uses this directory, and exclude it from virus scans, backups and search indexing. Then start etcd again.`,
    t`Do not delete etcd’s files manually.`,
  ],
  commands: ['Get-Process etcd'],
};
