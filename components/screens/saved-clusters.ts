/** Loads the saved clusters and polls their status while the home screen is open. */
import { useEffect, useState } from 'react';
import { asWizardError } from '../../src/base/errors.ts';
import { useTicker } from '../../src/terminal/ink.ts';
import type { AppServices, SavedProfile } from '../services.ts';
import { useLoaded } from '../use-loaded.ts';
import { HealthHistory } from './health-history.ts';
import type { SavedCluster } from './home-lines.ts';

const POLL_INTERVAL_MS = 10_000;

/** Cached state of the home screen: shown at once when the user returns, then refreshed. */
export class HomeMemory {
  profiles: readonly SavedProfile[] | undefined;
  readonly statuses = new Map<string, SavedCluster['status']>();
  /** Clusters whose health pane was asked for but has not opened. Going back leads to the home screen instead. */
  readonly unopened = new Set<string>();
  /** The selected row: a cluster's name, or a slash and an action's id. */
  chosen: string | undefined;
  /** Id of the selected entry in each cluster's menu. */
  readonly entry = new Map<string, string | undefined>();
  readonly #histories = new Map<string, HealthHistory>();

  constructor(chosen?: string) {
    this.chosen = chosen;
  }

  /** Selects the cluster on the home screen, and marks it as unopened until its health pane appears. */
  open(name: string): void {
    this.chosen = name;
    this.unopened.add(name);
  }

  /** The dashboard's graph and events continue when the user returns to it. */
  getHistory(name: string): HealthHistory {
    const history = this.#histories.get(name) ?? new HealthHistory();
    this.#histories.set(name, history);
    return history;
  }

  forget(name: string): void {
    this.profiles = this.profiles?.filter((each) => each.name !== name);
    for (const known of [this.statuses, this.unopened, this.entry, this.#histories]) known.delete(name);
  }
}

/** Checks all clusters in parallel, so that a slow one does not delay the others. */
export function useSavedClusters(
  services: Pick<AppServices, 'listProfiles' | 'checkStatus'>,
  memory: HomeMemory,
): { clusters?: SavedCluster[]; error?: string } {
  // The profiles are reloaded at each interval, because another process may edit them.
  const { value, error } = useLoaded(services.listProfiles, `${useTicker(POLL_INTERVAL_MS)}`);
  memory.profiles = value ?? memory.profiles;
  const usable = (memory.profiles ?? []).filter(({ problem }) => problem === undefined).map(({ name }) => name);
  usePolledStatuses(usable, services, memory);
  return {
    clusters: memory.profiles?.map((each) => ({ ...each, status: memory.statuses.get(each.name) })),
    ...(error !== undefined && { error: asWizardError(error).message }),
  };
}

/** Keeps the clusters' status up to date until the user leaves the screen. */
export function usePolledStatuses(
  names: readonly string[],
  { checkStatus }: Pick<AppServices, 'checkStatus'>,
  memory: HomeMemory,
): void {
  const [, redraw] = useState(0);
  // The effect depends on this string, because `names` is a new array on every render.
  const joinedNames = names.join(' ');
  useEffect(() => {
    const unmount = new AbortController();
    const namesInProgress = new Set<string>();
    const check = async (name: string) => {
      if (namesInProgress.has(name)) return;
      namesInProgress.add(name);
      const status = await checkStatus(name, unmount.signal);
      namesInProgress.delete(name);
      if (unmount.signal.aborted) return;
      memory.statuses.set(name, status);
      redraw((count) => count + 1);
    };
    const checkAll = () => {
      for (const name of joinedNames.split(' ').filter(Boolean)) void check(name);
    };
    checkAll();
    const timer = setInterval(checkAll, POLL_INTERVAL_MS);
    return () => {
      clearInterval(timer);
      unmount.abort();
    };
  }, [joinedNames, checkStatus, memory]);
}
