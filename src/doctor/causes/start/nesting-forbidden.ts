import { t } from '../../../base/language.ts';
import { etcdIsRunning } from '../../checks/contradictions.ts';
import { type Cause, DOWN } from '../types.ts';
import { MOUNTS_DENIED } from './shared.ts';

export const nestingForbidden: Cause = {
  id: 'nesting-forbidden',
  family: 'start',
  title: t`systemd cannot start the unit in this LXC container, because nesting is off`,
  explanation: t`The unit hides parts of the system from etcd (ProtectSystem, PrivateTmp and others). For that systemd makes mounts of its own, and a container of LXC (Proxmox, LXD, Incus) forbids them unless it allows nesting: status 226/NAMESPACE, "Permission denied". etcd and its files are all right.`,
  patterns: [{ match: MOUNTS_DENIED, certainty: 'proved' }],
  ruledOutBy: [etcdIsRunning],
  leadsTo: DOWN,
  instructions: t`On the machine that runs the container, allow nesting for it (Proxmox: Options, Features, Nesting), and restart the container. Then start etcd.`,
  commands: ['pct set CONTAINER --features nesting=1', 'lxc config set CONTAINER security.nesting true'],
};
