/**
 * Tells a host's transport which scripts are about to run, so that they share one check of the sudo password. This only
 * saves time.
 */

import BOOT from '../../hosts/scripts/boot.sh';
import DISK_SCRIPT from '../../hosts/scripts/disk.sh';
import { PUT_SCRIPT } from '../../hosts/scripts/put.ts';
import type { AnnouncedScript } from '../../hosts/transport.ts';
import type { Turn } from '../../plan/rounds.ts';
import type { Action } from '../../plan/types.ts';
import type { ApplyContext } from '../options.ts';
import { SWITCH_SCRIPT } from './archive.ts';
import ENSURE_USER from './ensure-user.sh';

/** The scripts of short steps, by the kind of action. Any other script gets its own sudo call. */
const SCRIPTS: Partial<Record<Action['kind'], AnnouncedScript>> = {
  'ensure-user': { script: ENSURE_USER },
  'switch-etcd': { script: SWITCH_SCRIPT },
  'measure-disk': { script: BOOT, loadedScript: DISK_SCRIPT },
  files: { script: BOOT, loadedScript: PUT_SCRIPT },
};

export function announceSteps({ transports, service }: ApplyContext, { host, steps, start }: Turn): void {
  const transport = transports.get(host);
  if (transport?.announce === undefined) return;
  transport.announce(steps.flatMap(({ kind }) => SCRIPTS[kind] ?? []));
  if (start) service.announceStart?.(transport);
}
