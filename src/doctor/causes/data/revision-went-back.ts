/** Cause: a saved cluster serves at a lower revision than this computer has seen, and this program has not restored it. */

import { t } from '../../../base/language.ts';
import { describeDrop } from '../../../plan/revision-drop.ts';
import { type Cause, onlyIf } from '../types.ts';

export const revisionWentBack: Cause = {
  id: 'revision-went-back',
  family: 'data',
  title: t`The cluster has gone back to older data`,
  explanation: t`etcd numbers its changes, and that revision only rises. It falls if the members’ data is emptied, or replaced with an older copy.`,
  checks: [({ revisionDrop }) => (revisionDrop ? { text: describeDrop(revisionDrop), isDecisive: true } : [])],
  instructions: [
    onlyIf('writes-lost', t`To get the data back, restore the last backup that has it.`),
    t`To keep the present data, run a replay and confirm its plan.`,
  ],
  commands: ['etcd-wizard snapshot list PROFILE'],
};
