/**
 * Tells a host's transport which scripts are about to run, so that they share one check of the sudo password. This only
 * saves time.
 */

import { announceFacts } from '../../hosts/facts.ts';
import { announceLock } from '../../hosts/lock.ts';
import BOOT from '../../hosts/scripts/boot.sh';
import DISK_SCRIPT from '../../hosts/scripts/disk.sh';
import { PUT_SCRIPT } from '../../hosts/scripts/put.ts';
import type { AnnouncedScript, Transport } from '../../hosts/transport.ts';
import { listTurns, type Turn } from '../../plan/rounds.ts';
import { isMemberStop } from '../../plan/stop-member.ts';
import type { Action, Plan } from '../../plan/types.ts';
import type { ApplyContext } from '../options.ts';
import WRITE_RECORD from '../write-record.sh';
import { SWITCH_SCRIPT } from './archive.ts';
import SEND_SCRIPT from './archive-send.sh';
import ENSURE_USER from './ensure-user.sh';
import HURRY_STOP from './hurry-stop.sh';
import MOVE_ASIDE from './move-aside.sh';

/** The scripts of short steps, by the kind of action. Any other script gets its own sudo call. */
const SCRIPTS: Partial<Record<Action['kind'], AnnouncedScript>> = {
  'ensure-user': { script: ENSURE_USER },
  'move-aside': { script: MOVE_ASIDE },
  'switch-etcd': { script: SWITCH_SCRIPT },
  'measure-disk': { script: BOOT, loadedScript: DISK_SCRIPT },
  files: { script: BOOT, loadedScript: PUT_SCRIPT },
};

type Providers = Pick<ApplyContext, 'service' | 'jobs' | 'operation' | 'stopsAllMembers'>;

function listScripts(
  { service, operation, stopsAllMembers, jobs = [] }: Providers,
  transport: Transport,
  { steps, start }: Turn,
): AnnouncedScript[] {
  const script = start && service.getStartScript?.(transport);
  const ownScripts = steps.flatMap((step) => [operation, ...jobs].flatMap((each) => each.listScripts?.(step) ?? []));
  const isStopped = steps.some(isMemberStop) || (start?.kind === 'restart' && start.wasRunning);
  const stopScripts = stopsAllMembers && isStopped ? [{ script: HURRY_STOP }] : [];
  return [
    ...steps.flatMap(({ kind }) => SCRIPTS[kind] ?? []),
    ...(script ? [{ script }] : []),
    ...ownScripts,
    ...stopScripts,
  ];
}

export function announceSteps(context: ApplyContext, turn: Turn): void {
  const transport = context.transports.get(turn.host);
  const isInOutage = context.stopsAllMembers && turn.start !== undefined && turn.steps.some(isMemberStop);
  transport?.announce?.(listScripts(context, transport, turn), isInOutage);
}

/**
 * Announces the whole setup of a new cluster, from taking the lock to releasing it. Its hosts work in parallel, so a
 * root shell rarely waits long enough to end. If it does, the later steps are announced again.
 */
export function announceSetup(providers: Providers, transports: ReadonlyMap<string, Transport>, plan: Plan): void {
  if (plan.state !== 'new' || plan.waiting || plan.isPreliminary) return;
  for (const turn of listTurns(plan.actions)) {
    const transport = transports.get(turn.host);
    const hasStep = (kind: Action['kind']) => turn.steps.some((step) => step.kind === kind);
    // A package manager gets its own sudo call, and the root shell would end meanwhile.
    if (transport === undefined || hasStep('install-package') || hasStep('install-tools')) continue;
    const upload = hasStep('send-archive') ? [{ script: SEND_SCRIPT }] : [];
    announceLock(transport, [...upload, ...listScripts(providers, transport, turn), { script: WRITE_RECORD }]);
    announceFacts(transport);
  }
}
