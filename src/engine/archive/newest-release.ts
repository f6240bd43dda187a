/** Looks for the published patch releases of etcd around the one that this version of the wizard knows. */
import { withTimeout } from '../../base/parallel.ts';
import { rateForNewCluster } from '../../etcd/new-cluster-release.ts';
import { getMinorVersion } from '../../etcd/versions.ts';
import { RELEASES_URL } from '../../profile/releases.ts';
import { fetchText, findDownloadProblem, toMirror } from './download.ts';

interface LookupOptions {
  /** May name a mirror. */
  environment: Parameters<typeof toMirror>[1];
  signal: AbortSignal;
  /** Default: etcd's own releases. */
  baseUrl?: string;
}

/** How many patch numbers are requested at once, so that a withdrawn release does not end the search. */
const LOOKAHEAD = 4;
const TIMEOUT_MS = 5_000;

/**
 * Requests the checksum files of the following patch numbers. Unlike GitHub's API, that has no rate limit, works with a mirror, and
 * shows that the archives were published. Never rejects.
 * @returns the newest patch release of the same minor version; `known` if there is no later one, or no answer
 */
export async function findNewestRelease(known: string, options: LookupOptions): Promise<string> {
  const signal = withTimeout(options.signal, TIMEOUT_MS);
  let newest = known;
  for (;;) {
    const patch = Number(newest.split('.')[2]);
    const later = Array.from({ length: LOOKAHEAD }, (_, index) => `${getMinorVersion(known)}.${patch + index + 1}`);
    const published = await Promise.all(later.map((version) => isPublished(version, { ...options, signal })));
    const newestPublished = later[published.lastIndexOf(true)];
    if (newestPublished === undefined) return newest;
    newest = newestPublished;
  }
}

async function isPublished(
  version: string,
  { environment, signal, baseUrl = RELEASES_URL }: LookupOptions,
): Promise<boolean> {
  try {
    const checksumFile = await fetchText(toMirror(`${baseUrl}/v${version}/SHA256SUMS`, environment), { signal });
    // Some servers answer every request with a web page.
    return checksumFile
      .split('\n')
      .some((line) => /^[0-9a-f]{64} /i.test(line) && line.includes(`etcd-v${version}-linux-`));
  } catch {
    // The known release is the fallback, and its download reports what is wrong with the network or the mirror.
    return false;
  }
}

/** @returns the nearest published patch release before this one that has no known fault. Never rejects. */
export async function findPreviousRelease(version: string, options: LookupOptions): Promise<string | undefined> {
  const signal = withTimeout(options.signal, TIMEOUT_MS);
  const patch = Number(version.split('.')[2]);
  // Nearest first. Each is rated for a cluster of one member, so that faults of such clusters count, too.
  const earlier = Array.from({ length: Math.min(LOOKAHEAD, patch) }, (_, index) => patch - index - 1)
    .map((each) => `${getMinorVersion(version)}.${each}`)
    .filter((each) => rateForNewCluster(each, 1).isRecommended);
  const published = await Promise.all(earlier.map((each) => isPublished(each, { ...options, signal })));
  return earlier[published.indexOf(true)];
}

/**
 * Finds the release to propose instead of `known`: a newer patch, or an older one if `known` is not published. Never rejects.
 * @returns `problem`: why that release cannot be downloaded; '' if it can
 */
export async function checkDownload(
  known: string,
  options: Omit<LookupOptions, 'baseUrl'>,
): Promise<{ release: string; problem: string }> {
  const [newest, { problem, isUnpublished }] = await Promise.all([
    findNewestRelease(known, options),
    findDownloadProblem(known, options.environment, options.signal),
  ]);
  if (newest !== known) return { release: newest, problem: '' };
  const previous = isUnpublished ? await findPreviousRelease(known, options) : undefined;
  return previous === undefined ? { release: known, problem } : { release: previous, problem: '' };
}
