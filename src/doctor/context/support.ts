/** Which causes follow from what users tell of. The order of a symptom's candidates depends on it, and no certainty. */
import { t } from '../../base/language.ts';
import { unique } from '../../base/unique.ts';
import type { Evidence } from '../evidence.ts';
import type { Told, ToldEvent } from './types.ts';

/** Ids of causes, the likeliest first. Each event is rare, so whatever can follow from it comes before what is usual. */
const SUPPORTED: Readonly<Partial<Record<ToldEvent, readonly string[]>>> = {
  restored: [
    'restored-without-names',
    'restored-elsewhere',
    'snapshot-restore',
    'cluster-id-mismatch',
    'data-inconsistent',
    'member-removed',
    'data-dir-not-writable',
  ],
  upgraded: [
    'faulty-release',
    'version-incompatible',
    'removed-members-return',
    'unknown-flag',
    'etcdctl-api-version',
    'no-common-version',
  ],
  downgraded: ['data-newer-than-program', 'version-incompatible', 'unknown-flag', 'database-damaged'],
  'host-remade': [
    'already-bootstrapped',
    'former-self-listed',
    'cluster-id-mismatch',
    'member-removed',
    'certificate-of-other-member',
    'wrong-ca',
    'data-deleted',
  ],
  'disk-lost': [
    'already-bootstrapped',
    'former-self-listed',
    'cluster-id-mismatch',
    'member-removed',
    'data-dir-not-writable',
    'data-deleted',
  ],
  'address-changed': [
    'former-address',
    'peer-san-missing',
    'server-san-missing',
    'peer-source-not-in-san',
    'address-not-local',
    'name-leads-elsewhere',
    'advertised-client-url-wrong',
    'peer-url-not-registered',
  ],
  'certificates-changed': [
    'wrong-ca',
    'ca-same-name-other-key',
    'key-mismatch',
    'peer-san-missing',
    'server-san-missing',
    'file-unreadable',
    'client-without-ca',
    'host-renewal-failed',
  ],
  'member-added': [
    'member-not-added',
    'members-to-join',
    'initial-cluster-mismatch',
    'peer-url-not-registered',
    'member-not-started',
    'learner',
    'wrong-ca',
  ],
  'member-removed': ['member-removed', 'member-down', 'cluster-split'],
  'member-stopped': ['member-down'],
  rebooted: ['member-down', 'address-not-local', 'clock-wrong', 'host-restarted'],
  'power-cut': ['database-damaged', 'disk-error', 'clock-wrong', 'member-down', 'host-restarted'],
  busy: ['slow-disk', 'out-of-memory', 'fd-limit'],
  repeats: ['service-restarts', 'file-in-use', 'out-of-memory', 'slow-disk'],
};

/** What a user writes of events that the cause follows from. */
export const listSupport = (id: string, { told = [] }: Pick<Evidence, 'told'>): readonly Told[] =>
  told.filter(({ event }) => SUPPORTED[event]?.includes(id) === true);

/** Place of the cause among those that follow from what a user writes; undefined for others. */
export function findSupport(id: string, { told = [] }: Pick<Evidence, 'told'>): number | undefined {
  const places = told.map(({ event }) => SUPPORTED[event]?.indexOf(id) ?? -1).filter((place) => place >= 0);
  return places.length === 0 ? undefined : Math.min(...places);
}

/** Rare events that explain trouble by themselves, also without a line of a log. */
const TELLING: readonly ToldEvent[] = ['address-changed', 'restored', 'disk-lost', 'power-cut'];
const MAX_SUGGESTED = 3;

/** Ids of the causes that follow most often from what a user writes. */
export const suggestCauses = (told: readonly Told[]): string[] =>
  unique(TELLING.flatMap((event) => (told.some((each) => each.event === event) ? (SUPPORTED[event] ?? []) : []))).slice(
    0,
    MAX_SUGGESTED,
  );

export const quoteTold = ({ quote }: Told): string => t`You write: "${quote}"`;
