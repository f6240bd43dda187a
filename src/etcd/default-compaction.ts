/** The auto-compaction that members get unless their profile has its own. */
import type { Profile } from '../profile/schema.ts';
import type { Setting } from './setting.ts';

type CompactionFields = Pick<Profile, 'topology'> & { etcd: Pick<Profile['etcd'], 'extraArgs'> };

const MODE = 'auto-compaction-mode';
const RETENTION = 'auto-compaction-retention';

/**
 * Enables compaction by default: etcd keeps every old revision until a client compacts, and few clients do. An hour of
 * history is enough for watches that reconnect. It does no harm beside Kubernetes' API server, which compacts after
 * five minutes.
 * @returns the defaults that the profile does not replace. None for a control plane's members, which stay as kubeadm
 * writes them
 */
export function getDefaultCompaction({ topology, etcd: { extraArgs } }: CompactionFields): Setting[] {
  // The default retention is a time, which the mode "revision" cannot use.
  const hasOwnRetention = RETENTION in extraArgs || extraArgs[MODE] === 'revision';
  return hasOwnRetention || topology === 'stacked' ? [] : COMPACTION.filter(([flag]) => !(flag in extraArgs));
}

/**
 * In the mode "revision", etcd starts without a number of revisions and then never compacts. It reads a time as
 * nanoseconds, so 1h keeps 3.6 trillion revisions.
 */
export const lacksRevisionCount = ({ topology, etcd: { extraArgs } }: CompactionFields): boolean =>
  topology !== 'stacked' && extraArgs[MODE] === 'revision' && !/^\+?\d+$/.test(`${extraArgs[RETENTION]}`);

const COMPACTION: Setting[] = [
  [MODE, 'periodic'],
  [RETENTION, '1h'],
];

/** Removes the default compaction settings, which a profile that is read back from the members need not list. */
export const withoutDefaultCompaction = (settings: Record<string, string>): Record<string, string> =>
  // A missing mode counts as "periodic", which is etcd's own default.
  COMPACTION.every(([flag, value]) => (settings[flag] ?? 'periodic') === value)
    ? Object.fromEntries(Object.entries(settings).filter(([flag]) => !flag.startsWith('auto-compaction-')))
    : settings;
