/**
 * Wraps a health source, and opens it again whenever the files that it was opened from change. That way, an open health
 * pane reflects a run in another window.
 */

import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { asWizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import type { ClusterHealth, HealthSource } from './types.ts';

/**
 * Files are checked only this often: a run changes them many times a second, and each opening connects to every member.
 */
const CHECK_INTERVAL_MS = 2000;

export interface FollowOptions {
  open(): Promise<HealthSource>;
  /** The files that `open` reads. */
  listFiles(): Promise<string[]>;
  onClose?(): void;
}

/** @throws what the first `open` throws; later failures become a warning */
export async function followFiles({ open, listFiles, onClose }: FollowOptions): Promise<HealthSource> {
  const readFingerprint = async () => (await Promise.all((await listFiles()).map(describeFile))).join('\n');
  // The files are checked before the source is opened, so that a change during the opening is not missed.
  let fingerprint = await readFingerprint();
  let source = await open();
  let checkedAt = performance.now();
  /** A warning, while the source could not be opened again. */
  let problem: string | undefined;
  let isClosed = false;
  /** The sample in progress, which concurrent callers share. */
  let pending: Promise<ClusterHealth> | undefined;

  const reopenIfChanged = async (): Promise<void> => {
    if (performance.now() - checkedAt < CHECK_INTERVAL_MS) return;
    checkedAt = performance.now();
    const latest = await readFingerprint();
    if (latest === fingerprint) return;
    fingerprint = latest;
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
      // A refresh opens the source again, because the state of the hosts' jobs is otherwise read only every few
      // minutes.
      fingerprint = '';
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
  const stats = await stat(path).catch(() => undefined);
  // Only regular files are tracked. A pipe can be read only once, so it must never cause another opening.
  return stats?.isFile() ? `${path} ${stats.ino} ${stats.size} ${stats.mtimeMs}` : path;
}

/** Empty if the folder is missing. */
export async function listFolder(folder: string): Promise<string[]> {
  const names = await readdir(folder, { recursive: true }).catch(() => []);
  return names.sort().map((name) => join(folder, name));
}
