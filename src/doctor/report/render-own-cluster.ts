/**
 * Points to the profile of a cluster that etcd-wizard built. Such a cluster is repaired through its profile, because a
 * replay (a run that makes the hosts match the profile) would undo manual steps.
 */

import { t } from '../../base/language.ts';
import type { Diagnosis, OwnCluster } from '../types.ts';
import { BLANK, command, type ReportSection, text } from './sections.ts';

const describeOwnCluster = ({ name, isSaved }: OwnCluster): string =>
  isSaved
    ? t`This is the saved cluster ${name}. With its profile, the doctor can repair it:`
    : t`This is ${name}, which etcd-wizard set up. To repair or manage it, recover its profile; the hosts are not changed:`;

export function reportOwnCluster({ ownCluster }: Diagnosis): ReportSection[] {
  if (ownCluster === undefined) return [];
  return [BLANK, { ...text(describeOwnCluster(ownCluster)), emphasis: 'fix' }, command(ownCluster.command)];
}
