/** Selects the keys that `snapshot restore-keys` is asked to restore, and compares each with its current value in the cluster. */
import { WizardError } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';
import { unlessAborted } from '../../../base/parallel.ts';
import { formatKey } from '../../../etcd/key-text.ts';
import type { KeyClient, PresentKey } from '../../../etcd-client/key-client.ts';
import type { RunContext } from '../../../plan/interaction.ts';
import { type KubernetesObject, parseObject } from './kubernetes.ts';
import { forEachAtOnce, readPresent, splitIntoPages, trackProgress } from './pages.ts';
import type { KeySource, StoredValue } from './snapshot-keys.ts';

/** The user's selection. Keys and prefixes are latin1 strings, one character for each byte (etcd/key-text.ts). */
export interface Choice {
  keys: readonly string[];
  /** '' for all keys. */
  prefixes: readonly string[];
  /** `--deleted`: keys that still exist are left alone. */
  onlyDeleted: boolean;
  /** `--without-lease`: keys are restored without their lease, even if it has expired. */
  withoutLease: boolean;
}

export interface ChosenKey {
  name: string;
  /** How the cluster's key differs from the snapshot's. `ended`: it differs, but its lease has expired, so it is not restored. */
  state: 'same' | 'deleted' | 'changed' | 'ended';
  /** The key's revision in the cluster; 0 if it does not exist there. */
  revision: number;
  /** Set if the snapshot's value is a Kubernetes object. */
  object?: KubernetesObject;
  /** Its value is encrypted by Kubernetes. */
  isEncrypted?: true;
}

export type KeysClient = Pick<KeyClient, 'read' | 'readRange' | 'replace' | 'put' | 'hasLease'>;

/**
 * @param showCommand the command that lists the snapshot's keys
 * @returns the selected names, sorted
 * @throws WizardError `bad-input` for a key or prefix that the snapshot does not have
 */
export function chooseNames(
  { table }: Pick<KeySource, 'table'>,
  { keys, prefixes }: Choice,
  showCommand: string,
): string[] {
  const missing = [
    ...keys.filter((key) => !table.has(key)),
    ...prefixes.filter((prefix) => ![...table.keys()].some((name) => name.startsWith(prefix))),
  ];
  if (missing[0] !== undefined)
    throw new WizardError('bad-input', t`The snapshot has no key "${formatKey(missing[0])}".`, {
      next: [t`List the available keys:`, showCommand],
    });
  const names = new Set(keys);
  for (const name of table.keys()) if (prefixes.some((prefix) => name.startsWith(prefix))) names.add(name);
  return [...names].sort();
}

/**
 * Compares the keys with the cluster's, a page at a time.
 * @param names sorted; the result has the same order, but with `onlyDeleted` it omits the changed keys
 * @throws EndpointError; WizardError; the signal's reason
 */
export async function inspectKeys(
  source: KeySource,
  client: KeysClient,
  names: readonly string[],
  { onlyDeleted, withoutLease }: Choice,
  { emit, signal }: Pick<RunContext, 'emit' | 'signal'>,
): Promise<ChosenKey[]> {
  const existsByLease = new Map<string, Promise<boolean>>();
  const hasLeaseEnded = async (lease: string): Promise<boolean> => {
    const hasNoLease = lease === '0';
    if (hasNoLease || withoutLease) return false;
    const exists = existsByLease.get(lease) ?? client.hasLease(lease);
    existsByLease.set(lease, exists);
    return !(await exists);
  };
  const chosen: ChosenKey[] = [];
  const report = trackProgress(emit, 'compared', names.length);
  let done = 0;
  for (const page of splitIntoPages(
    names.map((name) => ({ name })),
    source.table,
  )) {
    const clusterValues = await unlessAborted(readPresent(client, page), signal);
    const inspected: ChosenKey[] = [];
    await forEachAtOnce(page, signal, async ({ name }) => {
      const stored = await source.read(name);
      const current = clusterValues.get(name);
      const state = compareValues(stored, current);
      if (onlyDeleted && state === 'changed') return;
      const object = parseObject(stored.value);
      const isEnded = state !== 'same' && (await hasLeaseEnded(stored.lease));
      inspected.push({
        name,
        state: isEnded ? 'ended' : state,
        revision: current?.revision ?? 0,
        ...(object && { object }),
        ...(stored.value.toString('latin1', 0, 8) === 'k8s:enc:' && { isEncrypted: true }),
      });
    });
    chosen.push(...inspected.sort(byName));
    done += page.length;
    report(done);
  }
  return chosen;
}

function compareValues(stored: StoredValue, current: PresentKey | undefined): 'same' | 'deleted' | 'changed' {
  if (current === undefined) return 'deleted';
  return isSame(stored, current) ? 'same' : 'changed';
}

const byName = (a: { name: string }, b: { name: string }): number => (a.name < b.name ? -1 : 1);

export const isSame = (before: Pick<StoredValue, 'value'>, now: Pick<PresentKey, 'value'>): boolean =>
  before.value.equals(now.value);
