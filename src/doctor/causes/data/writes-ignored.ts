/**
 * Cause: an etcd 3.4 or 3.5 leader has lost part of its log and skips writes. health/ignored-writes.ts measures this.
 */

import { t } from '../../../base/language.ts';
import { forEachMember } from '../../checks/helpers.ts';
import { type Cause, onlyIf } from '../types.ts';
import { CHECK_DISK } from './shared.ts';

const detectIgnoredWrites = forEachMember(
  ({ name, sample }) =>
    sample?.ignoresWrites && t`${name} serves reads, but skips new entries in its log without answering the requests.`,
);

/** Shows the step only under the condition `writes-ignored`, so that no restore is advised on a mere suspicion. */
const ifIgnored = (text: string) => onlyIf('writes-ignored', text);

export const writesIgnored: Cause = {
  id: 'writes-ignored',
  family: 'data',
  title: t`A member has lost part of its log and ignores writes`,
  explanation: t`etcd cuts off a damaged write-ahead log at startup. If the database already has the lost entries, etcd 3.4 and 3.5 skip the same number of new ones: reads work, but writes time out. A restore creates a new log for the same data.`,
  checks: [detectIgnoredWrites],
  leadsTo: ['slow-disk'],
  instructions: [
    ifIgnored(
      t`Save a snapshot now, while etcd still serves its data. Stop all members, restore it into a new data directory on each, with the member’s own --name, --initial-cluster and --initial-advertise-peer-urls, and start them on those directories.`,
    ),
    CHECK_DISK,
  ],
  commands: [ifIgnored('etcdctl snapshot save backup.db')],
  approach: t`Save a snapshot and restore it: this keeps the data and creates a new log.`,
  remedies: {
    profile: {
      instructions: [
        ifIgnored(t`Save a snapshot and restore it: this keeps the data and creates a new log.`),
        CHECK_DISK,
      ],
      commands: ['etcd-wizard snapshot save PROFILE', ifIgnored('etcd-wizard snapshot restore PROFILE FILE')],
    },
  },
};
