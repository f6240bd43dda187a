/** Keeps a health source as current as a newly opened one, by opening it again when its files change. */

import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { asWizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import type { ClusterHealth, HealthSource } from './types.ts';

/** A run in another window changes the files many times a second, and each opening connects to every member. Milliseconds. */
const CHECK_INTERVAL_MS = 2000;

export interface FollowOptions {
  open(): Promise<HealthSource>;
  /** The files that `open` reads. */
  listFiles(): Promise<string[]>;
  onClose?(): void;
}

/** @throws what the first `open` throws; later failures become a warning */
export async function followFiles({ open, listFiles, onClose }: FollowOptions): Promise<HealthSource> {
  const readVersion = async () => (await Promise.all((await listFiles()).map(describeFile))).join('\n');
  // Read first, so that a change during the opening is not missed.
  let version = await readVersion();
  let source = await open();
  let checkedAt = performance.now();
  let problem: string | undefined;
  let isClosed = false;
  let pending: Promise<ClusterHealth> | undefined;

  const reopenIfChanged = async (): Promise<void> => {
    if (performance.now() - checkedAt < CHECK_INTERVAL_MS) return;
    checkedAt = performance.now();
    const latest = await readVersion();
    if (latest === version) return;
    version = latest;
    try {
      const opened = await open();
      if (isClosed) return opened.close();
      source.close();
      source = opened;
      problem = undefined;
    } catch (thrown) {
      problem = t`This view may be outdated. ${asWizardError(thrown).message}`;
    }
  };
  const sample = async (): Promise<ClusterHealth> => {
    await reopenIfChanged();
    const health = await source.sample();
    return problem === undefined ? health : { ...health, remarks: [problem, ...health.remarks] };
  };

  return {
    get title() {
      return source.title;
    },
    get recorded() {
      return source.recorded;
    },
    get profile() {
      return source.profile;
    },
    get followLog() {
      return source.followLog;
    },
    sample() {
      pending ??= sample().finally(() => {
        pending = undefined;
      });
      return pending;
    },
    retry() {
      if (source.retry === undefined) return;
      source.retry();
      // As if every file had changed: the hosts' jobs are otherwise read only every few minutes.
      version = '';
      checkedAt = Number.NEGATIVE_INFINITY;
    },
    close() {
      isClosed = true;
      source.close();
      onClose?.();
    },
  };
}

async function describeFile(path: string): Promise<string> {
  const found = await stat(path).catch(() => undefined);
  // A pipe can be read only once.
  return found?.isFile() ? `${path} ${found.ino} ${found.size} ${found.mtimeMs}` : path;
}

/** Empty if the folder is missing. */
export async function listFolder(folder: string): Promise<string[]> {
  const names = await readdir(folder, { recursive: true }).catch(() => []);
  return names.sort().map((name) => join(folder, name));
}
