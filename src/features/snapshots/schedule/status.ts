/** Whether backups are on and when the last one ran, for the Backups page and the plain-text menu. */

import { compact } from 'es-toolkit/array/compact';
import { upperFirst } from 'es-toolkit/string/upperFirst';
import type { BackupFact } from '../../../../components/features/snapshots/actions.ts';
import { formatRelativeTime } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import type { CommandIo } from '../../../frontends/io.ts';
import { openProfile } from '../../../profile/store.ts';
import { SshTunnels } from '../../../runner/ssh-tunnels.ts';
import { ClusterState } from '../../../state/cluster.ts';
import { createSnapshotCheck } from './health.ts';

/** Asks the hosts over SSH, without prompts. @returns nothing if backups are off */
export async function readLastBackup(io: CommandIo, name: string): Promise<BackupFact[]> {
  const { profile } = await openProfile(io, name);
  if (!profile.snapshots) return [];
  const tunnels = new SshTunnels(io, profile);
  const check = createSnapshotCheck(
    profile,
    profile.snapshots,
    tunnels,
    new ClusterState(io.paths.state, profile.name),
  );
  // Closing is not awaited: a host that is off would delay the answer until its connection times out.
  const health = await check().finally(() => void tunnels.close());
  const { successes = [], failures = [], warnings = [], notSetUp, unchecked } = health;
  const facts: BackupFact[] = [
    ...successes.map(({ field, at }): BackupFact => {
      const when = formatRelativeTime(at, Date.now());
      return ['ok', field === 'copy' ? t`Last off-site copy: ${when}.` : t`Last backup: ${when}.`];
    }),
    ...failures.filter(({ text }) => text).map(({ member, why }): BackupFact => ['warn', `${member}: ${why}`]),
    ...compact([notSetUp, ...warnings, unchecked]).map((text): BackupFact => ['warn', upperFirst(text)]),
  ];
  if (successes.length === 0 && failures.length > 0)
    return [['warn', t`No host has reported a backup yet.`, 'no-backups'], ...facts];
  return facts.length > 0 ? facts : [['note', t`No host has reported a backup yet.`]];
}
