/** Cause: systemd cannot set up the unit's sandbox inside an LXC container without nesting. */

import { t } from '../../../base/language.ts';
import { etcdIsRunning } from '../../checks/contradictions.ts';
import { type Cause, DOWNTIME_EFFECTS } from '../types.ts';
import { MOUNTS_DENIED } from './shared.ts';

export const nestingForbidden: Cause = {
  id: 'nesting-forbidden',
  family: 'start',
  title: t`systemd cannot start the unit in this LXC container because nesting is disabled`,
  explanation: t`The unit hides parts of the system from etcd (ProtectSystem, PrivateTmp and others). To do that, systemd creates its own mounts, which an LXC container (Proxmox, LXD, Incus) forbids unless nesting is enabled: status 226/NAMESPACE, "Permission denied". etcd and its files are fine.`,
  patterns: [{ match: MOUNTS_DENIED, certainty: 'proved' }],
  ruledOutByLaterOutput: [etcdIsRunning],
  leadsTo: DOWNTIME_EFFECTS,
  instructions: t`On the container’s host, enable nesting (Proxmox: Options, Features, Nesting) and restart the container. Then start etcd.`,
  commands: ['pct set CONTAINER --features nesting=1', 'lxc config set CONTAINER security.nesting true'],
};
