/** The keys that are to come back from a snapshot, and what the cluster has in their place. */
import { WizardError } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';
import { unlessAborted } from '../../../base/parallel.ts';
import { formatKey } from '../../../etcd/key-text.ts';
import type { KeyClient, PresentKey } from '../../../etcd-client/key-client.ts';
import type { RunContext } from '../../../plan/interaction.ts';
import { type KubernetesObject, parseObject } from './kubernetes.ts';
import { forEachAtOnce, readPresent, splitIntoPages, trackProgress } from './pages.ts';
import type { KeySource, StoredValue } from './snapshot-keys.ts';

/** Names are as in memory (etcd/key-text.ts). */
export interface Choice {
  keys: readonly string[];
  /** '' for all keys. */
  prefixes: readonly string[];
  /** Leaves those alone that exist. */
  onlyDeleted: boolean;
  /** Also keys whose lease has ended. */
  withoutLease: boolean;
}

export interface ChosenKey {
  name: string;
  /** same: nothing to do. ended: it belonged to a lease that the cluster no longer has. */
  state: 'same' | 'deleted' | 'changed' | 'ended';
  /** Of the cluster's key; 0 if it has none. */
  revision: number;
  object?: KubernetesObject;
  /** Its value is encrypted by Kubernetes. */
  isEncrypted?: true;
}

export type KeysClient = Pick<KeyClient, 'read' | 'readRange' | 'replace' | 'put' | 'hasLease'>;

/** @returns sorted names @throws WizardError `bad-input` for what the snapshot does not have */
export function chooseNames({ table }: Pick<KeySource, 'table'>, { keys, prefixes }: Choice, show: string): string[] {
  const missing = [
    ...keys.filter((key) => !table.has(key)),
    ...prefixes.filter((prefix) => ![...table.keys()].some((name) => name.startsWith(prefix))),
  ];
  if (missing[0] !== undefined)
    throw new WizardError('bad-input', t`The snapshot has no key "${formatKey(missing[0])}".`, {
      next: [t`List the available keys:`, show],
    });
  const names = new Set(keys);
  for (const name of table.keys()) if (prefixes.some((prefix) => name.startsWith(prefix))) names.add(name);
  return [...names].sort();
}

/** @param names sorted, as the result is @throws EndpointError; WizardError; the signal's reason */
export async function inspectKeys(
  source: KeySource,
  client: KeysClient,
  names: readonly string[],
  { onlyDeleted, withoutLease }: Choice,
  { emit, signal }: Pick<RunContext, 'emit' | 'signal'>,
): Promise<ChosenKey[]> {
  const leases = new Map<string, Promise<boolean>>();
  const hasEnded = async (lease: string): Promise<boolean> => {
    if (lease === '0' || withoutLease) return false;
    const isThere = leases.get(lease) ?? client.hasLease(lease);
    leases.set(lease, isThere);
    return !(await isThere);
  };
  const chosen: ChosenKey[] = [];
  const report = trackProgress(emit, 'compared', names.length);
  let done = 0;
  for (const page of splitIntoPages(
    names.map((name) => ({ name })),
    source.table,
  )) {
    const present = await unlessAborted(readPresent(client, page), signal);
    const inspected: ChosenKey[] = [];
    await forEachAtOnce(page, signal, async ({ name }) => {
      const [before, now] = [await source.read(name), present.get(name)];
      const state = now === undefined ? 'deleted' : isSame(before, now) ? 'same' : 'changed';
      if (onlyDeleted && state === 'changed') return;
      const object = parseObject(before.value);
      inspected.push({
        name,
        state: state !== 'same' && (await hasEnded(before.lease)) ? 'ended' : state,
        revision: now?.revision ?? 0,
        ...(object && { object }),
        ...(before.value.toString('latin1', 0, 8) === 'k8s:enc:' && { isEncrypted: true }),
      });
    });
    chosen.push(...inspected.sort(byName));
    done += page.length;
    report(done);
  }
  return chosen;
}

const byName = (a: { name: string }, b: { name: string }): number => (a.name < b.name ? -1 : 1);

export const isSame = (before: Pick<StoredValue, 'value'>, now: Pick<PresentKey, 'value'>): boolean =>
  before.value.equals(now.value);
